// SPDX-License-Identifier: Apache-2.0
// The documentation site: `npm run site`.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { anchorsOf } from '../../tools/docs/links.ts';
import { checkSearch, searchOptions } from './check-search.mjs';
import { asOnGitHub } from './github-markdown.mjs';

const docs = fileURLToPath(new URL('..', import.meta.url));
/** The URL of the repository's root folder at one commit. */
const sources = process.env['AERON_SITE_SOURCES'];

export default defineConfig({
  title: 'Aeron in TypeScript',
  description: 'Fast, reliable, ordered messaging for Node.js, with an archive and a cluster',
  base: `${process.env['AERON_SITE_BASE'] ?? ''}/`,
  srcExclude: ['api/**'],
  ignoreDeadLinks: 'localhostLinks',
  rewrites: (path) => path.replace(/README\.md$/, 'index.md'),
  transformPageData: ({ relativePath, frontmatter }) => {
    frontmatter.pageClass = relativePath === 'reference/CONFIG.md' ? 'settings' : undefined;
  },
  markdown: {
    anchor: { slugify: (heading) => anchorsOf(`# ${heading}`)[0] },
    config: (markdown) => markdown.use(asOnGitHub, { docs, sources }),
  },
  themeConfig: {
    nav: [
      { text: 'Get started', link: '/guides/installing' },
      { text: 'Performance', link: '/performance' },
      // With a target, the browser loads the page. The router of the site does not know it.
      { text: 'API', link: '/api/index.html', target: '_blank' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        miniSearch: { searchOptions },
        // The design decisions would crowd the guides out of the results.
        _render: (text, page, markdown) => (/^adr\/\d/.test(page.relativePath) ? '' : markdown.render(text, page)),
      },
    },
  },
  // Mermaid is large, and only pages with diagrams load it.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  buildEnd: async ({ outDir }) => {
    cpSync(join(docs, 'api'), join(outDir, 'api'), { recursive: true });
    await checkSearch(outDir);
  },
});

/** A group for each section of docs/README.md, with the first page of each item in its list. */
function sidebar() {
  const sections = readFileSync(join(docs, 'README.md'), 'utf8').split(/^## /m).slice(1);
  return sections.map((section) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: false,
    items: [...section.matchAll(/^- \[(.+?)\]\((\w[^)]*)\.md\)/gm)].map(([, text, path]) => ({
      text,
      link: `/${path.replace(/README$/, '')}`,
    })),
  }));
}
