// SPDX-License-Identifier: Apache-2.0
/**
 * Rejects a regular expression of the product that can backtrack, so that its time grows faster than its input. The
 * rule has no exceptions, because strings from peers reach logs, labels and tools on paths that are hard to see.
 */
import { analyse } from 'scslre';
import ts from 'typescript';
import { type Finding, lineOf, type Rule, type SourceFile } from '../source-files.ts';

/** Stands for a part of a pattern that is no constant of the same file, such as a name or a number. */
const UNKNOWN_PART = 'x';
const ADVICE = {
  Move: 'is tried again at each position of a text. Anchor it, or let it begin with a character that it does not repeat',
  Trade: 'can divide a text between two of its quantifiers in many ways. Give them different characters',
  Self: 'can divide a text between the rounds of a quantifier in many ways. Remove the inner quantifier',
};

export const patterns: Rule = (files) =>
  files.filter(({ path, isTest }) => path.startsWith('packages/') && !isTest).flatMap(findingsOf);

function findingsOf(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  const visit = (node: ts.Node): void => {
    const pattern = patternOf(file, node);
    const [report] = pattern === undefined ? [] : analyse(pattern).reports;
    if (report !== undefined) {
      const message = `/${pattern?.source}/ ${ADVICE[report.type]}`;
      findings.push({ path: file.path, line: lineOf(file, node), rule: 'patterns', message });
    }
    ts.forEachChild(node, visit);
  };
  visit(file.syntax);
  return findings;
}

function patternOf(file: SourceFile, node: ts.Node): { source: string; flags: string } | undefined {
  if (ts.isRegularExpressionLiteral(node)) {
    const end = node.text.lastIndexOf('/');
    return { source: node.text.slice(1, end), flags: node.text.slice(end + 1) };
  }
  if ((ts.isNewExpression(node) || ts.isCallExpression(node)) && ts.isIdentifier(node.expression)) {
    const [source, flags] = node.expression.text === 'RegExp' ? (node.arguments ?? []) : [];
    return source && { source: textOf(file, source), flags: flags && ts.isStringLiteral(flags) ? flags.text : '' };
  }
  return undefined;
}

/** Evaluates strings, templates and the constants of the file. */
function textOf(file: SourceFile, node: ts.Expression, isRaw = false): string {
  const partOf = ({ text, rawText = text }: ts.TemplateLiteralLikeNode): string => (isRaw ? rawText : text);
  if (ts.isStringLiteralLike(node)) {
    return partOf(node as ts.NoSubstitutionTemplateLiteral);
  }
  if (ts.isTaggedTemplateExpression(node)) {
    return textOf(file, node.template, true);
  }
  if (ts.isTemplateExpression(node)) {
    const spans = node.templateSpans.map(({ expression, literal }) => textOf(file, expression) + partOf(literal));
    return partOf(node.head) + spans.join('');
  }
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken) {
    return textOf(file, node.left) + textOf(file, node.right);
  }
  const constant = file.syntax.statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .find(({ name }) => ts.isIdentifier(node) && ts.isIdentifier(name) && name.text === node.text);
  return constant?.initializer === undefined ? UNKNOWN_PART : textOf(file, constant.initializer);
}
