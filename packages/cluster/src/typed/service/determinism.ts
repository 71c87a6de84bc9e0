// SPDX-License-Identifier: Apache-2.0
/**
 * While a handler runs, the usual globals for time and randomness give the cluster's values, and others throw. Handlers
 * are synchronous, so no other code of the process sees that.
 */
import { AeronError } from '@aeron/core';

export interface ClusterValues {
  nowMs(): number;
  random(): number;
}

const refuse = (name: string, advice: string) => (): never => {
  throw new AeronError(
    'CLUSTER_CALL_NOT_ALLOWED',
    `${name} is not possible in a handler, because members would differ: ${advice}`,
  );
};
const IN_COMMAND = 'pass the value as input, or use a command';

/** A query may run outside the log, where the cluster has neither time nor random numbers. */
export const QUERY_VALUES: ClusterValues = {
  nowMs: refuse('reading the time in a query', IN_COMMAND),
  random: refuse('Math.random() in a query', IN_COMMAND),
};

let values = QUERY_VALUES;

const clusterNow = (): number => values.nowMs();
const clusterRandom = (): number => values.random();
const ClusterDate = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length > 0 ? args : [clusterNow()], newTarget),
  apply: (target) => new target(clusterNow()).toString(),
  get: (target, key) => (key === 'now' ? clusterNow : Reflect.get(target, key)),
});
const noPerformanceNow = refuse('performance.now()', 'use Date.now()');
const noRandomUuid = refuse('crypto.randomUUID()', 'pass the id as input');
const noRandomValues = refuse('crypto.getRandomValues()', 'pass the bytes as input');
const { crypto: webCrypto, performance: clock } = globalThis;

/** Each global has its own line, because a loop over a table of them costs several times as much. */
export function runDeterministically<Result>(current: ClusterValues, run: () => Result): Result {
  const RealDate = Date;
  const { now } = RealDate;
  const { random } = Math;
  const performanceNow = clock.now;
  const { randomUUID, getRandomValues } = webCrypto;
  values = current;
  RealDate.now = clusterNow;
  globalThis.Date = ClusterDate;
  Math.random = clusterRandom;
  clock.now = noPerformanceNow;
  webCrypto.randomUUID = noRandomUuid;
  webCrypto.getRandomValues = noRandomValues;
  try {
    return run();
  } finally {
    values = QUERY_VALUES;
    RealDate.now = now;
    globalThis.Date = RealDate;
    Math.random = random;
    clock.now = performanceNow;
    webCrypto.randomUUID = randomUUID;
    webCrypto.getRandomValues = getRandomValues;
  }
}
