// SPDX-License-Identifier: Apache-2.0
/**
 * What the generator rejects, with its two-line errors, and how it names things. The code itself:
 * tools/codegen/sbe-messages.slow.test.ts.
 */

import { SchemaError, type SchemaFile } from '../schema/element.ts';
import { readSchema } from '../schema/schema.ts';
import { generateSbe } from './generate.ts';

const HEADER = `<composite name="messageHeader">
  <type name="blockLength" primitiveType="uint16"/>
  <type name="templateId" primitiveType="uint16"/>
  <type name="schemaId" primitiveType="uint16"/>
  <type name="version" primitiveType="uint16"/>
</composite>`;
const GROUP_HEADER = `<composite name="groupSizeEncoding">
  <type name="blockLength" primitiveType="uint16"/>
  <type name="numInGroup" primitiveType="uint16"/>
</composite>`;
const TEXT = `<composite name="text">
  <type name="length" primitiveType="uint8"/>
  <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
</composite>`;
const PATH = 'test.xml';

function schema(types: string, message: string, version = 0): string {
  return `<messageSchema package="test" id="1" version="${version}"><types>${HEADER}${GROUP_HEADER}${TEXT}
${types}</types>
<message name="Test" id="1">${message}</message></messageSchema>`;
}

/** Where `schema` puts in what it is given. */
const TYPES_LINE = lineOf(schema('HERE', ''));
const MESSAGE_LINE = lineOf(schema('', 'HERE'));
const GROUP_HEADER_LINE = lineOf(schema('', '').replace('<composite name="groupSize', 'HERE'));

function lineOf(text: string): number {
  return text.slice(0, text.indexOf('HERE')).split('\n').length;
}

function codeOf(text: string, name: string, options = {}): string {
  const file = generateSbe({ path: PATH, text }, options).find((one) => one.name === name);
  return file?.text ?? '';
}

function errorOf(text: string): string {
  try {
    generateSbe({ path: PATH, text });
  } catch (error) {
    return (error as Error).message;
  }
  return 'no error';
}

describe('a schema that is wrong', () => {
  it.each([
    [
      'an unknown type',
      '',
      '<field name="a" type="int46"/>',
      MESSAGE_LINE,
      '<field name="a"> has the unknown type "int46"',
    ],
    ['a missing type', '', '<field name="a"/>', MESSAGE_LINE, '<field name="a"> has no type'],
    [
      'two fields of one name',
      '',
      '<field name="a" type="int8"/><field name="a" type="int8"/>',
      MESSAGE_LINE,
      'is defined twice',
    ],
    [
      'a field behind a group',
      '',
      '<group name="g"/><field name="a" type="int8"/>',
      MESSAGE_LINE,
      'comes after a <group>',
    ],
    [
      'fields that overlap',
      '',
      '<field name="a" type="int64"/><field name="b" type="int8" offset="4"/>',
      MESSAGE_LINE,
      'overlaps',
    ],
    [
      'a newer field than the schema',
      '',
      '<field name="a" type="int8" sinceVersion="9"/>',
      MESSAGE_LINE,
      'has the sinceVersion 9',
    ],
    [
      'a number that is none',
      '',
      '<field name="a" type="int8" sinceVersion="x"/>',
      MESSAGE_LINE,
      'has an invalid sinceVersion: "x"',
    ],
    [
      'a constant without a value',
      '',
      '<field name="a" type="int8" presence="constant"/>',
      MESSAGE_LINE,
      'is constant and has no value',
    ],
    [
      'an unknown header of a group',
      '',
      '<group name="g" dimensionType="large"/>',
      MESSAGE_LINE,
      'requires the composite "large"',
    ],
    [
      'data that is none',
      '',
      '<data name="d" type="groupSizeEncoding"/>',
      GROUP_HEADER_LINE,
      '<composite name="groupSizeEncoding"> has no length',
    ],
    [
      'a value outside its encoding',
      '<enum name="E" encodingType="uint8"><validValue name="A">300</validValue></enum>',
      '',
      TYPES_LINE,
      'has the invalid value "300"',
    ],
    [
      'a bit outside its set',
      '<set name="S" encodingType="uint8"><choice name="a">8</choice></set>',
      '',
      TYPES_LINE,
      'has the invalid bit "8"',
    ],
    [
      'a composite inside itself',
      '<composite name="C"><ref name="c" type="C"/></composite>',
      '<field name="a" type="C"/>',
      TYPES_LINE,
      'makes a composite contain itself: C → C',
    ],
    [
      'an unknown valueRef',
      '<enum name="E" encodingType="uint8"><validValue name="A">1</validValue></enum>',
      '<field name="a" type="E" presence="constant" valueRef="E.B"/>',
      MESSAGE_LINE,
      'has the unknown valueRef "E.B"',
    ],
  ])('is rejected for %s', (_what, types, message, line, problem) => {
    const [first = '', advice = '', ...rest] = errorOf(schema(types, message)).split('\n');
    expect(first).toMatch(new RegExp(`^${PATH}:${line}: <`));
    expect(first).toContain(problem);
    expect(advice).toMatch(/^[A-Z].*\.$/);
    expect(rest).toEqual([]);
  });

  it.each([
    ['<messageSchema', `${PATH}:1: the file is not well-formed XML`],
    ['<schema/>', `${PATH}:1: <schema> is not an SBE schema`],
    ['<messageSchema id="1"/>', `${PATH}:1: <messageSchema> requires the composite "messageHeader"`],
    [
      schema('', '').replace('</message>', '</message><message name="Other" id="1"/>'),
      'has the same name or id as the message Test',
    ],
  ])('is rejected as a whole: %#', (text, problem) => {
    expect(errorOf(text)).toContain(problem);
  });
});

it.each([
  ['', '<fields name="a"/>', '<fields name="a"> is ignored'],
  ['<type name="T" primitiveType="int8"/><enum name="T" encodingType="int8"/>', '', 'is defined twice'],
  [
    '<type name="T" primitiveType="char" length="4" characterEncoding="KOI8"/>',
    '<field name="a" type="T"/>',
    'so its fields are returned as bytes',
  ],
  [
    '<type name="T" primitiveType="char" presence="optional" nullValue="0"/>',
    '<field name="a" type="T"/>',
    'taken as the byte 0',
  ],
])('a questionable schema that sbe-tool accepts gives one warning: %s%s', (types, message, warning) => {
  const warnings: string[] = [];
  generateSbe({ path: PATH, text: schema(types, message) }, { onWarning: (text) => warnings.push(text) });
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

describe('a new group or data element', () => {
  const group = (name: string, since = 0, inside = '') =>
    `<group name="${name}" sinceVersion="${since}"><field name="a" type="int8"/>${inside}</group>`;
  const data = (name: string, since = 0) => `<data name="${name}" type="text" sinceVersion="${since}"/>`;

  it.each([
    ['a group before an old group', group('added', 1) + group('old'), 1],
    ['a group before old data', group('added', 1) + data('old'), 1],
    ['data before old data', data('added', 1) + data('old'), 1],
    ['data in an old group', group('old', 0, data('added', 1)), 1],
    ['a group in an old group', group('old', 0, group('added', 1)), 1],
    ['a last group', group('old') + group('added', 1), 0],
    ['last data', group('old') + data('older') + data('added', 1), 0],
    ['a last group with its own data', group('added', 1, data('inner', 1)) + data('last', 1), 0],
  ])('causes a warning if an old reader cannot skip it: %s', (_, members, count) => {
    const warnings: string[] = [];
    const text = schema('', members, 1);
    generateSbe({ path: PATH, text }, { onWarning: (warning) => warnings.push(warning) });
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining('name="added"')));
  });
});

describe('included files', () => {
  const including = '<messageSchema id="1"><include href="types.xml"/><message name="Test" id="1"/></messageSchema>';

  it('are part of the schema', () => {
    const read = (path: string): SchemaFile => ({ path, text: `<types>${HEADER}</types>` });
    expect(generateSbe({ path: PATH, text: including }, {}, read).map(({ name }) => name)).toContain('test.ts');
  });

  it('cannot include each other', () => {
    const read = (path: string): SchemaFile => ({ path, text: '<types><include href="types.xml"/></types>' });
    expect(() => generateSbe({ path: PATH, text: including }, {}, read)).toThrow(
      'types.xml:1: <include> includes types.xml, which includes this file',
    );
  });

  it('are named if they are missing', () => {
    const read = (): SchemaFile => {
      throw new Error('no such file');
    };
    expect(() => generateSbe({ path: PATH, text: including }, {}, read)).toThrow(
      `${PATH}:1: <include> cannot include types.xml\nno such file`,
    );
  });
});

describe('names in the generated code', () => {
  it('yield to what the class has itself', () => {
    const code = codeOf(schema('', '<field name="offset" type="int32"/><field name="Count" type="int32"/>'), 'test.ts');
    expect(code).toContain('get offset_(): number');
    expect(code).toContain('get count_(): number');
  });

  it('yield to the further properties of another field', () => {
    const code = codeOf(
      schema('', '<field name="memoLength" type="int32"/><data name="memo" type="text"/>'),
      'test.ts',
    );
    expect(code).toContain('get memoLength(): number');
    expect(code).toContain('get memo_Length(): number');
  });

  it('may be words of the language', () => {
    const code = codeOf(schema('', '<field name="class" type="int32"/><group name="yield"/>'), 'test.ts');
    expect(code).toContain('get class(): number');
    expect(code).not.toMatch(/const yield\b/);
  });
});

describe('options', () => {
  const text = schema('', '<field name="id" type="int64"/>');

  it('make 64-bit integers numbers', () => {
    expect(codeOf(text, 'test.ts')).toContain('get id(): bigint');
    expect(codeOf(text, 'test.ts', { int64: 'number' })).toContain('get id(): number');
  });

  it('change the ends of module names', () => {
    expect(codeOf(text, 'index.ts')).toContain("export * from './test.js';");
    expect(codeOf(text, 'index.ts', { importExtension: '' })).toContain("export * from './test';");
  });
});

describe('nesting', () => {
  const levels = (count: number, level: (index: number) => string): string[] =>
    Array.from({ length: count }, (_, index) => level(index));
  const groups = (count: number): string =>
    schema('', `${levels(count, (id) => `<group name="g${id}" id="${id}">`).join('')}${'</group>'.repeat(count)}`);
  const link = (index: number): string =>
    `<composite name="c${index}">${index === 0 ? '<type name="a" primitiveType="int8"/>' : `<ref name="a" type="c${index - 1}"/>`}</composite>`;
  const chain = (links: readonly string[]): string =>
    schema(links.join(''), `<field name="a" id="1" type="c${links.length - 1}"/>`);

  it.each([
    ['groups', groups(63)],
    ['references', chain(levels(64, link).reverse())],
  ])('of %s is accepted up to the limit', (_, text) => {
    expect(readSchema({ path: PATH, text }, () => ({ path: PATH, text }), 'bigint').messages).toHaveLength(1);
  });

  it.each([
    ['64 groups', groups(64)],
    ['3,000 groups', groups(3000)],
    ['100,000 groups', groups(100_000)],
    ['3,000 references to earlier types', chain(levels(3000, link))],
    ['3,000 references to later types', chain(levels(3000, link).reverse())],
  ])('of %s is rejected', (_, text) => {
    expect(() => generateSbe({ path: PATH, text })).toThrow(SchemaError);
  });
});
