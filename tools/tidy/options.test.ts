// SPDX-License-Identifier: Apache-2.0
/**
 * Checks that the code of each command reads every option that the command accepts, so that none is ignored. See
 * docs/internals/testing.md#repository-checks.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { readPackages } from '../bootstrap/packages.cjs';

const ROOT = join(__dirname, '..', '..');
/** Only these directories are followed. All else of a package would read almost any name. */
const TOOL_CODE =
  /[\\/](bin|tools?|restore-points)[\\/]|[\\/](internal-)?tool\.ts$|health-settings|retention-plan|aeron-view\.ts/;
/** What holds the values of options. */
const HOLDER = /settings|options|given|call\b|context|flags|resolve|config|rules|limits/i;
/** The names under which a program passes a setting on to its commands. */
const PASSED_AS: Readonly<Record<string, readonly string[]>> = {
  all: ['isComplete'],
  yes: ['confirm', 'promptToContinue'],
  force: ['isForced'],
  dryRun: ['isDryRun'],
  maxAgeNs: ['maxAgeMs'],
  aeronDirectoryName: ['directory'],
};

const PROGRAMS = readPackages(ROOT).flatMap(({ directory }) =>
  Object.entries<string>(JSON.parse(readFileSync(join(ROOT, directory, 'package.json'), 'utf8')).bin ?? {}).map(
    ([name, path]) => [name, join(ROOT, directory, path.replace('dist', 'src').replace(/js$/, 'ts'))] as const,
  ),
);
const sources = new Map<string, ts.SourceFile>();

function sourceOf(path: string): ts.SourceFile {
  const source =
    sources.get(path) ?? ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true);
  sources.set(path, source);
  return source;
}

/** @returns the file from which this statement imports the name, or exports it again. */
function originOf(statement: ts.Statement, name: string): string | undefined {
  if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) {
    return undefined;
  }
  const bindings = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : statement.exportClause;
  const hasName = bindings && 'elements' in bindings && bindings.elements.some((each) => each.name.text === name);
  const specifier = hasName ? statement.moduleSpecifier?.getText().slice(1, -1) : undefined;
  if (specifier === '@aeron/cluster/internal-tool') {
    return join(ROOT, 'packages', 'cluster', 'src', 'internal-tool.ts');
  }
  return specifier && join(dirname(statement.getSourceFile().fileName), specifier);
}

function declarationOf(source: ts.SourceFile, name: string): ts.Node | undefined {
  for (const statement of source.statements) {
    const path = originOf(statement, name);
    if (path !== undefined) {
      return TOOL_CODE.test(path) && existsSync(path) ? declarationOf(sourceOf(path), name) : undefined;
    }
    const declared = ts.isVariableStatement(statement) ? [...statement.declarationList.declarations] : [statement];
    const found = declared.find((each) => (each as ts.NamedDeclaration).name?.getText() === name);
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}

/** The nodes of `root`, and of all declarations that it names, directly or not. */
function reach(root: ts.Node): ts.Node[] {
  const nodes = new Set([root]);
  for (const node of nodes) {
    node.forEachChild((child) => {
      if (!ts.isTypeNode(child)) {
        nodes.add(child);
      }
    });
    const isUse =
      ts.isIdentifier(node) &&
      ((node.parent as ts.NamedDeclaration).name !== node || ts.isShorthandPropertyAssignment(node.parent));
    nodes.add((isUse && declarationOf(node.getSourceFile(), node.text)) || root);
  }
  return [...nodes];
}

function readName(node: ts.Node): string | undefined {
  if (ts.isPropertyAccessExpression(node)) {
    return HOLDER.test(node.expression.getText()) ? node.name.text : undefined;
  }
  if (ts.isBindingElement(node)) {
    const { initializer, type } = node.parent.parent as ts.ParameterDeclaration;
    const holder = initializer ?? type;
    return holder === undefined || ts.isObjectLiteralExpression(holder) || HOLDER.test(holder.getText())
      ? (node.propertyName ?? node.name).getText()
      : undefined;
  }
  return undefined;
}

function field(node: ts.Node, name: string): ts.Node | undefined {
  return ts.isObjectLiteralExpression(node) ? node.properties.find((each) => each.name?.getText() === name) : undefined;
}

function unread(run: ts.Node, keys: readonly string[]): string[] {
  const names = new Set(reach(run).map(readName));
  return keys.filter((key) => ![key, ...(PASSED_AS[key] ?? [])].some((name) => names.has(name)));
}

/** The keys in a list of a command, or in the table of a program. */
function declaredKeys(row: ts.Node): string[] {
  const options = field(row, 'options');
  return (options === undefined ? [] : reach(options)).filter(ts.isStringLiteral).flatMap(({ parent, text }) => {
    if (ts.isPropertyAssignment(parent)) {
      return text.startsWith('-') ? parent.name.getText() : [];
    }
    return ts.isArrayLiteralExpression(parent) ? text : [];
  });
}

function rowsOf(path: string) {
  const nodes = reach(sourceOf(path));
  const programs = nodes.filter((node) => field(node, 'description') && field(node, 'run'));
  return { programs, commands: nodes.filter((node) => field(node, 'group') && field(node, 'doc')) };
}

it.each(PROGRAMS)('%s reads each option that it accepts', (_name, path) => {
  const { programs, commands } = rowsOf(path);
  expect(programs.length).toBeGreaterThan(0);
  const problems = [...programs, ...commands].flatMap((row) => {
    const isDriverTool = ts.isCallExpression(row.parent) && row.parent.expression.getText() === 'runToolProgram';
    const common = isDriverTool && !field(row, 'usesDirectory') ? ['aeronDirectoryName', 'timeoutMs'] : [];
    const run = field(row, 'run') ?? (programs[0] as ts.Node);
    return unread(run, [...declaredKeys(row), ...common]).map(
      (key) => `${row.parent.getText().split(/[:(]/)[0]}: ${key}`,
    );
  });
  expect(problems).toEqual([]);
});

it('finds the options that a command does not read', () => {
  const { commands } = rowsOf(Object.fromEntries(PROGRAMS)['cluster-tool'] ?? '');
  const row = commands.find(({ parent }) => parent.getText().startsWith('restore:')) as ts.Node;
  const foreign = ['follow', 'isDryRun', 'keepLast', 'timeoutNs'];
  expect(declaredKeys(row)).toContain('to');
  expect(unread(row, ['to', ...foreign])).toEqual(foreign);
});
