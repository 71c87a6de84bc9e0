// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/CALLS.md, generated from the table of built-in calls. */
import {
  BUILT_IN_CALLS,
  type CallRow,
  NEEDED_RIGHTS,
  needsFreeDisk,
} from '../../packages/services/src/wire/built-in-calls.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Built-in calls

${GENERATED}

Every typed service has these calls, and a topic server has no others.
[SERVICES](SERVICES.md#topics-in-the-envelope) describes how they are sent.
The input of a command or a query is a map of its fields. A request has its fields in their order, behind its type.
A call must have all of its fields, and no other.

What a call can make grow is a [resource with an owner and a quota](LIMITS.md#typed-services). Each command also stores its answer.
The price is in the units of \`maxWork\`, and limits how many commands one entry of the log runs.
Admission also charges each call the time that it has taken.`;

const RIGHTS = `## What a call needs

[The guide](../guides/topics/operating.md#decide-who-may-do-what) shows how a caller gets rights on topics.
For the events of a service, [its permissions](SERVICES.md#permissions) decide instead.
The key of a replica can't make any of the commands.`;

const code = (name: string): string => `\`${name}\``;

export function callsPage(): string {
  const rows = Object.entries<CallRow>(BUILT_IN_CALLS);
  const overview = markdownTable(
    ['call', 'kind', 'needs', 'can make grow', 'price', 'at a full disk'],
    rows.map(([name, row]) => [
      code(name),
      row.kind,
      code(row.right),
      row.grows.map(code).join(', '),
      row.work,
      needsFreeDisk(row) ? 'is refused' : 'works',
    ]),
  );
  const rights = markdownTable(
    ['needs', 'who fulfils that'],
    Object.entries(NEEDED_RIGHTS).map(([name, doc]) => [code(name), doc]),
  );
  return `${[INTRODUCTION, overview, RIGHTS, rights, '## Fields and results', ...rows.map(sectionOf)].join('\n\n')}\n`;
}

function sectionOf([name, { doc, fields, result }]: [string, CallRow]): string {
  const table = markdownTable(
    ['field', 'value'],
    Object.entries(fields).map(([field, kind]) => [code(field), kind.doc.replace(/"[^"]+"|\{[^}]+\}/g, code)]),
  );
  return `### ${code(name)}\n\n${doc}\nIt returns ${result.doc}.\n\n${table}`;
}
