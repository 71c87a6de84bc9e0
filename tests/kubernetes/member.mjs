// SPDX-License-Identifier: Apache-2.0
// The application of a pod, as in the guide. On purpose, it does not handle signals.
import { createTypedService, defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';

const counter = defineService({ version: 1, state: { counts: table() } }).command('add', v.void(), ({ state }) => {
  state.counts.set('n', (state.counts.get('n') ?? 0) + 1);
  return state.counts.get('n');
});

// `aeron-cluster node` loads this module too.
export const createService = () => createTypedService(counter);

if (process.argv[2] === 'serve') {
  const { MEMBER_SELF, MEMBER_DIRECTORY, MEMBER_HEALTH } = process.env;
  await serve(counter, { self: MEMBER_SELF, directory: MEMBER_DIRECTORY, health: MEMBER_HEALTH });
}
