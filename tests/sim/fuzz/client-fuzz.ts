// SPDX-License-Identifier: Apache-2.0
/**
 * The hostile client against a whole member with a typed service. An honest client continues, and each of its commands
 * is applied once.
 */

import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { simulateService } from '@aeron/typed/testing';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';
import type { HostileClient, Move } from '../hostile/hostile-client.ts';
import { HOSTILE_PROPERTIES, HostileFixture } from '../hostile/hostile-fixture.ts';
import { typedPayloads } from '../hostile/typed-payloads.ts';
import { expectThat } from '../model/expect.ts';
import { bankV1, pay } from '../typed/bank.ts';

const PAUSE_MS = 100;
const CALL_TIMEOUT_MS = 2000;
/** The longest message of the simulation's log has 32 KiB. */
const MAX_PAYLOAD_LENGTH = 20_000;

/** Even seeds have keys. */
export async function fuzzClient(seed: number, moveCount: number, moves?: readonly Move[]): Promise<HostileClient> {
  const hasKeys = seed % 2 === 0;
  const options = {
    service: bankV1,
    seed,
    nodes: 1,
    stepMs: 2,
    allowsServiceErrors: true,
    properties: { ...HOSTILE_PROPERTIES, ...(hasKeys && KEY_PROPERTIES) },
    prepare: hasKeys ? giveKeys : undefined,
  };
  let hostile!: HostileFixture;
  await simulateService(options, async ({ cluster, connect }) => {
    const client = await connect();
    const payload = typedPayloads(cluster.random.fork(), { command: 'forget', query: 'applied' }, MAX_PAYLOAD_LENGTH);
    hostile = new HostileFixture(cluster, hasKeys, payload, moves);
    const beHonest = async (): Promise<void> => {
      for (let id = 0; id < moveCount; id++) {
        await client.transfer(pay(id, 0n), { idempotencyKey: `key-${id}`, timeoutMs: CALL_TIMEOUT_MS });
        expectThat((await client.applied(id)) === 1, () => `a command was not applied once: id=${id}`);
        await cluster.advance(PAUSE_MS);
      }
      await (await connect()).status({ timeoutMs: CALL_TIMEOUT_MS });
      hostile.stop();
    };
    await Promise.all([hostile.run(moveCount, PAUSE_MS), beHonest()]);
  });
  return hostile.client;
}
