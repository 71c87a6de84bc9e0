// SPDX-License-Identifier: Apache-2.0
/** A new cluster waits for one timer only: each member listens for an earlier cluster that lists its address. */
import { simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

const BOOTSTRAP_DELAY_MS = 1000;
/** The duty cycles of a start, of an election and of a call. */
const WORK_MS = 500;

it.each([1, 3])('%i new members respond without waiting for a retry or a random delay', (nodes) => {
  // With these values, any such wait after the bootstrap delay fails the test.
  const properties = { 'aeron.cluster.election.status.interval': '900ms', 'aeron.cluster.election.timeout': '60s' };
  return simulate({ service: createCounter, nodes, properties, hasFixedOrder: true }, async (cluster) => {
    await count(await cluster.connect());
    expect(cluster.nowMs).toBeLessThan(BOOTSTRAP_DELAY_MS + WORK_MS);
  });
});
