// SPDX-License-Identifier: Apache-2.0
/** Assembles emitted snippets into files, and adds the imports that they need. */
import * as runtime from '@aeron/codecs/sbe';
import type { Definition, Message, Named, Schema } from '../model/model.ts';
import { kebab } from '../model/names.ts';
import { format } from './format.ts';
import { emitMessage } from './messages.ts';
import { sortByModuleName } from './source-text.ts';
import { emitComposite, emitEnumeration, emitFlagSet, emitSchema } from './types.ts';

/** The file heading and the import paths of the generated code. */
export interface Target {
  /** Returns the first lines of the generated file for the definition with this name. */
  readonly heading: (name: string) => string;
  /** The file extension, such as `.js`, with which generated code imports modules from its own directory. */
  readonly extension: string;
  /** The module that exports the type `AtomicBuffer`. */
  readonly bufferModule: string;
  /** The module with the helpers that all generated messages share. */
  readonly flyweightModule: string;
  /** The module that exports the type `SbeSchema`. */
  readonly schemaModule: string;
}

/** One generated file. */
export interface EmittedFile {
  /** The file's name, without a directory. */
  readonly name: string;
  readonly text: string;
}

/** The names that generated code can import from the flyweight module. A file imports only those that it uses. */
const RUNTIME_EXPORTS = [
  ...Object.keys(runtime).filter((name) => name !== 'AtomicBuffer' && name !== 'SbeRouter'),
  'type SbeEncodeOptions',
  'type SbeFlyweight',
  'type SbeInput',
  'type SbeJson',
  'type SbeJsonValue',
  'type SbeLayout',
  'type SbeMessageType',
];

const COMMENT_OR_STRING = /\/\*[\s\S]*?(?:\*\/|$)|'[^'\n]*'|"(?:\\.|[^"\\\n])*"?|`[^`]*`/g;
/** Matches the identifiers in generated code, except for property names. */
const IDENTIFIER_PATTERN = /(?<![\w.#]|^[gs]et )[A-Za-z_]\w*(?!\w|\??:)/gm;

/** Emits the file of an enumeration, set, composite or message. */
export function emitDefinition(
  definition: Definition,
  allDefinitions: readonly Definition[],
  target: Target,
): EmittedFile {
  return file(definition, snippetsOf(definition), allDefinitions, target);
}

function snippetsOf(definition: Definition): string[][] {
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

/** Emits the file with the schema's table of messages. */
export function emitSchemaFile(schema: Schema, messages: readonly Message[], target: Target): EmittedFile {
  return file({ name: `${schema.name}Schema` }, emitSchema(schema, messages), messages, target);
}

/** Emits `index.ts`, which re-exports all other files. */
export function emitIndex(files: readonly EmittedFile[], heading: string, extension: string): EmittedFile {
  const modules = sortByModuleName(files.map(({ name }) => name.replace(/\.ts$/, extension)));
  return { name: 'index.ts', text: `${heading}\n${modules.map((name) => `export * from './${name}';`).join('\n')}\n` };
}

function file(
  current: Named,
  snippets: readonly string[][],
  allDefinitions: readonly Definition[],
  target: Target,
): EmittedFile {
  const code = snippets.map((snippet) => snippet.join('\n')).join('\n\n');
  const usedIdentifiers = new Set(code.replace(COMMENT_OR_STRING, '').match(IDENTIFIER_PATTERN));
  const importable: [module: string, names: readonly string[]][] = [
    [target.bufferModule, ['type AtomicBuffer']],
    [target.flyweightModule, RUNTIME_EXPORTS],
    [target.schemaModule, ['type SbeSchema']],
  ];
  for (const other of allDefinitions.filter((definition) => definition !== current)) {
    importable.push([`./${moduleOf(other)}${target.extension}`, exportsOf(other)]);
  }
  const imports = new Map<string, string[]>();
  for (const [module, names] of importable) {
    for (const name of names.filter((offered) => usedIdentifiers.has(offered.replace('type ', '')))) {
      imports.set(module, [...(imports.get(module) ?? []), name]);
    }
  }
  const lines = Array.from(imports, ([module, names]) => emitImport(names, module));
  const name = `${moduleOf(current)}.ts`;
  const text = format(name, `${lines.join('\n')}\n\n${code}\n`);
  return { name, text: `${target.heading(current.name)}\n${lines.length === 0 ? '\n' : ''}${text}` };
}

function moduleOf({ name, module }: Named): string {
  return module ?? kebab(name);
}

function exportsOf({ kind, name }: Definition): string[] {
  return kind === 'sbe-enum' || kind === 'sbe-set' ? [name] : [`type ${name}Fields`, `${name}Flyweight`];
}

function emitImport(names: readonly string[], module: string): string {
  return names.every((name) => name.startsWith('type '))
    ? `import type { ${names.map((name) => name.replace('type ', '')).join(', ')} } from '${module}';`
    : `import { ${names.join(', ')} } from '${module}';`;
}
