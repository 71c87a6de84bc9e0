// SPDX-License-Identifier: Apache-2.0
/** Indents built code with tabs. It stays as readable, and the packages get 0.3 MB smaller (ADR 173). */
import { createRequire } from 'node:module';
import type * as Syntax from 'typescript';

// An import would first scan all of the compiler for its exports, which takes longer than loading it.
const ts = createRequire(`${process.cwd()}/`)('typescript') as typeof Syntax;

/** The lines within a string or a template stay as they are. @param width the spaces of one level. */
export function withTabs(code: string, width: number): string {
  const module = ts.createSourceFile('chunk.ts', code, ts.ScriptTarget.ESNext);
  const isText = new Uint8Array(code.length);
  const visit = (node: Syntax.Node): void => {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) {
      isText.fill(1, node.getStart(module), node.end);
    }
    node.forEachChild(visit);
  };
  visit(module);
  return code.replace(new RegExp(`^(?: {${width}})+`, 'gm'), (spaces, index: number) =>
    isText[index] === 1 ? spaces : '\t'.repeat(spaces.length / width),
  );
}
