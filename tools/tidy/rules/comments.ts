// SPDX-License-Identifier: Apache-2.0
/** The formatter wraps code, but leaves comments as they are. This rule keeps them within the same width. */
import ts from 'typescript';
import type { Finding, Rule, SourceFile } from '../source-files.ts';

const MAX_COLUMNS = 120;

export const comments: Rule = (files) => files.flatMap(longCommentLines);

function longCommentLines({ path, text, syntax }: SourceFile): Finding[] {
  const findings: Finding[] = [];
  let start = 0;
  for (const [index, line] of text.split('\n').entries()) {
    if (line.length > MAX_COLUMNS && isInComment(syntax, start + line.trimEnd().length - 1)) {
      const message = `the line has ${line.length} columns. Wrap its comment at ${MAX_COLUMNS}`;
      findings.push({ path, line: index + 1, rule: 'comments', message });
    }
    start += line.length + 1;
  }
  return findings;
}

/** A visible character that belongs to no token is in a comment. What only looks like one, in a string, is not. */
function isInComment(syntax: ts.SourceFile, position: number, node: ts.Node = syntax): boolean {
  const child = node.getChildren(syntax).find((each) => !ts.isJSDoc(each) && position < each.end);
  return child === undefined ? position < node.getStart(syntax) : isInComment(syntax, position, child);
}
