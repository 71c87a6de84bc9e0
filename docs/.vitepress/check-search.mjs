// SPDX-License-Identifier: Apache-2.0
// Searches the index of the built site as its search box does, for words that newcomers type.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import MiniSearch from 'minisearch';

/** The search box gets the same options. */
export const searchOptions = { fuzzy: 0.2, prefix: true, boost: { title: 4, text: 2, titles: 1 } };

/** A reader sees about this many results without scrolling. */
const VISIBLE_RESULTS = 5;
const EXPECTED_PAGES = {
  UnsafeBuffer: '/guides/aeron/coming-from-java',
  EgressListener: '/reference/JAVA',
  install: '/guides/installing',
};

/** @throws Error if a word does not lead to its page. */
export async function checkSearch(outDir) {
  const chunks = join(outDir, 'assets', 'chunks');
  const name = readdirSync(chunks).find((each) => each.startsWith('@localSearchIndex'));
  if (name === undefined) {
    throw new Error(`the site has no search index: folder=${chunks}`);
  }
  const { default: json } = await import(pathToFileURL(join(chunks, name)).href);
  const index = MiniSearch.loadJSON(json, { fields: ['title', 'titles', 'text'], searchOptions });
  for (const [word, page] of Object.entries(EXPECTED_PAGES)) {
    const found = index
      .search(word)
      .slice(0, VISIBLE_RESULTS)
      .map(({ id }) => id);
    const place = found.findIndex((id) => id.includes(page)) + 1;
    if (place === 0) {
      throw new Error(`the search misses a page: word=${word} page=${page} found=${found}`);
    }
    console.log(`the search finds ${word}: page=${page} place=${place}`);
  }
}
