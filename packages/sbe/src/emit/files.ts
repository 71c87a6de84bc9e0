// SPDX-License-Identifier: Apache-2.0
/** Puts emitted pieces into files, with the imports that their text needs. */
import type { Definition, Message, Schema } from '../model.ts';
import { emitMessage } from './messages.ts';
import { kebab } from './names.ts';
import { brokenLines, byModule, importOf } from './source-text.ts';
import { emitComposite, emitEnumeration, emitFlagSet, emitSchema } from './types.ts';

/** How generated code finds other code. */
export interface Target {
  /** First lines of a file that was generated for this name. */
  readonly heading: (name: string) => string;
  /** End of the names of modules that the generated code imports from its own folder, such as `.js`. */
  readonly extension: string;
  /** Module with the type AtomicBuffer. */
  readonly bufferModule: string;
  /** Module with what generated messages share. */
  readonly flyweightModule: string;
  /** Module with the type SbeSchema. */
  readonly schemaModule: string;
}

/** One generated file. */
export interface EmittedFile {
  /** Without a folder. */
  readonly name: string;
  readonly text: string;
}

/** What generated code takes from the flyweight module, each imported where the text uses it. */
const SHARED = [
  'arrayIndex',
  'arrayLength',
  'dataEnd',
  'describeMessage',
  'exactValue',
  'getExactInt64',
  'getFixedText',
  'getInt64Data',
  'getUint64Data',
  'NO_BUFFER',
  'putAsciiData',
  'putByteData',
  'putFixedBytes',
  'putFixedText',
  'putInt64Data',
  'putLatin1Data',
  'putUtf8Data',
  'tooShort',
  'tooShortFor',
];

/** The file of an enumeration, set, composite or message. */
export function emitDefinition(definition: Definition, others: readonly Definition[], target: Target): EmittedFile {
  return file(definition.name, piecesOf(definition), others, target);
}

function piecesOf(definition: Definition): string[][] {
  switch (definition.kind) {
    case 'sbe-enum':
      return emitEnumeration(definition);
    case 'sbe-set':
      return emitFlagSet(definition);
    case 'sbe-composite':
      return emitComposite(definition);
    case 'sbe-message':
      return emitMessage(definition);
  }
}

/** The file with the table of messages. */
export function emitSchemaFile(schema: Schema, messages: readonly Message[], target: Target): EmittedFile {
  return file(`${schema.name}Schema`, emitSchema(schema, messages), messages, target);
}

/** The file that exports all others. */
export function emitIndex(files: readonly EmittedFile[], heading: string, extension: string): EmittedFile {
  const modules = byModule(files.map(({ name }) => name.replace(/\.ts$/, extension)));
  return { name: 'index.ts', text: `${heading}\n${modules.map((name) => `export * from './${name}';`).join('\n')}\n` };
}

function file(name: string, pieces: readonly string[][], others: readonly Definition[], target: Target): EmittedFile {
  const code = pieces.map((piece) => brokenLines(piece).join('\n')).join('\n\n');
  const statements = code.replace(/^ *(\/\*\*|\*).*$/gm, '');
  const uses = (word: string): boolean => new RegExp(`\\b${word}\\b`).test(statements);
  const imports = [
    ...(uses('AtomicBuffer') ? [[target.bufferModule, 'type AtomicBuffer'] as const] : []),
    ...SHARED.filter(uses).map((shared) => [target.flyweightModule, shared] as const),
    ...(uses('SbeFlyweight') ? [[target.flyweightModule, 'type SbeFlyweight'] as const] : []),
    ...(uses('SbeSchema') ? [[target.schemaModule, 'type SbeSchema'] as const] : []),
    ...others
      .filter((other) => other.name !== name)
      .flatMap((other) =>
        namesOf(other, uses, statements).map((used) => [`./${kebab(other.name)}${target.extension}`, used] as const),
      ),
  ];
  const byName = new Map<string, string[]>();
  for (const [module, used] of imports) {
    byName.set(module, [...(byName.get(module) ?? []), used]);
  }
  const own = [...byName.keys()].filter((module) => module.startsWith('./'));
  const foreign = [...byName.keys()].filter((module) => !module.startsWith('./'));
  const lines = [...foreign, ...byModule(own)].map((module) => importOf(byName.get(module) ?? [], module));
  const head = [target.heading(name), ...lines].join('\n');
  return { name: `${kebab(name)}.ts`, text: `${head}\n\n${code}\n` };
}

/** The names of another definition that the code uses. */
function namesOf(other: Definition, uses: (word: string) => boolean, statements: string): string[] {
  if (other.kind === 'sbe-enum') {
    const isValue = statements.includes(`${other.name}.`);
    return uses(other.name) ? [isValue ? other.name : `type ${other.name}`] : [];
  }
  const names = [`type ${other.name}Fields`, `${other.name}Flyweight`];
  return other.kind === 'sbe-set' ? [] : names.filter((name) => uses(name.replace('type ', '')));
}
