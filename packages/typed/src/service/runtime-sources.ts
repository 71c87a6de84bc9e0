// SPDX-License-Identifier: Apache-2.0
/**
 * Guards Node's sources of time and randomness beyond `Date` and `Math.random`. In a handler, a clock returns the
 * cluster's time, and a generator of secrets throws, because whoever reads the log could predict a replicated secret.
 *
 * The guards stay installed, and pass all other calls on. Replacing this many functions for each handler would cost
 * more than most handlers do, and a named import changes only through `syncBuiltinESMExports`.
 */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { AeronError, NS_PER_MS } from '@aeron/core/internal';

/** Returns the cluster's values while a guarded handler runs, and otherwise undefined. */
type Lookup = () => { nowMs(): number; random(): number } | undefined;
type AnyFunction = (...args: never[]) => unknown;
/** Runs in place of a function. `real` is bound to the receiver of the call. */
type Substitute = (nowMs: number, real: (...args: unknown[]) => unknown, ...args: never[]) => unknown;

const { RSA_PKCS1_PSS_PADDING } = crypto.constants;
const MS_PER_SECOND = 1000;
/** `getRandomValues` is missing, because it calls the method of the global `crypto`. */
const SECRET_GENERATORS = [
  'randomBytes',
  'pseudoRandomBytes',
  'prng',
  'rng',
  'randomFill',
  'randomFillSync',
  'randomInt',
  'randomUUID',
  'randomUUIDv7',
  'generateKey',
  'generateKeySync',
  'generateKeyPair',
  'generateKeyPairSync',
  'generatePrime',
  'generatePrimeSync',
  'publicEncrypt',
  'encapsulate',
];

export function notAllowedError(name: string, advice: string): AeronError {
  return new AeronError(
    'CLUSTER_CALL_NOT_ALLOWED',
    `${name} is not allowed in a handler, because members would diverge: ${advice}`,
  );
}

function guardsFor(lookup: Lookup) {
  const guarded = (real: AnyFunction, substitute: Substitute): AnyFunction =>
    new Proxy(real, {
      apply(target, receiver, args) {
        const values = lookup();
        return values === undefined
          ? Reflect.apply(target, receiver, args)
          : substitute(values.nowMs(), target.bind(receiver) as never, ...(args as never[]));
      },
    });
  /** Guards a method, or a getter. Other runtimes lack some of them. */
  const guard = (owner: object, name: string, substitute: Substitute): void => {
    const descriptor = Object.getOwnPropertyDescriptor(owner, name);
    const part = descriptor?.get === undefined ? 'value' : 'get';
    if (typeof descriptor?.[part] === 'function') {
      Reflect.defineProperty(owner, name, { ...descriptor, [part]: guarded(descriptor[part], substitute) });
    }
  };
  const forbid = (owner: object, name: string, label = `crypto.${name}()`): void =>
    guard(owner, name, () => {
      throw notAllowedError(label, 'create the value in the client, and pass it as input');
    });
  return { guarded, guard, forbid };
}

/** Installs the guards in this thread. */
export function guardRuntimeSources(lookup: Lookup): void {
  const { guarded, guard, forbid } = guardsFor(lookup);
  // Each monotonic clock counts from the Unix epoch, so that differences and sums with `timeOrigin` stay right.
  const performancePrototype = Object.getPrototypeOf(performance);
  guard(performancePrototype, 'now', (nowMs) => nowMs);
  guard(performancePrototype, 'timeOrigin', () => 0);
  guard(performancePrototype, 'mark', (nowMs, mark, name, options?: object) =>
    mark(name, { startTime: nowMs, ...options }),
  );
  guard(performancePrototype, 'measure', (nowMs, measure, name, from?: string | MeasureOptions, to?: string) => {
    const options = typeof from === 'object' ? from : { start: from, end: to };
    const hasEnd = options.end !== undefined || (options.start !== undefined && options.duration !== undefined);
    return measure(name, hasEnd ? options : { ...options, end: nowMs });
  });
  guard(Event.prototype, 'timeStamp', (nowMs) => nowMs);
  // A copy, so that the modules that have kept the real function read their clock at full speed.
  const { hrtime } = process;
  const copy = Object.assign(hrtime.bind(process), { bigint: hrtime.bigint });
  Object.assign(process, { hrtime: copy });
  guard(copy, 'bigint', (nowMs) => BigInt(Math.floor(nowMs)) * BigInt(NS_PER_MS));
  guard(process, 'hrtime', (nowMs, _, [seconds, nanoseconds]: [number, number] = [0, 0]) => {
    const elapsedNs = (Math.floor(nowMs) % MS_PER_SECOND) * NS_PER_MS - nanoseconds;
    const borrow = elapsedNs < 0 ? 1 : 0;
    return [Math.floor(nowMs / MS_PER_SECOND) - seconds - borrow, elapsedNs + borrow * MS_PER_SECOND * NS_PER_MS];
  });
  guard(process, 'uptime', (nowMs) => nowMs / MS_PER_SECOND);
  guard(os, 'uptime', (nowMs) => nowMs / MS_PER_SECOND);

  const withDate: Substitute = (nowMs, format, date?: unknown) => format(date === undefined ? nowMs : date);
  guard(Intl.DateTimeFormat.prototype, 'formatToParts', withDate);
  // `format` is a getter that returns a bound function, which a module may keep between handlers.
  const format = Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format');
  const formatters = new WeakMap<AnyFunction, AnyFunction>();
  Reflect.defineProperty(Intl.DateTimeFormat.prototype, 'format', {
    ...format,
    get() {
      return formatters.getOrInsertComputed(format?.get?.call(this), (real) => guarded(real, withDate));
    },
  });

  for (const name of SECRET_GENERATORS) {
    Reflect.get(crypto, name); // some are lazy getters, which this turns into functions
    forbid(crypto, name);
  }
  for (const { prototype, name } of [crypto.ECDH, crypto.DiffieHellman, crypto.DiffieHellmanGroup]) {
    forbid(prototype, 'generateKeys', `${name}.generateKeys()`);
  }
  forbid(URL, 'createObjectURL', 'URL.createObjectURL()');
  syncBuiltinESMExports();
}

/** Guards randomized signatures, and the functions that each handler replaces, which a module may have copied. */
export function guardCopiedSources(lookup: Lookup): void {
  const { guard, forbid } = guardsFor(lookup);
  // These two are called too often for a proxy.
  const [{ now }, { random }] = [Date, Math];
  Object.assign(Date, { now: () => lookup()?.nowMs() ?? now() });
  Object.assign(Math, { random: () => lookup()?.random() ?? random() });
  const clock: object = globalThis.Temporal?.Now ?? {};
  for (const name of Object.getOwnPropertyNames(clock)) {
    guard(clock, name, (_, __, ...args) => Reflect.get(Temporal.Now, name)(...args));
  }
  for (const name of ['randomUUID', 'getRandomValues']) {
    forbid(Object.getPrototypeOf(globalThis.crypto), name);
  }
  guard(crypto, 'sign', (_, sign, algorithm, data, key, ...rest) => sign(algorithm, data, fixedSigner(key), ...rest));
  guard(crypto.Sign.prototype, 'sign', (_, sign, key, ...rest) => sign(fixedSigner(key), ...rest));
  syncBuiltinESMExports();
}

/** @returns the key. @throws unless its signatures depend only on the data. */
function fixedSigner(key: crypto.PrivateKeyInput): unknown {
  const inner = key.key ?? key;
  const { asymmetricKeyType: type = '' } = inner instanceof crypto.KeyObject ? inner : crypto.createPrivateKey(key);
  if (!['ed25519', 'ed448', 'rsa'].includes(type) || Reflect.get(Object(key), 'padding') === RSA_PKCS1_PSS_PADDING) {
    throw notAllowedError(`a randomized signature (keyType=${type})`, 'sign in the client, or with an Ed25519 key');
  }
  return key;
}

interface MeasureOptions {
  readonly start?: string | number | undefined;
  readonly end?: string | number | undefined;
  readonly duration?: number;
}
