// SPDX-License-Identifier: Apache-2.0
import ts from 'typescript';

/** Adds a word to each string of the source that has at least four words in a row. */
export function reworded(source: string): string {
  const ends: number[] = [];
  const visit = (node: ts.Node): void => {
    if ((ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)) && /([a-z]+ ){3}[a-z]/.test(node.getText())) {
      ends.push(node.end - 1);
    } else {
      ts.forEachChild(node, visit);
    }
  };
  visit(ts.createSourceFile('source.ts', source, ts.ScriptTarget.Latest, true));
  return [0, ...ends].map((start, index) => source.slice(start, ends[index])).join(' (reworded)');
}
