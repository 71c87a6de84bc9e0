// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { FIELDS } from './state-key.ts';

const RULES_DIRECTORY = join(__dirname, '..', '..', '..', '..', 'packages', 'cluster', 'src', 'consensus');

/** Reads the source, because an object does not show its private fields. */
function declaredFields(file: string, className: string): Set<string> {
  const source = ts.createSourceFile(file, readFileSync(join(RULES_DIRECTORY, file), 'utf8'), ts.ScriptTarget.Latest);
  const declaration = source.statements.filter(ts.isClassDeclaration).find(({ name }) => name?.text === className);
  const fields = declaration?.members.filter(ts.isPropertyDeclaration);
  return new Set(fields?.map(({ name }) => name.getText(source).replace('#', '')));
}

describe.each(Object.entries(FIELDS))('%s', (file, classes) => {
  it.each(Object.entries(classes))('each field of %s is in the state key, or has a reason', (className, rows) => {
    expect(new Set(Object.keys(rows))).toEqual(declaredFields(file, className));
  });
});
