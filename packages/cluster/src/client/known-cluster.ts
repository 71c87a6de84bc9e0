// SPDX-License-Identifier: Apache-2.0
/**
 * What a client has learnt about its cluster: the members, and the incarnation. It outlives the client's sessions, and
 * owns the decision to change to another incarnation. See ADR 227.
 */
import { incarnationIdOf, maxMessageLengthOf } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { parseEndpoints } from './ingress-endpoints.ts';

/** A cluster answers again within this time, also after a blackout, when its members wait 10 s for their mark files. */
const SILENCE_BEFORE_CHANGE_NS = 20e9;
/** The address of a member is its reply endpoint, and its ingress has the port that is this much higher. */
const INGRESS_PORT_OFFSET = 2;

export class KnownCluster {
  /** That of the last session. Undefined before the first one, and for a cluster with Java members. */
  incarnationId: string | undefined;
  /** The longest message that the log takes, with its session header. It is the same for the whole incarnation. */
  maxMessageLength: number | undefined;
  readonly #config: ClusterClientConfig;
  /** The ingress endpoints that the cluster has named last. */
  #learnt: readonly string[] = [];
  /**
   * The incarnation of each member that has answered with another one since the last session, by its ingress endpoint.
   */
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

  /** The reply endpoints of all known members, by their ingress endpoints. Empty if the client opens no paths. */
  get replyEndpoints(): ReadonlyMap<string, string> {
    const given = this.#config.channels.replyEndpoints;
    const learnt = given.size === 0 || this.#config.settings.readsStandby ? [] : this.#learnt;
    const others = learnt.filter((ingress) => !given.has(ingress));
    return new Map([
      ...given,
      ...others.map((each) => [each, withPort(each, portOf(each) - INGRESS_PORT_OFFSET)] as const),
    ]);
  }

  /**
   * Where to send to a new leader. The address that it announces may be useless here, but its stream comes from the
   * address at which this client has reached its reply endpoint.
   *
   * @param source of the leader's stream. It has an unknown port if the leader has called the egress endpoint.
   */
  ingressOf(announced: string | undefined, source: string): string | undefined {
    const members = [...this.replyEndpoints].filter(([, reply]) => portOf(reply) === portOf(source));
    const exact = members.find(([, reply]) => reply === source);
    // Only the media driver knows the addresses of names.
    return exact?.[0] ?? (members[0] === undefined ? announced : withPort(source, portOf(members[0][0])));
  }

  /** The incarnation that the next session must have. Undefined once the client has given up on its own. */
  get requiredIncarnationId(): string | undefined {
    const endpoints = [...(this.config.channels.endpoints?.values() ?? [undefined])];
    const isGone =
      endpoints.every((endpoint) => this.#strangers.has(endpoint)) ||
      this.#config.platform.clock.nanoTime() - this.#strangersOnlySinceNs >= SILENCE_BEFORE_CHANGE_NS;
    return isGone ? undefined : this.incarnationId;
  }

  /** The end of an error text that names the members of another incarnation. Empty if there are none. */
  get strangersText(): string {
    const strangers = Array.from(
      this.#strangers,
      ([endpoint = 'ingress', incarnationId]) => `${endpoint}(${incarnationId})`,
    );
    const rule = 'The client changes to it only when no member of its own incarnation answers any more';
    return strangers.length === 0
      ? ''
      : `; members of another incarnation answer: ownIncarnationId=${this.incarnationId} others=${strangers}. ${rule}`;
  }

  /** Whether this text of a member names another incarnation than that of the last session. */
  isForeign(introduction: string): boolean {
    return (
      this.incarnationId !== undefined && (incarnationIdOf(introduction) ?? this.incarnationId) !== this.incarnationId
    );
  }

  /** A member has sent the client on. @returns whether the client may follow it. */
  onRedirect(endpoint: string | undefined, introduction: string): boolean {
    if (!this.isForeign(introduction)) {
      this.onOwnMemberHeard(endpoint);
      this.learnMembers(introduction);
      return true;
    }
    this.#strangers.set(endpoint, incarnationIdOf(introduction) as string);
    this.#strangersOnlySinceNs = Math.min(this.#strangersOnlySinceNs, this.#config.platform.clock.nanoTime());
    return this.requiredIncarnationId === undefined;
  }

  /** Any answer counts, also a refusal. */
  onOwnMemberHeard(endpoint: string | undefined): void {
    this.#strangers.delete(endpoint);
    this.#strangersOnlySinceNs = Number.POSITIVE_INFINITY;
  }

  /** A leader has opened a session. @param endpoint at which the client has reached it. */
  onOpened(introduction: string, endpoint = ''): void {
    this.incarnationId = incarnationIdOf(introduction) ?? this.incarnationId;
    this.maxMessageLength = maxMessageLengthOf(introduction);
    this.#strangers.clear();
    this.#strangersOnlySinceNs = Number.POSITIVE_INFINITY;
    this.learnMembers(introduction);
    if (this.#learnt.length === 1 && this.#config.channels.replyEndpoints.has(endpoint)) {
      this.#learnt = []; // the only member's own address adds nothing, and may be useless here
    }
  }

  /** A Java leader names no members when it opens a session. Then the last ones stay. */
  learnMembers(introduction: string): void {
    const endpoints = [...parseEndpoints(introduction).values()];
    this.#learnt = endpoints.length > 0 ? endpoints : this.#learnt;
  }
}

function portOf(endpoint: string): number {
  return Number(endpoint.slice(endpoint.lastIndexOf(':') + 1));
}

function withPort(endpoint: string, port: number): string {
  return endpoint.replace(/\d+$/, String(port));
}
