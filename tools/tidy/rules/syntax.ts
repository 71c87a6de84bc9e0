// SPDX-License-Identifier: Apache-2.0
/**
 * Rules on single expressions and classes: needless spreads, lists of packages, properties that nothing awaits, fixed
 * seeds, timers that a test can fake, queues in arrays, abort listeners, and classes with too many fields.
 */
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { readPackages } from '../../bootstrap/packages.cjs';
import { type Finding, lineOf, type Rule, type SourceFile } from '../source-files.ts';

const PACKAGES = new Set(readPackages(fileURLToPath(new URL('../../..', import.meta.url))).map(({ name }) => name));
/** Fewer are a choice, not the list of all packages. */
const LISTED_PACKAGES_MIN = 4;
/** A reader must know all fields of a class to change one of its methods. */
const FIELDS_MAX = 30;

interface Check {
  readonly rule: string;
  readonly message: string;
  readonly alsoInTests: boolean;
  readonly isViolated: (node: ts.Node) => boolean;
}

const CHECKS: readonly Check[] = [
  {
    rule: 'void',
    message: 'a condition is hidden in void (…); write it as an if',
    alsoInTests: true,
    isViolated: (node) => ts.isVoidExpression(node) && ts.isParenthesizedExpression(node.expression),
  },
  {
    rule: 'spread',
    message: 'a literal is spread inside a literal; list its properties directly',
    alsoInTests: true,
    isViolated: (node) => ts.isSpreadAssignment(node) && ts.isObjectLiteralExpression(node.expression),
  },
  {
    rule: 'package-list',
    message: 'a list of packages goes out of date; use readPackages of tools/bootstrap/packages.cjs',
    alsoInTests: true,
    isViolated: listsPackages,
  },
  {
    rule: 'property',
    message: 'await it, because fast-check reports a failure only through its promise',
    alsoInTests: true,
    isViolated: (node) =>
      ts.isCallExpression(node) && node.expression.getText() === 'fc.assert' && !ts.isAwaitExpression(node.parent),
  },
  {
    rule: 'seed',
    message: 'a fixed seed never finds more; leave it to fast-check, or use seedOf of tests/support/seed.ts',
    alsoInTests: true,
    isViolated: fixesSeed,
  },
  {
    rule: 'real-time',
    message: "use realTime of @aeron/base, because an application's test may fake the timers and clocks of its thread",
    alsoInTests: false,
    isViolated: usesGlobalTime,
  },
  {
    rule: 'queue',
    message: 'use Queue of @aeron/base, because removing from the front of a long array moves all of its items',
    alsoInTests: false,
    isViolated: (node) => isProduct(node) && removesFromFrontOfField(node),
  },
  {
    rule: 'abort-listener',
    message: "use onAbort of @aeron/base, because Node searches all of a signal's listeners whenever one is added",
    alsoInTests: false,
    isViolated: addsAbortListener,
  },
  {
    rule: 'fields',
    message: `the class has more than ${FIELDS_MAX} fields; give one of its responsibilities to a class that owns that state and its rules`,
    alsoInTests: true,
    isViolated: (node) => ts.isClassLike(node) && fieldCount(node) > FIELDS_MAX,
  },
];

export const syntax: Rule = (files) => files.filter(({ isGenerated }) => !isGenerated).flatMap(check);

function check(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  const visit = (node: ts.Node): void => {
    for (const { rule, message, alsoInTests, isViolated } of CHECKS) {
      if ((alsoInTests || !file.isTest) && isViolated(node)) {
        findings.push({ path: file.path, line: lineOf(file, node), rule, message });
      }
    }
    ts.forEachChild(node, visit);
  };
  visit(file.syntax);
  return findings;
}

function fieldCount({ members }: ts.ClassLikeDeclaration): number {
  const parameters = members.filter(ts.isConstructorDeclaration).flatMap((member) => [...member.parameters]);
  const parameterFields = parameters.filter((each) => ts.isParameterPropertyDeclaration(each, each.parent));
  return members.filter(ts.isPropertyDeclaration).length + parameterFields.length;
}

/** The generator's own test needs known values, and the comparison with Java has its own variable. */
const OWN_SEEDS = /\/(seeded-random|differential\.weekly)\.test\.ts$/;

/** A test that draws random values must import their seed. That is also how `npm run models` finds it. */
function fixesSeed(node: ts.Node): boolean {
  const isOption = ts.isPropertyAssignment(node) && node.name.getText() === 'seed';
  const isGenerator = ts.isNewExpression(node) && node.expression.getText() === 'SeededRandom';
  if (!isOption && !isGenerator) {
    return false;
  }
  const { fileName, text } = node.getSourceFile();
  if (!fileName.endsWith('.test.ts') || OWN_SEEDS.test(fileName)) {
    return false;
  }
  return isOption
    ? ts.isNumericLiteral(node.initializer) && text.includes("from 'fast-check';\n")
    : /\(\d+\)$/.test(node.getText()) || !text.includes("/support/seed.ts';\n");
}

/** Commands and gateways have dedicated processes or threads, as the page of aeron-view has. */
const OWN_THREAD = /\/(bin|gateway|testing|conformance)\/|^packages\/view\/|\/(health-server|real-time)\.ts$/;
const GLOBAL_TIMER = /^(globalThis\.)?((set|clear)(Timeout|Interval|Immediate)|queueMicrotask)$/;
const GLOBAL_CLOCK = /^(Date\.now|performance\.(now|timeOrigin)|process\.(hrtime|nextTick))$/;

function usesGlobalTime(node: ts.Node): boolean {
  const isUse =
    (ts.isCallExpression(node) && GLOBAL_TIMER.test(node.expression.getText())) ||
    (ts.isPropertyAccessExpression(node) && GLOBAL_CLOCK.test(node.getText())) ||
    (ts.isNewExpression(node) && node.getText() === 'new Date()') ||
    (ts.isImportDeclaration(node) && node.moduleSpecifier.getText().includes('node:timers'));
  const { fileName } = node.getSourceFile();
  return isUse && /^packages\/[^/]+\/src\//.test(fileName) && !OWN_THREAD.test(fileName);
}

function isProduct(node: ts.Node): boolean {
  const { fileName } = node.getSourceFile();
  return /^packages\/[^/]+\/src\//.test(fileName) && !/\/(testing|fixtures|conformance)\//.test(fileName);
}

/** Finds `this.items.shift()` and `this.items.splice(0, count)` on a field that is declared as an array. */
function removesFromFrontOfField(node: ts.Node): boolean {
  if (!ts.isCallExpression(node)) {
    return false;
  }
  const [, field, method] = /^this\.(#?\w+)\.(shift|splice)$/.exec(node.expression.getText()) ?? [];
  const isAtFront = method === 'shift' || (node.arguments.length === 2 && node.arguments[0]?.getText() === '0');
  const members = field !== undefined && isAtFront ? ts.findAncestor(node, ts.isClassLike)?.members : undefined;
  const declaration = members?.filter(ts.isPropertyDeclaration).find(({ name }) => name.getText() === field);
  return declaration?.type !== undefined && ts.isArrayTypeNode(declaration.type);
}

/** The signals of programs and of the gateway's requests are our own, and have a fixed number of listeners. */
const OWN_SIGNAL = /\/(bin|program|launcher|gateway)\/|\/on-abort\.ts$/;

function addsAbortListener(node: ts.Node): boolean {
  return (
    ts.isCallExpression(node) &&
    node.arguments[0]?.getText() === "'abort'" &&
    node.expression.getText().endsWith('.addEventListener') &&
    isProduct(node) &&
    !OWN_SIGNAL.test(node.getSourceFile().fileName)
  );
}

function listsPackages(node: ts.Node): boolean {
  if (!ts.isArrayLiteralExpression(node)) {
    return false;
  }
  const names = node.elements.flatMap((element) =>
    ts.isStringLiteral(element) ? [element.text.replace(/^(@aeron|packages)\//, '')] : [],
  );
  return names.filter((name) => PACKAGES.has(name)).length >= LISTED_PACKAGES_MIN;
}
