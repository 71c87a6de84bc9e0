// SPDX-License-Identifier: Apache-2.0
/**
 * Builds the expressions that locate groups and variable-length data, which are called parts here. The parts follow the
 * fixed block one after the other, so the offset of each part depends on the parts before it.
 */
import { type Block, type Data, ENCODING_LENGTH, type Group, type Schema } from '../model/model.ts';
import { capitalized } from '../model/names.ts';
import { numberToBytes, readNumber } from '../model/numbers.ts';
import { withDocComment } from './source-text.ts';
import { blockLengthIn, variantsOf } from './versions.ts';

/** Describes the message or group for which the emitter is currently generating code. */
export interface Scope {
  readonly schema: Schema;
  /** The name of the message or group, without a suffix such as `Flyweight`. */
  readonly name: string;
  /** The name of the generated constant that holds the encoding of this block's empty groups and data. */
  readonly emptyTail: string;
  /** The groups and data that follow this group in the enclosing blocks. The `emptyTail` constant includes them too. */
  readonly outerTail: readonly Part[];
  /** The schema versions in which the layout of the message, or of any of its groups, changed. */
  readonly versions: readonly number[];
}

export type Part = Group | Data;

export function isGroup(part: Part): part is Group {
  return 'blockLength' in part;
}

/** Returns a block's groups and variable-length data fields, in wire order. */
export function partsOf(block: Block): readonly Part[] {
  return [...block.groups, ...block.data];
}

/** Name of the class of a group's elements. `owner` is the name of the message or group that contains this group. */
export function groupName(owner: string, group: Group): string {
  return group.className ?? `${owner}${capitalized(group.name)}`;
}

/** Returns the size in bytes of the length prefix of variable-length data. */
export function prefixLength(data: Data): number {
  return ENCODING_LENGTH[data.lengthEncoding];
}

/** Emits an expression that reads the length prefix of the data whose bytes begin at `start`. */
export function dataLength(data: Data, { isLittleEndian }: Schema, start: string): string {
  // Lengths beyond 2^31 were already rejected, so a u32 length can be read with the signed method.
  const encoding = data.lengthEncoding === 'u32' ? 'i32' : data.lengthEncoding;
  return readNumber(encoding, isLittleEndian, `${start} - ${prefixLength(data)}`);
}

/**
 * Emits the last argument of the functions that read or write a data length, which names the length's encoding. The
 * argument is omitted for the usual encoding, a little-endian u32.
 */
export function lengthEncodingArgument(data: Data, { isLittleEndian }: Schema): string {
  if (data.lengthEncoding === 'u8') {
    return ", 'u8'";
  }
  const isDefaultEncoding = data.lengthEncoding === 'u32' && isLittleEndian;
  return isDefaultEncoding ? '' : `, '${data.lengthEncoding}${isLittleEndian ? '' : 'be'}'`;
}

/**
 * Emits statements that return the start offset of the part at `index`. Data starts with its length, and a group with
 * its header. An index after the last part gives the end of the whole block.
 *
 * @param addend source text that is added to the result, such as ` + 4`.
 */
export function emitReturnPartStart(scope: Scope, block: Block, index: number, addend = ''): string[] {
  const parts = partsOf(block);
  const version = parts[index]?.sinceVersion ?? 0;
  const statements: string[] = [];
  for (const part of parts.slice(0, index).reverse()) {
    const result = emitReturnPartEnd(scope, part, addend);
    if (part.sinceVersion <= version) {
      return [...statements, ...result];
    }
    // Older versions do not have this part, so the generated code falls back to the end of an earlier part.
    statements.push(`if (this.actingVersion >= ${part.sinceVersion}) {`, ...result, '}');
  }
  return [...statements, `return this.offset + this.actingBlockLength${addend};`];
}

function emitReturnPartEnd(scope: Scope, part: Part, addend: string): string[] {
  if (!isGroup(part)) {
    // Read the offset only once. Its getter depends on the previous data field's offset, so reading it twice would take
    // time exponential in the number of fields.
    return [
      `const start = this.${part.name}Offset;`,
      `return start + ${dataLength(part, scope.schema, 'start')}${addend};`,
    ];
  }
  const end = `${groupName(scope.name, part)}.end(this.buffer, this.#${part.name}Start, this.actingVersion)`;
  return addend === '' ? [`return ${end};`] : [`const end = ${end};`, `return end${addend};`];
}

/** Emits an expression for the minimum block length that holds all fields of the sender's version. */
export function requiredBlockLength(block: Block): string {
  const versions = [...new Set([0, ...block.fields.map((field) => field.sinceVersion)])].sort((a, b) => a - b);
  const ends = versions.map((version) =>
    Math.max(
      0,
      ...block.fields.filter((field) => field.sinceVersion <= version).map((field) => field.offset + field.length),
    ),
  );
  const olderVersionBranches = versions
    .slice(1)
    .map((version, index) => `this.actingVersion < ${version} ? ${ends[index]} : `);
  return `${olderVersionBranches.join('')}${ends.at(-1)}`;
}

/** Returns the encoding of empty groups and zero-length data, for a schema version. */
export function encodeEmptyParts(parts: readonly Part[], schema: Schema, version: number): number[] {
  return parts
    .filter(({ sinceVersion }) => sinceVersion <= version)
    .flatMap((part) =>
      isGroup(part)
        ? emptyGroup(part, blockLengthIn(part, version), schema)
        : new Array<number>(prefixLength(part)).fill(0),
    );
}

function emptyTails(block: Block, { schema, outerTail, versions }: Scope): ReturnType<typeof variantsOf> {
  return variantsOf(versions, (version) => {
    const bytes = encodeEmptyParts([...partsOf(block), ...outerTail], schema, version);
    return bytes.some((byte) => byte !== 0) ? `Uint8Array.of(${bytes.join(', ')})` : `new Uint8Array(${bytes.length})`;
  });
}

/** Emits constants for the encoding of empty groups and data, one for each version in which that encoding differs. */
export function emptyTailConstants(block: Block, scope: Scope, blockDescription: string): string[] {
  const { earlier, current } = emptyTails(block, scope);
  return withDocComment(`The empty groups and data behind the fixed fields of ${blockDescription}.`, [
    `const ${scope.emptyTail} = ${current};`,
    ...earlier.map(({ beforeVersion, text }) => `const ${scope.emptyTail}_BEFORE_${beforeVersion} = ${text};`),
  ]);
}

/** Emits the expression that selects one of the {@link emptyTailConstants} by schema version. */
export function emptyTail(block: Block, scope: Scope, variable = 'this.actingVersion'): string {
  const choices = emptyTails(block, scope).earlier.map(
    ({ beforeVersion }) => `${variable} < ${beforeVersion} ? ${scope.emptyTail}_BEFORE_${beforeVersion} : `,
  );
  return choices.join('') + scope.emptyTail;
}

function emptyGroup({ header }: Group, blockLength: number, { isLittleEndian }: Schema): number[] {
  const { offset, encoding, constant } = header.blockLength;
  const bytes = new Array<number>(header.length).fill(0);
  const length = constant === undefined ? ENCODING_LENGTH[encoding] : 0;
  bytes.splice(offset, length, ...numberToBytes(blockLength, length, isLittleEndian));
  return bytes;
}
