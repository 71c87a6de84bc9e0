// SPDX-License-Identifier: Apache-2.0
// A member of a typed service that returns its input: echo-member.mjs OPTIONS_AS_JSON.
import { defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';

const echo = defineService({ version: 1, state: { last: table() } }).command('echo', v.any(), ({ state }, value) => {
  state.last.set(0, value);
  return value;
});

process.once('SIGTERM', (await serve(echo, JSON.parse(process.argv[2]))).close);
