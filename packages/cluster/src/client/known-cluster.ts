// SPDX-License-Identifier: Apache-2.0
/**
 * What a client has learnt about its cluster: the members, and the history. It outlives the client's sessions, and owns
 * the decision to change to another history. See ADR 227.
 */
import { historyIdOf, maxMessageLengthOf } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { parseEndpoints } from './ingress-endpoints.ts';

/** A cluster answers again within this time, also after a blackout, when its members wait 10 s for their mark files. */
const SILENCE_BEFORE_CHANGE_NS = 20e9;

export class KnownCluster {
  /** That of the last session. Undefined before the first one, and for a cluster with Java members. */
  historyId: string | undefined;
  /** The longest message that the log takes, with its session header. It is the same for the whole history. */
  maxMessageLength: number | undefined;
  readonly #config: ClusterClientConfig;
  /** The ingress endpoints that the cluster has named last. */
  #learnt: readonly string[] = [];
  /** The history of each member that has answered with another one since the last session, by its ingress endpoint. */
  readonly #strangers = new Map<string | undefined, string>();
  /** Since when only such members have answered. */
  #strangersOnlySinceNs = Number.POSITIVE_INFINITY;

  constructor(config: ClusterClientConfig) {
    this.#config = config;
  }

  /**
   * The client's options with all known members. Its own endpoints stay, because the cluster may be restored there, and
   * because a name can stand for any member.
   */
  get config(): ClusterClientConfig {
    const { channels, settings } = this.#config;
    if (channels.endpoints === undefined || settings.readsStandby) {
      return this.#config;
    }
    const all = new Set([...this.#learnt, ...channels.endpoints.values()]);
    return { ...this.#config, channels: { ...channels, endpoints: new Map([...all].entries()) } };
  }

  /** The history that the next session must have. Undefined once the client has given up on its own. */
  get requiredHistoryId(): string | undefined {
    const endpoints = [...(this.config.channels.endpoints?.values() ?? [undefined])];
    const isGone =
      endpoints.every((endpoint) => this.#strangers.has(endpoint)) ||
      this.#config.platform.clock.nanoTime() - this.#strangersOnlySinceNs >= SILENCE_BEFORE_CHANGE_NS;
    return isGone ? undefined : this.historyId;
  }

  /** The end of an error text that names the members of another history. Empty if there are none. */
  get strangersText(): string {
    const strangers = Array.from(this.#strangers, ([endpoint = 'ingress', historyId]) => `${endpoint}(${historyId})`);
    const rule = 'The client changes to it only when no member of its own history answers any more';
    return strangers.length === 0
      ? ''
      : `; members of another history answer: ownHistoryId=${this.historyId} others=${strangers}. ${rule}`;
  }

  /** Whether this text of a member names another history than that of the last session. */
  isForeign(introduction: string): boolean {
    return this.historyId !== undefined && (historyIdOf(introduction) ?? this.historyId) !== this.historyId;
  }

  /** A member has sent the client on. @returns whether the client may follow it. */
  onRedirect(endpoint: string | undefined, introduction: string): boolean {
    if (!this.isForeign(introduction)) {
      this.onOwnMemberHeard(endpoint);
      this.learnMembers(introduction);
      return true;
    }
    this.#strangers.set(endpoint, historyIdOf(introduction) as string);
    this.#strangersOnlySinceNs = Math.min(this.#strangersOnlySinceNs, this.#config.platform.clock.nanoTime());
    return this.requiredHistoryId === undefined;
  }

  /** Any answer counts, also a refusal. */
  onOwnMemberHeard(endpoint: string | undefined): void {
    this.#strangers.delete(endpoint);
    this.#strangersOnlySinceNs = Number.POSITIVE_INFINITY;
  }

  /** A leader has opened a session. */
  onOpened(introduction: string): void {
    this.historyId = historyIdOf(introduction) ?? this.historyId;
    this.maxMessageLength = maxMessageLengthOf(introduction);
    this.#strangers.clear();
    this.#strangersOnlySinceNs = Number.POSITIVE_INFINITY;
    this.learnMembers(introduction);
  }

  /** A leader of the reference names no members when it opens a session. Then the last ones stay. */
  learnMembers(introduction: string): void {
    const endpoints = [...parseEndpoints(introduction).values()];
    this.#learnt = endpoints.length > 0 ? endpoints : this.#learnt;
  }
}
