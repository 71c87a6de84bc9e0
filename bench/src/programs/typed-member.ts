// SPDX-License-Identifier: Apache-2.0
/** A member of a typed service of the benchmark, with default settings. It exits when its input ends. */
import { once } from 'node:events';
import { type Definition, serve } from '@aeron/typed';
import { text } from './arguments.ts';
import { accounts, costly } from './typed-service.ts';

const service: Definition = text('service') === 'costly' ? costly : accounts;

await using _member = await serve(service, {
  self: text('self'),
  members: text('peers').split(','),
  directory: text('data'),
});
await once(process.stdin.resume(), 'end');
