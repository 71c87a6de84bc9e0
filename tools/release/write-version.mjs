// SPDX-License-Identifier: Apache-2.0
// `lerna version` runs this before its commit. Members show their version, so the code must have the new one too.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

const PATH = 'packages/core/src/base/version.ts';

const { version } = JSON.parse(readFileSync('packages/core/package.json', 'utf8'));
const parts = version.split(/[.-]/).slice(0, 3);
const source = readFileSync(PATH, 'utf8')
  .replace(/(?<=VERSION = ')[^']+/, version)
  .replace(/(?<= = \[)[\d, ]+/, parts.join(', '));
writeFileSync(PATH, source);
execFileSync('git', ['add', PATH]);
