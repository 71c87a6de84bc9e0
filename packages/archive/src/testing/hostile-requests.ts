// SPDX-License-Identifier: Apache-2.0
/** For tests: random, malicious requests of every type, generated from the SBE schema. */
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { AtomicBuffer } from '@aeron/core';
import type { SeededRandom } from '@aeron/core/internal-testing';

type MessageName = keyof (typeof ARCHIVE_SCHEMA)['messages'];

const MESSAGE_NAMES = Object.keys(ARCHIVE_SCHEMA.messages) as MessageName[];
const BUFFER_LENGTH = 16 * 1024;
/** The maximum message length of the control channel. Longer messages are truncated. */
const MAX_MESSAGE_LENGTH = 8192;
const EDGE_CASE_NUMBERS = [
  0,
  1,
  2,
  3,
  -1,
  -2,
  31,
  32,
  64,
  1001,
  65_536,
  2 ** 31 - 1,
  -(2 ** 31),
  2 ** 40,
  2 ** 52,
  -(2 ** 52),
];
const EDGE_CASE_BIGINTS = [0n, -1n, 1n, 2n ** 40n, 2n ** 63n - 1n, -(2n ** 63n)];
const EDGE_CASE_STRINGS = [
  '',
  'aeron:ipc',
  'aeron:ipc?term-length=64k',
  'aeron:ipc?term-length=3',
  'aeron:ipc?session-id=7|tags=1,2',
  'aeron:udp',
  'aeron:udp?endpoint=localhost:9999',
  'aeron:udp?endpoint=localhost:9999|control=localhost:9998|control-mode=response',
  'aeron:udp?endpoint=no.such.host:1',
  'aeron:udp?endpoint=localhost:99999999',
  'aeron-spy:aeron:udp?endpoint=localhost:9999',
  `aeron:ipc?alias=${'y'.repeat(4000)}`,
  'x'.repeat(5000),
  'aeron:ipc?=|=|\0',
];

/** A well-formed request with random field values. */
export function randomRequest(random: SeededRandom, controlSessionId: number): AtomicBuffer {
  const { Flyweight } = ARCHIVE_SCHEMA.messages[random.pick(MESSAGE_NAMES)];
  const buffer = AtomicBuffer.allocate(BUFFER_LENGTH);
  const message = new Flyweight().wrapAndApplyHeader(buffer, 0);
  const fields = Object.entries(message.toObject()).map(([name, value]) => [name, randomValue(random, value)]);
  Object.assign(message, Object.fromEntries(fields), { correlationId: 1, controlSessionId });
  return new AtomicBuffer(buffer.bytes.slice(0, Math.min(message.encodedLength, MAX_MESSAGE_LENGTH)));
}

/** A request with modified bytes, or a truncated request. */
export function corruptRequest(random: SeededRandom, controlSessionId: number): AtomicBuffer {
  const request = randomRequest(random, controlSessionId);
  for (let changes = random.nextInt(4); changes > 0; changes--) {
    request.putUint8(random.nextInt(request.capacity), random.nextInt(256));
  }
  const length = random.chance(0.5) ? request.capacity : random.nextInt(request.capacity + 1);
  return new AtomicBuffer(request.bytes.slice(0, length));
}

function randomValue(random: SeededRandom, value: unknown): unknown {
  switch (typeof value) {
    case 'number':
      return random.pick(EDGE_CASE_NUMBERS);
    case 'bigint':
      return random.pick(EDGE_CASE_BIGINTS);
    case 'boolean':
      return random.chance(0.5);
    case 'string':
      return random.pick(EDGE_CASE_STRINGS);
    default:
      return random.fill(new Uint8Array(random.pick([0, 1, 100, 3000])));
  }
}
