// SPDX-License-Identifier: Apache-2.0
/** Limits the handwritten source lines of each package. See docs/internals/testing.md#repository-checks. */
import type { Finding, SourceFile } from './source-files.ts';

export const CEILINGS_PATH = 'tools/tidy/ceilings.json';

export interface Ceilings {
  /** The lines of all packages in the last release. */
  readonly releasedTotal: number;
  /** How far the sum of the ceilings may exceed that. */
  readonly maxGrowth: number;
  readonly packages: Readonly<Record<string, number>>;
}

const SOURCE = /^packages\/[\w-]+\/(src|page)\//;
/** Users get the simulation kits, so those count as source. */
const TEST_SUPPORT = /\/fixtures\/|\/testing\/(?!kit\/|simulate-)/;

/** Comments and blank lines count too. */
export function countLines(files: readonly SourceFile[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { path, text, isTest, isGenerated } of files) {
    if (SOURCE.test(path) && !isTest && !isGenerated && !TEST_SUPPORT.test(path)) {
      const [, name = ''] = path.split('/');
      counts.set(name, (counts.get(name) ?? 0) + text.split('\n').length - 1);
    }
  }
  return counts;
}

/** Each package within its ceiling yields advice that says how much room it has. */
export function checkCeilings(counts: ReadonlyMap<string, number>, ceilings: Ceilings): Finding[] {
  const sum = Object.values(ceilings.packages).reduce((total, ceiling) => total + ceiling, 0);
  return [
    ...Array.from(counts, ([name, lines]) => compare(`the lines of ${name}`, lines, ceilings.packages[name] ?? 0)),
    compare('the ceilings', sum, ceilings.releasedTotal + ceilings.maxGrowth),
  ];
}

function compare(subject: string, total: number, limit: number): Finding {
  const isWithin = total <= limit;
  const verdict = isWithin
    ? `leave room for ${limit - total}`
    : `exceed their limit by ${total - limit}. Delete code, or move room from another package`;
  const message = `${subject} ${verdict}: total=${total} limit=${limit}`;
  return { path: CEILINGS_PATH, line: 1, rule: 'ceilings', message, advice: isWithin };
}
