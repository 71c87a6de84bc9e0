#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** Generates TypeScript from an SBE schema file, or decodes and prints captured messages with that schema. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { boolean, choice, EXIT_FAILURE, namingPath, settingsTable } from '@aeron/core/internal';
import { type Program, printDiagnostic, runProgram } from '@aeron/core/internal-program';
import { GENERATED_FILE_MARKER, generateSbe } from '../commands/generate.ts';
import { printProgram } from './print.ts';
import { advise, readIncludedFile, readSchemaFile } from './schema-files.ts';

/** With `--import-extension none`, the module names in imports have no file extension. */
const NO_EXTENSION = 'none';

const settings = settingsTable({
  int64: choice(['bigint', 'number'], {
    default: 'bigint',
    doc: 'TypeScript type for 64-bit integers. With `number`, reading a value that needs rounding throws.',
  }),
  importExtension: choice(['.js', '.ts', NO_EXTENSION], {
    default: '.js',
    doc: 'File extension in the generated import paths. Use the one that your compiler settings require.',
  }),
  check: boolean({ default: false, doc: 'Write nothing, and fail if a file would change.' }),
});

const generateProgram: Program<typeof settings> = {
  name: 'aeron-sbe',
  description: 'Generates TypeScript from an SBE schema. The code requires the package @aeron/codecs.',
  arguments: [
    { usage: '<schema>', doc: 'schema file (XML)' },
    { usage: '<folder>', doc: 'directory for the generated files: one for each message and type, and index.ts' },
  ],
  settings,
  options: { int64: '--int64 <type>', importExtension: '--import-extension <text>', check: '--check' },
  examples: [
    'aeron-sbe orders.xml src/orders',
    'aeron-sbe orders.xml src/orders --check    fails if the generated files are out of date',
    'aeron-sbe print orders.xml capture.bin     prints messages; see aeron-sbe print --help',
  ],
  advise,
  run: async (context) => {
    const [schema = '', directory = ''] = context.arguments;
    const { int64, importExtension, check } = context.resolve();
    const options = { int64, importExtension: importExtension === NO_EXTENSION ? '' : importExtension };
    const onWarning = (warning: string): void => printDiagnostic(`aeron-sbe: warning: ${warning}`, 'warn');
    const files = generateSbe(readSchemaFile(schema), { ...options, onWarning }, readIncludedFile);
    const obsoleteFileNames = findGeneratedFiles(directory).filter((name) => !files.some((file) => file.name === name));
    const changedFiles = files.filter(({ name, text }) => readText(join(directory, name)) !== text);
    if (check) {
      const outdatedNames = [...changedFiles.map(({ name }) => name), ...obsoleteFileNames];
      context.print('', { directory, outdatedNames });
      return reportChanges(outdatedNames, schema, directory);
    }
    mkdirSync(directory, { recursive: true });
    for (const { name, text } of changedFiles) {
      namingPath(join(directory, name), () => writeFileSync(join(directory, name), text));
    }
    for (const name of obsoleteFileNames) {
      rmSync(join(directory, name));
    }
    const counts = { files: files.length, changed: changedFiles.length, removed: obsoleteFileNames.length };
    const summary = `files=${counts.files} changed=${counts.changed} removed=${counts.removed}`;
    context.print(`${directory}: ${summary}`, { directory, ...counts });
    return undefined;
  },
};

if (process.argv[2] === 'print') {
  void runProgram(printProgram, process.argv.slice(3));
} else {
  void runProgram(generateProgram);
}

/** Lists the files that an earlier run generated, including those for messages that are no longer in the schema. */
function findGeneratedFiles(directory: string): string[] {
  const names = readIfExists(() => readdirSync(directory)) ?? [];
  return names.filter(
    (name) => name.endsWith('.ts') && readText(join(directory, name))?.includes(GENERATED_FILE_MARKER),
  );
}

function reportChanges(names: readonly string[], schema: string, directory: string): number | undefined {
  if (names.length === 0) {
    return undefined;
  }
  printDiagnostic(`aeron-sbe: ${directory} does not match ${schema}: ${names.join(', ')}`);
  printDiagnostic('Run aeron-sbe without --check, and commit the result.');
  return EXIT_FAILURE;
}

function readText(path: string): string | undefined {
  return readIfExists(() => namingPath(path, () => readFileSync(path, 'utf8')));
}

function readIfExists<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}
