// SPDX-License-Identifier: Apache-2.0
/** The attacks on a gateway. The benchmark runs the first choice of each parameter, and the search tries the others. */
import { setTimeout as sleep } from 'node:timers/promises';
import { encode, encodeControlFrame, encodeRecord } from '@aeron/service-protocol/internal';
import { type Attacker, completed, frame, UPGRADE } from './attacker.ts';
import { ROOM_COUNT, times } from './victim.ts';

export type Choices = Readonly<Record<string, unknown>>;

export interface Attack {
  readonly parameters: Readonly<Record<string, readonly unknown[]>>;
  /** Prepares the attack. @returns one strike, which the run may repeat. */
  prepare(attacker: Attacker, choices: Choices): Promise<() => Promise<unknown>>;
}

function attack<const Named extends Attack['parameters']>(
  parameters: Named,
  prepare: (
    attacker: Attacker,
    choices: { [Name in keyof Named]: Named[Name][number] },
  ) => ReturnType<Attack['prepare']>,
): Attack {
  return { parameters, prepare: prepare as Attack['prepare'] };
}

const packed = (value: unknown): Buffer => Buffer.from(encode(value));
const repeated = (bytes: Uint8Array, count: number): Buffer => Buffer.alloc(count * bytes.length, bytes);
const ITEMS = { objects: {}, arrays: [], numbers: 0, integerNames: { 1000: 0 }, texts: 'x'.repeat(40) };
const SHAPES = ['objects', 'arrays', 'numbers', 'integerNames', 'texts', 'nested', 'chain'] as const;

/** Encodes `{ lines }` with about `count` values, or with as many as fit into a request. */
function inputOf(shape: (typeof SHAPES)[number], count: number, isJson: boolean): Buffer {
  const encoded = (value: unknown): Buffer => (isJson ? Buffer.from(JSON.stringify(value)) : packed(value));
  if (shape === 'chain') {
    return encoded(Array.from({ length: 60 }).reduce((lines) => ({ lines, kind: 'or' }), null));
  }
  if (shape === 'nested') {
    return isJson ? Buffer.from('['.repeat(count) + ']'.repeat(count)) : Buffer.alloc(count + 1, 0x91).fill(0, count);
  }
  const { length } = encoded(ITEMS[shape]);
  const fittingCount = Math.floor(isJson ? 1_048_000 / (length + 1) : 480_000 / length);
  return encoded({ lines: Array(Math.min(count, fittingCount)).fill(ITEMS[shape]) });
}

/** What one connection of a flood sends. */
const FLOODS = {
  headers(attacker: Attacker, name: string) {
    const headers = Array.from({ length: 990 }, (_, index) => `x${index.toString(36)}:v${index}\r\n`);
    return attacker.head('GET /topics', name, headers.join('')).repeat(16);
  },
  pipeline: (attacker: Attacker, name: string) => attacker.head('GET /topics', name).repeat(16),
  shortRequests: () => 'GET / HTTP/1.1\r\n\r\n'.repeat(3000),
  expectations: () => 'GET / HTTP/1.1\r\nhost: a\r\nexpect: a\r\n\r\n'.repeat(1500),
  halfHead: () => `GET / HTTP/1.1\r\nx: ${'x'.repeat(16_000)}`,
  body: (attacker: Attacker, name: string) => attacker.post('/commands/order', name, 1e6) + ' '.repeat(200_000),
  chunks: (attacker: Attacker, name: string) =>
    attacker.head('POST /commands/order', name, 'transfer-encoding: chunked\r\n') + '1\r\n \r\n'.repeat(10_000),
  pings: (attacker: Attacker, name: string) =>
    Buffer.concat([
      Buffer.from(UPGRADE),
      frame(encodeControlFrame({ type: 'open', token: attacker.token(name) })),
      repeated(frame(Buffer.of(), 0x89), 10_000),
    ]),
  controlFrame: () =>
    Buffer.concat([Buffer.from(UPGRADE), frame(Buffer.concat([Buffer.of(16), inputOf('integerNames', 2000, false)]))]),
  /** Seven TLS records with most of a ClientHello of 128 KiB. */
  halfHandshake: () => repeated(Buffer.concat([Buffer.from('160301400001020000', 'hex')], 5 + 16_384), 7),
};

export const ATTACKS = {
  input: attack(
    {
      name: ['outcast', 'mallory', 'forged'],
      call: ['order', 'import', 'filter', 'quote'],
      way: ['http', 'webSocket'],
      shape: SHAPES,
      count: [349_000, 55_000, 9990, 1200, 60],
      socketCount: [1, 8],
    },
    async (attacker, { name, call, way, shape, count, socketCount }) => {
      const input = inputOf(shape, count, way === 'http');
      const head = attacker.post(`/${call === 'quote' ? 'queries' : 'commands'}/${call}`, name, input.length);
      const send = async (): Promise<unknown> => {
        if (way === 'http') {
          const socket = attacker.write(attacker.write(await attacker.connect(), head), input);
          return completed(socket).then(() => socket.destroy());
        }
        const { query, command, socket } = await attacker.session(name);
        return (call === 'quote' ? query : command)(call, input).then(() => socket.destroy());
      };
      return () => times(socketCount, send);
    },
  ),

  flood: attack(
    {
      name: ['forged', 'outcast'],
      kind: Object.keys(FLOODS) as (keyof typeof FLOODS)[],
      socketCount: [500, 50, 2000, 4000],
    },
    async (attacker, { name, kind, socketCount }) => {
      const bytes = Buffer.from(FLOODS[kind](attacker, name));
      return async () => {
        const sockets = await times(socketCount, () => attacker.connect(kind === 'halfHandshake' ? false : undefined));
        await sleep(300);
        await times(socketCount, (index) => completed(attacker.write(sockets[index] as (typeof sockets)[0], bytes)));
        sockets.forEach((socket) => void socket.destroy());
      };
    },
  ),

  reads: attack(
    { nameCount: [4, 1, 8, 16] },
    async (attacker, { nameCount }) =>
      () =>
        times(nameCount, async (name) => {
          for (;;) {
            const { query, socket } = await attacker.session(`guest${name}`);
            for (let index = name; index < ROOM_COUNT; index += nameCount) {
              const place = { topic: `room${index}`, from: 'now', reader: index + 1 };
              void query('aeron.read', packed({ ...place, maxBytes: 1000, only: null, consumer: null, epoch: 0 }));
            }
            await query('aeron.topic', packed({ topic: 'room0' }));
            socket.destroy();
          }
        }),
  ),

  message: attack(
    { shape: SHAPES, count: [400_000, 20_000], streamCount: [300, 10, 1000] },
    async (attacker, { shape, count, streamCount }) => {
      await times(streamCount, async (index) => {
        const head = attacker.head(
          'GET /topics/room0/messages?from=now',
          `page${index}`,
          'accept: text/event-stream\r\n',
        );
        await completed(attacker.write(await attacker.connect(), head));
      });
      const value = inputOf(shape, count, false);
      const records = encodeRecord({ key: undefined, id: undefined, headers: {}, value, isPacked: true });
      return async () => {
        const { command, socket } = await attacker.session('mallory');
        await command('aeron.publish', packed({ topic: 'room0', records }));
        socket.destroy();
        await sleep(2000);
      };
    },
  ),

  /**
   * One user after the other sends bodies that are missing their last byte. After a rejection, it continues with
   * shorter ones.
   */
  bodies: attack(
    { nameCount: [10, 2, 40], firstLength: [1_000_000, 60_000] },
    async (attacker, { nameCount, firstLength }) => {
      const spaces = Buffer.alloc(firstLength, ' ');
      const isKept = async (name: string, length: number): Promise<boolean> => {
        const head = attacker.post('/topics/none/messages', name, length + 1);
        const socket = attacker.write(attacker.write(await attacker.connect(), head), spaces.subarray(0, length));
        return Promise.race([completed(socket).then(() => !socket.destroy()), sleep(60, true)]);
      };
      return async () => {
        for (let user = 0; user < nameCount; user++) {
          for (let length: number = firstLength; length >= 200;) {
            const kept = await times(8, () => isKept(`guest${user}`, length));
            length = kept.includes(false) ? length >> 3 : length;
          }
        }
      };
    },
  ),
} satisfies Record<string, Attack>;

export type AttackName = keyof typeof ATTACKS;
