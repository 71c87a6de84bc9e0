// SPDX-License-Identifier: Apache-2.0
import {
  createECDH,
  createHash,
  generateKeySync,
  getRandomValues,
  randomBytes,
  randomInt,
  randomUUID,
} from 'node:crypto';
import { uptime } from 'node:os';
import { defineService } from '@aeron/thin-client';
import * as v from 'valibot';
import { prepareGlobals, runDeterministically } from './deterministic-globals.ts';
import { TestService } from './fixtures/test-service.ts';

function attempt(run: () => unknown, featureLevel = 3) {
  const definition = defineService({ version: 1 }).command('run', v.void(), ({ nowMs }) => [nowMs, run()]);
  return new TestService(definition, { featureLevel }).connect('ann').attempt('run');
}

function runAt<Result>(nowMs: number, run: () => Result): Result {
  prepareGlobals();
  return runDeterministically({ nowMs: () => nowMs, random: () => 0, isGuarded: () => true }, run);
}

const seconds = new Intl.DateTimeFormat('en', { timeZone: 'UTC', dateStyle: 'full', timeStyle: 'full' });
const toMs = ([whole, nanoseconds]: [number, number]): number => whole * 1000 + nanoseconds / 1e6;

it.each<[() => unknown, (nowMs: number) => unknown]>([
  [() => performance.timeOrigin + performance.now(), (nowMs) => nowMs],
  [() => performance.mark('a').startTime, (nowMs) => nowMs],
  [() => performance.measure('b', performance.mark('c').name).duration, () => 0],
  [() => performance.measure('d', { start: 1, duration: 2 }).duration, () => 2],
  [() => performance.measure('e', { start: 1 }).duration, (nowMs) => nowMs - 1],
  [() => performance.measure('f', { duration: 2 }).startTime, (nowMs) => nowMs - 2],
  [() => new Event('a').timeStamp, (nowMs) => nowMs],
  [() => toMs(process.hrtime()), (nowMs) => nowMs],
  [() => toMs(process.hrtime([1, 999e6])), (nowMs) => nowMs - 1999],
  [() => process.hrtime.bigint(), (nowMs) => BigInt(nowMs) * 1_000_000n],
  [() => process.uptime(), (nowMs) => nowMs / 1000],
  [() => uptime(), (nowMs) => nowMs / 1000],
  [() => seconds.format(), (nowMs) => seconds.format(nowMs)],
  [() => seconds.format(0), () => seconds.format(0)],
  [() => seconds.formatToParts(), (nowMs) => seconds.formatToParts(nowMs)],
  [() => createHash('sha1').digest('hex'), () => 'da39a3ee5e6b4b0d3255bfef95601890afd80709'],
])('a handler gets a deterministic value from %s', (run, expected) => {
  const [nowMs, value] = (attempt(run) as { result: [number, unknown] }).result;
  expect(value).toEqual(expected(nowMs));
});

it('a query has the same default time zone as a command', () => {
  const realNow = Temporal.Now;
  const zone = jest.spyOn(realNow, 'timeZoneId').mockReturnValue('Pacific/Kiritimati');
  const read = () => Temporal.Now.timeZoneId();
  const definition = defineService({ version: 1 }).command('write', v.void(), read).query('read', v.void(), read);
  const client = new TestService(definition).connect('ann');
  expect([client.attempt('write'), client.askLeader(client.query('read'))]).toMatchObject([
    { result: 'UTC' },
    { result: 'UTC' },
  ]);
  expect(Temporal.Now).toBe(realNow);
  zone.mockRestore();
});

it('hrtime has whole milliseconds, and borrows a second only if it must', () => {
  const starts: [number, number][] = [
    [0, 0],
    [1, 250e6],
    [1, 250e6 + 1],
  ];
  expect(runAt(5250.5, () => starts.map((start) => process.hrtime(start)))).toEqual([
    [5, 250e6],
    [4, 0],
    [3, 999_999_999],
  ]);
});

it.each([
  () => randomUUID(),
  () => process.getBuiltinModule('node:crypto').pseudoRandomBytes(4).length,
  () => randomBytes(4).length,
  () => randomInt(4),
  () => generateKeySync('aes', { length: 128 }).type,
  () => createECDH('prime256v1').generateKeys().length,
  () => URL.createObjectURL(new Blob([])).length,
])('%s fails only in a handler, and not in an old log', (run) => {
  expect([attempt(run)?.code, attempt(run, 2)?.code]).toEqual(['HANDLER_FAILED', null]);
  expect(run).not.toThrow();
  expect(() => runAt<unknown>(0, run)).toThrow(expect.objectContaining({ code: 'CLUSTER_CALL_NOT_ALLOWED' }));
});

it('getRandomValues fails also as a named import', () => {
  expect(attempt(() => getRandomValues(new Uint8Array(1)))?.code).toBe('HANDLER_FAILED');
});

it('an old log, a span and all other code read the real clock', () => {
  class Span {
    end(): number {
      return performance.now();
    }
  }
  class Tracer {
    startSpan(): Span {
      return new Span();
    }
  }
  const api = Symbol.for('opentelemetry.js.api.1');
  const startMs = performance.now();
  Object.assign(globalThis, { [api]: { trace: { getTracer: () => new Tracer() } } });
  const outcomes = [attempt(() => new Tracer().startSpan().end()), attempt(() => performance.now(), 2)];
  Object.assign(globalThis, { [api]: undefined });
  const times = outcomes.map((outcome) => (outcome as { result: [number, number] }).result[1]);
  expect(times.filter((timeMs) => timeMs >= startMs && timeMs <= performance.now())).toHaveLength(2);
});

it('wraps the runtime once, however many services and handlers run', () => {
  class Tracer {
    startSpan(): null {
      return null;
    }
  }
  const api = Symbol.for('opentelemetry.js.api.1');
  Object.assign(globalThis, { [api]: { trace: { getTracer: () => new Tracer() } } });
  const look = () => runAt(0, () => [performance.now, Tracer.prototype.startSpan, new Tracer().startSpan()]);
  try {
    expect(look()).toEqual(look());
  } finally {
    Object.assign(globalThis, { [api]: undefined });
  }
});
