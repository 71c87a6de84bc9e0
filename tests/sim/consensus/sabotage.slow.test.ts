// SPDX-License-Identifier: Apache-2.0
/** The simulation of clusters is only worth something if it notices broken rules. */

import type { SimulatedRun } from '../scenarios.ts';
import { ClusterSimulation } from './cluster-simulation.ts';
import { ElectionStorm } from './election-storm.ts';
import { removeEmptyTerms } from './remove-empty-terms.ts';

const SEEDS_MAX = 1000;

let isQuorumTooSmall = false;

jest.mock('@aeron/cluster/consensus/quorum', () => {
  const actual = jest.requireActual<typeof import('@aeron/cluster/consensus/quorum')>(
    '@aeron/cluster/consensus/quorum',
  );
  return {
    ...actual,
    quorumPosition: (positions: number[]): number => {
      const position = actual.quorumPosition(positions);
      return isQuorumTooSmall
        ? (positions.toSorted((a, b) => b - a)[actual.quorumSize(positions.length) - 2] ?? position)
        : position;
    },
  };
});

/** @returns what the first seed found that found anything. */
async function findFault(create: (seed: number) => SimulatedRun): Promise<string> {
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    try {
      await create(seed).run({});
    } catch (error) {
      return (error as Error).message;
    }
  }
  return `nothing in ${SEEDS_MAX} seeds`;
}

afterEach(() => {
  jest.restoreAllMocks();
  isQuorumTooSmall = false;
});

describe('the simulation of clusters notices', () => {
  it('a quorum that lacks one member', async () => {
    isQuorumTooSmall = true;
    expect(await findFault((seed) => new ClusterSimulation(seed))).toMatch(/^\([abc]\)/);
  });

  it('empty terms that are discarded', async () => {
    removeEmptyTerms();
    expect(await findFault((seed) => new ElectionStorm(seed))).toMatch(/^\(a\)/);
  });

  it('votes that are not on disk when they are sent', async () => {
    expect(await findFault((seed) => new ClusterSimulation(seed, { syncsVotes: false }))).toMatch(/^\([abcd]\)/);
  });
});
