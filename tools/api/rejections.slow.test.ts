// SPDX-License-Identifier: Apache-2.0
/** Types do not show how a promise can fail, so the docstring of each public asynchronous call must. */
import { join, relative } from 'node:path';
import ts from 'typescript';
import { isPublic, programOf } from '../../tests/support/public-exports.ts';
import { readPackages } from '../bootstrap/packages.cjs';

const ROOT = join(__dirname, '..', '..');
const ASYNCHRONOUS_TYPE = /^(Promise|AsyncGenerator|AsyncIterable|AsyncIterableIterator)$/;
const NAMES_ITS_ERRORS = /@throws [^@]*\w|never (rejects|fails)/;

const paths = readPackages(ROOT).flatMap(({ directory, publicEntryPoints }) =>
  publicEntryPoints.map((name) => join(ROOT, directory, 'src', `${name}.ts`)),
);
const program = programOf(ROOT, Object.fromEntries(paths.map((path) => [path, ts.sys.readFile(path) as string])));
const checker = program.getTypeChecker();

/** The exports of an entry point, and the members of each. */
function symbolsOf(path: string): ts.Symbol[] {
  const module = checker.getSymbolAtLocation(program.getSourceFile(path) as ts.SourceFile) as ts.Symbol;
  return checker
    .getExportsOfModule(module)
    .map((symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol))
    .flatMap((symbol) => [
      symbol,
      ...checker.getDeclaredTypeOfSymbol(symbol).getProperties(),
      ...checker.getTypeOfSymbol(symbol).getProperties(),
    ]);
}

function isAsynchronous(declaration: ts.Declaration): boolean {
  const isCall =
    ts.isFunctionDeclaration(declaration) || ts.isMethodDeclaration(declaration) || ts.isMethodSignature(declaration);
  // The language calls the methods that are named by a symbol, and each of them stands for a method with a name.
  if (!isCall || declaration.name === undefined || ts.isComputedPropertyName(declaration.name)) {
    return false;
  }
  const result = checker.getSignatureFromDeclaration(declaration)?.getReturnType();
  return ASYNCHRONOUS_TYPE.test(result?.getSymbol()?.name ?? '');
}

/** The docstrings of all overloads count, and those that the method inherits. */
function docstringOf(symbol: ts.Symbol): string {
  const tags = symbol.getJsDocTags(checker).map(({ name, text }) => `@${name} ${ts.displayPartsToString(text)}`);
  return [ts.displayPartsToString(symbol.getDocumentationComment(checker)), ...tags].join(' ').replace(/\s+/g, ' ');
}

const calls = new Map<string, string>();
for (const symbol of paths.flatMap(symbolsOf)) {
  const declaration = symbol.declarations?.find((each) => isPublic(each) && isAsynchronous(each));
  const source = declaration?.getSourceFile();
  if (declaration !== undefined && source !== undefined && !source.fileName.includes('node_modules')) {
    const { line } = source.getLineAndCharacterOfPosition(declaration.getStart());
    calls.set(`${relative(ROOT, source.fileName)}:${line + 1} ${symbol.name}`, docstringOf(symbol));
  }
}

it('each public asynchronous function and method names its errors, or states that it never rejects', () => {
  const names = [...calls.keys()].filter((place) => !place.includes(' #'));
  expect(names.map((place) => place.split(' ')[1])).toEqual(expect.arrayContaining(['connect', 'replay', 'serve']));
  expect(names.filter((place) => !NAMES_ITS_ERRORS.test(calls.get(place) ?? ''))).toEqual([]);
});
