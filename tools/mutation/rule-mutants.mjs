// SPDX-License-Identifier: Apache-2.0
/**
 * Typical mistakes in consensus that Stryker does not make, and for which it takes no plugin: an earlier or later term
 * passes as equal, a learner counts as a voter, one position stands for another, or a single statement is missing.
 */
import { resolve } from 'node:path';
import ts from 'typescript';
import { firstFailureOf, loadPassingSuite } from './suite.mjs';

const ORDERED_OPERAND = /(termId|position)$/i;
const OTHER_OPERATORS = { '===': ['<=', '>='], '!==': ['<', '>'] };
const OTHER_PROPERTIES = [
  [/asLeader\.voters$/, 'followers'],
  [/peers\.voters$/, 'all'],
  [/votes\.termId$/, 'latestTermId'],
  [/log\.(commit|quorum)Position$/, 'appendPosition'],
  [/log\.(append|quorum)Position$/, 'commitPosition'],
];

export async function mutateRules(group, sources) {
  const mutants = sources
    .flatMap((source) => source.nodes.flatMap((node) => replacementsOf(node).map((to) => ({ source, node, to }))))
    .filter(({ source, node }) => source.isMutated(node))
    .map((mutant, id) => ({ ...mutant, id }));
  const setup = (build) =>
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = sources.find((each) => resolve(each.path) === path);
      return source && { loader: 'ts', contents: instrument(source, mutants) };
    });
  const { tests } = await loadPassingSuite(group, [{ name: 'rule-mutants', setup }]);
  const results = [];
  for (const { id, node, source, to } of mutants) {
    globalThis.activeRuleMutant = id;
    const isKilled = (await firstFailureOf(tests)) !== undefined;
    results.push({ ...source.describe(node.getStart(), node.end, to), isKilled });
  }
  globalThis.activeRuleMutant = undefined;
  return results;
}

function replacementsOf(node) {
  if (node.parent?.expression === node && ts.isExpressionStatement(node.parent)) {
    // A `while` might never end without its statement.
    return ts.findAncestor(node, ts.isWhileStatement) ? [] : ['undefined'];
  }
  if (ts.isBinaryExpression(node)) {
    const [left, operator, right] = node.getChildren().map((child) => child.getText());
    const isOrdered =
      [left, right].some((each) => ORDERED_OPERAND.test(each)) && !/^(undefined|NULL_VALUE|0)$/.test(right);
    return (isOrdered ? (OTHER_OPERATORS[operator] ?? []) : []).map((other) => `${left} ${other} ${right}`);
  }
  if (ts.isPropertyAccessExpression(node)) {
    const rows = OTHER_PROPERTIES.filter(([pattern]) => pattern.test(node.getText()));
    return rows.map(([, name]) => `${node.expression.getText()}.${name}`);
  }
  return [];
}

/** Puts all mutants into the source together, as Stryker does, so that the tests are bundled only once. */
function instrument(source, mutants) {
  const characters = source.syntax.text.split('');
  for (const { id, node, to } of mutants.filter((mutant) => mutant.source === source).reverse()) {
    characters[node.getStart()] = `(globalThis.activeRuleMutant === ${id} ? ${to} : ${characters[node.getStart()]}`;
    characters[node.end - 1] += ')';
  }
  return characters.join('');
}
