// SPDX-License-Identifier: Apache-2.0
/** A member of the suite's service. Its argument has the options of `serve` in JSON. It prints its URL. */
import { serve } from '@aeron/typed';
import { shop } from './suite.ts';

const options = JSON.parse(process.argv[2] ?? '');
// Its log takes messages of 128 KiB, as in a container with little shared memory.
const properties = {
  'aeron.dir': `${options.directory}-driver`,
  'aeron.cluster.log.channel': 'aeron:udp?term-length=1m',
  ...options.properties,
};
const member = await serve(shop, { ...options, properties });
console.log(`url=${member.gatewayUrl}`);
process.once('SIGTERM', () => void member.close());
