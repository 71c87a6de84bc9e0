// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run script -- tests/sim/consensus/search/main.ts pairs,5,1 all,2,2,vvl,moves`: searches with each concurrency,
 * terms, entries and roles.
 */
import { type Bounds, search } from './search.ts';

for (const text of process.argv.slice(2)) {
  const [, concurrency, terms, entries, roles, moves] =
    /^(pairs|all|delays),(\d),(\d)(?:,(v[vl]{2,3})(,moves)?)?$/.exec(text) ?? [];
  if (concurrency === undefined) {
    throw new Error(`expected pairs|all|delays,TERMS,ENTRIES[,ROLES[,moves]]: bounds=${text}`);
  }
  const states = search({
    concurrency,
    terms: Number(terms),
    entries: Number(entries),
    roles,
    moves: moves !== undefined,
  } as Bounds);
  console.log(`safe: bounds=${text} states=${states}`);
}
