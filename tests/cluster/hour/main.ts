// SPDX-License-Identifier: Apache-2.0
/**
 * Long runs of three real members with default settings.
 *
 *     npm run hour -- [--minutes 60]
 *     npm run hour -- --soak [--minutes 60] [--rate 1000] [--length 2048] [--limit-ms 100]
 *
 * The first looks for leaks and warnings (`production.ts`), and the second for pauses (`soak.ts`). All lines that the
 * processes print go to `.build/hour/production` or `.build/hour/soak`.
 */
import { SETTINGS } from './long-run.ts';

await (SETTINGS.isSoak ? import('./soak.ts') : import('./production.ts'));
