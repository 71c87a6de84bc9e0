// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/CALLS.md, generated from the table of built-in calls. */
import {
  BUILT_IN_CALLS,
  type CallRow,
  needsFreeDisk,
  REQUIRED_PERMISSIONS,
} from '../../packages/service-protocol/src/wire/built-in-calls.ts';
import { GENERATED, groupedBy, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Built-in calls of typed services

${GENERATED}

Every typed service has these calls, and a topic server has no others.
[SERVICES](SERVICES.md#topics-in-the-envelope) describes how they are sent.
The input of a command or a query is a map of its fields. A call of the kind \`request\` is encoded as its type, followed by its fields in order.
A call must have all of its fields, and no others.

The column "can grow" lists the memory or disk space that a call can use up. Each is a [resource with an owner and a quota](LIMITS.md#typed-services). Each command also stores its response.
The column "price" is in the same units as \`maxWork\`, and limits how many commands run in one log entry.`;

const PERMISSIONS = `## Required permissions

[The guide](../guides/topics/operating.md#access-control) shows how a caller gets permissions on topics.
For the events of a typed service, [the service's permissions](SERVICES.md#permissions) apply instead.
A key with the replica role cannot send any built-in command.`;

const code = (name: string): string => `\`${name}\``;

export function callsPage(): string {
  const rows = Object.entries<CallRow>(BUILT_IN_CALLS);
  const overview = markdownTable(
    ['call', 'kind', 'needs', 'can grow', 'price'],
    groupedBy(rows, ([, row]) => overviewOf(row).join('|')).map(([cells, same]) => [
      same.map(([name]) => code(name)).join(', '),
      ...cells.split('|'),
    ]),
  );
  const rejected = rows.filter(([, row]) => needsFreeDisk(row)).map(([name]) => code(name));
  const atFullDisk = `When the disk is full, only these calls are rejected: ${rejected.join(', ')}.`;
  const rights = markdownTable(
    ['needs', 'who is allowed'],
    Object.entries(REQUIRED_PERMISSIONS).map(([name, doc]) => [code(name), doc]),
  );
  const sections = [
    '## Fields and results',
    'A call returns nothing unless its section names a result.',
    ...rows.map(sectionOf),
    '## Field types',
    valuesTable(rows),
  ];
  return `${[INTRODUCTION, overview, atFullDisk, PERMISSIONS, rights, ...sections].join('\n\n')}\n`;
}

function overviewOf(row: CallRow): (string | number)[] {
  return [row.kind, code(row.permission), row.grows.map(code).join(', '), row.work];
}

function sectionOf([name, { doc, fields, result }]: [string, CallRow]): string {
  const names = Object.keys(fields).map(code).join(', ') || 'no fields';
  const returns = result.doc === 'nothing' ? '' : `\nIt returns ${result.doc}.`;
  return `### ${code(name)}\n\n${doc}\nIt takes ${names}.${returns}`;
}

/** Names the calls only for a field whose values differ between them. */
function valuesTable(rows: readonly [string, CallRow][]): string {
  const uses = rows.flatMap(([call, { fields }]) =>
    Object.entries(fields).map(([field, { doc }]) => ({ call, field, doc })),
  );
  const variants = groupedBy(uses, ({ field }) => field).flatMap(([field, ofField]) =>
    groupedBy(ofField, ({ doc }) => doc).map(([doc, same]) => {
      const calls = 2 * same.length > ofField.length ? 'other calls' : same.map(({ call }) => code(call)).join(', ');
      return { doc, name: same.length === ofField.length ? code(field) : `${code(field)} (of ${calls})` };
    }),
  );
  return markdownTable(
    ['field', 'value'],
    groupedBy(variants, ({ doc }) => doc).map(([doc, same]) => [
      same.map(({ name }) => name).join(', '),
      doc.replace(/"[^"]+"|\{[^}]+\}/g, code),
    ]),
  );
}
