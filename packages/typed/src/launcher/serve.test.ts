// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineService } from '@aeron/service-protocol';
import { serve } from './serve.ts';

const directory = join(tmpdir(), `aeron-never-served-${process.pid}`);

it.each([
  ['a misspelt key file', { 'aeron.security.keyfile': 'node.key' }],
  ['a member list that it does not read', { 'aeron.cluster.members': '0,a:1,a:2,a:3,a:4,a:5|1,b:1,b:2,b:3,b:4,b:5' }],
])('serve rejects %s before it creates anything', async (_what, properties) => {
  await expect(serve(defineService({ version: 1 }), { directory, properties })).rejects.toMatchObject({
    code: 'CONFIGURATION',
  });
  expect(existsSync(directory)).toBe(false);
});
