// SPDX-License-Identifier: Apache-2.0
/**
 * Restores the constants of a module after bundling. esbuild turns each top-level `const` into `var`, and V8 reads an
 * imported or exported name again at each use. For a `const` that is neither, V8 compiles its value into the code
 * instead, and calls a function in it without a check.
 *
 *     import { align } from './a.js';    import { align as align$ } from './a.js'; const align = align$;
 *     var HEADER_LENGTH = 32;            const HEADER_LENGTH=32;
 *     export { HEADER_LENGTH };          const $HEADER_LENGTH = HEADER_LENGTH;
 *                                        export { $HEADER_LENGTH as HEADER_LENGTH };
 *
 * Lines and columns outside of imports and exports stay the same.
 */
import { createRequire } from 'node:module';
import type * as Syntax from 'typescript';

// An import would first scan all of the compiler for its exports, which takes longer than loading it.
const ts = createRequire(`${process.cwd()}/`)('typescript') as typeof Syntax;

const EXPORTED = '$';
const IMPORTED = '$';
/**
 * These export no variables that change, and import each other without cycles. So a copy of an import stays correct.
 */
const OWN_MODULE = /^(@aeron\/|\.)/;
const EQUALS = ' = ';

/** @returns the module with `const` for each `var` that is only set in its declaration. */
export function withConstants(code: string): string {
  const module = ts.createSourceFile('chunk.js', code, ts.ScriptTarget.ESNext, true, ts.ScriptKind.JS);
  const assigned = assignedNames(module);
  const names = new Set<string>();
  let result = '';
  let end = 0;
  for (const statement of module.statements) {
    const declaration = constantOf(statement, assigned);
    const imports = ownImportsOf(statement);
    if (imports.length > 0) {
      for (const { name, propertyName } of imports) {
        result += `${code.slice(end, name.end)}${propertyName === undefined ? ` as ${name.text}` : ''}${IMPORTED}`;
        end = name.end;
        names.add(name.text);
      }
      const copies = imports.map(({ name }) => `${name.text} = ${name.text}${IMPORTED}`);
      result += `${code.slice(end, statement.end)} const ${copies.join(', ')};`;
      end = statement.end;
    } else if (declaration !== undefined) {
      const start = statement.getStart(module);
      const name = code.slice(declaration.name.getStart(module), declaration.name.end);
      // `const` is two characters longer than `var`, so two spaces are removed.
      result += `${code.slice(end, start)}const ${name}=`;
      end = declaration.name.end + EQUALS.length;
      for (const bound of boundNames(declaration.name)) {
        names.add(bound);
      }
    }
  }
  return exportedApart(result + code.slice(end), names);
}

function ownImportsOf(statement: Syntax.Statement): readonly Syntax.ImportSpecifier[] {
  if (
    !ts.isImportDeclaration(statement) ||
    !OWN_MODULE.test((statement.moduleSpecifier as Syntax.StringLiteral).text)
  ) {
    return [];
  }
  const bindings = statement.importClause?.namedBindings;
  return bindings !== undefined && ts.isNamedImports(bindings) ? bindings.elements : [];
}

/** The declaration of a statement `var … = …` whose names are set nowhere else. */
function constantOf(
  statement: Syntax.Statement,
  assigned: ReadonlySet<string>,
): Syntax.VariableDeclaration | undefined {
  if (!ts.isVariableStatement(statement) || (statement.declarationList.flags & ts.NodeFlags.BlockScoped) !== 0) {
    return undefined;
  }
  const [declaration, another] = statement.declarationList.declarations;
  if (declaration?.initializer === undefined || another !== undefined) {
    return undefined;
  }
  const isSpaced = declaration.getSourceFile().text.startsWith(EQUALS, declaration.name.end);
  return isSpaced && !boundNames(declaration.name).some((name) => assigned.has(name)) ? declaration : undefined;
}

function boundNames(name: Syntax.BindingName): string[] {
  if (ts.isIdentifier(name)) {
    return [name.text];
  }
  return name.elements.flatMap((element) => (ts.isBindingElement(element) ? boundNames(element.name) : []));
}

/**
 * All names that are assigned to after their declaration, in any scope. It may contain too many names, but never too
 * few.
 */
function assignedNames(module: Syntax.SourceFile): Set<string> {
  const names = new Set<string>();
  const addTargets = (node: Syntax.Node): void => {
    if (ts.isIdentifier(node)) {
      names.add(node.text);
    } else if (!ts.isPropertyAccessExpression(node) && !ts.isElementAccessExpression(node)) {
      node.forEachChild(addTargets); // a pattern
    }
  };
  const visit = (node: Syntax.Node): void => {
    if (ts.isBinaryExpression(node) && isAssignment(node.operatorToken.kind)) {
      addTargets(node.left);
    } else if ((ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) && isCount(node.operator)) {
      addTargets(node.operand);
    } else if (ts.isForInStatement(node) || ts.isForOfStatement(node)) {
      addTargets(node.initializer);
    }
    node.forEachChild(visit);
  };
  visit(module);
  return names;
}

function isCount(kind: Syntax.SyntaxKind): boolean {
  return kind === ts.SyntaxKind.PlusPlusToken || kind === ts.SyntaxKind.MinusMinusToken;
}

function isAssignment(kind: Syntax.SyntaxKind): boolean {
  return kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
}

/** Exports copies of the constants under their names, so that the constants themselves are not exported. */
function exportedApart(code: string, names: ReadonlySet<string>): string {
  return code.replace(/^export \{([^}]*)\};$/m, (whole, list: string) => {
    const copies = new Set<string>();
    const items = list.split(',').map((item) => {
      const [name = '', alias = name] = item.trim().split(' as ');
      if (!names.has(name)) {
        return item;
      }
      copies.add(`${EXPORTED}${name} = ${name}`);
      return item.replace(item.trim(), `${EXPORTED}${name} as ${alias}`);
    });
    return copies.size === 0 ? whole : `const ${[...copies].join(', ')}; export {${items.join(',')}};`;
  });
}
