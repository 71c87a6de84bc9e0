// SPDX-License-Identifier: Apache-2.0
/**
 * What a client has learnt about its cluster: the members and the incarnation. This object outlives the client's
 * sessions. It also decides when the client changes to another incarnation. See
 * docs/internals/consensus.md#client-sessions.
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import { incarnationIdOf, maxMessageLengthOf } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { parseEndpoints } from './ingress-endpoints.ts';

/**
 * The client changes to another incarnation when only members of other incarnations have answered for this long. If its
 * own incarnation still exists, it answers again within this time. That holds even after a power failure, when the
 * members wait 10 s for their mark files.
 */
const SILENCE_BEFORE_CHANGE_NS = 20e9;
/**
 * A member's address is the `host:port` of its reply endpoint. The member's ingress port is higher than that port by
 * this offset.
 */
const INGRESS_PORT_OFFSET = 2;

export class KnownCluster {
  /**
   * The incarnation id of the last session. It is undefined before the first session, and for a cluster with Java
   * members.
   */
  incarnationId: string | undefined;
  /** The longest message that the log takes, with its session header. It is the same for the whole incarnation. */
  maxMessageLength: number | undefined;
  readonly #config: ClusterClientConfig;
  /** The ingress endpoints that the cluster has named last. */
  #learnt: readonly string[] = [];
  /**
   * The members that have answered with a foreign incarnation since the last session. It maps the ingress endpoint of
   * each to its incarnation id.
   */
  readonly #strangers = new Map<string | undefined, string>();
  /** The time since which only members of other incarnations have answered. */
  #strangersOnlySinceNs = Number.POSITIVE_INFINITY;

  constructor(config: ClusterClientConfig) {
    this.#config = config;
  }

  /**
   * The client's options, extended by the endpoints of all members that it has learnt of. The configured endpoints stay
   * in the list, because the cluster may be restored at them, and because a host name can stand for any member.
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
   * Returns the ingress endpoint at which this client reaches a new leader. The address that the leader announces may
   * be unreachable from this client's network. But the leader's stream comes from its reply endpoint as this client
   * sees it, so the source of that stream is used where possible.
   *
   * @param source the source address of the leader's stream. If the leader has sent directly to the egress endpoint,
   * its port matches no reply endpoint.
   */
  ingressOf(announced: string | undefined, source: string): string | undefined {
    const members = [...this.replyEndpoints].filter(([, reply]) => portOf(reply) === portOf(source));
    const exact = members.find(([, reply]) => reply === source);
    // A reply endpoint with a host name never equals the source, because only the media driver resolves names. In that
    // case, the port alone identifies the member.
    return exact?.[0] ?? (members[0] === undefined ? announced : withPort(source, portOf(members[0][0])));
  }

  /**
   * The incarnation that the next session must have. It is undefined once the client has given up on its own
   * incarnation.
   */
  get requiredIncarnationId(): string | undefined {
    const endpoints = [...(this.config.channels.endpoints?.values() ?? [undefined])];
    const isGone =
      endpoints.every((endpoint) => this.#strangers.has(endpoint)) ||
      this.#config.platform.clock.nanoTime() - this.#strangersOnlySinceNs >= SILENCE_BEFORE_CHANGE_NS;
    return isGone ? undefined : this.incarnationId;
  }

  /** The end of an error text that names the members of another incarnation. Empty if there are none. */
  get strangersText(): MessageText {
    const strangers = Array.from(
      this.#strangers,
      ([endpoint = 'ingress', incarnationId]) => `${endpoint}(${incarnationId})`,
    );
    const rule = 'The client changes to it only when no member of its own incarnation answers any more';
    return strangers.length === 0
      ? ''
      : withFields`; members of another incarnation answer: ownIncarnationId=${this.incarnationId} others=${strangers}. ${rule}`;
  }

  /** Whether a member's introduction text names an incarnation other than the one of the last session. */
  isForeign(introduction: string): boolean {
    return (
      this.incarnationId !== undefined && (incarnationIdOf(introduction) ?? this.incarnationId) !== this.incarnationId
    );
  }

  /** Notes that a member has answered with a redirect. @returns whether the client may follow the redirect. */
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

  /** Notes that a member of the client's own incarnation has answered. Any answer counts, even a refusal. */
  onOwnMemberHeard(endpoint: string | undefined): void {
    this.#strangers.delete(endpoint);
    this.#strangersOnlySinceNs = Number.POSITIVE_INFINITY;
  }

  /**
   * Notes that a leader has opened a session.
   * @param endpoint the endpoint at which the client has reached the leader.
   */
  onOpened(introduction: string, endpoint = ''): void {
    this.incarnationId = incarnationIdOf(introduction) ?? this.incarnationId;
    this.maxMessageLength = maxMessageLengthOf(introduction);
    this.#strangers.clear();
    this.#strangersOnlySinceNs = Number.POSITIVE_INFINITY;
    this.learnMembers(introduction);
    if (this.#learnt.length === 1 && this.#config.channels.replyEndpoints.has(endpoint)) {
      // The client already reaches the only member. The address that this member announces adds nothing, and may be
      // unreachable from here.
      this.#learnt = [];
    }
  }

  /**
   * Remembers the members that an introduction lists. A Java leader lists none when it opens a session, and then the
   * previous list is kept.
   */
  learnMembers(introduction: string): void {
    const endpoints = [...parseEndpoints(introduction).values()];
    this.#learnt = endpoints.length > 0 ? endpoints : this.#learnt;
  }
}

function portOf(endpoint: string): number {
  return Number(endpoint.slice(endpoint.lastIndexOf(':') + 1));
}

function withPort(endpoint: string, port: number): string {
  return endpoint.replace(/(?<=:)\d+$/, String(port));
}
