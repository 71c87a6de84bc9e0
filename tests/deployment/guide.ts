// SPDX-License-Identifier: Apache-2.0
/** The files and commands of docs/guides/operating/deploying.md, so that the tests run what readers copy. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../packaging/support/packages.ts';
import { readBlocks } from '../support/markdown.ts';

export const PROGRAMS = join(root, 'tests', 'deployment', 'programs');
const blocks = readBlocks(join(root, 'docs', 'guides', 'operating', 'deploying.md'));

/** Writes the files that belong to no project, those of this project, and the programs of the tests. */
export function writeGuide(directory: string, project: string): void {
  cpSync(PROGRAMS, directory, { recursive: true });
  for (const block of blocks) {
    if (block.fileName !== undefined && (block.project ?? project) === project) {
      writeFile(directory, block.fileName, block.text);
    }
  }
}

export function writeFile(directory: string, name: string, text: string): void {
  mkdirSync(dirname(join(directory, name)), { recursive: true });
  writeFileSync(join(directory, name), text);
}

/** @throws Error unless the guide has exactly one command for the project. */
export function commandOf(project: string): string {
  const [first, ...others] = blocks.filter((block) => block.language === 'sh' && block.project === project);
  if (first === undefined || others.length > 0) {
    throw new Error(`the guide must have one command for a project: project=${project}`);
  }
  return first.text.trim();
}
