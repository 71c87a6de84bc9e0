// SPDX-License-Identifier: Apache-2.0
/** Finds the links of a Markdown page, the anchors of its headings, and the paths that it mentions. */
import MarkdownIt from 'markdown-it';

const ELSEWHERE = /^[a-z]+:/;
const PATH = /^([\w.-]+\/[\w./-]*\w)\/?$/;

const markdown = new MarkdownIt({ html: true });
markdown.normalizeLink = (link) => link; // as it is written

/** The parts of all paragraphs, headings and cells. */
function inlinePartsOf(page: string) {
  return markdown.parse(page, {}).flatMap(({ children }) => children ?? []);
}

/** Targets of links and images within the repository. */
export function linksOf(page: string): string[] {
  return inlinePartsOf(page)
    .flatMap((part) => part.attrGet('href') ?? part.attrGet('src') ?? [])
    .map(String)
    .filter((link) => !ELSEWHERE.test(link));
}

/** The anchors that GitHub creates for the headings. */
export function anchorsOf(page: string): string[] {
  const seen = new Map<string, number>();
  const headings = markdown.parse(page, {}).filter((_, index, all) => all[index - 1]?.type === 'heading_open');
  return headings.map(({ children }) => {
    const slug = (children ?? [])
      .map(({ content }) => content)
      .join('')
      .trim()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(/\s/g, '-');
    const count = seen.get(slug) ?? 0;
    seen.set(slug, count + 1);
    return count === 0 ? slug : `${slug}-${count}`;
  });
}

/**
 * Paths in inline code that start with one of the project's directories, except those with a NAME for the reader to
 * choose.
 *
 * @param directories names of the directories of the repository and of its packages.
 */
export function pathsNamedIn(page: string, directories: ReadonlySet<string>): string[] {
  const paths = inlinePartsOf(page).flatMap(
    ({ type, content }) => (type === 'code_inline' && PATH.exec(content)?.[1]) || [],
  );
  return paths.filter((path) => directories.has(path.slice(0, path.indexOf('/'))) && !path.includes('NAME'));
}

/** The pages below `docs` that source code names, each with its anchor if it has one. */
export function pagesCitedIn(code: string): string[] {
  return code.match(/(?<![\w/-])docs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [];
}

/** The numbers of the decisions that a text cites. A citation may list several, and span the lines of a comment. */
export function decisionsCitedIn(text: string): number[] {
  const citations = text.replaceAll(/\n\s*(\*|\/\/|#)? */g, ' ').match(/\bADRs? \d+((,| and| to) \d+)*/g) ?? [];
  return citations.flatMap((citation) => citation.match(/\d+/g) ?? []).map(Number);
}
