// SPDX-License-Identifier: Apache-2.0
/**
 * The quota of each caller for the resources in `RESOURCES`, so that no caller can use up what the others need. See
 * docs/internals/typed-services.md#permissions-and-quotas. docs/reference/LIMITS.md compares the three kinds of quotas.
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import { RESOURCES, type Resource } from '@aeron/service-protocol/internal';
import { reject } from './budgets.ts';

/** The quota usage of one identity. */
export interface Usage {
  /** The caller whose usage this is. Undefined for a limit that all callers share. */
  readonly identity: string | undefined;
  readonly used: number;
  readonly limit: number;
  /** Further `name=value` pairs that say where the resource is used. */
  readonly details?: MessageText | undefined;
}

/**
 * Tracks how much of one resource each caller identity uses. An identity's quota is the limit minus half of what all
 * other identities use. So an identity that uses its full quota still leaves half of the limit for the next one, and
 * the total stays below twice the limit.
 */
export class CallerQuotas {
  readonly #amounts = new Map<string, number>();
  #total = 0;

  add(identity: string, amount: number): void {
    const sum = (this.#amounts.get(identity) ?? 0) + amount;
    this.#total += amount;
    if (sum === 0) {
      this.#amounts.delete(identity);
    } else {
      this.#amounts.set(identity, sum);
    }
  }

  get identities(): Iterable<string> {
    return this.#amounts.keys();
  }

  amountOf(identity: string): number {
    return this.#amounts.get(identity) ?? 0;
  }

  usageOf(identity: string, limit: number): Usage {
    const used = this.amountOf(identity);
    return { identity, used, limit: Math.max(0, Math.ceil(limit - (this.#total - used) / 2)) };
  }

  isFull(identity: string, limit: number): boolean {
    const used = this.#amounts.get(identity) ?? 0;
    return used >= limit - (this.#total - used) / 2;
  }

  /** Whether a new identity's quota would be below a quarter of the limit. If so, entries get their minimum TTL. */
  isNearlyFull(limit: number): boolean {
    return this.#total > 1.5 * limit;
  }

  /** Returns the usage of the identity that uses the most. That identity is the first to reach its quota. */
  usage(limit: number): Usage {
    let [identity, used] = ['', 0];
    for (const [holder, amount] of this.#amounts) {
      if (amount > used) {
        identity = holder;
        used = amount;
      }
    }
    return this.usageOf(identity, limit);
  }
}

export function highestUsageOf(first: Usage, others: readonly Usage[]): Usage {
  return others.reduce(
    (highest, each) => (each.used * highest.limit > highest.used * each.limit ? each : highest),
    first,
  );
}

/** Describes the usage of a resource, and what happens at its limit. Warnings and rejections both include this text. */
export function formatUsage(resource: Resource, { identity, used, limit, details }: Usage): MessageText {
  const scopeFields = withFields`${identity === undefined ? '' : withFields` caller=${identity}`}${details === undefined ? '' : withFields` ${details}`}`;
  return withFields`name=${resource} used=${used} limit=${limit}${scopeFields}. At the limit, ${RESOURCES[resource].atLimit}`;
}

/** @throws Rejection LIMIT_REACHED. */
export function requireCapacity(resource: Resource, usage: Usage): void {
  if (usage.used >= usage.limit) {
    reject('LIMIT_REACHED', `service limit reached: ${formatUsage(resource, usage)}`);
  }
}

/** Picks up to `maxCount` items, round-robin by owner. `items` must be sorted with the most urgent first. */
export function pickRoundRobin<Item extends { readonly owner: string }>(
  items: readonly Item[],
  maxCount: number,
): Item[] {
  const counts = new Map<string, number>();
  const ranked = items.map((item) => {
    const round = counts.get(item.owner) ?? 0;
    counts.set(item.owner, round + 1);
    return { item, turn: round };
  });
  return ranked
    .sort((a, b) => a.turn - b.turn)
    .slice(0, maxCount)
    .map(({ item }) => item);
}
