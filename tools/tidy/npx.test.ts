// SPDX-License-Identifier: Apache-2.0
/**
 * Outside of a project that has our packages, npx would download whatever has the name of one of our programs, and run
 * it. So each command in a page, a comment or a message forbids that.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFiles } from './source-files.ts';

const ROOT = join(__dirname, '..', '..');
/** After these words, npx is the subject of a sentence. */
const PROSE = /^(has|takes|passes|will|in|would|is)$/;

function unsafeCommands(text: string): string[] {
  return [...text.matchAll(/\b(?:npx|npm exec) +([\w@.-]+)/g)]
    .filter(([, word = '']) => word !== '--no-install' && !PROSE.test(word))
    .map(([command]) => command);
}

it('tells commands that may download from those that may not', () => {
  expect(unsafeCommands('`npx aeronmd`, npx -y aeron-key, npx --no-install aeronmd; npx has')).toEqual([
    'npx aeronmd',
    'npx -y',
  ]);
});

it('no command of this repository lets npx download a package', () => {
  const found = listFiles(ROOT, ['.md', '.ts', '.tsx', '.mjs', '.cjs', '.yaml', '.properties', 'Dockerfile'])
    .filter((path) => !/^tools\/(tidy\/npx|ci\/workflows)\.test\.ts$/.test(path))
    .flatMap((path) => unsafeCommands(readFileSync(join(ROOT, path), 'utf8')).map((command) => `${path}: ${command}`));
  expect(found).toEqual([]);
});
