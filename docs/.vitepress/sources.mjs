// SPDX-License-Identifier: Apache-2.0
// Links to files of the repository that are no pages. A published site links to the repository. A local build has no
// such address, so it includes those files below /source.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, posix, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { linksOf } from '../../tools/docs/links.ts';

export const root = fileURLToPath(new URL('../..', import.meta.url));
/** The URL of the repository's root directory at one commit. */
const repositoryUrl = process.env['AERON_SITE_SOURCES'];
const SOURCE_PAGES = 'docs/source/';
const GENERATED = ['node_modules', 'dist', 'target', 'api', 'source'];
const LANGUAGES = ['ts', 'js', 'mjs', 'json', 'html', 'xml', 'yaml', 'java'];
const textFiles = new Set();

export const toRepositoryPath = (file) => relative(root, file).replaceAll(sep, '/');
export const isGuide = (path) => path.startsWith('docs/') && path.endsWith('.md');
const isDirectory = (path) => statSync(join(root, path)).isDirectory();
/** Tests and other sources are served as plain text, because hundreds of highlighted pages would slow the build. */
const getsPage = (path) => /^samples\/|(?<!\.api)\.md$/.test(path) || isDirectory(path);
const toPageName = (path) => `${path.replace(/\.md$/, '').replace(/README$/, 'index')}.md`;

/** The attributes of a link to `path`, which is relative to the repository. */
export function linkToSource(path, anchor) {
  if (repositoryUrl !== undefined) {
    return { href: `${repositoryUrl}/${path}${anchor}` };
  }
  if (getsPage(path)) {
    return { href: `/source/${toPageName(path)}${anchor}` };
  }
  textFiles.add(path);
  // With a target, the browser loads the file instead of the site's router.
  return { href: `${process.env['AERON_SITE_BASE'] ?? ''}/source/${toTextName(path)}`, target: '_blank' };
}

/** Servers hide names that start with a dot. */
const toTextName = (path) => `${path.replace(/^\./, '_')}.txt`;

/** Writes a page for each sample, directory and Markdown file that a page links to, directly or indirectly. */
export function writeSourcePages() {
  rmSync(join(root, SOURCE_PAGES), { recursive: true, force: true });
  if (repositoryUrl !== undefined) {
    return;
  }
  const paths = new Set(listGuides('docs'));
  for (const path of paths) {
    const { base, text } = readAsPage(path);
    if (!isGuide(path)) {
      const file = join(root, SOURCE_PAGES, toPageName(path));
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, `---\nlinkBase: "${base}"\nsearch: false\nprev: false\nnext: false\n---\n\n${text}`);
    }
    for (const link of linksOf(text).filter((each) => !each.startsWith('#'))) {
      const target = toRepositoryPath(resolve(root, base, decodeURI(link.split('#')[0])));
      if (existsSync(join(root, target)) && getsPage(target)) {
        paths.add(target);
      }
    }
  }
}

export function copyTextFiles(outDir) {
  for (const path of textFiles) {
    const file = join(outDir, 'source', toTextName(path));
    cpSync(join(root, path), file);
    // Without a byte order mark, browsers guess the encoding.
    writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8')}`);
  }
}

function listEntries(directory) {
  return readdirSync(join(root, directory)).filter((name) => !name.startsWith('.') && !GENERATED.includes(name));
}

function listGuides(directory) {
  return listEntries(directory)
    .map((name) => `${directory}/${name}`)
    .flatMap((path) => (isDirectory(path) ? listGuides(path) : [path].filter(isGuide)));
}

/** @returns the Markdown, and the directory to which its links are relative. */
function readAsPage(path) {
  if (isDirectory(path)) {
    const items = listEntries(path).map((name) => `- [\`${name}\`](${name})`);
    return { base: path, text: `# ${path}\n\n${items.join('\n')}\n` };
  }
  const text = readFileSync(join(root, path), 'utf8');
  const language = LANGUAGES.find((each) => extname(path) === `.${each}`) ?? 'text';
  const fence = '`'.repeat(5);
  return {
    base: posix.dirname(path),
    text: path.endsWith('.md') ? text : `# ${path}\n\n${fence}${language}\n${text.trimEnd()}\n${fence}\n`,
  };
}
