// SPDX-License-Identifier: Apache-2.0
// `lerna version` runs this before its commit. The code and the Helm chart must have the new version too.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

const PATH = 'packages/core/src/base/version.ts';
const CHART_PATHS = ['container/chart/Chart.yaml', 'container/chart/values.yaml'];

const { version } = JSON.parse(readFileSync('packages/core/package.json', 'utf8'));
const parts = version.split(/[.-]/).slice(0, 3);
const source = readFileSync(PATH, 'utf8')
  .replace(/(?<=VERSION = ')[^']+/, version)
  .replace(/(?<= = \[)[\d, ]+/, parts.join(', '));
writeFileSync(PATH, source);
for (const path of CHART_PATHS) {
  writeFileSync(path, readFileSync(path, 'utf8').replace(/(?<=^version: |^image: aeron-cluster:).+/m, version));
}
execFileSync('git', ['add', PATH, ...CHART_PATHS]);
