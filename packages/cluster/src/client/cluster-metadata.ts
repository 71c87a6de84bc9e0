// SPDX-License-Identifier: Apache-2.0
/**
 * A client's metadata about its cluster: the members and the incarnation. This object outlives the client's sessions.
 * It also decides when the client switches to another incarnation. See docs/internals/consensus.md#client-sessions.
 */
import { type MessageText, withFields } from '@aeron/core/internal';
import { incarnationIdOf, maxMessageLengthOf } from '../state/session-owner.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { parseEndpoints } from './ingress-endpoints.ts';

/**
 * If only members of other incarnations have responded for this long, the client switches incarnation. The delay gives
 * the current incarnation time to restart after a power failure, when members wait 10 s for their mark files to expire.
 */
const INCARNATION_SWITCH_DELAY_NS = 20e9;
/** A member's ingress port is its reply port plus this offset. */
const INGRESS_PORT_OFFSET = 2;

export class ClusterMetadata {
  /** The last session's incarnation id. Undefined before the first session, and for a cluster with Java members. */
  incarnationId: string | undefined;
  /** The maximum length of a message in the log, including its session header. Constant within an incarnation. */
  maxMessageLength: number | undefined;
  readonly #config: ClusterClientConfig;
  /** The ingress endpoints that the cluster last reported. */
  #discoveredEndpoints: readonly string[] = [];
  /** For each endpoint that responded with a different incarnation since the last session, that incarnation's id. */
  readonly #otherIncarnationByEndpoint = new Map<string | undefined, string>();
  /** The time since which only members of other incarnations have responded. */
  #foreignOnlySinceNs = Number.POSITIVE_INFINITY;

  constructor(config: ClusterClientConfig) {
    this.#config = config;
  }

  /**
   * The client's options, with the discovered members' endpoints added. The configured endpoints are kept, because the
   * cluster may be restored at them, and because a host name may resolve to any member.
   */
  get config(): ClusterClientConfig {
    const { channels, settings } = this.#config;
    if (channels.endpoints === undefined || settings.readFromStandby) {
      return this.#config;
    }
    const all = new Set([...this.#discoveredEndpoints, ...channels.endpoints.values()]);
    return { ...this.#config, channels: { ...channels, endpoints: new Map([...all].entries()) } };
  }

  /** The reply endpoints of all known members, by ingress endpoint. Empty if `replyEndpoints` is not configured. */
  get replyEndpoints(): ReadonlyMap<string, string> {
    const configured = this.#config.channels.replyEndpoints;
    const discovered = configured.size === 0 || this.#config.settings.readFromStandby ? [] : this.#discoveredEndpoints;
    const others = discovered.filter((ingress) => !configured.has(ingress));
    return new Map([
      ...configured,
      ...others.map((each) => [each, withPort(each, portOf(each) - INGRESS_PORT_OFFSET)] as const),
    ]);
  }

  /**
   * Returns the ingress endpoint at which this client reaches a new leader. The address that the leader announces may
   * be unreachable from this client's network. So the result is derived from the source address of the leader's stream
   * where possible, which is the leader's reply endpoint as seen from this client.
   *
   * @param source that source address. If the leader sent directly to the egress endpoint, the source port matches no
   *   reply endpoint, and `announced` is returned.
   */
  ingressOf(announced: string | undefined, source: string): string | undefined {
    const members = [...this.replyEndpoints].filter(([, reply]) => portOf(reply) === portOf(source));
    const exactMatch = members.find(([, reply]) => reply === source);
    // A reply endpoint with a host name never equals the source, because only the media driver resolves names. In that
    // case, the port alone identifies the member.
    return exactMatch?.[0] ?? (members[0] === undefined ? announced : withPort(source, portOf(members[0][0])));
  }

  /** The incarnation id that the next session must have. Undefined once the client accepts any incarnation. */
  get requiredIncarnationId(): string | undefined {
    const endpoints = [...(this.config.channels.endpoints?.values() ?? [undefined])];
    const isIncarnationGone =
      endpoints.every((endpoint) => this.#otherIncarnationByEndpoint.has(endpoint)) ||
      this.#config.platform.clock.nanoTime() - this.#foreignOnlySinceNs >= INCARNATION_SWITCH_DELAY_NS;
    return isIncarnationGone ? undefined : this.incarnationId;
  }

  /** An error message suffix that lists the members of another incarnation. Empty if there are none. */
  get foreignMembersText(): MessageText {
    const foreignMembers = Array.from(
      this.#otherIncarnationByEndpoint,
      ([endpoint = 'ingress', incarnationId]) => `${endpoint}(${incarnationId})`,
    );
    const switchRuleText =
      'The client switches to another incarnation (a restored or re-bootstrapped cluster) only when no member of its current incarnation responds';
    return foreignMembers.length === 0
      ? ''
      : withFields`; members of another incarnation responded: ownIncarnationId=${this.incarnationId} others=${foreignMembers}. ${switchRuleText}`;
  }

  /** Whether `clusterInfo` names an incarnation that differs from the last session's. */
  isForeign(clusterInfo: string): boolean {
    return (
      this.incarnationId !== undefined && (incarnationIdOf(clusterInfo) ?? this.incarnationId) !== this.incarnationId
    );
  }

  /** Records that a member responded with a redirect. @returns whether the client may follow the redirect. */
  onRedirect(endpoint: string | undefined, clusterInfo: string): boolean {
    if (!this.isForeign(clusterInfo)) {
      this.onMemberContact(endpoint);
      this.updateMembers(clusterInfo);
      return true;
    }
    this.#otherIncarnationByEndpoint.set(endpoint, incarnationIdOf(clusterInfo) as string);
    this.#foreignOnlySinceNs = Math.min(this.#foreignOnlySinceNs, this.#config.platform.clock.nanoTime());
    return this.requiredIncarnationId === undefined;
  }

  /** Records that a member of the client's current incarnation responded. Any response counts, even a rejection. */
  onMemberContact(endpoint: string | undefined): void {
    this.#otherIncarnationByEndpoint.delete(endpoint);
    this.#foreignOnlySinceNs = Number.POSITIVE_INFINITY;
  }

  /** Records that a leader opened a session. @param endpoint where the client reached the leader. */
  onOpened(clusterInfo: string, endpoint = ''): void {
    this.incarnationId = incarnationIdOf(clusterInfo) ?? this.incarnationId;
    this.maxMessageLength = maxMessageLengthOf(clusterInfo);
    this.#otherIncarnationByEndpoint.clear();
    this.#foreignOnlySinceNs = Number.POSITIVE_INFINITY;
    this.updateMembers(clusterInfo);
    if (this.#discoveredEndpoints.length === 1 && this.#config.channels.replyEndpoints.has(endpoint)) {
      // In a single-member cluster, keep only the configured address. The address that the member announces may be
      // unreachable from here.
      this.#discoveredEndpoints = [];
    }
  }

  /** Stores the members that `clusterInfo` lists. Keeps the previous list if there are none, as with a Java leader. */
  updateMembers(clusterInfo: string): void {
    const endpoints = [...parseEndpoints(clusterInfo).values()];
    this.#discoveredEndpoints = endpoints.length > 0 ? endpoints : this.#discoveredEndpoints;
  }
}

function portOf(endpoint: string): number {
  return Number(endpoint.slice(endpoint.lastIndexOf(':') + 1));
}

function withPort(endpoint: string, port: number): string {
  return endpoint.replace(/(?<=:)\d+$/, String(port));
}
