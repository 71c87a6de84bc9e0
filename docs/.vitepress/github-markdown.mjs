// SPDX-License-Identifier: Apache-2.0
// The pages are written for GitHub. This plugin of markdown-it makes their links, diagrams and inline code work on the
// site.
import { existsSync } from 'node:fs';
import { dirname, posix, resolve } from 'node:path';
import { isGuide, linkToSource, root, toRepositoryPath } from './sources.mjs';

const ELSEWHERE = /^([a-z]+:|#)/;

export function asOnGitHub(markdown) {
  markdown.core.ruler.push('github-links', ({ tokens, env }) => {
    // Titles and other fragments are rendered without a page.
    if (env.path !== undefined) {
      const base = resolve(root, env.frontmatter?.linkBase ?? dirname(env.path));
      for (const { children } of tokens) {
        adaptLinks(children ?? [], env.path, base);
      }
    }
  });
  // The examples in docstrings are indented. TypeDoc takes them for prose, and escapes them.
  markdown.core.ruler.push('indented-examples', ({ tokens, env }) => {
    if (env.relativePath?.startsWith('api/')) {
      for (const token of tokens.filter(({ type }) => type === 'code_block')) {
        Object.assign(token, { type: 'fence', info: 'ts', content: markdown.utils.unescapeAll(token.content) });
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

/**
 * @param base the directory to which the links are relative. For a page below /source, that of its original.
 * @throws Error for a link to a file that does not exist.
 */
function adaptLinks(tokens, page, base) {
  for (const token of tokens.filter(({ type }) => type === 'link_open' || type === 'image')) {
    const link = token.attrGet(token.type === 'image' ? 'src' : 'href');
    if (ELSEWHERE.test(link)) {
      continue;
    }
    const [file, anchor = ''] = link.split(/(?=#)/);
    const target = resolve(base, decodeURI(file));
    if (!existsSync(target)) {
      throw new Error(`dead link: page=${page} link=${link}`);
    }
    const path = toRepositoryPath(target);
    if (token.type === 'image') {
      token.attrSet('src', posix.relative(toRepositoryPath(dirname(page)), path));
    } else if (isGuide(path)) {
      token.attrSet('href', `${path.slice('docs'.length).replace(/README\.md$/, 'index.md')}${anchor}`);
    } else {
      for (const [name, value] of Object.entries(linkToSource(path, anchor))) {
        token.attrSet(name, value);
      }
    }
  }
}
