// SPDX-License-Identifier: Apache-2.0
/**
 * Routes each message on the consensus channel: gate ─▶ decoder ─▶ checks ─▶ owner (the part of the member that handles
 * it). See docs/internals/consensus.md#messages-between-members.
 */

import type { Aeron, Header, Image, Subscription } from '@aeron/client';
import { PeerReader } from '@aeron/client/internal';
import { ControlledAction, type ControlledFragmentHandler } from '@aeron/client/low-level';
import {
  ChannelUri,
  computeMaxMessageLength,
  FRAME_ALIGNMENT,
  type Identity,
  isTermLength,
  MAX_UDP_PAYLOAD_LENGTH,
  type PeerQuotas,
} from '@aeron/codecs/internal';
import {
  CLUSTER_SCHEMA,
  type LogStateReportFields,
  type LogStateReportFlyweight,
  type MemberBuildFields,
  type MemberConfigurationFields,
  type MemberRequestFields,
  type MemberResponseFields,
  type NewLeadershipTermFlyweight,
} from '@aeron/codecs/internal-cluster';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type AtomicBuffer, isAeronError, type Job, withFields } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { Voters } from '../../consensus/configuration.ts';
import type {
  LogStateReport,
  MemberMessage,
  NewLeadershipTerm,
  ReadMessage,
  ReadPosition,
  ReadPositionRequest,
  RecoveryProbeMessage,
} from '../../consensus/messages.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import type { DigestMessage } from '../../divergence/digest-exchange.ts';
import { withSecurity } from '../../protocol/client-security.ts';
import { decodeConfiguration } from '../../protocol/configuration-message.ts';
import type { ClusterMessageFields } from '../../protocol/message-writer.ts';
import { routeRequest } from '../../protocol/route-request.ts';
import { type GateDependencies, hasTrailer, incarnationIdOfTrailer, PeerGate, wallMsOfTrailer } from './peer-gate.ts';
import { ReplicaGate } from './replica-gate.ts';

const FRAGMENT_LIMIT = 10;

type BackupName = 'BackupQuery' | 'HeartbeatRequest' | 'StandbySnapshot' | 'ChallengeResponse';

/** A request from a backup or a standby. The sender is not a member, so each request is authenticated separately. */
export type BackupMessage = { [Name in BackupName]: ClusterMessageFields<Name> & { readonly type: Name } }[BackupName];

export type ConfigurationMessage = MemberConfigurationFields & { readonly type: 'MemberConfiguration' };

export type ChangeMessage =
  | (MemberBuildFields & { readonly type: 'MemberBuild' })
  | (MemberRequestFields & { readonly type: 'MemberRequest' })
  | (MemberResponseFields & { readonly type: 'MemberResponse' });

interface MessagesByComponent {
  readonly rules: MemberMessage;
  readonly reads: ReadMessage | ReadPositionRequest;
  readonly readers: ReadPosition;
  readonly recoveryProbe: RecoveryProbeMessage;
  readonly digests: DigestMessage;
  readonly configurations: ConfigurationMessage;
  readonly changes: ChangeMessage;
  /** The inbox handles this message itself. */
  readonly inbox: { readonly type: 'MemberStopping'; readonly memberId: number };
  readonly backups: BackupMessage;
}

/** The messages that members send to each other. */
export type PeerMessage = MessagesByComponent[Exclude<keyof MessagesByComponent, 'backups'>];

export interface MessageOrigin {
  /** Correlation id of the image. */
  readonly imageId: number;
  readonly identity: Identity;
  /** The sender's member id, or undefined if the message does not name its sender. */
  readonly memberId: number | undefined;
  /** The wall clock time of the sender. Undefined for Java Aeron, which does not send it. */
  readonly wallMs: number | undefined;
  /** Whether the sender has an incarnation id. If so, `PeerGate` has already compared it with this member's id. */
  readonly hasIncarnation: boolean;
}

/** The message handlers, keyed by the component that handles the message. Messages without a handler are dropped. */
type HandlersByComponent = {
  readonly [Owner in keyof MessagesByComponent]?: (message: MessagesByComponent[Owner], origin: MessageOrigin) => void;
};

/** The handlers for one poll. A member uses one set during startup, and another once it is active. */
export interface InboxHandlers {
  readonly owners: HandlersByComponent;
  /** Called instead of the handler in `owners` if the sender's configuration differs from this member's. */
  readonly onOtherConfiguration: (memberId: number) => void;
  /** Returns the latest term that this member knows. A standby's message with a later term is dropped. */
  readonly knownTermId: () => number;
}

type ClusterMessages = typeof CLUSTER_SCHEMA.messages;
type MessageName = MessagesByComponent[keyof MessagesByComponent]['type'];

/** @param senderId the member id of the sender; omitted if the message does not name its sender. */
type Deliver = <Owner extends keyof MessagesByComponent>(
  header: Header,
  owner: Owner,
  message: MessagesByComponent[Owner],
  senderId?: number,
) => void;

/** The routing table: for each message type, the component that handles it and the field that names its sender. */
function routes(deliver: Deliver): Required<Pick<SbeHandlers<ClusterMessages, Header, void>, MessageName>> {
  return {
    CanvassPosition: (m, header) => deliver(header, 'rules', decode('CanvassPosition', m), m.followerMemberId),
    RequestVote: (m, header) => deliver(header, 'rules', decode('RequestVote', m), m.candidateMemberId),
    Vote: (m, header) => deliver(header, 'rules', decode('Vote', m), m.followerMemberId),
    NewLeadershipTerm: (m, header) => deliver(header, 'rules', decodeNewLeadershipTerm(m), m.leaderMemberId),
    AppendPosition: (m, header) => deliver(header, 'rules', decode('AppendPosition', m), m.followerMemberId),
    CommitPosition: (m, header) => deliver(header, 'rules', decode('CommitPosition', m), m.leaderMemberId),
    CatchupPosition: (m, header) => deliver(header, 'rules', decode('CatchupPosition', m), m.followerMemberId),
    StopCatchup: (m, header) => deliver(header, 'rules', decode('StopCatchup', m)),
    LeadershipTransfer: (m, header) => deliver(header, 'rules', decode('LeadershipTransfer', m), m.leaderMemberId),
    TerminationPosition: (m, header) => deliver(header, 'rules', decode('TerminationPosition', m)),
    TerminationAck: (m, header) => deliver(header, 'rules', decode('TerminationAck', m), m.memberId),
    ReadHeartbeat: (m, header) => deliver(header, 'reads', decode('ReadHeartbeat', m), m.memberId),
    ReadHeartbeatAck: (m, header) => deliver(header, 'reads', decode('ReadHeartbeatAck', m), m.memberId),
    ReadPositionRequest: (m, header) => deliver(header, 'reads', decode('ReadPositionRequest', m), m.memberId),
    ReadPosition: (m, header) => deliver(header, 'readers', decode('ReadPosition', m), m.memberId),
    LogStateQuery: (m, header) => deliver(header, 'recoveryProbe', decode('LogStateQuery', m), m.memberId),
    LogStateReport: (m, header) => deliver(header, 'recoveryProbe', decodeLogStateReport(m), m.memberId),
    ServiceDigest: (m, header) => deliver(header, 'digests', decode('ServiceDigest', m), m.memberId),
    NoServiceDigest: (m, header) => deliver(header, 'digests', decode('NoServiceDigest', m), m.memberId),
    MemberConfiguration: (m, header) => deliver(header, 'configurations', decode('MemberConfiguration', m)),
    MemberBuild: (m, header) => deliver(header, 'changes', decode('MemberBuild', m), m.memberId),
    MemberStopping: (m, header) => deliver(header, 'inbox', decode('MemberStopping', m), m.memberId),
    MemberRequest: (m, header) => deliver(header, 'changes', decode('MemberRequest', m), m.memberId),
    MemberResponse: (m, header) => deliver(header, 'changes', decode('MemberResponse', m), m.memberId),
    BackupQuery: (m, header) => deliver(header, 'backups', decode('BackupQuery', m)),
    HeartbeatRequest: (m, header) => deliver(header, 'backups', decode('HeartbeatRequest', m)),
    StandbySnapshot: (m, header) => deliver(header, 'backups', decode('StandbySnapshot', m)),
    ChallengeResponse: (m, header) => deliver(header, 'backups', decode('ChallengeResponse', m)),
  };
}

function decode<Name extends MessageName, Fields extends object>(
  type: Name,
  flyweight: { toObject(): Fields },
): Fields & { readonly type: Name } {
  const message = flyweight.toObject() as Fields & { type: Name };
  message.type = type;
  return message;
}

/** Decodes the message, and converts its timestamp, which may be a bigint, to a number. */
function decodeNewLeadershipTerm(flyweight: NewLeadershipTermFlyweight): NewLeadershipTerm {
  const message = decode('NewLeadershipTerm', flyweight);
  return { ...message, timestamp: Number(message.timestamp) };
}

/** Decodes and validates the report, and converts its snapshots' timestamps to numbers. */
function decodeLogStateReport(flyweight: LogStateReportFlyweight): LogStateReport {
  const report = decode('LogStateReport', flyweight);
  checkLogFormat(report);
  return { ...report, snapshots: report.snapshots.map((each) => ({ ...each, timestamp: Number(each.timestamp) })) };
}

/** Throws INVALID_MESSAGE for an invalid term length or MTU, which would crash a new member that adopted them. */
function checkLogFormat({ memberId, mtuLength, snapshots, termBufferLength }: LogStateReportFields): void {
  if (termBufferLength === 0 && snapshots.length === 0) {
    return; // the sender is still starting, and has no log to report
  }
  const problem = withFields`ignored a member's log state report because its log format is invalid: memberId=${memberId}`;
  if (!isTermLength(termBufferLength)) {
    throw new AeronError('INVALID_MESSAGE', withFields`${problem} termBufferLength=${termBufferLength}`);
  }
  const maxMtuLength = Math.min(MAX_UDP_PAYLOAD_LENGTH, computeMaxMessageLength(termBufferLength));
  if (mtuLength < 2 * FRAME_ALIGNMENT || mtuLength > maxMtuLength || mtuLength % FRAME_ALIGNMENT !== 0) {
    throw new AeronError('INVALID_MESSAGE', withFields`${problem} mtuLength=${mtuLength}`);
  }
}

/** The last contact with another member. */
export interface Contact {
  /** The correlation id of the member's image, which changes each time that member restarts. */
  readonly imageId: number;
  /** Whether the member's last message announced a graceful shutdown. */
  readonly hasStopped: boolean;
  /** Whether the member's last reply to a recovery probe reported that it is starting, or has lost its data. */
  readonly isRejoining: boolean;
}

export class MemberInbox {
  /** Whether a message from a Java member has arrived. */
  hasJavaPeer = false;
  /** The number of heartbeats and announcements that have arrived from any leader. */
  leaderMessageCount = 0;
  readonly replicas: ReplicaGate;
  readonly #subscription: Subscription;
  readonly #reader: PeerReader;
  readonly gate: PeerGate;
  readonly #contacts = new Map<number, Contact>();
  /** The handlers that were passed to the current `poll` call. */
  #handlers!: InboxHandlers;
  /** The sender's wall clock time and incarnation flag, from the trailer of the current message. */
  #wallMs: number | undefined;
  #hasIncarnation = false;

  constructor(subscription: Subscription, dependencies: GateDependencies, reassemblyQuotas: PeerQuotas) {
    const router = new SbeRouter<ClusterMessages, Header>(CLUSTER_SCHEMA, routes(this.#deliver));
    const memberListRouter = new SbeRouter<ClusterMessages, Header>(CLUSTER_SCHEMA, {
      MemberConfiguration: (m, header) => this.gate.onMemberList(decodeConfiguration(m.toObject()), header),
    });
    this.#subscription = subscription;
    this.gate = new PeerGate(dependencies);
    this.replicas = new ReplicaGate(dependencies);
    /** The images for which FORMAT_TOO_NEW was reported. It is reported once, as it may recur with each heartbeat. */
    const tooNewFormatImages = new WeakSet<object>();
    const onMessage: ControlledFragmentHandler = (buffer, offset, length, header) => {
      const isAdmitted = this.gate.admitsSender(buffer, offset, length, header);
      if (!isAdmitted && !(this.gate.awaitsMemberList(header) && isConfigurationMessage(buffer, offset, length))) {
        return ControlledAction.CONTINUE;
      }
      this.#wallMs = hasTrailer(buffer, offset, length) ? wallMsOfTrailer(buffer, offset, length) : undefined;
      this.#hasIncarnation = incarnationIdOfTrailer(buffer, offset, length) !== NO_INCARNATION;
      try {
        routeRequest(isAdmitted ? router : memberListRouter, buffer, offset, length, header);
      } catch (error) {
        if (isAeronError(error, 'INVALID_MESSAGE')) {
          // Report instead of throwing, so that invalid messages can't abort duty cycles and delay heartbeats.
          dependencies.onError(error);
        } else if (!isAeronError(error, 'FORMAT_TOO_NEW')) {
          throw error;
        } else if (!tooNewFormatImages.has(header.context as object)) {
          tooNewFormatImages.add(header.context as object);
          dependencies.onError(error);
        }
      }
      return ControlledAction.CONTINUE;
    };
    this.#reader = new PeerReader(onMessage, reassemblyQuotas, dependencies.onError);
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

  /** Returns the last contact with a member, if any. Each message creates a new `Contact` object. */
  lastContact(memberId: number): Contact | undefined {
    return this.#contacts.get(memberId);
  }

  /** Whether so many voters announced a graceful shutdown that the rest are not a quorum. */
  isQuorumLostToShutdown(voters: Voters): boolean {
    return losesQuorumWithout(voters, (id) => this.lastContact(id)?.hasStopped === true);
  }

  /** Like `isQuorumLostToShutdown`, but a voter without any contact so far counts as stopped too. */
  isQuorumUnreachable(voters: Voters): boolean {
    return losesQuorumWithout(voters, (id) => this.lastContact(id)?.hasStopped ?? true);
  }

  wakes(job: Job): void {
    this.#reader.registerJob(job, this.#subscription);
  }

  /**
   * Reads messages. @param shouldStopPolling stops the poll when it returns true. @returns the number of fragments
   * read.
   */
  poll(handlers: InboxHandlers, shouldStopPolling?: () => boolean): number {
    this.#handlers = handlers;
    if (shouldStopPolling === undefined) {
      return this.#reader.poll(this.#subscription, FRAGMENT_LIMIT);
    }
    let count = 0;
    while (count < FRAGMENT_LIMIT && !shouldStopPolling() && this.#reader.poll(this.#subscription, 1) > 0) {
      count++;
    }
    return count;
  }

  readonly #deliver: Deliver = (header, owner, message, memberId) => {
    const { owners, onOtherConfiguration, knownTermId } = this.#handlers;
    const wallMs = this.#wallMs;
    if (this.gate.hasOtherConfiguration && owner !== 'configurations' && owner !== 'backups') {
      onOtherConfiguration(memberId ?? -1);
      return;
    }
    if (!this.replicas.admits(message, memberId, wallMs !== undefined, header.context as Image, knownTermId)) {
      return;
    }
    if (owner !== 'backups') {
      if (!this.gate.admitsMessage(message, memberId, wallMs !== undefined, header)) {
        return;
      }
      this.hasJavaPeer ||= wallMs === undefined;
    }
    if (wallMs === undefined && 'leaderMemberId' in message) {
      Object.assign(message, { isFromJava: true });
    }
    const { correlationId: imageId, identity } = header.context as Image;
    if (memberId !== undefined) {
      const isRejoining =
        message.type === 'LogStateReport'
          ? (message as LogStateReport).isRejoining
          : this.#contacts.get(memberId)?.isRejoining === true;
      this.#contacts.set(memberId, { imageId, hasStopped: message.type === 'MemberStopping', isRejoining });
    }
    if (message.type === 'CommitPosition' || message.type === 'NewLeadershipTerm') {
      this.leaderMessageCount++;
    }
    owners[owner]?.(message, { imageId, identity, memberId, wallMs, hasIncarnation: this.#hasIncarnation });
  };
}

function losesQuorumWithout({ ids, otherIds, quorum }: Voters, isAbsent: (memberId: number) => boolean): boolean {
  return ids.length - otherIds.filter(isAbsent).length < quorum;
}

function isConfigurationMessage(buffer: AtomicBuffer, offset: number, length: number): boolean {
  const { header, messages } = CLUSTER_SCHEMA;
  return (
    hasTrailer(buffer, offset, length) && header.templateId(buffer, offset) === messages.MemberConfiguration.templateId
  );
}
