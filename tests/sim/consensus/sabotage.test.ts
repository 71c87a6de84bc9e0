// SPDX-License-Identifier: Apache-2.0
/** The simulation of clusters is only worth something if it notices broken rules. */
import { ClusterSimulation } from './cluster-simulation.ts';
import type { StageOptions } from './cluster-stage.ts';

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
      return isQuorumTooSmall ? (positions[actual.quorumSize(positions.length) - 2] ?? position) : position;
    },
  };
});

/** @returns what the first seed found that found anything. */
async function findFault(options: Partial<StageOptions>): Promise<string> {
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    try {
      await new ClusterSimulation(seed, options).run();
    } catch (error) {
      return (error as Error).message;
    }
  }
  return `nothing in ${SEEDS_MAX} seeds`;
}

afterEach(() => {
  isQuorumTooSmall = false;
});

describe('the simulation of clusters notices', () => {
  it('a quorum that lacks one member', async () => {
    isQuorumTooSmall = true;
    expect(await findFault({})).toMatch(/^\([abc]\)/);
  });

  it('votes that are not on disk when they are sent', async () => {
    expect(await findFault({ syncsVotes: false })).toMatch(/^\([abcd]\)/);
  });
});
