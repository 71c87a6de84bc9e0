// SPDX-License-Identifier: Apache-2.0
/**
 * Finds rows of settings tables that no code reads. Such a setting looks as if it worked. The rule goes by names: the
 * key must be read somewhere in its package, outside of tests.
 */
import ts from 'typescript';
import { type Finding, lineOf, type Rule, type SourceFile } from '../source-files.ts';

/** Rows that are read in a way which this rule can't see, and how. */
const EXEMPT: readonly { readonly key: RegExp; readonly reason: string }[] = [
  { key: /^debugTimeoutNs$/, reason: '`resolveSettings` reads it' },
  { key: /^event(Archive|Cluster)?Log(Disable)?$/, reason: 'each table of events finds its row by the property' },
  { key: /^recordingEvents(Channel|StreamId)$/, reason: 'applications read them from `AeronArchive.settings`' },
];

interface Reads {
  readonly names: Set<string>;
  /** The constant ends of computed keys, such as `InitArgs` of config[`${name}InitArgs`]. */
  readonly endings: Set<string>;
}

export const settings: Rule = (files) => {
  const sources = files.filter(({ path, isTest, isGenerated }) => !isTest && !isGenerated && !/\/testing\//.test(path));
  const readsByScope = new Map<string, Reads>();
  const isRead = (key: string, scope: string): boolean => {
    const reads = readsByScope.get(scope) ?? readsOf(sources.filter(({ path }) => path.startsWith(scope)));
    readsByScope.set(scope, reads);
    return reads.names.has(key) || [...reads.endings].some((ending) => key.endsWith(ending));
  };
  return sources.flatMap((file) =>
    rowsOf(file)
      .filter(({ key }) => !isRead(key, scopeOf(file.path)) && !EXEMPT.some((each) => each.key.test(key)))
      .map(({ key, node }): Finding => {
        const message = `nothing reads the setting ${key}; remove it, or wrap it in ignored() if Java Aeron has it`;
        return { path: file.path, line: lineOf(file, node), rule: 'settings', message };
      }),
  );
};

/** The client and the backup of a package reuse keys of its server, so only their own directories count for them. */
function scopeOf(path: string): string {
  return /^packages\/[\w-]+\/(src\/(client|backup)\/)?|^\w+\//.exec(path)?.[0] ?? '';
}

function rowsOf(file: SourceFile): { key: string; node: ts.Node }[] {
  const rows: { key: string; node: ts.Node }[] = [];
  const visit = (node: ts.Node): void => {
    const table = isCallOf('settingsTable', node) ? node.arguments[0] : undefined;
    for (const row of table !== undefined && ts.isObjectLiteralExpression(table) ? table.properties : []) {
      if (row.name !== undefined && !(ts.isPropertyAssignment(row) && isCallOf('ignored', row.initializer))) {
        rows.push({ key: row.name.getText(), node: row });
      }
    }
    ts.forEachChild(node, visit);
  };
  if (file.text.includes('settingsTable(')) {
    visit(file.syntax);
  }
  return rows;
}

function isCallOf(name: string, node: ts.Node): node is ts.CallExpression {
  return ts.isCallExpression(node) && ts.isIdentifier(node.expression) && node.expression.text === name;
}

function readsOf(files: readonly SourceFile[]): Reads {
  const reads: Reads = { names: new Set(), endings: new Set() };
  const visit = (node: ts.Node): void => {
    if (ts.isPropertyAccessExpression(node)) {
      reads.names.add(node.name.text);
    } else if (ts.isBindingElement(node)) {
      reads.names.add((node.propertyName ?? node.name).getText());
    } else if (ts.isStringLiteral(node)) {
      reads.names.add(node.text);
    } else if (ts.isElementAccessExpression(node) && ts.isTemplateExpression(node.argumentExpression)) {
      const ending = node.argumentExpression.templateSpans.at(-1)?.literal.text ?? '';
      if (ending !== '') {
        reads.endings.add(ending);
      }
    }
    ts.forEachChild(node, visit);
  };
  for (const file of files) {
    visit(file.syntax);
  }
  return reads;
}
