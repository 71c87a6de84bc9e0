// SPDX-License-Identifier: Apache-2.0
/** Sample values for each field of each event, including the boundary values of the record formats. */
import type { FieldKind, LogEventRow } from '@aeron/codecs/internal';
import type { LogEvent } from '../decode/log-event.ts';

/** Sample strings whose lengths straddle the thresholds at which a CBOR string header grows. */
const SAMPLE_STRINGS = [0, 1, 23, 24, 255, 256].map((length) => 'x'.repeat(length));

const SAMPLES: Readonly<Record<FieldKind, readonly unknown[]>> = {
  i8: [0, 1, 23, 24, 127, -1, -24, -25, -128],
  i32: [0, 23, 24, 255, 256, 65_535, 65_536, 2_147_483_647, -1, -256, -257, -2_147_483_648],
  i64: [
    0,
    4_294_967_295,
    4_294_967_296,
    Number.MAX_SAFE_INTEGER,
    Number.MIN_SAFE_INTEGER,
    -1,
    -4_294_967_296,
    -4_294_967_297,
    2n ** 63n - 1n,
    -(2n ** 63n),
    -7n,
    9n,
  ],
  bool: [true, false],
  text: [...SAMPLE_STRINGS, null, 'aeron:udp?endpoint=localhost:40123|alias="x"'],
  enum: ['ACTIVE', 'LEADER_LOG_REPLICATION', null],
  address: ['127.0.0.1', '255.0.255.7', '::1', 'fe80::1', '2001:db8:1:2:3:4:5:6', null],
  bytes: [new Uint8Array(0), Uint8Array.of(1, 2, 3)],
  frame: [new Uint8Array(8), Uint8Array.from({ length: 64 }, (_, i) => i)],
  command: [new Uint8Array(0), Uint8Array.from({ length: 300 }, (_, i) => i)],
  sbe: [new Uint8Array(8), Uint8Array.from({ length: 40 }, (_, i) => 200 - i)],
};

/** Returns several sets of field values for an event. Each sample of a field occurs in at least one set. */
export function sampleValues(row: LogEventRow): Record<string, unknown>[] {
  const fieldKindEntries = Object.entries(row.fields);
  const valueSetCount = Math.max(...fieldKindEntries.map(([, kind]) => SAMPLES[kind].length), 1);
  return Array.from({ length: valueSetCount }, (_, round) =>
    Object.fromEntries(
      fieldKindEntries.map(([name, kind], index) => [name, SAMPLES[kind][(round + index) % SAMPLES[kind].length]]),
    ),
  );
}

/** Returns the field values of a decoded event, converted so that they can be compared with the logged values. */
export function readValues(event: LogEvent): Record<string, unknown> {
  return Object.fromEntries(event.fields.map(({ name, value }) => [name, comparable(value.value)]));
}

/** Normalizes a value for comparison: numbers become decimal strings, and byte arrays become hex strings. */
export function comparable(value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : typeof value === 'number' ? String(value) : normalizeBytes(value);
}

function normalizeBytes(value: unknown): unknown {
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}
