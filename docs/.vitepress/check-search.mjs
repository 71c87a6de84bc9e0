// SPDX-License-Identifier: Apache-2.0
// Searches the index of the built site as its search box does, for words that newcomers type.
// `npm run site` runs this check. On a site that is already built:
//   node docs/.vitepress/check-search.mjs                  checks all terms
//   node docs/.vitepress/check-search.mjs 'split brain' …  prints the results for these terms
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import MiniSearch from 'minisearch';

/** The search box gets the same options. */
export const searchOptions = {
  fuzzy: 0.2,
  prefix: true,
  boost: { title: 4, text: 2, titles: 1 },
  // Guides rank above the API, unless the term is a compound name such as ArchiveClient. VitePress sends this function
  // to the browser as a string, so it can use no outer variable.
  boostDocument: (id, term) => {
    if (!id.includes('/api/')) {
      return 1;
    }
    const name = id.slice(id.lastIndexOf('/') + 1, id.indexOf('.html'));
    return name.toLowerCase() === term && /[a-z][A-Z]/.test(name) ? 0.6 : 0.3;
  },
};

/** A reader sees about this many results without scrolling. */
const VISIBLE_RESULTS = 5;
const EXPECTED_PAGES = {
  UnsafeBuffer: '/guides/aeron/coming-from-java',
  EgressListener: '/reference/JAVA',
  install: '/guides/installing',
};

/** @returns a function that lists the visible results for a term. */
async function loadSearch(outDir) {
  const chunks = join(outDir, 'assets', 'chunks');
  const name = readdirSync(chunks).find((each) => each.startsWith('@localSearchIndex'));
  if (name === undefined) {
    throw new Error(`the site has no search index: directory=${chunks}`);
  }
  const { default: json } = await import(pathToFileURL(join(chunks, name)).href);
  const index = MiniSearch.loadJSON(json, { fields: ['title', 'titles', 'text'], searchOptions });
  return (term) =>
    index
      .search(term)
      .slice(0, VISIBLE_RESULTS)
      .map(({ id }) => id);
}

/** @throws Error that lists each term that does not lead to its page. */
export async function checkSearch(outDir) {
  const search = await loadSearch(outDir);
  const expected = Object.entries(EXPECTED_PAGES);
  const misses = expected
    .filter(([term, page]) => !search(term).some((id) => id.includes(page)))
    .map(([term, page]) => `term="${term}" page=${page} found=${search(term)}`);
  if (misses.length > 0) {
    throw new Error(`the search misses ${misses.length} of ${expected.length} terms:\n${misses.join('\n')}`);
  }
  console.log(`the search finds all ${expected.length} terms`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const outDir = fileURLToPath(new URL('dist', import.meta.url));
  const terms = process.argv.slice(2);
  if (terms.length === 0) {
    await checkSearch(outDir);
  } else {
    const search = await loadSearch(outDir);
    console.log(terms.map((term) => [term, ...search(term)].join('\n  ')).join('\n'));
  }
}
