// SPDX-License-Identifier: Apache-2.0
/** A pattern with exponential backtracking never reaches a running cluster, unless its author opts out. */
import { defineService, serve } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';

const WORDS = new RegExp(['^(\\w+\\s?)', '*$'].join(''));
const name = v.pipe(v.string(), v.maxLength(80), v.regex(WORDS));
const service = defineService({ version: 1 }).command('rename', v.object({ name }), () => 'done');
const REJECTION = { name: 'ConfigurationError', fields: { name: 'rename', pattern: String(WORDS) } };

it('serve and simulateService reject it before they start anything', async () => {
  await expect(serve(service, { directory: '/dev/null/unused' })).rejects.toMatchObject(REJECTION);
  await expect(simulateService({ service })).rejects.toMatchObject(REJECTION);
});

it('uncheckedPatterns lets the service run', () =>
  simulateService({ service, nodes: 1, uncheckedPatterns: [WORDS] }, async ({ connect }) => {
    expect(await (await connect()).rename({ name: 'two words' })).toBe('done');
  }));
