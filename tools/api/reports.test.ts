// SPDX-License-Identifier: Apache-2.0
/** Rules for the reports in `api`. `npm run check` proves that the reports are up to date. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const API = join(__dirname, '..', '..', 'api');

it('the main entry of the client has at most 70 exports', () => {
  expect(readFileSync(join(API, 'client.api.md'), 'utf8').match(/^export/gm)?.length).toBeLessThanOrEqual(70);
});
