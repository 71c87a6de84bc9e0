// SPDX-License-Identifier: Apache-2.0
/** What a seed of the scenario `storage` does. */
import { SeededRandom } from '@aeron/core/internal-testing';

/** A segment of the log, and the log between two snapshots. All lengths keep the proportions of the defaults. */
export const UNIT_LENGTH = 256 * 1024;
export const RESERVE_LENGTH = 5 * UNIT_LENGTH;

const EPISODE_NAMES = [
  'fill-by-publishing',
  'fill-by-dead-letters',
  'fill-by-timers',
  'foreign-file',
  'small-member',
  'rare-backup',
  'slow-backup',
  'interrupted-backup',
  'following-backup',
  'mistaken-deletion',
  'wrong-clocks',
  'start-with-wrong-clock',
  'emptied-server',
  'rolled-back-disks',
  'corrupt-one',
  'corrupt-other-positions',
  'corrupt-all',
  'corrupt-recording',
] as const;
const MODIFIERS = ['one-member', 'three-members', 'crashes', 'no-crashes', 'programs', 'no-programs'];

export type EpisodeName = (typeof EPISODE_NAMES)[number];

const NEEDED_NODES: Partial<Record<EpisodeName, number>> = {
  'small-member': 3,
  'corrupt-one': 3,
  'corrupt-other-positions': 3,
  'corrupt-recording': 1,
};

/** The checker of the programs allows no loss but that of a restore, and no jump of cluster time. */
const WITHOUT_PROGRAMS: readonly EpisodeName[] = [
  'corrupt-recording',
  'emptied-server',
  'rolled-back-disks',
  'start-with-wrong-clock',
];

export interface StoragePlan {
  readonly nodes: number;
  readonly episodes: readonly EpisodeName[];
  /** Members lose power during the episodes, also while the operator acts. */
  readonly hasCrashes: boolean;
  /** The programs of the scenario `topics` run too, and its checker evaluates them. */
  readonly hasPrograms: boolean;
}

/** @param features names of episodes and modifiers. They replace the random choice. */
export function chooseStoragePlan(seed: number, features: readonly string[]): StoragePlan {
  const known = [...EPISODE_NAMES, ...MODIFIERS];
  const unknown = features.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new RangeError(`the scenario has no such feature: name=${unknown} known=${known}`);
  }
  const random = new SeededRandom(-seed);
  const draw = (yes: string, no: string, probability: number): boolean =>
    (random.chance(probability) && !features.includes(no)) || features.includes(yes);
  const named = EPISODE_NAMES.filter((name) => features.includes(name));
  const names = random.shuffle(named.length > 0 ? named : [...EPISODE_NAMES]);
  const drawnNodes = draw('one-member', 'three-members', 0.4) ? 1 : 3;
  const fitting = (count: number): EpisodeName[] => names.filter((name) => (NEEDED_NODES[name] ?? count) === count);
  const nodes = fitting(drawnNodes).length > 0 ? drawnNodes : 4 - drawnNodes;
  const episodes = fitting(nodes).slice(0, random.pick([1, 2, 2, 3]));
  return {
    nodes,
    episodes,
    hasCrashes: draw('crashes', 'no-crashes', 0.4),
    hasPrograms: draw('programs', 'no-programs', 0.15) && !episodes.some((name) => WITHOUT_PROGRAMS.includes(name)),
  };
}
