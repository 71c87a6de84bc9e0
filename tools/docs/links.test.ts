// SPDX-License-Identifier: Apache-2.0
/** Checks that all links and paths in all pages exist, and so do the pages and decisions that code cites. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { listFiles } from '../tidy/source-files.ts';
import { anchorsOf, decisionsCitedIn, linksOf, pagesCitedIn, pathsNamedIn } from './links.ts';

const root = join(__dirname, '..', '..');
/** Pages that are not ours, not committed, or generated and checked by another command. */
const LEFT_OUT = ['node_modules', 'dist', 'target', '.git', join('docs', 'api'), join('docs', 'source')];

function pagesBelow(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      const isLeftOut = LEFT_OUT.some((each) => path.endsWith(each)) || entry.name.startsWith('.docs-');
      return isLeftOut ? [] : pagesBelow(path);
    }
    return entry.name.endsWith('.md') ? [path] : [];
  });
}

function problemWith(page: string, link: string): string | undefined {
  const [target = '', anchor] = link.split('#');
  const path = target === '' ? page : resolve(dirname(page), decodeURI(target));
  if (!existsSync(path)) {
    return 'no such file';
  }
  if (anchor === undefined) {
    return undefined;
  }
  return statSync(path).isFile() && anchorsOf(readFileSync(path, 'utf8')).includes(anchor)
    ? undefined
    : 'no such heading';
}

/** Output of commands, which a fresh clone lacks. */
const WRITTEN_BY_COMMANDS: readonly string[] = ['.build/runs', '.build/tail', 'docs/api'];

const directoriesOf = (path: string): string[] =>
  readdirSync(path, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
/** First directories of the paths that are checked. */
const DIRECTORIES = new Set([...directoriesOf(root), ...directoriesOf(join(root, 'packages'))]);

const pages = pagesBelow(root).map((path): [string, string] => [relative(root, path), path]);

describe.each(pages)('%s', (_name, path) => {
  const text = readFileSync(path, 'utf8');

  it('has no broken links', () => {
    const broken = linksOf(text)
      .map((link) => [link, problemWith(path, link)])
      .filter(([, problem]) => problem !== undefined);
    expect(broken).toEqual([]);
  });

  it('mentions only existing files', () => {
    const sources = directoriesOf(join(root, 'packages')).map((name) => join(root, 'packages', name, 'src'));
    const bases = [root, join(root, 'packages'), dirname(path), ...sources];
    const missing = pathsNamedIn(text, DIRECTORIES).filter(
      (named) => !bases.some((base) => existsSync(join(base, named))),
    );
    expect(missing.filter((named) => !WRITTEN_BY_COMMANDS.includes(named))).toEqual([]);
  });
});

it('docs/README.md links all guides and generated pages, docs/adr/README.md all decisions', () => {
  const index = (...page: string[]) => linksOf(readFileSync(join(root, 'docs', ...page), 'utf8'));
  const pagesIn = (...directory: string[]) =>
    readdirSync(join(root, 'docs', ...directory)).filter((name) => name.endsWith('.md') && name !== 'README.md');
  const guides = directoriesOf(join(root, 'docs', 'guides')).map((name) => `guides/${name}`);
  const directories = ['guides', ...guides, 'concepts', 'reference', 'internals'];
  expect(index('README.md')).toEqual(
    expect.arrayContaining([
      ...pagesIn(),
      ...directories.flatMap((directory) => pagesIn(directory).map((name) => `${directory}/${name}`)),
    ]),
  );
  expect(index('adr', 'README.md')).toEqual(expect.arrayContaining(pagesIn('adr')));
});

describe('citations', () => {
  const decisions = readdirSync(join(root, 'docs', 'adr')).map((name) => Number.parseInt(name, 10));
  const missingIn = (text: string): (string | number)[] => [
    ...pagesCitedIn(text).filter((link) => problemWith(join(root, 'README.md'), link) !== undefined),
    ...decisionsCitedIn(text).filter((number) => !decisions.includes(number)),
  ];

  it('name only existing pages, headings and decisions', () => {
    const endings = [
      '.ts',
      '.tsx',
      '.mjs',
      '.cjs',
      '.java',
      '.go',
      '.yaml',
      '.yml',
      '.properties',
      '.md',
      'Dockerfile',
    ];
    const broken = listFiles(root, endings)
      .map((name) => join(root, name))
      .filter((path) => path !== __filename && existsSync(path))
      .flatMap((path) => missingIn(readFileSync(path, 'utf8')).map((cited) => `${relative(root, path)}: ${cited}`));
    expect(broken).toEqual([]);
  });

  it.each([
    ['// See docs/internals/consensus.md#elections, and ADR 1.', []],
    ['// See docs/internals/nothing.md.', ['docs/internals/nothing.md']],
    ['// (docs/internals/consensus.md#nothing)', ['docs/internals/consensus.md#nothing']],
    [' * See ADR\n * 6, 1 and 7.', [6, 7]],
    ['// https://example.com/docs/other.md', []],
  ])('are checked in %j', (code, expected) => {
    expect(missingIn(code)).toEqual(expected);
  });
});

describe('the parser of pages', () => {
  it('finds links, except those in code and to other sites', () => {
    const page = '[a](b.md#c) ![d](e.png) [f](https://x/y) `[g](h)`\n```ts\n[i](j)\n```\n[k](<l m.md>) [n](#o "title")';
    expect(linksOf(page)).toEqual(['b.md#c', 'e.png', 'l m.md', '#o']);
  });

  it('creates the anchors of GitHub', () => {
    const page = '# A b\n## `aeron-stat`, live: 2\n## Same\n## Same\n```\n# no heading\n```\n### [L](x) & _y_';
    expect(anchorsOf(page)).toEqual(['a-b', 'aeron-stat-live-2', 'same', 'same-1', 'l--y']);
  });

  it('finds paths in code', () => {
    expect(
      pathsNamedIn(
        '`tools/tidy` and `packages/x.ts`, not `a/b` nor tools/y, `core/src/*.ts`, `npm run x`',
        new Set(['tools', 'packages', 'core']),
      ),
    ).toEqual(['tools/tidy', 'packages/x.ts']);
  });
});
