// SPDX-License-Identifier: Apache-2.0
/** Finds the public calls that wait: those that return a promise, an iterator or a stream. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';

const REPORTS = ['client', 'driver', 'archive', 'cluster', 'cluster-typed'];
const WAITS =
  /(?:\)|^(?:readonly )?\w+): (?:Promise<|Async\w+<|MessageIterator;|Polling;|Consumer;|Readable;|Writable;|\w+Stream_2<)/;
/** The application implements these. */
const CALLBACKS = ['CheckpointStore', 'ClusteredService', 'Schema', 'WritablePublication'];

/** @returns names such as `Aeron.connect`, `Subscription.[Symbol.asyncIterator]` and `readable`. */
export function publicCalls(): string[] {
  const inherited = Object.getOwnPropertyNames(Object.getPrototypeOf(ArchiveClient.prototype)); // their class has no report
  const names = inherited.filter((name) => name !== 'constructor').map((name) => `ArchiveClient.${name}`);
  for (const report of REPORTS) {
    const text = readFileSync(join(__dirname, '..', '..', '..', 'api', `${report}.api.md`), 'utf8');
    for (const [declaration] of text.replaceAll('\r', '').matchAll(/^export .*(?:\n[ }].*)*/gm)) {
      names.push(...callsOf(declaration));
    }
  }
  return [...new Set(names)].sort();
}

function callsOf(declaration: string): string[] {
  const [, kind, name = ''] = /^export (?:abstract )?(\w+) (\w+)/.exec(declaration) ?? [];
  if (kind === 'function') {
    return WAITS.test(declaration) ? [name] : [];
  }
  if ((kind !== 'class' && kind !== 'interface') || CALLBACKS.includes(name)) {
    return [];
  }
  const members = declaration.split(/\n {4}(?=[\w[/])/).slice(1);
  return members
    .filter((member) => WAITS.test(member))
    .map((member) => `${name}.${/^(?:(?:static|readonly|get|abstract) )*(\[.*?\]|\w+)/.exec(member)?.[1]}`);
}
