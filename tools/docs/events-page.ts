// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/EVENTS.md, generated from the tables of log events. */
import { EVENT_TABLES } from '../../packages/codecs/src/eventlog/catalogue.ts';
import type { EventTable, FieldKind, LogEventRow } from '../../packages/codecs/src/eventlog/event-table.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Log events

${GENERATED} To enable events, see
[event logging](../guides/operating/event-logging.md).

The ids and names are those of Java Aeron, and never change. Fields are in the order of the default [style](CONFIG.md#event-logging). The log lines of
the older style have the same values, as in the column "older format". There, \`{field}\` means that the value is printed without its name.
A field without a type is an int64. The \`CMD_IN\` events of an archive are the requests of its clients.`;

const KINDS: Readonly<Record<Exclude<FieldKind, 'i64'>, string>> = {
  i8: 'int8',
  i32: 'int32',
  bool: 'boolean',
  text: 'text',
  enum: 'word',
  address: 'IP address',
  bytes: 'bytes',
  frame: 'UDP frame',
  command: 'message',
  sbe: 'SBE message',
};

/** The introduction states this once. */
const REQUEST = /^client request: /;

export function eventsPage(): string {
  return [INTRODUCTION, ...EVENT_TABLES.map(tableText)].join('\n\n').concat('\n');
}

function tableText(table: EventTable): string {
  const { context, typeCode, property, rows, groups } = table;
  const words = ['all', ...Object.keys(groups)].map((word) => `\`${word}\``).join(', ');
  const head = `## ${context}\n\nType code ${typeCode}; property \`${property}\`; groups ${words}.`;
  const events = Object.entries(rows).sort(([, a], [, b]) => a.id - b.id);
  const messages = events
    .filter(([, row]) => isMessage(row))
    .map(([name, { id, doc }]) => [id, name, doc.replace(REQUEST, '')]);
  const others = events.filter(([, row]) => !isMessage(row)).map(cellsOf);
  const ofMessages = [
    'These events have only the field `buffer`, which is the message:',
    markdownTable(['id', 'event', 'when'], messages),
  ];
  return [
    head,
    markdownTable(['id', 'event', 'when', 'fields', 'older format'], others),
    ...(messages.length > 0 ? ofMessages : []),
  ].join('\n\n');
}

function isMessage({ fields, classic }: LogEventRow): boolean {
  return classic.text === '{buffer}' && Object.keys(fields).length === 1;
}

function cellsOf([name, { id, doc, fields, classic }]: [string, LogEventRow]): (string | number)[] {
  const kinds = Object.entries(fields).map(([field, kind]) => (kind === 'i64' ? field : `${field}: ${KINDS[kind]}`));
  const older = classic.text === Object.keys(fields).join(' ') ? 'unchanged' : `\`${classic.text}\``;
  return [id, name, doc, kinds.join(', '), older];
}
