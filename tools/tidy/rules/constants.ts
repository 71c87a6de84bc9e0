// SPDX-License-Identifier: Apache-2.0
/**
 * Finds constants that files define again although another file exports them, or that many files define for themselves.
 * The same name with the same value in two files that export neither can be a coincidence.
 */
import ts from 'typescript';
import { type Finding, lineOf, type Rule, type SourceFile } from '../source-files.ts';

/** Private definitions of one constant that are tolerated. */
const PRIVATE_MAX = 2;
/** Constants that are repeated on purpose, and why. */
const EXEMPT = new Map([
  ['NONE', 'says too little for equal values to have the same meaning'],
  ['TWO_POW_32', 'hot functions are faster with a constant of their own file'],
  ['EXIT_FAILURE', 'packages/agent/src/register.ts is loaded into every process, so it imports little'],
  ['FRAGMENT_LIMIT', 'each reader chooses its own limit'],
  ['RETRY_DELAY_NS', 'each operation chooses its own delay'],
]);

interface Constant {
  readonly file: SourceFile;
  readonly node: ts.Node;
  readonly name: string;
  readonly value: string;
  readonly isExported: boolean;
}

export const constants: Rule = (files) => {
  const byMeaning = new Map<string, Constant[]>();
  for (const file of files.filter(isProduction)) {
    for (const constant of constantsOf(file)) {
      const key = `${constant.name}=${constant.value}`;
      byMeaning.set(key, [...(byMeaning.get(key) ?? []), constant]);
    }
  }
  return [...byMeaning.values()].filter(isRepeated).flatMap(findingsFor);
};

function isProduction({ path, isTest, isGenerated }: SourceFile): boolean {
  const isChecked = /^packages\//.test(path) && !/\/testing\//.test(path);
  return isChecked && !isTest && !isGenerated;
}

function isRepeated(same: readonly Constant[]): boolean {
  const isAvailable = ({ file, isExported }: Constant): boolean =>
    isExported && same.some((other) => other.file !== file && canImport(other.file.path, file.path));
  return same.length > PRIVATE_MAX || same.some(isAvailable);
}

/** Whether a file can import constants of another one: of its own package, or of one that all others build on. */
function canImport(path: string, from: string): boolean {
  const [, packageName] = from.split('/');
  return (
    path.startsWith(`packages/${packageName}/`) ||
    packageName === 'base' ||
    packageName === 'core' ||
    packageName === 'codecs'
  );
}

function findingsFor(same: readonly Constant[]): Finding[] {
  return same.map(({ file, node, name }) => {
    const others = same.filter((other) => other.file !== file).map((other) => other.file.path);
    return {
      path: file.path,
      line: lineOf(file, node),
      rule: 'constants',
      message: `${name} is also defined in ${others.join(', ')}`,
    };
  });
}

/** Constants of the module with a number or a string for a value. */
function constantsOf(file: SourceFile): Constant[] {
  return file.syntax.statements
    .filter((statement) => ts.isVariableStatement(statement))
    .flatMap(({ declarationList, modifiers = [] }) => {
      const isExported = [...modifiers].some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword);
      return declarationList.declarations.map((node) => ({ node, isExported }));
    })
    .flatMap(({ node, isExported }): Constant[] => {
      const name = ts.isIdentifier(node.name) ? node.name.text : '';
      const value = node.initializer === undefined ? undefined : literalValue(node.initializer);
      return /^[A-Z][A-Z0-9_]*$/.test(name) && !EXEMPT.has(name) && value !== undefined
        ? [{ file, node, name, value, isExported }]
        : [];
    });
}

/** The value of a literal, or of a calculation with numbers. */
function literalValue(node: ts.Expression): string | undefined {
  if (ts.isStringLiteral(node)) {
    return JSON.stringify(node.text);
  }
  const text = node.getText();
  return /^[-+*/() \d._xa-fn<]+$/i.test(text) && /\d/.test(text) ? String(evaluate(text)) : undefined;
}

/** `text` consists of digits and operators, as `literalValue` has checked. */
function evaluate(text: string): unknown {
  try {
    return new Function(`return ${text};`)();
  } catch {
    return text;
  }
}
