// SPDX-License-Identifier: Apache-2.0
// The pages are written for GitHub. This plugin of markdown-it makes their links, diagrams and inline code work on the
// site.
import { existsSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';

const ELSEWHERE = /^([a-z]+:|#)/;

/** @param options `docs` is the folder of the pages. `sources` is the URL of the repository, or undefined. */
export function asOnGitHub(markdown, options) {
  markdown.core.ruler.push('github-links', ({ tokens, env }) => {
    // Titles and other fragments are rendered without a page.
    if (env.path !== undefined) {
      for (const { children } of tokens) {
        adaptLinks(children ?? [], env.path, options);
      }
    }
  });
  const { fence, code_inline: inlineCode } = markdown.renderer.rules;
  markdown.renderer.rules.fence = (tokens, index, ...rest) =>
    tokens[index].info === 'mermaid'
      ? `<MermaidDiagram source="${encodeURIComponent(tokens[index].content)}" />`
      : fence(tokens, index, ...rest);
  markdown.renderer.rules.code_inline = (tokens, index, ...rest) => {
    tokens[index].attrSet('v-pre', ''); // otherwise Vue evaluates double braces
    return inlineCode(tokens, index, ...rest);
  };
}

/** @throws Error for a link to a file that does not exist. */
function adaptLinks(tokens, page, { docs, sources }) {
  for (const [index, token] of tokens.entries()) {
    const link = token.type === 'link_open' ? token.attrGet('href') : null;
    if (link === null || ELSEWHERE.test(link)) {
      continue;
    }
    const [file, anchor = ''] = link.split(/(?=#)/);
    const target = resolve(dirname(page), decodeURI(file));
    if (!existsSync(target)) {
      throw new Error(`dead link: page=${page} link=${link}`);
    }
    const path = relative(resolve(docs, '..'), target).replaceAll(sep, '/');
    if (target.startsWith(docs) && target.endsWith('.md')) {
      token.attrSet('href', link.replace('README.md', 'index.md'));
    } else if (sources !== undefined) {
      token.attrSet('href', `${sources}/${path}${anchor}`);
    } else {
      // There is nothing to link to, so a tooltip names the file.
      const end = tokens.slice(index).find(({ type }) => type === 'link_close');
      Object.assign(token, { type: 'html_inline', content: `<abbr title="${encodeURI(path)}">` });
      Object.assign(end, { type: 'html_inline', content: '</abbr>' });
    }
  }
}
