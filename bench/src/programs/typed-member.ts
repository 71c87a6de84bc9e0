// SPDX-License-Identifier: Apache-2.0
/** A member of the typed service of the benchmark, with default settings. It ends with its input. */
import { once } from 'node:events';
import { serve } from '@aeron/cluster/typed';
import { text } from './arguments.ts';
import { accounts } from './typed-service.ts';

await using _member = await serve(accounts, {
  self: text('self'),
  peers: text('peers').split(','),
  directory: text('data'),
});
await once(process.stdin.resume(), 'end');
