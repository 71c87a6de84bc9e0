// SPDX-License-Identifier: Apache-2.0
/**
 * Removes the members that only this project's packages use from a declaration file, so that no editor offers them (ADR
 * 249). The compiler's `stripInternal` would leave a class without its constructor, and so with a public one that takes
 * nothing.
 */
import ts from 'typescript';

export function withoutInternals(declarations: string): string {
  const file = ts.createSourceFile('each.d.ts', declarations, ts.ScriptTarget.Latest, true);
  const cuts: { readonly node: ts.Node; readonly text: string }[] = [];
  const visit = (node: ts.Node): void => {
    const isMember = ts.isClassElement(node) || ts.isTypeElement(node);
    const isInternal = /@internal\b/.test(declarations.slice(node.pos, node.getStart()));
    if (isMember && isInternal) {
      cuts.push({ node, text: ts.isConstructorDeclaration(node) ? '\n    protected constructor();' : '' });
    } else if (ts.isParameter(node) && isInternal) {
      cuts.push({ node, text: '' }); // it is the last one, and optional
    } else if (ts.isHeritageClause(node) && node.token === ts.SyntaxKind.ImplementsKeyword) {
      cuts.push({ node, text: '' }); // the interface may require a member that is gone
    } else {
      ts.forEachChild(node, visit);
    }
  };
  visit(file);
  return cuts.reduceRight(
    (rest, { node, text }) => rest.slice(0, node.pos) + text + rest.slice(node.end),
    declarations,
  );
}
