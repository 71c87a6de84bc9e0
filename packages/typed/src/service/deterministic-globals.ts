// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the time and randomness globals, such as `Date` and `Math.random`, while a handler runs for a log entry. The
 * replacements return the cluster's values, or throw. Handlers are synchronous, so no other code of the process sees
 * the replacements.
 */
import { AeronError, realTime } from '@aeron/core/internal';
import { currentTracer } from '@aeron/service-protocol/internal';

export interface ClusterValues {
  nowMs(): number;
  random(): number;
}

const reject = (name: string, advice: string) => (): never => {
  throw new AeronError(
    'CLUSTER_CALL_NOT_ALLOWED',
    `${name} is not allowed in a handler, because members would diverge: ${advice}`,
  );
};

const REAL_VALUES: ClusterValues = { nowMs: realTime.epochMs, random: Math.random };
let values = REAL_VALUES;

const clusterNow = (): number => values.nowMs();
const clusterRandom = (): number => values.random();
const ClusterDate = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length > 0 ? args : [clusterNow()], newTarget),
  apply: (target) => new target(clusterNow()).toString(),
  get: (target, key) => (key === 'now' ? clusterNow : Reflect.get(target, key)),
});
const noRandomUuid = reject('crypto.randomUUID()', 'pass the id as input');
const noRandomValues = reject('crypto.getRandomValues()', 'pass the bytes as input');
const webCrypto = globalThis.crypto;
const exempted = new WeakSet<object>();

/** Runs a function with the globals replaced. The assignments are unrolled, because a loop is several times slower. */
export function runDeterministically<Result>(current: ClusterValues, run: () => Result): Result {
  const RealDate = Date;
  const { now } = RealDate;
  const { random } = Math;
  const { randomUUID, getRandomValues } = webCrypto;
  exemptTracer();
  values = current;
  RealDate.now = clusterNow;
  globalThis.Date = ClusterDate;
  Math.random = clusterRandom;
  webCrypto.randomUUID = noRandomUuid;
  webCrypto.getRandomValues = noRandomValues;
  try {
    return run();
  } finally {
    values = REAL_VALUES;
    RealDate.now = now;
    globalThis.Date = RealDate;
    Math.random = random;
    webCrypto.randomUUID = randomUUID;
    webCrypto.getRandomValues = getRandomValues;
  }
}

/**
 * Makes the tracer use the real clock and `Math.random`. Span ids must not consume the handler's deterministic random
 * numbers, because other members may trace differently.
 */
function exemptTracer(): void {
  const tracer = currentTracer();
  const owner: Record<string, (...args: unknown[]) => unknown> | undefined = tracer && Object.getPrototypeOf(tracer);
  const method = owner?.['startSpan'];
  if (owner !== undefined && method !== undefined && !exempted.has(owner)) {
    exempted.add(owner);
    owner['startSpan'] = function (...args) {
      const outer = values;
      values = REAL_VALUES;
      try {
        return method.apply(this, args);
      } finally {
        values = outer;
      }
    };
  }
}
