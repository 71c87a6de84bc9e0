// SPDX-License-Identifier: Apache-2.0
/** Draws the settings of one seed. The draw has its own random numbers, so it changes no other choice of that seed. */
import { SeededRandom } from '@aeron/core/internal-testing';
import { ARCHIVE_VALUES } from './archive-values.ts';
import { CHANNEL_VALUES } from './channel-values.ts';
import { CLUSTER_VALUES } from './cluster-values.ts';
import { DRIVER_VALUES } from './driver-values.ts';
import type { Properties, Rows, Scope } from './row.ts';

const TABLES = [DRIVER_VALUES, ARCHIVE_VALUES, CLUSTER_VALUES, CHANNEL_VALUES];
export const VALUES: Rows = Object.assign({}, ...TABLES);

/** Keeps the random numbers apart from those of the world, which has the seed itself, and of its plan. */
const SEED_OFFSET = 0x5e77_1265;
const MAX_DRAWS_PER_TABLE = 4;

/**
 * The kinds of run. Besides its random draws, a seed takes its share of the values of the scopes `inTurn`. So any
 * `cycleLength` consecutive seeds use all of these values.
 */
const KINDS = {
  faults: { scopes: ['anywhere'], inTurn: [], cycleLength: 1 },
  simulated: {
    scopes: ['anywhere', 'scripted', 'simulated'],
    inTurn: ['anywhere', 'scripted', 'simulated'],
    cycleLength: 40,
  },
  real: { scopes: ['anywhere', 'scripted'], inTurn: ['real'], cycleLength: 10 },
} satisfies Record<string, { scopes: Scope[]; inTurn: Scope[]; cycleLength: number }>;

export type DrawKind = keyof typeof KINDS;

export const cycleLengthOf = (kind: DrawKind): number => KINDS[kind].cycleLength;

/** The variable AERON_DRAWN replaces the draw by its JSON, to find out which setting makes a seed fail. */
export function drawSettings(seed: number, kind: DrawKind): Properties {
  const given = process.env['AERON_DRAWN'];
  if (given !== undefined) {
    return JSON.parse(given);
  }
  const { scopes, inTurn, cycleLength } = KINDS[kind];
  const random = new SeededRandom(seed + SEED_OFFSET);
  const drawn = { ...share(choicesOf(VALUES, inTurn), cycleLength)[seed % cycleLength] };
  for (const table of TABLES) {
    for (const choice of random
      .shuffle(choicesOf(table, scopes))
      .slice(0, random.nextBetween(1, MAX_DRAWS_PER_TABLE))) {
      Object.assign(drawn, agree(drawn, choice) ? choice : {});
    }
  }
  return drawn;
}

/** Each value of the rows in these scopes, with the settings that it needs. */
function choicesOf(rows: Rows, scopes: readonly Scope[]): Properties[] {
  return Object.entries(rows).flatMap(([name, row]) =>
    'values' in row && scopes.includes(row.scope) ? row.values.map((value) => ({ ...row.needs, [name]: value })) : [],
  );
}

/** Distributes the choices. One that contradicts its share goes to the next share. */
function share(choices: readonly Properties[], count: number): Properties[] {
  const shares = Array.from({ length: count }, (): Properties => ({}));
  for (const [index, choice] of choices.entries()) {
    const taker = [...shares.slice(index % count), ...shares].find((each) => agree(each, choice));
    Object.assign(taker ?? {}, choice);
  }
  return shares;
}

function agree(drawn: Properties, choice: Properties): boolean {
  return Object.entries(choice).every(([name, value]) => (drawn[name] ?? value) === value);
}

/** The values that none of these draws has, as `name=value`. */
export function unusedValues(draws: readonly Properties[]): string[] {
  return Object.entries(VALUES).flatMap(([name, row]) =>
    ('values' in row ? row.values : [])
      .filter((value) => !draws.some((drawn) => drawn[name] === value))
      .map((value) => `${name}=${value}`),
  );
}

export function select(drawn: Properties, isWanted: (name: string) => boolean): Properties {
  return Object.fromEntries(Object.entries(drawn).filter(([name]) => isWanted(name)));
}

/** The drawn properties for one machine. Options and channel parameters are left out: their names have no dot. */
export function propertiesAt(drawn: Properties, place: Properties): Properties {
  return Object.fromEntries(
    Object.entries(select(drawn, (name) => name.includes('.'))).map(([name, value]) => [
      name,
      value.replace(/\{(\w+)\}/g, (_, key) => String(place[key])),
    ]),
  );
}

/** The options of a cluster client on this host. */
export function clientOptions(drawn: Properties, host: string) {
  return {
    isIngressExclusive: drawn['isIngressExclusive'],
    newLeaderTimeoutNs: drawn['newLeaderTimeoutNs'],
    egressChannel: `aeron:udp?endpoint=${host}:0`,
  };
}
