// SPDX-License-Identifier: Apache-2.0
/** The constants of the replicated rules. A small recorded log reaches few limits, so they are pinned one by one. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { BUILT_IN_CALLS, type CallRow, RESOURCES } from '@aeron/service-protocol/internal';
import ts from 'typescript';

export const ADVICE =
  'Members of an earlier release would diverge. Raise newestLevel in packages/cluster/src/config/feature-levels.ts, and keep ' +
  'the old rule wherever scalars.featureLevel is lower. See docs/internals/typed-services.md#feature-levels.';

/** The code that runs in entries of the log, or that decides what members compare. */
const REPLICATED = [
  /^typed\/src\/(machine|topics|state|service)\//,
  /^cluster\/src\/service\/(cluster-random|cluster-time|digest-builder)\.ts$/,
  /^service-protocol\/src\/(definition|wire)\//,
  /^base\/src\/values\/(batch-framing|names|replicated-hashes)\.ts$/,
];
/** Only one member runs each of these, or no member does. */
const LOCAL =
  /\.test\.ts$|\/fixtures\/|\/(announcer|built-in-queries|byte-pool|gateway-frames|inspect-consumer|inspection|observer|read-messages|validation|topic-reader|topic-usage|tracing|waiting-readers|worker-responses)\.ts$/;

/** Prose is no rule, so each string that has a space counts as the same. */
function isProse(text: string): boolean {
  return /[a-z] [a-z]/i.test(text);
}

/** One line for each constant that has a number, and for each row of the tables. A line does not name its file. */
export function replicatedConstants(root: string): string[] {
  const paths = readdirSync(join(root, 'packages'))
    .flatMap((name) =>
      readdirSync(join(root, 'packages', name, 'src'), { recursive: true, encoding: 'utf8' }).map(
        (path) => `${name}/src/${path.replaceAll(sep, '/')}`,
      ),
    )
    .filter((path) => path.endsWith('.ts') && REPLICATED.some((each) => each.test(path)) && !LOCAL.test(path));
  const calls = Object.entries<CallRow>(BUILT_IN_CALLS)
    .filter(([, { kind }]) => kind !== 'query')
    .map(
      ([name, { fields, permission: right, work, grows }]) =>
        `${name}(${Object.keys(fields)}) ${right} ${work} [${grows}]`,
    );
  const resources = Object.entries(RESOURCES).flatMap(([name, { limit }]) =>
    typeof limit === 'number' ? `RESOURCES.${name} = ${limit}` : [],
  );
  const constants = paths.flatMap((path) => constantsOf(readFileSync(join(root, 'packages', path), 'utf8')));
  return [...constants, ...calls, ...resources].sort();
}

export function constantsOf(source: string): string[] {
  const file = ts.createSourceFile('source.ts', source, ts.ScriptTarget.Latest, true);
  const leavesOf = (node: ts.Node): ts.Node[] =>
    ts.isJSDoc(node) ? [] : node.getChildCount() === 0 ? [node] : node.getChildren().flatMap(leavesOf);
  return file.statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .flatMap(({ name, initializer }) => {
      const leaves = initializer === undefined ? [] : leavesOf(initializer);
      const value = leaves.map((leaf) => (isProse(leaf.getText()) ? '…' : leaf.getText())).join('');
      const isData = !/=>|;/.test(value) && leaves.some(ts.isNumericLiteral);
      const isPinned = isData && /^(?!BUILT_IN_CALLS|RESOURCES)[A-Z]/.test(name.getText());
      return isPinned ? `${name.getText()} = ${value.replace(/,(?=[)\]}])/g, '')}` : [];
    });
}
