// SPDX-License-Identifier: Apache-2.0
/** The rights that an operator has given. They are replicated, so a change needs no restart. See ADR 254. */
import { EVERY_CALLER, type Grant, type TopicRight } from '@aeron/services/internal';

export class Grants {
  count = 0;
  /** By caller, and then by pattern. */
  readonly #byCaller = new Map<string, Map<string, Grant>>();

  all(): Grant[] {
    return [...this.#byCaller.keys()].flatMap((caller) => this.of(caller));
  }

  /** The grants that name exactly this caller. */
  of(caller: string): Grant[] {
    return [...(this.#byCaller.get(caller)?.values() ?? [])];
  }

  /** The rights of the grant with exactly this caller and this pattern. */
  rightsOf(caller: string, topics: string): readonly TopicRight[] {
    return this.#byCaller.get(caller)?.get(topics)?.rights ?? [];
  }

  /** Replaces the grant with this caller and this pattern. One without rights is deleted. */
  set({ caller, topics, rights }: Grant): void {
    const grants = this.#byCaller.get(caller) ?? new Map<string, Grant>();
    this.count -= grants.delete(topics) ? 1 : 0;
    if (rights.length > 0) {
      this.#byCaller.set(caller, grants.set(topics, { caller, topics, rights }));
      this.count++;
    } else if (grants.size === 0) {
      this.#byCaller.delete(caller);
    }
  }

  allows(caller: string, right: TopicRight, topic: string): boolean {
    return namesFor(caller).some((name) =>
      this.of(name).some(({ topics, rights }) => rights.includes(right) && matchesPattern(topics, topic)),
    );
  }
}

/** The names by which a grant or an access list can mean a caller. One without a name can be given nothing. */
export function namesFor(caller: string): string[] {
  return caller === '' ? [] : [caller, EVERY_CALLER];
}

export function matchesPattern(pattern: string, topic: string): boolean {
  return pattern.endsWith('*') ? topic.startsWith(pattern.slice(0, -1)) : topic === pattern;
}
