// SPDX-License-Identifier: Apache-2.0
/**
 * Emits one source file per layout: offset constants, flyweight, dissector, and the layout as a table row. It only
 * returns source text.
 */

import { capitalized, upperSnake } from '../../packages/sbe/src/model/names.ts';
import { diagram } from './diagram.ts';
import { emitClass, type Helpers, hex } from './emit-class.ts';
import type { MessageLayout } from './model.ts';
import { className, minimumLength, PRIMITIVE_LENGTH } from './model.ts';

/** Line width of the formatter. The emitted code is already formatted. */
const LINE_WIDTH = 120;

/**
 * @param table path of the layout table, for the heading.
 * @param flyweightModule import path of `flyweight.ts` from the emitted file.
 */
export function emitLayout(layout: MessageLayout, table: string, flyweightModule: string): string {
  checkTail(layout);
  const heading = header(`${layout.name}, generated from ${table}: change the table, never this file.`);
  if (layout.kind === 'offsets') {
    return join([heading, ...constants(layout, true)]);
  }
  const helpers: Helpers = new Set();
  const flyweight = [...typeDoc(layout, layout.doc), ...emitClass(layout, helpers)].join('\n');
  return join([
    `${heading}\n${imports(helpers, flyweightModule)}`,
    ...constants(layout, false),
    flyweight,
    dissector(layout),
    row(layout),
  ]);
}

/** The first lines of a generated file. */
export function header(text: string): string {
  return `// SPDX-License-Identifier: Apache-2.0\n/** ${text} */`;
}

function join(parts: readonly string[]): string {
  return `${parts.join('\n\n')}\n`;
}

function imports(helpers: Helpers, module: string): string {
  const names = [...helpers, 'type DissectedFields', 'type Flyweight', 'type MessageLayout'];
  const key = (name: string): string => name.replace('type ', '');
  names.sort((a, b) => naturalOrder(key(a), key(b)));
  const oneLine = `import { ${names.join(', ')} } from '${module}';`;
  const text =
    oneLine.length <= LINE_WIDTH
      ? oneLine
      : `import {\n${names.map((name) => `  ${name},\n`).join('')}} from '${module}';`;
  return `import type { AtomicBuffer } from '@aeron/core/internal';\n${text}`;
}

/** The formatter's order of names: A, a, B, b. */
function naturalOrder(a: string, b: string): number {
  const key = (name: string): string => name.replace(/./g, (each) => each.toLowerCase() + each);
  return key(a) < key(b) ? -1 : 1;
}

function typeDoc(layout: MessageLayout, doc: string): string[] {
  const lines = [
    '/**',
    ` * ${doc}`,
    ' *',
    ' * ```text',
    ...diagram(layout).map((line) => ` * ${line}`.trimEnd()),
    ' * ```',
  ];
  return [...lines, ` * @source ${layout.source}`, ' */'];
}

function constants(layout: MessageLayout, withDiagram: boolean): string[] {
  const lines: string[] = [];
  for (const field of layout.fields) {
    if (field.type === 'reserved') {
      continue;
    }
    if (layout.kind === 'offsets' && field.doc !== '') {
      lines.push(`/** ${field.doc} */`);
    }
    lines.push(`export const ${layout.prefix}_${upperSnake(field.name)}_OFFSET = ${field.offset};`);
    for (const { name, mask } of field.flags) {
      lines.push(`export const ${layout.prefix}_${upperSnake(name)}_FLAG = ${hex(mask)};`);
    }
  }
  const [first] = layout.tail;
  if (first !== undefined) {
    lines.push(`export const ${layout.prefix}_${upperSnake(first.name)}_LENGTH_OFFSET = ${layout.blockLength};`);
  }
  const block = [
    ...(withDiagram ? typeDoc(layout, layout.doc) : ['/** Bytes of the fixed block, optional fields included. */']),
    `export const ${layout.prefix}_BLOCK_LENGTH = ${layout.blockLength};`,
  ];
  if (layout.kind === 'message') {
    block.push('/** Bytes of the shortest valid message. */');
    block.push(`export const ${layout.prefix}_MIN_LENGTH = ${minimumLength(layout)};`);
  }
  if (layout.alignment !== 1) {
    block.push('/** Each one starts at a multiple of this. */');
    block.push(`export const ${layout.prefix}_ALIGNMENT = ${layout.alignment};`);
  }
  return withDiagram ? [block.join('\n'), lines.join('\n')] : [lines.join('\n'), block.join('\n')];
}

function dissector(layout: MessageLayout): string {
  const always = layout.fields.filter((field) => field.presence === 'always' && field.type !== 'reserved');
  const optional = layout.fields.find((field) => field.presence !== 'always');
  const names = [
    ...always.flatMap((field) => [field.name, ...field.flags.map(({ name }) => `${name}Flag`)]),
    ...layout.tail.map((field) => field.name),
  ];
  const lines = [
    `/** The fields of the ${layout.name} in \`length\` bytes, or the problem that keeps them from being read. */`,
    ...dissectorSignature(layout),
    `  const message = new ${className(layout)}().wrap(buffer, offset);`,
    '  const problem = message.validate(length);',
    '  if (problem !== undefined) {',
    '    return { problem };',
    '  }',
    optional === undefined ? '  return {' : '  const fields = {',
    ...names.map((name) => `    ${name}: message.${name},`),
    '  };',
  ];
  if (optional !== undefined) {
    const has = `message.has${capitalized(optional.name)}${optional.presence === 'receivedLength' ? '(length)' : ''}`;
    const extra = [optional.name, ...optional.flags.map(({ name }) => `${name}Flag`)];
    const more = extra.map((name) => `${name}: message.${name}`).join(', ');
    lines.push(`  return ${has} ? { ...fields, ${more} } : fields;`);
  }
  return [...lines, '}'].join('\n');
}

function dissectorSignature(layout: MessageLayout): string[] {
  const parameters = ['buffer: AtomicBuffer', 'offset: number', 'length: number'];
  const oneLine = `export function dissect${layout.name}(${parameters.join(', ')}): DissectedFields {`;
  if (oneLine.length <= LINE_WIDTH) {
    return [oneLine];
  }
  return [
    `export function dissect${layout.name}(`,
    ...parameters.map((parameter) => `  ${parameter},`),
    '): DissectedFields {',
  ];
}

function row(layout: MessageLayout): string {
  return [
    `export const ${layout.prefix}_LAYOUT: MessageLayout<${className(layout)}> = {`,
    `  name: '${layout.name}',`,
    `  minLength: ${layout.prefix}_MIN_LENGTH,`,
    `  Flyweight: ${className(layout)},`,
    `  dissect: dissect${layout.name},`,
    '};',
  ].join('\n');
}

function checkTail(layout: MessageLayout): void {
  const padded = layout.tail.slice(0, -1);
  if (
    padded.some((field) => PRIMITIVE_LENGTH[field.prefix] !== 4) ||
    (padded.length > 0 && layout.blockLength % 4 !== 0)
  ) {
    throw new Error(`layout ${layout.name}: padding needs 4-byte prefixes and a block that is a multiple of 4 long`);
  }
}
