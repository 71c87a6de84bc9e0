// SPDX-License-Identifier: Apache-2.0
/** `npm run script -- tests/sim/consensus/search/main.ts pairs,5,1 all,2,1,wipe` searches within each of the bounds. */
import { search } from './search.ts';

for (const bounds of process.argv.slice(2)) {
  const startMs = performance.now();
  const states = search(bounds);
  console.log(`safe: bounds=${bounds} states=${states} seconds=${Math.round((performance.now() - startMs) / 1000)}`);
}
