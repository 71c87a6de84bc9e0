// SPDX-License-Identifier: Apache-2.0
/** A follower's port for the log must be free for the next term, while a slow service still reads the last one. */
import type { Aeron } from '@aeron/client';
import { LogDestinations } from '@aeron/cluster/module/log/log-channels';
import { simulate } from '@aeron/cluster/testing';
import { createCounter as service } from './counter-service.ts';

const LOG = 'aeron:udp?control-mode=manual|tags=9001,9002';
const DESTINATION = 'aeron:udp?endpoint=node0:7000';

it.each([0, 50])('a term that ends %i ms after a follower has asked for a socket frees its port', (delayMs) =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    const aeron = node.aeron as Aeron;
    const ofModule = await aeron.addSubscription(LOG, 1);
    await using _ofService = await aeron.addSubscription(LOG, 1);
    const destinations = new LogDestinations(aeron.platform.clock);
    const opening = destinations.open(ofModule, DESTINATION);
    opening.next();
    if (delayMs > 0) {
      await cluster.advance(delayMs);
    }
    opening.return();
    destinations.closeAll();
    ofModule.close();
    await cluster.advance(50);
    const next = await aeron.addSubscription('aeron:udp?control-mode=manual', 1);
    await next.addDestination(DESTINATION);
    expect(node.errors).toEqual([]);
  }),
);
