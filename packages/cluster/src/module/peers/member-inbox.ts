// SPDX-License-Identifier: Apache-2.0
/** The one route of all that arrives on the consensus channel: gate ─▶ decoder ─▶ checks ─▶ owner. See ADR 183. */

import type { Aeron, Header, Image, Subscription } from '@aeron/client';
import { PeerReader } from '@aeron/client/internal';
import { ControlledAction, type ControlledFragmentHandler } from '@aeron/client/low-level';
import {
  CLUSTER_SCHEMA,
  type MemberBuildFields,
  type MemberConfigurationFields,
  type MemberRequestFields,
  type MemberResponseFields,
} from '@aeron/codecs/cluster';
import { ChannelUri, type Identity, type Ledger } from '@aeron/codecs/internal';
import { SbeRouter } from '@aeron/codecs/sbe';
import { isAeronError, type Job } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type {
  MemberMessage,
  ReadMessage,
  ReadPosition,
  ReadPositionRequest,
  SurveyMessage,
} from '../../consensus/messages.ts';
import { NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import type { DigestMessage } from '../../divergence/digest-exchange.ts';
import { withSecurity } from '../../protocol/client-security.ts';
import type { ClusterMessageFields } from '../../protocol/message-writer.ts';
import { routeRequest } from '../../protocol/route-request.ts';
import { type GateDependencies, hasTrailer, historyIdOfTrailer, PeerGate, wallMsOfTrailer } from './peer-gate.ts';
import { ReplicaGate } from './replica-gate.ts';

const FRAGMENT_LIMIT = 10;

type BackupName = 'BackupQuery' | 'HeartbeatRequest' | 'StandbySnapshot' | 'ChallengeResponse';

/** A request of a backup or a standby. It is not a member, so each request is authenticated by itself. */
export type BackupMessage = { [Name in BackupName]: ClusterMessageFields<Name> & { readonly type: Name } }[BackupName];

export type ConfigurationMessage = MemberConfigurationFields & { readonly type: 'MemberConfiguration' };

export type ChangeMessage =
  | (MemberBuildFields & { readonly type: 'MemberBuild' })
  | (MemberRequestFields & { readonly type: 'MemberRequest' })
  | (MemberResponseFields & { readonly type: 'MemberResponse' });

interface OwnedMessages {
  readonly rules: MemberMessage;
  readonly reads: ReadMessage | ReadPositionRequest;
  readonly readers: ReadPosition;
  readonly survey: SurveyMessage;
  readonly digests: DigestMessage;
  readonly configurations: ConfigurationMessage;
  readonly changes: ChangeMessage;
  readonly backups: BackupMessage;
}

/** The messages that members send to each other. */
export type PeerMessage = OwnedMessages[Exclude<keyof OwnedMessages, 'backups'>];

export interface Origin {
  /** Correlation id of the image. */
  readonly imageId: number;
  readonly identity: Identity;
  /** Undefined if the message does not name its sender. */
  readonly memberId: number | undefined;
  /** The wall clock of the sender. The reference does not tell it. */
  readonly wallMs: number | undefined;
  /** Whether the sender has a history id. The gate has compared it then. */
  readonly hasHistory: boolean;
}

/** A message whose owner is left out is dropped. */
export type Owners = {
  readonly [Owner in keyof OwnedMessages]?: (message: OwnedMessages[Owner], origin: Origin) => void;
};

type Message = OwnedMessages[keyof OwnedMessages];
type Route = { readonly owner: keyof OwnedMessages; readonly sender?: string };

/** For each message: its owner, and the field that names its sender. */
const ROUTES: Readonly<Record<Message['type'], Route>> = {
  CanvassPosition: { owner: 'rules', sender: 'followerMemberId' },
  RequestVote: { owner: 'rules', sender: 'candidateMemberId' },
  Vote: { owner: 'rules', sender: 'followerMemberId' },
  NewLeadershipTerm: { owner: 'rules', sender: 'leaderMemberId' },
  AppendPosition: { owner: 'rules', sender: 'followerMemberId' },
  CommitPosition: { owner: 'rules', sender: 'leaderMemberId' },
  CatchupPosition: { owner: 'rules', sender: 'followerMemberId' },
  StopCatchup: { owner: 'rules' },
  LeadershipTransfer: { owner: 'rules', sender: 'leaderMemberId' },
  TerminationPosition: { owner: 'rules' },
  TerminationAck: { owner: 'rules', sender: 'memberId' },
  ReadHeartbeat: { owner: 'reads', sender: 'memberId' },
  ReadHeartbeatAck: { owner: 'reads', sender: 'memberId' },
  ReadPositionRequest: { owner: 'reads', sender: 'memberId' },
  ReadPosition: { owner: 'readers', sender: 'memberId' },
  DiskQuery: { owner: 'survey', sender: 'memberId' },
  DiskReport: { owner: 'survey', sender: 'memberId' },
  ServiceDigest: { owner: 'digests', sender: 'memberId' },
  NoServiceDigest: { owner: 'digests', sender: 'memberId' },
  MemberConfiguration: { owner: 'configurations' },
  MemberBuild: { owner: 'changes', sender: 'memberId' },
  MemberRequest: { owner: 'changes', sender: 'memberId' },
  MemberResponse: { owner: 'changes', sender: 'memberId' },
  BackupQuery: { owner: 'backups' },
  HeartbeatRequest: { owner: 'backups' },
  StandbySnapshot: { owner: 'backups' },
  ChallengeResponse: { owner: 'backups' },
};

export class MemberInbox {
  /** Whether a member of the reference implementation was heard. */
  hasReferencePeer = false;
  /** Those of the start, and then those of the active member. */
  owners: Owners = {};
  /** Called in place of the owner if the sender has another configuration. */
  onOtherConfiguration: ((memberId: number) => void) | undefined;
  readonly replicas: ReplicaGate;
  readonly #subscription: Subscription;
  readonly #reader: PeerReader;
  readonly #gate: PeerGate;
  /** From the trailer of the current message. */
  #wallMs: number | undefined;
  #hasHistory = false;

  constructor(subscription: Subscription, dependencies: GateDependencies, assembly: Ledger) {
    const handlers = Object.entries(ROUTES).map(([type, route]) => [
      type,
      (received: { toObject(): object }, header: Header) =>
        this.#deliver(Object.assign(received.toObject(), { type }) as Message, route, header),
    ]);
    const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, Header>(CLUSTER_SCHEMA, Object.fromEntries(handlers));
    this.#subscription = subscription;
    this.#gate = new PeerGate(dependencies);
    this.replicas = new ReplicaGate(dependencies);
    /** A newer member may repeat a message with each heartbeat, so it is reported once for each image. */
    const newerSenders = new WeakSet<object>();
    const onMessage: ControlledFragmentHandler = (buffer, offset, length, header) => {
      if (!this.#gate.admitsSender(buffer, offset, length, header)) {
        return ControlledAction.CONTINUE;
      }
      this.#wallMs = hasTrailer(buffer, offset, length) ? wallMsOfTrailer(buffer, offset, length) : undefined;
      this.#hasHistory = historyIdOfTrailer(buffer, offset, length) !== NO_HISTORY;
      try {
        routeRequest(router, buffer, offset, length, header);
      } catch (error) {
        if (isAeronError(error, 'INVALID_MESSAGE')) {
          dependencies.onError(error); // the duty cycle goes on, or invalid messages could hold up the heartbeats
        } else if (!isAeronError(error, 'FORMAT_TOO_NEW')) {
          throw error;
        } else if (!newerSenders.has(header.context as object)) {
          newerSenders.add(header.context as object);
          dependencies.onError(error);
        }
      }
      return ControlledAction.CONTINUE;
    };
    this.#reader = new PeerReader(onMessage, assembly, dependencies.onError);
  }

  static open(
    aeron: Aeron,
    { consensusChannel, consensusStreamId, member }: ConsensusModuleConfig,
  ): Promise<Subscription> {
    const uri = ChannelUri.parse(consensusChannel);
    if (!uri.containsKey('endpoint')) {
      uri.put('endpoint', member.consensusEndpoint);
    }
    return aeron.addSubscription(withSecurity(aeron, uri.toString(), 'replicas'), consensusStreamId);
  }

  /** See `PeerGate.stranger`. */
  get stranger(): string | undefined {
    return this.#gate.stranger;
  }

  /** See `PeerReader.wakes`. */
  wakes(job: Job): void {
    this.#reader.wakes(job, this.#subscription);
  }

  /** @returns the number of fragments read. */
  poll(): number {
    return this.#reader.poll(this.#subscription, FRAGMENT_LIMIT);
  }

  #deliver(message: Message, { owner, sender }: Route, header: Header): void {
    const memberId = sender === undefined ? undefined : (message as unknown as Record<string, number>)[sender];
    const wallMs = this.#wallMs;
    if (this.#gate.hasOtherConfiguration && owner !== 'configurations' && owner !== 'backups') {
      this.onOtherConfiguration?.(memberId ?? -1);
      return;
    }
    if (!this.replicas.admits(message, memberId, wallMs !== undefined, header.context as Image)) {
      return;
    }
    if (owner !== 'backups') {
      if (!this.#gate.admitsMessage(message as PeerMessage, memberId, wallMs !== undefined, header)) {
        return;
      }
      this.hasReferencePeer ||= wallMs === undefined;
    }
    if (wallMs === undefined && sender === 'leaderMemberId') {
      Object.assign(message, { isFromReference: true });
    }
    const { correlationId: imageId, identity } = header.context as Image;
    this.owners[owner]?.(message as never, { imageId, identity, memberId, wallMs, hasHistory: this.#hasHistory });
  }
}
