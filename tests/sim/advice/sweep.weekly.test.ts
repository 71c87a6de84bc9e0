// SPDX-License-Identifier: Apache-2.0
import { CORRUPTIONS, sweep } from './sweep.ts';

const LIMIT_MS = 300_000;

describe.each(['kill', 'stop'] as const)('after a %s', (end) => {
  it.each(Object.entries(CORRUPTIONS))(
    'a single server continues if any file has %s',
    (_, corruption) => sweep(corruption, end),
    LIMIT_MS,
  );
});
