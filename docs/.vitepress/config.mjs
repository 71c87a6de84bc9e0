// SPDX-License-Identifier: Apache-2.0
// The documentation site: `npm run site`.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { anchorsOf } from '../../tools/docs/links.ts';
import { checkSearch, searchOptions } from './check-search.mjs';
import { asOnGitHub } from './github-markdown.mjs';
import { copyTextFiles, writeSourcePages } from './sources.mjs';

const docs = fileURLToPath(new URL('..', import.meta.url));
const PAGE_CLASSES = { 'index.md': 'home', 'reference/CONFIG.md': 'settings' };

writeSourcePages();

export default defineConfig({
  title: 'Aeron in TypeScript',
  description: 'Fast, reliable, ordered messaging for Node.js, with an archive and a cluster',
  base: `${process.env['AERON_SITE_BASE'] ?? ''}/`,
  // Otherwise each page contains the list of all pages.
  metaChunk: true,
  // github-markdown.mjs checks the links to text files.
  ignoreDeadLinks: [/^https?:\/\/localhost/, /\/source\/.*\.txt$/],
  // Without an icon, browsers request /favicon.ico.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  rewrites: (path) => path.replace(/README\.md$/, 'index.md'),
  transformPageData: ({ relativePath, frontmatter }) => {
    frontmatter.pageClass = PAGE_CLASSES[relativePath];
    if (relativePath.startsWith('api/')) {
      Object.assign(frontmatter, { pageClass: 'api', prev: false, next: false });
    }
  },
  markdown: {
    anchor: { slugify: (heading) => anchorsOf(`# ${heading}`)[0] },
    config: (markdown) => markdown.use(asOnGitHub),
  },
  themeConfig: {
    nav: [
      { text: 'Install', link: '/guides/installing' },
      { text: 'Tutorial', link: '/guides/tutorial' },
      { text: 'Performance', link: '/performance' },
      { text: 'API', link: '/api/', activeMatch: '^/api/' },
    ],
    sidebar: { '/api/': apiSidebar(), '/': sidebar() },
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        miniSearch: { searchOptions },
        _render: (text, page, markdown) => markdown.render(searchableText(text, page.relativePath), page),
      },
    },
  },
  // Mermaid is large, and only pages with diagrams load it.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  buildEnd: async ({ outDir }) => {
    copyTextFiles(outDir);
    await checkSearch(outDir);
  },
});

/** A group for each section of docs/README.md, with the first page of each item in its list. */
function sidebar() {
  const sections = readFileSync(join(docs, 'README.md'), 'utf8').split(/^## /m).slice(1);
  const groups = sections.map((section) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: false,
    items: [...section.matchAll(/^- \[(.+?)\]\((\w[^)]*)\.md\)/gm)].map(([, text, path]) => ({
      text,
      link: `/${path.replace(/README$/, '')}`,
    })),
  }));
  return groups.filter(({ items }) => items.length > 0);
}

/** Only the entry points, because each page contains the whole sidebar. */
function apiSidebar() {
  const entries = JSON.parse(readFileSync(join(docs, 'api', 'navigation.json'), 'utf8'));
  const items = entries.map(({ title, path }) => ({ text: title, link: `/api/${path.replace(/index\.md$/, '')}` }));
  return [{ text: 'API reference', link: '/api/', items }];
}

/**
 * Keeps other pages from crowding the guides out of the results. Design decisions and sources are not indexed. A page
 * of the API is one result, with its title and the names of its members.
 */
function searchableText(text, path) {
  if (/^(adr\/\d|source\/)/.test(path)) {
    return '';
  }
  if (!path.startsWith('api/')) {
    return text;
  }
  const members = [...text.matchAll(/^### ([a-z]\w*)/gm)].map(([, name]) => name);
  return `${/^# .*/m.exec(text)[0]}\n\n${members.join(' ')} API`;
}
