// SPDX-License-Identifier: Apache-2.0
/**
 * Bursts of messages pass the ingress, the log and the egress in batches. Short terms split those batches at random
 * positions.
 */

import type { ClusterClient, ClusteredService } from '@aeron/cluster';
import { simulate } from '@aeron/cluster/testing';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';

const MESSAGE_COUNT = 1500;
const SHORT_TERMS = 'aeron:udp?term-length=64k';

/** Responds to each message several times, so that the egress is the narrowest stream. Some responses are claimed. */
const COPY_COUNT = 3;
function service(): ClusteredService {
  return {
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      for (let copy = 0; copy < COPY_COUNT; copy++) {
        if (length % 50 === copy) {
          session?.claim(length, (target, at) => target.putBytes(at, buffer, offset, length));
        } else {
          session?.send(copy === 0 ? buffer : buffer.bytes, offset, length);
        }
      }
    },
  };
}

async function expectEchoes(client: ClusterClient, random: SeededRandom): Promise<void> {
  const lengthOf = (): number => (random.nextInt32() >>> 0) % (random.chance(0.02) ? 3000 : 100);
  const texts = Array.from({ length: MESSAGE_COUNT }, (_, index) => `${index}`.padEnd(lengthOf(), ` ${index}`));
  const messages = client.messages();
  const offers = Promise.all(texts.map((text) => client.offerAsync(text)));
  const responses: string[] = [];
  for await (const message of messages) {
    if (responses.push(message.text()) === COPY_COUNT * MESSAGE_COUNT) {
      break;
    }
  }
  await offers;
  expect(responses).toEqual(texts.flatMap((text) => Array(COPY_COUNT).fill(text)));
}

it.each(variants([1, 2, 3, 4, 5], (seed) => seed === 1))(
  'each client gets all responses once and in order: seed %i',
  (seed) => {
    const properties = { 'aeron.cluster.log.channel': SHORT_TERMS, 'aeron.cluster.egress.channel': SHORT_TERMS };
    return simulate({ seed, service, properties }, async (cluster) => {
      const random = new SeededRandom(seedOf(seed));
      const clients = [await cluster.connect(), await cluster.connect()];
      await Promise.all(clients.map((client) => expectEchoes(client, random)));
      await cluster.settle();
    });
  },
);
