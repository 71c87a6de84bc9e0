// SPDX-License-Identifier: Apache-2.0
/** Random SBE schemas that sbe-tool accepts, with names that are likely to clash in TypeScript. */
import { SeededRandom } from '../../../packages/core/src/platform/sim/seeded-random.ts';

const UNSIGNED = ['uint8', 'uint16', 'uint32', 'uint64'];
const PRIMITIVES = [...UNSIGNED, 'char', 'int8', 'int16', 'int32', 'int64', 'float', 'double'];
const LONG_NAME = 'counterpartySettlementConditions'.repeat(2);
const TYPE_NAMES =
  'Order OrderFields OrderFlyweight OrderRows Index TrialSchema Symbol Array Uint8Array SbeLayout side ORDER Generator'.split(
    ' ',
  );
const FIELD_NAMES =
  `rows Price priceNumber start end set get add constructor function toJSON isNull value values checkEnum dataEnd valueOf rowsWith ${LONG_NAME}`.split(
    ' ',
  );
const DESCRIPTIONS = [undefined, undefined, "it's `odd` \\ &quot;(a, b)", 'long (very, very) '.repeat(9)];

type Attributes = Record<string, string | number | undefined>;

function tag(name: string, attributes: Attributes, content = ''): string {
  const stated = Object.entries(attributes).filter(([, value]) => value !== undefined);
  return `<${name}${stated.map(([key, value]) => ` ${key}="${value}"`).join('')}>${content}</${name}>\n`;
}

/** A type, with a bound of its length in bytes. */
interface Type {
  readonly name: string;
  readonly xml: string;
  readonly maxLength: number;
  readonly isConstant?: boolean;
  readonly valueRef?: string;
}

/** The version of an evolved schema. */
export const EVOLVED_VERSION = 3;

/**
 * The text of a schema. The same seed gives the same one.
 *
 * @param isEvolved whether the schema follows the rules for changes: each version adds its fields after the others.
 */
export function randomSchema(seed: number, isEvolved = false): string {
  return new SchemaMaker(seed, isEvolved).schema();
}

class SchemaMaker {
  readonly #random: SeededRandom;
  readonly #version: number;
  readonly #isEvolved: boolean;
  readonly #typeNames: string[];
  readonly #fieldNames: string[];
  readonly #types: Type[] = [];
  #helpers = '';
  #id = 0;

  constructor(seed: number, isEvolved: boolean) {
    this.#isEvolved = isEvolved;
    this.#random = new SeededRandom(seed);
    this.#version = isEvolved ? EVOLVED_VERSION : this.#random.pick([0, 3, 200]);
    this.#typeNames = this.#random.shuffle(TYPE_NAMES.slice(1));
    this.#fieldNames = this.#random.shuffle([...FIELD_NAMES]);
  }

  schema(): string {
    const random = this.#random;
    for (let i = 0; i < 6; i++) {
      this.#types.push(
        this.#type(this.#name(this.#typeNames), 0, { sinceVersion: this.#isEvolved ? undefined : this.#since(0.1) }),
      );
    }
    const small = (name: string, more: Attributes = {}): string =>
      tag('type', {
        name,
        primitiveType: name === 'blockLength' ? 'uint16' : random.pick(['uint8', 'uint16']),
        ...more,
      });
    const extra = (): string => this.#maybe(small('extra', { offset: this.#maybe(9) })) ?? '';
    const numbers = random.shuffle(['blockLength', 'templateId', 'schemaId', 'version']).map((name) => small(name));
    const headerType = this.#maybe('frame');
    const count = small('numInGroup', {
      minValue: this.#maybe(1),
      ...this.#maybe({ primitiveType: 'uint32', maxValue: 9 }),
    });
    const length = small('length', this.#maybe({ primitiveType: 'uint32', maxValue: 1000 }));
    const characterEncoding = random.pick([undefined, 'UTF-8', 'US-ASCII', 'ISO-8859-1', 'UTF-16']);
    const varData = tag('type', {
      name: 'varData',
      primitiveType: random.pick(['char', 'uint8']),
      length: 0,
      characterEncoding,
    });
    const types = [
      tag('composite', { name: headerType ?? 'messageHeader' }, numbers.join('') + extra()),
      tag('composite', { name: 'groupSizeEncoding' }, random.shuffle([small('blockLength'), count]).join('') + extra()),
      tag('composite', { name: 'blob' }, length + varData),
      this.#helpers,
      ...this.#types.map(({ xml }) => xml),
    ];
    const names = random.chance(0.2) ? [TYPE_NAMES[0], 'Reply'] : [TYPE_NAMES[0]];
    const messages = names.map((name, id) => this.#block('message', { name, id, sinceVersion: this.#since(0.1) }, 0));
    const about = {
      package: 'trial',
      id: random.nextInt(250),
      version: this.#version,
      byteOrder: this.#maybe('bigEndian'),
      headerType,
    };
    return tag('messageSchema', about, tag('types', {}, random.shuffle(types).join('')) + messages.join(''));
  }

  #maybe<T>(value: T, probability = 0.3): T | undefined {
    return this.#random.chance(probability) ? value : undefined;
  }

  #since(probability: number): number | undefined {
    return this.#maybe(this.#random.nextInt(this.#version + 1), probability);
  }

  #name(awkward: string[]): string {
    return (this.#random.chance(0.5) ? awkward.pop() : undefined) ?? `item${++this.#id}`;
  }

  #type(name: string, depth: number, more: Attributes): Type {
    const random = this.#random;
    const about = { name, description: random.pick(DESCRIPTIONS), ...more };
    const primitiveType = random.pick(PRIMITIVES);
    const simple = (attributes: Attributes, content = ''): Type => ({
      name,
      xml: tag('type', { ...about, primitiveType, ...attributes }, content),
      maxLength: 8 * Number(attributes['length'] ?? 1),
    });
    switch (random.nextInt(depth < 2 ? 8 : 6)) {
      case 0:
        return simple({
          ...this.#optional(primitiveType),
          ...(primitiveType !== 'char' && this.#maybe({ minValue: 1, maxValue: 90 })),
        });
      case 1:
        return simple({ length: random.pick([0, 2, 5]), presence: this.#maybe('optional') });
      case 2:
        return simple({
          primitiveType: 'char',
          length: 6,
          characterEncoding: this.#maybe(random.pick(['UTF-8', 'ISO-8859-1'])),
        });
      case 3:
        return { ...simple({ presence: 'constant' }, random.pick(['7', '010', '+3'])), isConstant: true };
      case 4:
        return this.#enumeration(name, about);
      case 5: {
        const size = random.nextInt(UNSIGNED.length);
        const choices = [0, 3, (8 << size) - 1].map((bit) => tag('choice', { name: `bit${bit}` }, `${bit}`));
        return { name, xml: tag('set', { ...about, encodingType: UNSIGNED[size] }, choices.join('')), maxLength: 8 };
      }
      default:
        return this.#composite(name, about, depth);
    }
  }

  #optional(primitiveType: string): Attributes | undefined {
    const nullValue = primitiveType === 'char' ? '?' : this.#random.pick([0, 100]);
    return this.#maybe({ presence: 'optional', nullValue: this.#maybe(nullValue, 0.6) }, 0.6);
  }

  #enumeration(name: string, about: Attributes): Type {
    const primitiveType = this.#random.pick(['char', 'uint8', 'int8', 'uint16', 'int16', 'int32']);
    const optional = this.#optional(primitiveType);
    const helper = this.#maybe(`encoding${++this.#id}`, 0.6);
    this.#helpers += helper === undefined ? '' : tag('type', { name: helper, primitiveType, ...optional });
    const numbers = (optional?.['nullValue'] !== 0 && this.#maybe({ False: 0, True: 1 })) || {
      low: 1,
      True: '007',
      high: 127,
    };
    const values = Object.entries(primitiveType === 'char' ? { blank: ' ', True: "'", slash: '\\' } : numbers);
    const content =
      values
        .map(([key, value]) =>
          tag('validValue', { name: key, sinceVersion: this.#isEvolved && key === 'high' ? 2 : undefined }, `${value}`),
        )
        .join('') + (this.#maybe('<remark/>') ?? '');
    const xml = tag(
      'enum',
      { ...about, encodingType: helper ?? primitiveType, ...(helper === undefined && optional) },
      content,
    );
    // sbe-tool's Java does not compile with a reference to a name that starts with a small letter.
    return { name, xml, maxLength: 4, ...(/^[A-Z]/.test(name) && { valueRef: `${name}.True` }) };
  }

  #composite(name: string, about: Attributes, depth: number): Type {
    let maxLength = 0;
    let content = '';
    for (let i = this.#random.nextInt(3); i >= 0; i--) {
      const member = this.#name(this.#fieldNames);
      const offset = this.#maybe(maxLength + 1, 0.2);
      const target = this.#types.length > 0 ? this.#maybe(this.#random.pick(this.#types)) : undefined;
      const type = target ?? this.#type(member, depth + 1, { offset });
      content += target === undefined ? type.xml : tag('ref', { name: member, type: target.name, offset });
      maxLength += type.maxLength + 1;
    }
    return { name, xml: tag('composite', about, content), maxLength };
  }

  #block(kind: string, about: Attributes, depth: number): string {
    const random = this.#random;
    const member = (): Attributes => ({
      name: this.#name(this.#fieldNames),
      id: ++this.#id,
      sinceVersion: this.#since(0.3),
      description: random.pick(DESCRIPTIONS),
    });
    let maxLength = 0;
    let content = '';
    let version = 0;
    for (let i = random.nextInt(depth === 0 ? 10 : 4); i > 0; i--) {
      const type: Omit<Type, 'xml'> =
        this.#maybe({ name: random.pick(PRIMITIVES), maxLength: 8 }) ?? random.pick(this.#types);
      const valueRef = this.#maybe(type.valueRef);
      const stated = type.isConstant ? undefined : random.pick([undefined, undefined, 'optional', 'required']);
      const presence = valueRef === undefined ? stated : 'constant';
      version = this.#isEvolved ? Math.max(version, this.#since(0.4) ?? 0) : 0;
      content += tag('field', {
        ...member(),
        ...(this.#isEvolved && { sinceVersion: version }),
        type: type.name,
        presence,
        valueRef,
        offset: this.#maybe(maxLength, 0.15),
      });
      maxLength += type.maxLength;
    }
    for (let i = random.nextInt(3 - depth); i > 0; i--) {
      content += this.#block('group', member(), depth + 1);
    }
    for (let i = random.nextInt(3); i > 0; i--) {
      content += tag('data', { ...member(), type: 'blob' });
    }
    return tag(kind, { ...about, blockLength: this.#maybe(maxLength) }, content);
  }
}
