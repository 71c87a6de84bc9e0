// SPDX-License-Identifier: Apache-2.0
/**
 * Drops messages from peers whose cluster id, settings or members differ from this member's, before they reach the
 * consensus rules. It reports the reason to the operator.
 */

import type { Header, Image } from '@aeron/client';
import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, ClusterTimeUnit } from '@aeron/codecs/internal-cluster';
import { AeronError, AtomicBuffer, type ErrorHandler } from '@aeron/core';
import { FNV_OFFSET_BASIS, fnv1a, type MessageText, printable, withFields } from '@aeron/core/internal';
import { memberFromEndpoints } from '../../config/cluster-members.ts';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { type MemberPolicy, POLICY_NAMES, policyDifference } from '../../config/member-policy.ts';
import { canResultsDiffer, MEMBER_PROTOCOL_VERSION } from '../../config/versions.ts';
import { isInitialConfiguration, type MemberConfiguration } from '../../consensus/addresses.ts';
import { NULL_VALUE } from '../../consensus/messages.ts';
import { incarnationText, NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { awaitsIncarnation, type StartRecord } from '../../consensus/plan-start.ts';
import { FIXES } from '../../consensus/start-rejections.ts';
import { describeIncompatibility } from '../base/compatibility.ts';
import type { CurrentMembership } from '../base/current-membership.ts';

export interface GateDependencies {
  readonly config: TrailerSettings;
  readonly policy: MemberPolicy;
  readonly memberFiles: { readonly record: { readonly incarnationId?: number | undefined } };
  readonly membership: Pick<CurrentMembership, 'configuration' | 'onChange' | 'others'>;
  readonly onError: ErrorHandler;
}

/** The recovery probe messages, which are the only ones accepted from another incarnation. */
const RECOVERY_PROBE_TEMPLATE_IDS: readonly number[] = [
  CLUSTER_SCHEMA.messages.LogStateQuery.templateId,
  CLUSTER_SCHEMA.messages.LogStateReport.templateId,
];

const DIFFERENT_IDS_REASON =
  'different ids in its member list (aeron.cluster.members); to add a member to a running cluster, use aeron.cluster.join';
const DIFFERENT_ENDPOINTS_REASON =
  'different consensus endpoints in its member list (aeron.cluster.members). Give all members the same list, or set aeron.cluster.members.check=ids if the difference is intended';
/** At most this many differing entries are printed per member list, so that the error fits into a counter label. */
const MAX_PRINTED_ENTRIES = 3;

/** The fields that are checked in each message that has them. */
interface CheckedFields {
  readonly type: string;
  readonly leadershipTermId?: number;
  readonly logLeadershipTermId?: number;
  readonly candidateTermId?: number;
  readonly logPosition?: number;
  readonly appVersion?: number;
  readonly protocolVersion?: number;
}

export class PeerGate {
  /** Whether the current message's sender has another configuration. If so, only configuration messages may pass. */
  hasOtherConfiguration = false;
  /**
   * The address of the last sender from another cluster. Such a sender has an incarnation id but different members or
   * settings, or is about to start an incarnation with different members.
   */
  foreignMemberAddress: string | undefined;
  #rejection: MessageText | undefined;
  #lastReportedRejection: MessageText | undefined;
  readonly #membership: GateDependencies['membership'];
  readonly #memberFiles: GateDependencies['memberFiles'];
  readonly #config: TrailerSettings;
  readonly #trailer: ClusterTrailer;
  #otherIds: ReadonlySet<number> = new Set();
  #hasChangedMembers = false;
  readonly #onError: ErrorHandler;
  /**
   * The images of rejected peers. A rejection applies to the whole image, because only some messages of Java Aeron
   * carry its versions. A restarted peer has a new image.
   */
  readonly #rejectedImages = new WeakMap<Image, MessageText>();
  /** The peers that were rejected because their member list's hash differs, and have not sent the list itself yet. */
  readonly #imagesAwaitingMemberList = new WeakSet<Image>();

  /** The images of peers from another incarnation that were already reported, with the error message. */
  readonly #otherIncarnationImages = new WeakMap<Image, MessageText>();
  /** The images of peers whose policy settings differ from this member's, and that were already reported. */
  readonly #policyMismatches = new WeakSet<Image>();

  constructor({ config, memberFiles, onError, policy, membership }: GateDependencies) {
    this.#memberFiles = memberFiles;
    this.#membership = membership;
    this.#config = config;
    this.#trailer = new ClusterTrailer(config, policy);
    this.#onError = onError;
    const update = (): void => {
      this.#trailer.setConfiguration(membership.configuration);
      this.foreignMemberAddress = undefined;
      this.#otherIds = new Set(membership.others.map(({ id }) => id));
      this.#hasChangedMembers = membership.configuration.changeTermId !== NULL_VALUE;
    };
    update();
    membership.onChange(update);
  }

  /** Whether a message may pass, based on its image and its trailer. Call it before the message is decoded. */
  admitsSender(buffer: AtomicBuffer, offset: number, length: number, header: Header): boolean {
    if (this.#rejectedImages.has(header.context as Image)) {
      this.#recordRejection(this.#rejectedImages.get(header.context as Image));
      return false;
    }
    const difference =
      this.#policyRejection(buffer, offset, length, header) ?? this.#trailer.difference(buffer, offset, length);
    this.hasOtherConfiguration = difference === OTHER_CONFIGURATION;
    if (difference !== undefined && this.#isFromForeignMember(buffer, offset, length)) {
      this.foreignMemberAddress = (header.context as Image).sourceIdentity;
    }
    return (
      (this.hasOtherConfiguration || this.#admitOrReject(difference, header)) &&
      this.#admitsIncarnation(buffer, offset, length, header)
    );
  }

  /** If a peer's message was dropped since the last call, returns the reason and clears it. */
  takeRejection(): MessageText | undefined {
    const rejection = this.#rejection;
    this.#lastReportedRejection = rejection ?? this.#lastReportedRejection;
    this.#rejection = undefined;
    return rejection;
  }

  /** Records a rejection. It prefers the last reported reason, so that reports do not alternate between two peers. */
  #recordRejection(reason: MessageText | undefined): void {
    if (this.#rejection === undefined || String(reason) === String(this.#lastReportedRejection)) {
      this.#rejection = reason;
    }
  }

  /** Whether the sender was rejected for its member list, and `onMemberList` has not been called for it yet. */
  awaitsMemberList(header: Header): boolean {
    return this.#imagesAwaitingMemberList.has(header.context as Image);
  }

  /** Reports how a rejected peer's member list differs, once the peer has sent the list. */
  onMemberList({ members }: MemberConfiguration, header: Header): void {
    const [found, own] = [members, this.#membership.configuration.members].map((list) =>
      list.map((member) => `${member.id},${memberFromEndpoints(member).consensusEndpoint}`),
    ) as [string[], string[]];
    const entriesNotIn = (entries: string[], others: string[]): string =>
      entries
        .filter((entry) => !others.includes(entry))
        .slice(0, MAX_PRINTED_ENTRIES)
        .join('|') || 'none';
    const values = withFields`found=${printable(entriesNotIn(found, own))} own=${entriesNotIn(own, found)}`;
    this.#admitOrReject(
      withFields`different entries in its member list (aeron.cluster.members): ${values}. Give all members the same list`,
      header,
    );
    this.#imagesAwaitingMemberList.delete(header.context as Image);
  }

  /** Whether a decoded message may pass. @param senderId undefined if the message does not name its sender. */
  admitsMessage(
    message: CheckedFields,
    senderId: number | undefined,
    carriesTrailer: boolean,
    header: Header,
  ): boolean {
    const difference =
      !carriesTrailer && this.#hasChangedMembers
        ? 'none of the extra fields of this implementation in its messages, so it probably runs Java Aeron. A Java member cannot join a cluster whose membership has changed'
        : this.#findMismatch(message, senderId);
    return this.#admitOrReject(difference, header);
  }

  /**
   * Whether a rejected sender belongs to another cluster. A restored sender with the same member list does not count,
   * because it can still start an incarnation with this member once the settings are corrected.
   */
  #isFromForeignMember(buffer: AtomicBuffer, offset: number, length: number): boolean {
    const incarnationField = incarnationFieldOf(buffer, offset, length);
    return incarnationField === AWAITED_INCARNATION
      ? this.#trailer.membersDifference(buffer, offset + length - TRAILER_LENGTH) !== undefined
      : incarnationField !== NO_INCARNATION;
  }

  /**
   * Returns the reason to reject a sender whose policy differs, or undefined. The sender is rejected only if it or this
   * member has no incarnation id yet. Between established members, a difference only causes a warning, because
   * otherwise a rolling restart could not change any setting.
   */
  #policyRejection(buffer: AtomicBuffer, offset: number, length: number, header: Header): MessageText | undefined {
    const difference = this.#trailer.policyDifference(buffer, offset, length);
    if (
      difference === undefined ||
      this.#memberFiles.record.incarnationId === undefined ||
      isFromNewMember(buffer, offset, length)
    ) {
      return difference;
    }
    const image = header.context as Image;
    if (!this.#policyMismatches.has(image)) {
      this.#policyMismatches.add(image);
      const text = withFields`the member at ${image.sourceIdentity} would respond to clients differently than this member: it has ${difference}`;
      this.#onError(new AeronError('SETTINGS_MISMATCH', withFields`${text}. Give all members the same settings`));
    }
    return undefined;
  }

  #admitsIncarnation(buffer: AtomicBuffer, offset: number, length: number, header: Header): boolean {
    const found = incarnationIdOfTrailer(buffer, offset, length);
    const own = this.#memberFiles.record.incarnationId ?? NO_INCARNATION;
    if (found === own || found === NO_INCARNATION || own === NO_INCARNATION) {
      return true;
    }
    const image = header.context as Image;
    if (!this.#otherIncarnationImages.has(image)) {
      const problem = withFields`it belongs to another cluster: foundIncarnationId=${incarnationText(found)} ownIncarnationId=${incarnationText(own)}`;
      const advice = `If most members have the peer's incarnation id, this member was started with the wrong data volume. ${FIXES.OWN_DIRECTORIES}`;
      const text = withFields`the peer at ${image.sourceIdentity} was rejected: ${problem}. ${advice}`;
      this.#otherIncarnationImages.set(image, text);
      this.#onError(new AeronError('CLUSTER_PEER_REJECTED', text));
    }
    const isProbe = RECOVERY_PROBE_TEMPLATE_IDS.includes(CLUSTER_SCHEMA.header.templateId(buffer, offset));
    if (!isProbe) {
      this.#recordRejection(this.#otherIncarnationImages.get(image));
    }
    return isProbe;
  }

  #findMismatch(message: CheckedFields, senderId: number | undefined): MessageText | undefined {
    if (senderId !== undefined && !this.#otherIds.has(senderId)) {
      const advice =
        this.#memberFiles.record.incarnationId === undefined
          ? `. If this member lost its disk, its configured member id may be wrong. ${FIXES.JOIN}`
          : '';
      return withFields`an id that matches none of the other members (aeron.cluster.member.id): found=${senderId} otherIds=${[...this.#otherIds]}${advice}`;
    }
    if (!hasValidNumbers(message)) {
      return withFields`sent a term or position out of range: message=${message.type}`;
    }
    if (message.appVersion !== undefined) {
      // The message carries no time unit, so pass the local one and compare only the application version.
      const timeUnit = ClusterTimeUnit[this.#config.timeUnit];
      return describeIncompatibility(this.#config, { appVersion: message.appVersion, timeUnit });
    }
    // Old releases send no version, which reads as 0.
    const { protocolVersion = 0 } = message;
    if (majorVersion(protocolVersion) > majorVersion(MEMBER_PROTOCOL_VERSION)) {
      return withFields`a different protocol version: found=${formatVersion(protocolVersion)} own=${formatVersion(MEMBER_PROTOCOL_VERSION)}`;
    }
    return undefined;
  }

  #admitOrReject(difference: MessageText | undefined, header: Header): boolean {
    if (difference !== undefined) {
      const image = header.context as Image;
      const text = withFields`the peer at ${image.sourceIdentity} was rejected: it has ${difference}`;
      this.#rejectedImages.set(image, text);
      this.#recordRejection(text);
      if (difference === DIFFERENT_IDS_REASON || difference === DIFFERENT_ENDPOINTS_REASON) {
        this.#imagesAwaitingMemberList.add(image);
      }
      this.#onError(new AeronError('CLUSTER_PEER_REJECTED', text));
    }
    return difference === undefined;
  }
}

/** Whether a message's terms and position are safe integers. A stored term above 2^53 could not be incremented. */
function hasValidNumbers(message: CheckedFields): boolean {
  const { candidateTermId = 0, leadershipTermId = 0, logLeadershipTermId = 0, logPosition = 0 } = message;
  return (
    Number.isSafeInteger(candidateTermId + 1) &&
    Number.isSafeInteger(leadershipTermId + 1) &&
    Number.isSafeInteger(logLeadershipTermId + 1) &&
    Number.isSafeInteger(logPosition) &&
    logPosition >= NULL_VALUE
  );
}

export type TrailerSettings = Pick<
  ConsensusModuleConfig,
  'appVersion' | 'appVersionValidator' | 'clusterId' | 'isAppVersionStrict' | 'membersCheck' | 'timeUnit'
>;

/**
 * The layout of the trailer. The clock and the incarnation id are int64, and the other fields are int32. The marker
 * fills two fields, so that the end of an ordinary message is not mistaken for a trailer.
 */
const TRAILER_OFFSETS = {
  clusterId: 0,
  appVersion: 4,
  timeUnit: 8,
  ids: 12,
  endpoints: 16,
  wallMs: 20,
  incarnationId: 28,
  isNew: 36,
  policy: 40,
  marker: 56,
  markerEnd: 60,
} as const;
const TRAILER_LENGTH = 64;
const TRAILER_MARKER = -0x2c51a3e7;
/** Sent instead of the hash of the endpoints if the sender does not check endpoints (`membersCheck` is `ids`). */
const ANY_ENDPOINTS = 0;
/** The result of `difference` if only the configurations differ. The members resolve that automatically. */
export const OTHER_CONFIGURATION = 'a different configuration';
/** Sent by a restored member instead of an incarnation id. It keeps receivers from bootstrapping a second cluster. */
const AWAITED_INCARNATION = -1;
const SIGN_BIT = 1 << 31;

/**
 * Identifies the cluster of a message's sender. Aeron's protocol has no field for that, so the trailer follows each
 * message between members. Java Aeron neither reads nor sends it. See
 * docs/internals/consensus.md#messages-between-members.
 */
export class ClusterTrailer {
  readonly buffer = AtomicBuffer.allocate(TRAILER_LENGTH);
  readonly #config: TrailerSettings;
  readonly #policy: MemberPolicy;

  constructor(config: TrailerSettings, policy: MemberPolicy) {
    this.#policy = policy;
    for (const [index, name] of POLICY_NAMES.entries()) {
      this.buffer.putInt32(TRAILER_OFFSETS.policy + index * Int32Array.BYTES_PER_ELEMENT, policy[name]);
    }
    const { appVersion, clusterId, timeUnit } = config;
    this.#config = config;
    this.buffer.putInt32(TRAILER_OFFSETS.clusterId, clusterId);
    this.buffer.putInt32(TRAILER_OFFSETS.appVersion, appVersion);
    this.buffer.putInt32(TRAILER_OFFSETS.timeUnit, ClusterTimeUnit[timeUnit]);
    this.buffer.putInt32(TRAILER_OFFSETS.marker, TRAILER_MARKER);
    this.buffer.putInt32(TRAILER_OFFSETS.markerEnd, TRAILER_MARKER);
  }

  setConfiguration(configuration: MemberConfiguration): void {
    const [ids, endpoints] = configurationHashes(configuration);
    this.buffer.putInt32(TRAILER_OFFSETS.ids, ids);
    this.buffer.putInt32(
      TRAILER_OFFSETS.endpoints,
      ids < 0 && this.#config.membersCheck === 'ids' ? ANY_ENDPOINTS : endpoints,
    );
  }

  /** Sets the sender's wall clock time, so that a new leader knows a quorum's clocks before it appends an entry. */
  setWallMs(wallMs: number): void {
    this.buffer.putInt64Unaligned(TRAILER_OFFSETS.wallMs, Math.floor(wallMs));
  }

  /** Sets the incarnation id, and whether the member is new. It is new until it knows its cluster's incarnation. */
  setIncarnation(record: StartRecord): void {
    this.buffer.view.setInt32(TRAILER_OFFSETS.isNew, record.incarnationId === undefined ? 1 : 0, true);
    this.buffer.putInt64Unaligned(
      TRAILER_OFFSETS.incarnationId,
      awaitsIncarnation(record) ? AWAITED_INCARNATION : (record.incarnationId ?? NO_INCARNATION),
    );
  }

  /** Describes how the sender's policy differs. Undefined if it is equal, or the message has no trailer. */
  policyDifference(buffer: AtomicBuffer, offset: number, length: number): MessageText | undefined {
    const start = offset + length - TRAILER_LENGTH;
    let isSamePolicy = true;
    for (
      let at = TRAILER_OFFSETS.policy;
      start >= offset && at < TRAILER_OFFSETS.marker;
      at += Int32Array.BYTES_PER_ELEMENT
    ) {
      isSamePolicy &&= buffer.view.getInt32(start + at, true) === this.buffer.view.getInt32(at, true);
    }
    if (isSamePolicy || !hasTrailer(buffer, offset, length)) {
      return undefined;
    }
    const valueAt = (index: number): number =>
      buffer.getInt32(start + TRAILER_OFFSETS.policy + index * Int32Array.BYTES_PER_ELEMENT);
    const found = Object.fromEntries(POLICY_NAMES.map((name, index) => [name, valueAt(index)]));
    return policyDifference(this.#policy, found as MemberPolicy);
  }

  /** Describes how the sender's settings or members differ. Undefined if equal, or the message has no trailer. */
  difference(buffer: AtomicBuffer, offset: number, length: number): MessageText | undefined {
    const start = offset + length - TRAILER_LENGTH;
    if (!hasTrailer(buffer, offset, length)) {
      return undefined;
    }
    for (let at = 0; at < TRAILER_OFFSETS.wallMs; at += Int32Array.BYTES_PER_ELEMENT) {
      if (buffer.view.getInt32(start + at, true) !== this.buffer.view.getInt32(at, true)) {
        return this.#describeDifference(buffer, start);
      }
    }
    return undefined;
  }

  #describeDifference(buffer: AtomicBuffer, start: number): MessageText | undefined {
    const found = (field: keyof typeof TRAILER_OFFSETS): number => buffer.getInt32(start + TRAILER_OFFSETS[field]);
    const settings = { clusterId: found('clusterId'), appVersion: found('appVersion'), timeUnit: found('timeUnit') };
    return settingsDifference(this.#config, settings) ?? this.membersDifference(buffer, start);
  }

  /** Describes how the members in the trailer at offset `start` differ, or returns undefined. */
  membersDifference(buffer: AtomicBuffer, start: number): string | undefined {
    const found = (field: keyof typeof TRAILER_OFFSETS): number => buffer.getInt32(start + TRAILER_OFFSETS[field]);
    const own = (field: keyof typeof TRAILER_OFFSETS): number => this.buffer.getInt32(TRAILER_OFFSETS[field]);
    if (found('ids') === own('ids') && found('endpoints') === own('endpoints')) {
      return undefined;
    }
    if (found('ids') >= 0 || own('ids') >= 0) {
      return OTHER_CONFIGURATION;
    }
    if (found('ids') !== own('ids')) {
      return DIFFERENT_IDS_REASON;
    }
    return found('endpoints') === ANY_ENDPOINTS || own('endpoints') === ANY_ENDPOINTS
      ? undefined
      : DIFFERENT_ENDPOINTS_REASON;
  }
}

/** Describes how another member's settings differ, or returns undefined. */
export function settingsDifference(
  own: TrailerSettings,
  found: { readonly clusterId: number; readonly appVersion: number; readonly timeUnit: number },
): MessageText | undefined {
  if (found.clusterId !== own.clusterId) {
    return withFields`a different cluster id (aeron.cluster.id): found=${found.clusterId} own=${own.clusterId}`;
  }
  const difference = describeIncompatibility(own, found);
  if (difference === undefined && canResultsDiffer(own, found.appVersion)) {
    const versions = withFields`found=${formatVersion(found.appVersion)} own=${formatVersion(own.appVersion)}`;
    return withFields`a different minor app version (aeron.cluster.app.version): ${versions}; to upgrade, start all members on the old version, and then run on the leader: cluster-tool CLUSTER_DIR shutdown`;
  }
  return difference;
}

/**
 * Returns the two fields of the trailer that distinguish configurations.
 *
 * A cluster with static membership takes its configuration from settings, which may be wrong. For such a cluster, the
 * first field is a negative hash of the member ids, and the second is a hash of the endpoints. Otherwise the first
 * field is the term id of the last membership change, plus 1.
 */
export function configurationHashes(configuration: MemberConfiguration): [ids: number, endpoints: number] {
  const { changeTermId, members } = configuration;
  if (isInitialConfiguration(configuration)) {
    const endpoints = members.map((member) => memberFromEndpoints(member).consensusEndpoint);
    return [hashValues(members.map(({ id }) => id)) | SIGN_BIT, hashValues(endpoints)];
  }
  const memberIdsAndMoves = members.flatMap(({ endpoints, id, moveCount }) =>
    moveCount > 0 ? [id, moveCount, endpoints] : [id],
  );
  return [(changeTermId + 1) & ~SIGN_BIT, hashValues(memberIdsAndMoves)];
}

export function hasTrailer(buffer: AtomicBuffer, offset: number, length: number): boolean {
  const start = offset + length - TRAILER_LENGTH;
  return (
    start >= offset &&
    buffer.view.getInt32(start + TRAILER_OFFSETS.marker, true) === TRAILER_MARKER &&
    buffer.view.getInt32(start + TRAILER_OFFSETS.markerEnd, true) === TRAILER_MARKER
  );
}

function isFromNewMember(buffer: AtomicBuffer, offset: number, length: number): boolean {
  return buffer.getInt32(offset + length - TRAILER_LENGTH + TRAILER_OFFSETS.isNew) !== 0;
}

/** Reads the sender's wall clock time from the trailer of a message. The message must have a trailer. */
export function wallMsOfTrailer(buffer: AtomicBuffer, offset: number, length: number): number {
  return buffer.getRoundedInt64Unaligned(offset + length - TRAILER_LENGTH + TRAILER_OFFSETS.wallMs);
}

/** Returns the sender's incarnation id, or `NO_INCARNATION` if it has none or the message has no trailer. */
export function incarnationIdOfTrailer(buffer: AtomicBuffer, offset: number, length: number): number {
  return Math.max(NO_INCARNATION, incarnationFieldOf(buffer, offset, length));
}

function incarnationFieldOf(buffer: AtomicBuffer, offset: number, length: number): number {
  const at = offset + length - TRAILER_LENGTH + TRAILER_OFFSETS.incarnationId;
  return hasTrailer(buffer, offset, length) ? buffer.getRoundedInt64Unaligned(at) : NO_INCARNATION;
}

function hashValues(values: readonly (string | number)[]): number {
  const hash = fnv1a(FNV_OFFSET_BASIS, Buffer.from(values.join()));
  return hash === ANY_ENDPOINTS ? 1 : hash;
}
