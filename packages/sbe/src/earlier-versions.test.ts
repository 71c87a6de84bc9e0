// SPDX-License-Identifier: Apache-2.0
/** `encode`, `decode`, and what an earlier version can't hold. tools/codegen compares the bytes for random schemas. */
import { AtomicBuffer } from '@aeron/codecs/sbe';
import { loadGenerated } from '../../../tests/support/sbe/load-generated.ts';
import { generateSbe } from './commands/generate.ts';

const u16 = (...names: string[]): string =>
  names.map((name) => `<type name="${name}" primitiveType="uint16"/>`).join('');
const FILE = {
  path: 'test.xml',
  text: `<messageSchema package="test" id="1" version="2"><types>
    <composite name="messageHeader">${u16('blockLength', 'templateId', 'schemaId', 'version')}</composite>
    <composite name="groupSizeEncoding">${u16('blockLength', 'numInGroup')}</composite>
    <composite name="Text">${u16('length')}<type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/></composite>
    <composite name="Blob">${u16('length')}<type name="varData" primitiveType="uint8" length="0"/></composite>
    <enum name="Side" encodingType="uint8"><validValue name="BUY">1</validValue><validValue name="LEND" sinceVersion="2">2</validValue></enum>
    <set name="Bits" encodingType="uint64"><choice name="old">0</choice><choice name="fresh" sinceVersion="2">40</choice></set>
    <composite name="Leg"><ref name="side" type="Side"/></composite>
    <composite name="Grown">${u16('a')}<type name="b" primitiveType="uint8" sinceVersion="2"/></composite>
    <type name="Word" primitiveType="char" length="2"/><type name="Key" primitiveType="uint8" length="2"/>
    <type name="Pair" primitiveType="int16" length="2"/>
  </types><message name="Order" id="1">
    <field name="side" type="Side"/><field name="bits" type="Bits"/><field name="leg" type="Leg"/>
    ${Object.entries({ price: 'int32', word: 'Word', key: 'Key', pair: 'Pair', more: 'Bits', other: 'Leg' })
      .map(([name, type]) => `<field name="${name}" type="${type}" sinceVersion="2"/>`)
      .join('')}
    <group name="rows"><field name="a" type="int8"/><field name="b" type="int8" sinceVersion="2"/></group>
    <group name="notes" sinceVersion="2"><field name="a" type="int8"/></group>
    <data name="photo" type="Blob"/><data name="memo" type="Text" sinceVersion="2"/>
  </message>
  <message name="Late" id="2" sinceVersion="1"/>
  <message name="Moved" id="3"><field name="a" type="int8" sinceVersion="2"/><field name="b" type="int8"/></message>
  <message name="Wider" id="4"><field name="grown" type="Grown"/></message>
  <message name="Gap" id="5"><field name="a" type="int8" sinceVersion="2"/><field name="b" type="int8" offset="1"/></message>
  <message name="Full" id="6" blockLength="2"><field name="a" type="int8"/><field name="b" type="int8" sinceVersion="2"/></message>
  </messageSchema>`,
};
const generated = loadGenerated(FILE);
const { OrderFlyweight: Order } = generated;
const OLD = { side: 1, bits: 1n, leg: { side: 1 }, rows: [{ a: 7 }], photo: Uint8Array.of(9) };
const ORDER = { ...OLD, notes: [], memo: '' };
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('an earlier version', () => {
  it('has the header, the blocks and the parts of that version', () => {
    const bytes = '0a00010001000100 01 0100000000000000 01 01000100 07 0100 09'.replaceAll(' ', '');
    expect(hex(Order.encode(ORDER, { version: 1 }))).toBe(bytes);
    expect(hex(generated.GapFlyweight.encode({ b: 5 }, { version: 0 }))).toBe('02000500010000000005');
  });

  it.each<[object, string]>([
    [{ price: 0 }, 'Order.price'],
    [{ word: 'a' }, 'Order.word'],
    [{ key: Uint8Array.of(1) }, 'Order.key'],
    [{ pair: [1, 2] }, 'Order.pair'],
    [{ more: 1n }, 'Order.more'],
    [{ other: { side: 1 } }, 'Order.other'],
    [{ rows: [{ a: 1, b: 1 }] }, 'OrderRows.b'],
    [{ notes: [{ a: 1 }] }, 'Order.notes'],
    [{ memo: '€€€' }, 'Order.memo'],
    [{ side: 2 }, 'Order.side=LEND'],
    [{ leg: { side: 2 } }, 'Order.leg.side=LEND'],
    [{ bits: 2n ** 40n + 1n }, 'Order.bits=fresh'],
  ])('rejects what it would lose: %#', (newer, name) => {
    const values = { ...ORDER, ...newer };
    expect(() => Order.encode(values, { version: 1 })).toThrow(`no ${name}: version=1 sinceVersion=2`);
    expect(() => Order.encode(values, { version: 2 })).not.toThrow();
  });

  it('follows the same rule for single properties', () => {
    const order = new Order().wrapAndApplyHeader(AtomicBuffer.allocate(64), 0, 1).set(ORDER);
    const before = hex(order.buffer.bytes);
    Object.assign(order, { price: undefined, word: '', pair: [], more: 0n, memo: '' });
    expect(() => Object.assign(order, { price: 1 })).toThrow('no Order.price: version=1');
    expect(() => order.notes.add()).toThrow('no Order.notes: version=1');
    expect(hex(order.buffer.bytes)).toBe(before);
  });

  it.each([3, -1, 0.5, Number.NaN, '1', null, 1n, undefined])('is not %p', (version) => {
    expect(() => Order.encode(ORDER, { version })).toThrow(/version(: value)?=.*, expected/);
  });

  it.each([
    ['Late', 0, 'from 1 to 2; before version 1, the message did not exist'],
    ['Moved', 1, 'before version 2, a newer field moved the field b'],
    ['Wider', 1, 'before version 2, the composite of the field grown had fewer members'],
  ])('is rejected if its layout is unknown: %s', (name, version, text) => {
    expect(() => generated[`${name}Flyweight`].encode({}, { version })).toThrow(text);
  });

  it('causes a warning if its layout may differ', () => {
    const warnings: string[] = [];
    generateSbe(FILE, { onWarning: (warning) => warnings.push(warning) });
    expect(warnings.map((warning) => /name="(\w+)"/.exec(warning)?.[1])).toEqual(['notes', 'Moved', 'Wider', 'Full']);
  });

  it('exposes no newer flag, and no newer member of a composite', () => {
    const wrap = (name: string, values: object) => {
      const { [`${name}Flyweight`]: Flyweight } = generated;
      return new Flyweight().wrap(new AtomicBuffer(Flyweight.encode(values).with(6, 1)), 0);
    };
    const order = wrap('Order', { ...ORDER, bits: 2n ** 40n + 1n });
    expect([order.bits, order.toObject().bits, order.toJSON().bits]).toEqual([1n, 1n, ['old']]);
    const { grown } = wrap('Wider', { grown: { a: 1, b: 2 } });
    expect([grown.b, grown.toObject(), grown.toJSON()]).toEqual([undefined, { a: 1 }, { a: 1, b: null }]);
  });
});

describe('encode and decode', () => {
  it('return the same values, as a copy', () => {
    const bytes = Buffer.from(Order.encode({ ...ORDER, price: 5, memo: '€€€' }));
    const values = Order.decode(bytes);
    bytes.fill(0);
    expect(values).toMatchObject({ ...ORDER, price: 5, memo: '€€€' });
  });

  it.each<[unknown, string]>([
    [{ ...ORDER, prize: 1 }, 'unknown field Order.prize: the fields are side, bits'],
    [{ ...ORDER, leg: { side: 1, x: 1 } }, 'unknown field Order.leg.x'],
    [{ ...ORDER, rows: [{ a: 1 }, { a: 1, c: 1 }] }, 'unknown field Order.rows[1].c'],
    [{ ...ORDER, rows: [null] }, 'invalid Order.rows[0]: value=null'],
    [{ ...ORDER, rows: 'ab' }, 'invalid Order.rows: value="ab"'],
    [{ ...ORDER, memo: 5 }, 'invalid Order.memo: value=5'],
    ...Object.keys(ORDER).map((name): [object, string] => [
      { ...ORDER, [name]: undefined },
      `invalid Order.${name}: value=undefined`,
    ]),
    [undefined, 'value=undefined, expected an object'],
  ])('encode names a field that is unknown, missing or invalid: %#', (values, text) => {
    expect(() => Order.encode(values)).toThrow(text);
  });

  it.each([
    ['an unset enum', 0, 2],
    ['a null enum', 255, 2],
    ['an enum value of a newer schema', 3, 3],
    ['an enum value that is newer than the message', 2, 1],
  ])('decode and toObject reject %s, which a flyweight still reads', (_, side, version) => {
    const bytes: Uint8Array = Order.encode(ORDER, { version: Math.min(version, 2) });
    bytes[6] = version;
    bytes[8] = side;
    const order = new Order().wrap(new AtomicBuffer(bytes), 0);
    for (const copy of [() => Order.decode(bytes), () => order.toObject()]) {
      expect(copy).toThrow(expect.objectContaining({ code: 'INVALID_MESSAGE' }));
    }
    expect([order.validate(bytes.length), order.side]).toEqual([undefined, side]);
    expect(`${order}`).toContain(`side=${side} bits=1 leg={side=1}`);
  });

  it('encode rejects unknown options', () => {
    expect(() => Order.encode(ORDER, { verison: 1 })).toThrow('verison');
    expect(() => Order.encode(ORDER, 1)).toThrow('options: value=1, expected an object');
  });

  it('decode rejects other messages, and incomplete ones', () => {
    const bytes: Uint8Array = Order.encode(ORDER);
    expect(() => Order.decode(generated.LateFlyweight.encode({}))).toThrow('expected templateId=1, actual=2');
    expect(() => Order.decode(bytes.with(4, 9))).toThrow('expected schemaId=1, actual=9');
    for (let length = 0; length < bytes.length; length++) {
      expect(() => Order.decode(bytes.subarray(0, length))).toThrow(
        expect.objectContaining({ code: 'INVALID_MESSAGE' }),
      );
    }
    expect(() => Order.decode('text')).toThrow('expected a Uint8Array');
  });
});
