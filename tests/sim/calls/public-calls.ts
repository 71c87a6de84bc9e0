// SPDX-License-Identifier: Apache-2.0
/** Finds the public calls that wait: those that return a promise, an iterator or a stream. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';

const API = join(__dirname, '..', '..', '..', 'tools', 'api', 'reports');
/** Mechanism, tools and Java Aeron's classes are not in the table. The report of a new entry point is. */
const LEFT_OUT = /^(core|codecs|sbe|view|agent)\b|-(low-level|tool|testing|metrics)\./;
const WAITS =
  /(?:\)|^(?:readonly )?\w+): (?:Promise<|Async\w+<|MessageIterator;|Polling;|Consumer;|Readable;|Writable;|\w+Stream_2<)/;
/** The application implements these. */
const CALLBACKS = ['ClusteredService', 'Schema', 'WritablePublication'];

/** @returns names such as `Aeron.connect`, `Subscription.[Symbol.asyncIterator]` and `readable`. */
export function publicCalls(): string[] {
  // Their class has no report.
  const inherited = Object.getOwnPropertyNames(Object.getPrototypeOf(ArchiveClient.prototype));
  const names = inherited.filter((name) => name !== 'constructor').map((name) => `ArchiveClient.${name}`);
  return [...new Set([...names, ...publicDeclarations().flatMap(callsOf)])].sort();
}

/** The text of each exported class, interface, function and type. */
export function publicDeclarations(): string[] {
  return readdirSync(API)
    .filter((name) => !LEFT_OUT.test(name))
    .map((name) => readFileSync(join(API, name), 'utf8').replaceAll('\r', ''))
    .flatMap((text) => text.match(/^export .*(?:\n[ }].*)*/gm) ?? []);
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
