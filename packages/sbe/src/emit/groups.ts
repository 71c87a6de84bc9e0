// SPDX-License-Identifier: Apache-2.0
/** Emits the class of a repeating group. The class is a flyweight that acts as a cursor over the group's elements. */
import { type Block, ENCODING_LENGTH, type Encoding, type Group } from '../model/model.ts';
import { upperSnake } from '../model/names.ts';
import { emitHeaderFieldRead, emitOffset, readNumber, writeNumber } from '../model/numbers.ts';
import { blockAccessors, fieldsInterface, inputType, objectMethods } from './blocks.ts';
import { versionCheck } from './checks.ts';
import { blockJson } from './json.ts';
import {
  emitReturnPartStart,
  emptyTail,
  emptyTailConstants,
  groupName,
  isGroup,
  lengthEncodingArgument,
  partsOf,
  requiredBlockLength,
  type Scope,
} from './parts.ts';
import { body, getter, joinMembers, withDocComment } from './source-text.ts';

/** Largest number of elements that this implementation writes. */
const MAX_GROUP_ELEMENTS = 2 ** 31 - 1;

/**
 * Emits the top-level snippets of a group: first those of its nested groups, then its own.
 *
 * @param outer the scope of the message or group that contains this group.
 * @param index the position of the group among the groups of `block`, the block that contains this group.
 */
export function emitGroup(outer: Scope, block: Block, group: Group, index: number): string[][] {
  const name = groupName(outer.name, group);
  const outerTail = [...partsOf(block).slice(index + 1), ...outer.outerTail];
  const scope: Scope = { ...outer, name, emptyTail: `${upperSnake(name)}_EMPTY_TAIL`, outerTail };
  const hasFollowingParts = partsOf(group).length + outerTail.length > 0;
  const doc = `The elements of \`${group.name}\` of a ${outer.name}, one at a time.`;
  return [
    ...group.groups.flatMap((inner, innerIndex) => emitGroup(scope, group, inner, innerIndex)),
    ...(hasFollowingParts ? [emptyTailConstants(group, scope, `an element of ${name}`)] : []),
    fieldsInterface(group, scope),
    withDocComment(doc, emitClass(group, scope, hasFollowingParts, outer.name)),
  ];
}

function emitClass(group: Group, scope: Scope, hasFollowingParts: boolean, owner: string): string[] {
  const members = [
    ...wrapMembers(group, scope),
    ...iterationMembers(),
    ...elementAddingMembers(group, scope, hasFollowingParts, owner),
    ...positionMembers(group, scope),
    ...blockAccessors(group, scope),
    ...objectMethods(group, scope),
    ...blockJson(group, scope, scope.name),
    emitEndMethod(group, scope),
  ];
  return [`export class ${scope.name} {`, ...joinMembers(members), '}'];
}

/** Emits the fields of the group's flyweight, and the methods that point the flyweight at a group in a buffer. */
function wrapMembers(group: Group, { schema }: Scope): string[][] {
  const { header } = group;
  const keepVersion = schema.isUserSchema ? ['this.actingVersion = actingVersion;'] : [];
  const wrapNothing = body(
    `wrapNothing(${schema.isUserSchema ? 'actingVersion: number' : ''}): this`,
    [...keepVersion, 'this.buffer = NO_BUFFER;', 'this.count = 0;', 'this.#passed = 0;', 'return this;'],
    'For older senders.',
  );
  return [
    [
      'buffer: AtomicBuffer = NO_BUFFER;',
      '/** Where the current element starts. */',
      'offset = 0;',
      `actingBlockLength = ${group.blockLength};`,
      `actingVersion = ${schema.version};`,
      '/** Number of elements. */',
      'count = 0;',
      '#start = 0;',
      '#passed = 0;',
    ],
    body(
      'wrap(buffer: AtomicBuffer, start: number, actingVersion: number): this',
      [
        'this.buffer = buffer;',
        `this.offset = start + ${header.length};`,
        `this.actingBlockLength = ${emitHeaderFieldRead(header.blockLength, schema)};`,
        'this.actingVersion = actingVersion;',
        `this.count = ${emitHeaderFieldRead(header.count, schema)};`,
        'this.#start = start;',
        'this.#passed = 0;',
        'return this;',
      ],
      'Moves to the group whose header is at `start`, before its first element.',
    ),
    ...(group.sinceVersion === 0 ? [] : [wrapNothing]),
  ];
}

function iterationMembers(): string[][] {
  return [
    getter('hasNext', 'boolean', 'this.#passed < this.count'),
    body(
      'next(): this',
      [
        'if (this.#passed >= this.count) {',
        `throw new RangeError(\`no more elements: count=\${this.count}\`);`,
        '}',
        'return this.#advance();',
      ],
      'Moves to the next element.',
    ),
  ];
}

function elementAddingMembers(group: Group, scope: Scope, hasFollowingParts: boolean, owner: string): string[][] {
  const { header, counts } = group;
  const countOffsetExpr = emitOffset('this.#start', header.count.offset);
  return [
    body(
      'add(): this',
      [
        ...(scope.schema.isUserSchema ? versionCheck(group, `'${owner}'`) : []),
        // The generated code reads the count again, because another cursor may have added elements.
        `this.count = ${readNumber(header.count.encoding, scope.schema.isLittleEndian, countOffsetExpr)};`,
        'while (this.hasNext) {',
        'this.#advance();',
        '}',
        `if (this.count >= ${counts?.[1] ?? maxCount(header.count.encoding)}) {`,
        `throw new RangeError(\`too many elements in ${scope.name}: count=\${this.count}\`);`,
        '}',
        'this.count++;',
        writeNumber(header.count.encoding, scope.schema.isLittleEndian, countOffsetExpr, 'this.count'),
        'this.#advance();',
        ...(hasFollowingParts
          ? [`this.buffer.putUint8Array(this.offset + this.actingBlockLength, ${emptyTail(group, scope)});`]
          : []),
        'return this;',
      ],
      'Adds an element behind the last one and moves to it. Set all its fields before the next one is added.',
    ),
    body(
      `addAll(elements: readonly ${inputType(scope.name, scope.schema)}[]): this`,
      ['for (const element of elements) {', 'this.add().set(element);', '}', 'return this;'],
      'Adds an element for each plain object.',
    ),
  ];
}

function positionMembers(group: Group, scope: Scope): string[][] {
  return [
    body('#advance(): this', [
      'if (this.#passed > 0) {',
      'this.offset = this.#end;',
      '}',
      'this.#passed++;',
      'return this;',
    ]),
    body(
      'get #end(): number',
      emitReturnPartStart(scope, group, partsOf(group).length),
      'Where the current element ends.',
    ),
    body(
      `*[Symbol.iterator](): Generator<${scope.name}>`,
      [
        'const { buffer, count, actingVersion } = this;',
        'const start = this.#start;',
        `let offset = start + ${group.header.length};`,
        'for (let passed = 1; passed <= count; passed++) {',
        `const element = new ${scope.name}().wrap(buffer, start, actingVersion);`,
        'element.offset = offset;',
        'element.#passed = passed;',
        'yield element;',
        'offset = element.#end;',
        '}',
      ],
      'Gives a view of each element, from the first. No cursor moves.',
    ),
  ];
}

/** Returns the largest element count for an encoding. SBE reserves the encoding's largest value for "no value". */
function maxCount(encoding: Encoding): number {
  return Math.min(MAX_GROUP_ELEMENTS, 2 ** (8 * ENCODING_LENGTH[encoding]) - 2);
}

function emitEndMethod(group: Group, scope: Scope): string[] {
  const { header } = group;
  const signature =
    'static end(buffer: AtomicBuffer, start: number, actingVersion: number, limit = buffer.capacity): number';
  const parts = partsOf(group);
  const minBlockLength = requiredBlockLength(group).replaceAll('this.', '');
  const usesVersion =
    minBlockLength.includes('actingVersion') || parts.some((part) => isGroup(part) || part.sinceVersion > 0);
  const steps = parts.flatMap((part, index) => {
    const step = isGroup(part)
      ? `end = ${groupName(scope.name, part)}.end(buffer, end, actingVersion, limit);`
      : `end = dataEnd(buffer, end, limit${lengthEncodingArgument(part, scope.schema)});`;
    const conditions = [
      ...(index === 0 ? [] : ['end >= 0']),
      ...(part.sinceVersion === 0 ? [] : [`actingVersion >= ${part.sinceVersion}`]),
    ];
    return conditions.length === 0 ? [step] : [`if (${conditions.join(' && ')}) {`, `${step}`, '}'];
  });
  const loop = [
    `let end = start + ${header.length};`,
    'for (let i = 0; i < count && end >= 0; i++) {',
    'end += blockLength;',
    ...steps,
    '}',
    'return end > limit ? -1 : end;',
  ];
  // Reject an implausibly large count: elements can be 0 bytes long, so the message length does not bound the count.
  const countGuard = ['if (count > 0xffff && count > limit - start) {', 'return -1;', '}'];
  const fixedLengthBody = [
    `const end = start + ${header.length} + count * blockLength;`,
    'return end > limit ? -1 : end;',
  ];
  return body(
    usesVersion ? signature : signature.replace('actingVersion', '_actingVersion'),
    [
      `if (start + ${header.length} > limit) {`,
      'return -1;',
      '}',
      `const blockLength = ${emitHeaderFieldRead(header.blockLength, scope.schema)};`,
      `const count = ${emitHeaderFieldRead(header.count, scope.schema)};`,
      `if (count > 0 && blockLength < ${minBlockLength.includes('?') ? `(${minBlockLength})` : minBlockLength}) {`,
      'return -1;',
      '}',
      ...(ENCODING_LENGTH[header.count.encoding] > 2 ? countGuard : []),
      ...(parts.length === 0 ? fixedLengthBody : loop),
    ],
    'Where the group with its header at `start` ends, or -1 if it does not end before `limit`.',
  );
}
