// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import {
  constants,
  createECDH,
  createHash,
  createSign,
  generateKeyPairSync,
  generateKeySync,
  getRandomValues,
  randomBytes,
  randomInt,
  randomUUID,
  sign,
} from 'node:crypto';
import { uptime } from 'node:os';
import { join } from 'node:path';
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
  return runDeterministically({ nowMs: () => nowMs, random: () => 0, featureLevel: () => 3 }, run);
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

it('a function that a module has copied before the service started is guarded from level 4 on', () => {
  // Test files share their globals, so only a new process has seen no service.
  const script = `
    import { prepareGlobals, runDeterministically } from ${JSON.stringify(join(__dirname, 'deterministic-globals.ts'))};
    const { randomUUID, randomBytes } = process.getBuiltinModule('node:crypto');
    const [{ now }, { random }, { instant }, { hrtime }] = [Date, Math, Temporal.Now, process];
    const [fill, clock] = [crypto.getRandomValues.bind(crypto), performance.now.bind(performance)];
    prepareGlobals();
    const secrets = [randomUUID, () => randomBytes(1), () => fill(new Uint8Array(1))];
    const values = [now, random, () => instant().epochMilliseconds, () => hrtime()[0], clock];
    const isGuarded = (featureLevel) => (run) => {
      try {
        return runDeterministically({ nowMs: () => 0, random: () => 0, featureLevel: () => featureLevel }, run) === 0;
      } catch (error) {
        return error.code;
      }
    };
    console.log(JSON.stringify([4, 3].map((level) => [...secrets, ...values].map(isGuarded(level)))));`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  const guarded = [...Array(3).fill('CLUSTER_CALL_NOT_ALLOWED'), ...Array(5).fill(true)];
  expect(JSON.parse(output)).toEqual([guarded, Array(8).fill(false)]);
});

describe('a signature', () => {
  const data = Buffer.of(1);
  const rsa = generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey;
  const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const ed = generateKeyPairSync('ed25519').privateKey;
  const pem = (key: typeof ec) => key.export({ type: 'pkcs8', format: 'pem' });

  it.each([
    ['HANDLER_FAILED', () => sign('sha256', data, ec)],
    ['HANDLER_FAILED', () => sign('sha256', data, pem(ec))],
    ['HANDLER_FAILED', () => createSign('sha256').update(data).sign({ key: ec }, 'hex')],
    ['HANDLER_FAILED', () => sign('sha256', data, { key: rsa, padding: constants.RSA_PKCS1_PSS_PADDING })],
    [null, () => sign(null, data, ed)],
    [null, () => sign('sha256', data, { key: pem(rsa) })],
    [null, () => createSign('sha256').update(data).sign(rsa, 'hex')],
  ])('gives %s for %s, but an old log replays', (code, run) => {
    expect([attempt(run, 4)?.code, attempt(run, 3)?.code]).toEqual([code, null]);
  });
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
