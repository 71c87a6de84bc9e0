// SPDX-License-Identifier: Apache-2.0
/** Runs generated code without writing it to files. */
import * as runtime from '@aeron/codecs/sbe';
import { transformSync } from '@swc/core';
import { type GenerateOptions, generateSbe } from '../../../packages/sbe/src/commands/generate.ts';
import type { SchemaFile } from '../../../packages/sbe/src/schema/element.ts';

/** @returns the exports of the generated `index.ts`. */
export function loadGenerated(file: SchemaFile, options: GenerateOptions = {}): ReturnType<typeof JSON.parse> {
  const files = generateSbe(file, { ...options, importExtension: '.ts' });
  const modules = new Map<string, object>();
  const run = (path: string): object => {
    const text = files.find(({ name }) => `./${name}` === path)?.text;
    if (text !== undefined && !modules.has(path)) {
      const { code } = transformSync(text, {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2022' },
        module: { type: 'commonjs' },
      });
      modules.set(path, new Function('exports', 'require', `${code}; return exports;`)({}, run));
    }
    return modules.get(path) ?? runtime;
  };
  return run('./index.ts');
}
