// SPDX-License-Identifier: Apache-2.0
/** What a seed of the scenario `service-releases` chooses, and what the operator needs from a service. */
import type { SimulatedCluster, SimulatedNode, SimulationOptions, SimulationReport } from '@aeron/cluster/testing';
import { SeededRandom } from '@aeron/core/internal-testing';

const CHANGES = ['field', 'message', 'snapshot', 'rule', 'table'] as const;
export type Method = 'rolling' | 'shutdown' | 'at once';

export interface ReleasePlan {
  readonly kind: 'sbe' | 'typed';
  readonly change: (typeof CHANGES)[number];
  /**
   * `right` follows the guide. `patch` raises only the patch version, and makes the change immediately: with SBE it has
   * no feature flag, and a typed service has no `upgrade`. `forgotten` keeps the version.
   */
  readonly version: 'right' | 'patch' | 'forgotten';
  readonly method: Method;
  /** After how many steps the operator rolls back. The steps are three restarts, the feature flag and a snapshot. */
  readonly rollbackAfter: number | undefined;
  readonly rollbackMethod: Method;
  /** Whether the old code with SBE skips the messages of a snapshot that it does not know. */
  readonly skipsUnknown: boolean;
  /** Whether the new code with SBE declares a true `minReaderVersion`. A typed service needs no declaration. */
  readonly declaresReader: boolean;
}

export function chooseReleasePlan(seed: number): ReleasePlan {
  const random = new SeededRandom(-seed);
  const kind = seed % 2 === 0 ? 'typed' : 'sbe';
  const change = random.pick(CHANGES);
  const version = random.pick(['right', 'right', 'patch', 'forgotten'] as const);
  const method = (): Method => (random.chance(0.3) ? 'shutdown' : 'rolling');
  const plan: ReleasePlan = {
    kind,
    change,
    version,
    // Nothing can notice that all members of a typed service now misread its rows. The guide names that limit.
    method: kind === 'typed' && version !== 'right' && change === 'snapshot' ? 'rolling' : method(),
    rollbackAfter: random.chance(0.75) ? random.nextBetween(1, 5) : undefined,
    rollbackMethod: method(),
    // Nothing can protect code that skips messages and has also kept its version.
    skipsUnknown: version !== 'forgotten' && random.chance(0.5),
    declaresReader: random.chance(0.6),
  };
  // A marker protects the log when all members restart without a snapshot, with or without a declaration.
  const isGuarded = kind === 'sbe' && version === 'right' && !['rule', 'snapshot'].includes(change);
  return isGuarded && random.chance(0.5) ? { ...plan, rollbackMethod: 'at once' } : plan;
}

export interface Sale {
  readonly buyer: number;
  readonly fee: number;
}

/** `old-accepting` is the old code with the setting `aeron.cluster.accept.snapshot.version`. */
export type Code = 'old' | 'old-accepting' | 'new';

/** A shop that sells each seat once, in two releases. */
export interface Shop {
  readonly cluster: SimulatedCluster;
  deploy(node: SimulatedNode, code: Code): void;
  /** @returns the sale of this seat, which may be an earlier one; undefined if the outcome is unknown. */
  book(seat: number, buyer: number): Promise<Sale | undefined>;
  /** Starts to use the change. All members have the new code. */
  switchOn(): Promise<void>;
  /** Whether the old code reads all that the new code has written so far. */
  isReadableByOld(): boolean;
}

export type ShopOptions = Omit<SimulationOptions, 'service' | 'upgradeFrom'>;
export type RunShop = (
  plan: ReleasePlan,
  options: ShopOptions,
  script: (shop: Shop) => Promise<void>,
) => Promise<SimulationReport>;

export const OLD_VERSION = '1.0.0';
export const CALL_TIMEOUT_MS = 30_000;
