// SPDX-License-Identifier: Apache-2.0
/**
 * Lists what users' programs and scripts can name. Each line is `KIND OWNER NAME`, and a default adds its value. The
 * sources are the API reports, the generated reference pages, and the help of the built commands.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

/** @returns sorted lines. */
export function publicNames(root) {
  const read = (...path) => readFileSync(join(root, ...path), 'utf8');
  const lines = [
    ...readdirSync(join(root, 'tools', 'api', 'reports')).flatMap((name) =>
      reportNames(name.replace('.api.md', ''), read('tools', 'api', 'reports', name)),
    ),
    ...settingNames(read('docs', 'reference', 'CONFIG.md')),
    ...matches(read('docs', 'reference', 'CHANNELS.md'), /^\| `([a-z-]+)` \|/gm, 'parameter channel'),
    ...matches(read('docs', 'reference', 'ERRORS.md'), /^\| `([A-Z_]+)` \|/gm, 'code any'),
    ...matches(read('docs', 'reference', 'COUNTERS.md'), /`(aeron_[a-z_]+)`/g, 'metric any'),
    ...readdirSync(join(root, 'packages')).flatMap((name) =>
      Object.entries(JSON.parse(read('packages', name, 'package.json')).bin ?? {}).flatMap(([program, path]) =>
        helpNames(program, execFileSync(process.execPath, [join(root, 'packages', name, path), '--help']).toString()),
      ),
    ),
  ];
  return [...new Set(lines)].sort();
}

function matches(text, pattern, prefix) {
  return Array.from(text.matchAll(pattern), ([, name]) => `${prefix} ${name}`);
}

/** The exports of an entry point, and the members and string values in their declarations. */
function reportNames(entry, report) {
  const source = ts.createSourceFile('report.ts', /```ts\n(.*)```/s.exec(report)[1], ts.ScriptTarget.Latest, true);
  const lines = [];
  const addParts = (owner, node) => {
    if ((ts.isClassElement(node) || ts.isTypeElement(node) || ts.isEnumMember(node)) && node.name?.text !== undefined) {
      lines.push(`member ${owner} ${node.name.text}`);
    } else if (ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal) && /^\S+$/.test(node.literal.text)) {
      lines.push(`member ${owner} ${node.literal.text}`);
    }
    ts.forEachChild(node, (child) => void addParts(owner, child));
  };
  for (const statement of source.statements.filter((each) => !ts.isImportDeclaration(each))) {
    const declarations = statement.declarationList?.declarations ?? statement.exportClause?.elements ?? [statement];
    for (const declaration of declarations.filter(({ name }) => name !== undefined)) {
      lines.push(`export ${entry} ${declaration.name.text}`);
      addParts(declaration.name.text, declaration);
    }
  }
  return lines;
}

function settingNames(page) {
  const rows = page.matchAll(/^\| `(\w+)` \| (?:`([\w.]+)`|–) \| ([^|]*?) \|/gm);
  return Array.from(rows).flatMap(([, option, property, value]) => [
    `setting option ${option}`,
    ...(property === undefined ? [] : [`setting property ${property}`]),
    `default ${option} ${property ?? option} ${value.replaceAll('`', '')}`,
  ]);
}

function helpNames(program, help) {
  return [`export commands ${program}`, ...matches(help, /^ {2}(?:-\w, )?(--[\w-]+)/gm, `option ${program}`)];
}
