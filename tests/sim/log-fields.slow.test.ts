// SPDX-License-Identifier: Apache-2.0
/** Goes through every message of the product with the compiler: fields are passed as data, and no text is parsed. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import ts from 'typescript';
import { programOf } from '../support/public-exports.ts';

const ROOT = join(__dirname, '../..');
const PACKAGES = join(ROOT, 'packages');
const SEARCHES = ['includes', 'startsWith', 'endsWith', 'match', 'matchAll', 'indexOf', 'replace', 'test', 'exec'];

/** The files that search the message of an error, and why no field can serve. */
const PARSING_FILES: Readonly<Record<string, string>> = {
  'archive/src/client/following/fingerprint.ts': 'An older Java archive sends no code for this error.',
  'client/src/subjects/publisher-start.ts':
    "A driver's error has only a code and a text, and no code means a port in use.",
  'thin-client/src/topics/delivery.ts': "It only avoids naming the code of a user's error twice.",
  'topics/src/bin/aeron-topics.ts': 'It explains how to run a program that the advice of any error may name.',
};

const places = { untagged: [] as string[], compared: [] as string[], parsing: new Set<string>(), taggedCount: 0 };

beforeAll(() => {
  const paths = readdirSync(PACKAGES)
    .map((name) => join(PACKAGES, name, 'src'))
    .flatMap((directory) => readdirSync(directory, { recursive: true }).map((path) => join(directory, String(path))))
    .filter((path) => path.endsWith('.ts') && !/\.test\.ts$|\b(generated|fixtures|testing|conformance)\b/.test(path));
  const program = programOf(ROOT, Object.fromEntries(paths.map((path) => [path, readFileSync(path, 'utf8')])));
  const checker = program.getTypeChecker();
  for (const path of paths) {
    const file = program.getSourceFile(path) as ts.SourceFile;
    const name = relative(PACKAGES, path).replaceAll(sep, '/');
    const visit = (node: ts.Node): void => {
      const place = () => `${name}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}`;
      places.taggedCount += Number(ts.isTaggedTemplateExpression(node));
      if (messagesIn(node, checker).some((message) => losesFields(message, checker))) {
        places.untagged.push(place());
      }
      if (comparesMessages(node, checker)) {
        places.compared.push(place());
      }
      if (searchesMessage(node, checker)) {
        places.parsing.add(name);
      }
      ts.forEachChild(node, visit);
    };
    visit(file);
  }
}, 600_000);

it('makes each message that names a value with withFields', () => {
  expect(places.untagged).toEqual([]);
  expect(places.taggedCount).toBeGreaterThan(1000);
});

it('never compares two messages as objects, which are always different', () => {
  expect(places.compared).toEqual([]);
});

it('searches the text of an error only where no field can serve', () => {
  expect([...places.parsing].sort()).toEqual(Object.keys(PARSING_FILES));
});

function mayHaveFields(type: ts.Type | undefined): boolean {
  return (type?.isUnion() ? type.types : [type]).some((each) => each?.getSymbol()?.name === 'TextWithFields');
}

/** The expressions that a node passes on as a message, or as a part of one. */
function messagesIn(node: ts.Node, checker: ts.TypeChecker): ts.Expression[] {
  if (ts.isTaggedTemplateExpression(node) && node.tag.getText() === 'withFields') {
    const { template } = node;
    return ts.isTemplateExpression(template) ? template.templateSpans.map(({ expression }) => expression) : [];
  }
  const given =
    ts.isCallExpression(node) || ts.isNewExpression(node)
      ? (node.arguments ?? [])
      : ts.isReturnStatement(node) && node.expression !== undefined
        ? [node.expression]
        : [];
  const isDropped = ts.isCallExpression(node) && node.arguments.length > 1 && /print$/.test(node.expression.getText());
  return given.filter(
    (each) => !isDropped && losesFields(each, checker) && mayHaveFields(checker.getContextualType(each)),
  );
}

/** Whether an expression is a plain string that names a value, directly or through constants. */
function losesFields(expression: ts.Expression, checker: ts.TypeChecker): boolean {
  const loses = (each: ts.Expression) => losesFields(each, checker);
  if (ts.isTemplateExpression(expression)) {
    const literals = [expression.head, ...expression.templateSpans.map(({ literal }) => literal)];
    return expression.templateSpans.some(
      (span, index) => /(^|[\s(])[a-z][\w.-]{0,99}=$/.test(literals[index]?.text ?? '') || loses(span.expression),
    );
  }
  if (ts.isConditionalExpression(expression)) {
    return loses(expression.whenTrue) || loses(expression.whenFalse);
  }
  if (ts.isBinaryExpression(expression)) {
    return loses(expression.left) || loses(expression.right);
  }
  const declaration = ts.isIdentifier(expression) && checker.getSymbolAtLocation(expression)?.valueDeclaration;
  const isLocal = declaration && ts.isVariableDeclaration(declaration) && ts.isBlock(declaration.parent.parent.parent);
  return Boolean(isLocal && declaration.initializer !== undefined && loses(declaration.initializer));
}

function comparesMessages(node: ts.Node, checker: ts.TypeChecker): boolean {
  const isComparison = ts.isBinaryExpression(node) && ['===', '!=='].includes(node.operatorToken.getText());
  return (
    isComparison &&
    node.right.getText() !== 'undefined' &&
    [node.left, node.right].every((side) => mayHaveFields(checker.getTypeAtLocation(side)))
  );
}

function searchesMessage(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) {
    return false;
  }
  const { name, expression: receiver } = node.expression;
  const searched = ['test', 'exec'].includes(name.text) ? node.arguments[0] : receiver;
  return (
    SEARCHES.includes(name.text) &&
    searched !== undefined &&
    /(^|\.)message$|^messageOf\(/.test(searched.getText()) &&
    (checker.getTypeAtLocation(searched).flags & ts.TypeFlags.String) !== 0
  );
}
