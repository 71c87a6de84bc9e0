// SPDX-License-Identifier: Apache-2.0
/**
 * The permissions that an operator granted. They are replicated, so a change needs no restart. See
 * docs/internals/typed-services.md#permissions-and-quotas.
 */
import { EVERY_CALLER, type Grant, type TopicPermission } from '@aeron/service-protocol/internal';

export class Grants {
  count = 0;
  /** The grants by caller, and then by topic pattern. */
  readonly #byCaller = new Map<string, Map<string, Grant>>();
  /** The distinct prefix lengths of all wildcard patterns. A lookup tries only these lengths, not every grant. */
  readonly #prefixLengths = new Set<number>();

  all(): Grant[] {
    return [...this.#byCaller.keys()].flatMap((caller) => this.of(caller));
  }

  /** The grants that name exactly this caller. */
  of(caller: string): Grant[] {
    return [...(this.#byCaller.get(caller)?.values() ?? [])];
  }

  /** The permissions of the grant with exactly this caller and this pattern. */
  permissionsOf(caller: string, topics: string): readonly TopicPermission[] {
    return this.#byCaller.get(caller)?.get(topics)?.permissions ?? [];
  }

  /** Replaces the grant with this caller and this pattern. A grant without permissions is deleted. */
  set({ caller, topics, permissions }: Grant): void {
    const grants = this.#byCaller.get(caller) ?? new Map<string, Grant>();
    this.count -= grants.delete(topics) ? 1 : 0;
    if (permissions.length > 0) {
      this.#byCaller.set(caller, grants.set(topics, { caller, topics, permissions }));
      this.count++;
      if (topics.endsWith('*')) {
        this.#prefixLengths.add(topics.length - 1);
      }
    } else if (grants.size === 0) {
      this.#byCaller.delete(caller);
    }
  }

  allows(caller: string, permission: TopicPermission, topic: string): boolean {
    const patterns = [topic, ...[...this.#prefixLengths].map((length) => `${topic.slice(0, length)}*`)];
    return matchingNamesOf(caller).some((name) =>
      patterns.some((pattern) => this.permissionsOf(name, pattern).includes(permission)),
    );
  }
}

/** The names by which a grant or ACL can match a caller. Anonymous callers match nothing. */
export function matchingNamesOf(caller: string): string[] {
  return caller === '' ? [] : [caller, EVERY_CALLER];
}
