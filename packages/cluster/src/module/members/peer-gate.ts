// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the messages of peers that do not fit this cluster away from the consensus rules, and tells the operator why.
 */
import type { Header, Image } from '@aeron/client';
import { CLUSTER_SCHEMA, ClusterTimeUnit } from '@aeron/codecs/cluster';
import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, type ErrorHandler } from '@aeron/core';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { MEMBER_PROTOCOL_VERSION } from '../../config/protocol-version.ts';
import { type MemberMessage, NULL_VALUE } from '../../consensus/messages.ts';
import { historyText, NO_HISTORY } from '../../consensus/plan-rejoin.ts';
import { formatDifference } from '../compatibility.ts';
import { ClusterStamp, type StampedSettings, stampedHistoryId } from './cluster-stamp.ts';

export type PeerSettings = StampedSettings & Pick<ConsensusModuleConfig, 'member'>;

export interface GateDependencies {
  readonly config: PeerSettings;
  readonly memberFiles: { readonly record: { readonly historyId?: number | undefined } };
  readonly onError: ErrorHandler;
}

/** A restored member needs the disk ids of all others, even of those with its old history. They answer, and no more. */
const SURVEY_TEMPLATE_IDS: readonly number[] = [
  CLUSTER_SCHEMA.messages.DiskQuery.templateId,
  CLUSTER_SCHEMA.messages.DiskReport.templateId,
];

export class PeerGate {
  readonly #memberFiles: GateDependencies['memberFiles'];
  readonly #config: PeerSettings;
  readonly #stamp: ClusterStamp;
  readonly #otherIds: ReadonlySet<number>;
  readonly #onError: ErrorHandler;
  /**
   * Only some messages of the reference carry its versions, so a refusal holds for the whole image. A restarted peer
   * has a new image.
   */
  readonly #refused = new WeakSet<Image>();

  /** The peers of another history that were reported. */
  readonly #foreign = new WeakSet<Image>();

  constructor({ config, memberFiles, onError }: GateDependencies) {
    this.#memberFiles = memberFiles;
    this.#config = config;
    this.#stamp = new ClusterStamp(config);
    this.#otherIds = new Set(config.members.map(({ id }) => id).filter((id) => id !== config.member.id));
    this.#onError = onError;
  }

  /** Call it before a message is decoded. */
  admitsSender(buffer: AtomicBuffer, offset: number, length: number, header: Header): boolean {
    return (
      !this.#refused.has(header.context as Image) &&
      this.#judge(this.#stamp.difference(buffer, offset, length), header) &&
      this.#admitsHistory(buffer, offset, length, header)
    );
  }

  /** @param senderId undefined if the message does not name its sender. */
  admitsMessage(message: MemberMessage, senderId: number | undefined, header: Header): boolean {
    return this.#judge(this.#difference(message, senderId), header);
  }

  #admitsHistory(buffer: AtomicBuffer, offset: number, length: number, header: Header): boolean {
    const found = stampedHistoryId(buffer, offset, length);
    const own = this.#memberFiles.record.historyId ?? NO_HISTORY;
    if (found === own || found === NO_HISTORY || own === NO_HISTORY) {
      return true;
    }
    const image = header.context as Image;
    if (!this.#foreign.has(image)) {
      this.#foreign.add(image);
      const problem = `it belongs to another cluster: foundHistoryId=${historyText(found)} ownHistoryId=${historyText(own)}`;
      const advice = 'Give the member with the wrong id its own directories, or empty ones';
      this.#onError(
        new AeronError('CLUSTER_PEER_REFUSED', `the peer at ${image.sourceIdentity} is refused: ${problem}. ${advice}`),
      );
    }
    return SURVEY_TEMPLATE_IDS.includes(CLUSTER_SCHEMA.header.templateId(buffer, offset));
  }

  #difference(message: MemberMessage, senderId: number | undefined): string | undefined {
    if (senderId !== undefined && !this.#otherIds.has(senderId)) {
      return `an id that no other member has (aeron.cluster.member.id): found=${senderId}`;
    }
    if (!hasValidNumbers(message)) {
      return `sent a term or position out of range: message=${message.type}`;
    }
    if (message.type === 'NewLeadershipTerm') {
      const timeUnit = ClusterTimeUnit[this.#config.timeUnit]; // the message does not carry it
      return formatDifference(this.#config, { appVersion: message.appVersion, timeUnit });
    }
    // Old releases send no version, which reads as 0.
    if ('protocolVersion' in message && majorVersion(message.protocolVersion) > majorVersion(MEMBER_PROTOCOL_VERSION)) {
      return `another protocol version: found=${formatVersion(message.protocolVersion)} own=${formatVersion(MEMBER_PROTOCOL_VERSION)}`;
    }
    return undefined;
  }

  #judge(difference: string | undefined, header: Header): boolean {
    if (difference !== undefined) {
      const image = header.context as Image;
      this.#refused.add(image);
      this.#onError(
        new AeronError('CLUSTER_PEER_REFUSED', `the peer at ${image.sourceIdentity} is refused: it has ${difference}`),
      );
    }
    return difference === undefined;
  }
}

/** A term beyond 2^53 could not be raised any more, and it would be stored. */
function hasValidNumbers(message: MemberMessage): boolean {
  if (message.type === 'DiskQuery') {
    return true;
  }
  const termId = 'candidateTermId' in message ? message.candidateTermId : message.leadershipTermId;
  return (
    Number.isSafeInteger(termId + 1) &&
    (!('logLeadershipTermId' in message) || Number.isSafeInteger(message.logLeadershipTermId + 1)) &&
    (!('logPosition' in message) || (Number.isSafeInteger(message.logPosition) && message.logPosition >= NULL_VALUE))
  );
}
