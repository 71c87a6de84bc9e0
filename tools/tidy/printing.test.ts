// SPDX-License-Identifier: Apache-2.0
/** All programs print through a few places, and those sanitise the text with the one function of `printable.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFiles } from './source-files.ts';

const ROOT = join(__dirname, '..', '..');
const SOURCES = listFiles(ROOT, ['.ts'])
  .filter((path) => /^packages\/[^/]+\/src\//.test(path) && !/\.test\.ts$|\/(testing|fixtures|generated)\//.test(path))
  .map((path) => ({ name: path.replace(/^packages\/|src\//g, ''), text: readFileSync(join(ROOT, path), 'utf8') }));

/** The files that write to the console, and what sanitises their text. */
const PRINTERS = {
  'agent/bin/install-once.ts': 'it prints only what is wrong with its own settings',
  'agent/register.ts': 'it prints only what is wrong with its own settings',
  'base/values/log-message.ts': 'formatLogMessage',
  'cluster/tools/cluster-tool.ts': 'printer',
  'core/program/program-process.ts': 'printDiagnostic; the tools of the driver clean each line that they give to print',
  'core/program/progress.ts': 'printOnTerminal',
  'core/program/run-program.ts': 'printer',
  'topics/bin/aeron-topics.ts': 'printable',
};

const namesWith = (pattern: RegExp): string[] =>
  SOURCES.filter(({ text }) => pattern.test(text)).map(({ name }) => name);

it('a file that writes to the console has a row that states what sanitises its output', () => {
  const pattern = /^(?! *\/?\*).*\b(console(\.\w+|\[\w+\])|process\.std(out|err)\.write)\(/m;
  expect(namesWith(pattern).sort()).toEqual(Object.keys(PRINTERS));
});

it('no file has its own function that replaces control characters', () => {
  expect(namesWith(/(replace\(|const \w+ = )\/[^\n]*(\\p\{Cc\}|\\x1f)[^\n]*\/g/)).toEqual(['base/values/printable.ts']);
});
