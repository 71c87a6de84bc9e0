// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which messages on the consensus channel are accepted from a sender whose key has the role `replica`. Such a
 * sender may make a backup, and follow the log as a standby. It can't vote, lead, act for a voter or change the
 * members. See docs/internals/transport.md#keys-and-identities.
 */

import type { Image } from '@aeron/client';
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import type { GateDependencies } from './peer-gate.ts';

/** The fields that the gate reads. */
interface Message {
  readonly type: string;
  readonly logLeadershipTermId?: number;
  readonly leadershipTermId?: number;
}

/** The messages that any replica may send. They are read-only, and the response is encrypted for the sender's key. */
const UNRESTRICTED_MESSAGES: ReadonlySet<string> = new Set([
  'BackupQuery',
  'HeartbeatRequest',
  'ChallengeResponse',
  'MemberConfiguration',
]);

/** The messages that a standby may send with its own member id. */
const STANDBY_MESSAGES: ReadonlySet<string> = new Set([
  'CanvassPosition',
  'AppendPosition',
  'CatchupPosition',
  'TerminationAck',
  'ReadHeartbeatAck',
  'ReadPositionRequest',
  'LogStateQuery',
  'LogStateReport',
  'ServiceDigest',
  'NoServiceDigest',
  'MemberRequest',
  'MemberBuild',
  'MemberStopping',
]);

export class ReplicaGate {
  readonly #dependencies: Pick<GateDependencies, 'membership' | 'onError'>;
  /** The ids of the standbys whose last message was authenticated with a replica key. */
  readonly #replicaIds = new Set<number>();
  readonly #reportedImages = new WeakSet<Image>();

  constructor(dependencies: Pick<GateDependencies, 'membership' | 'onError'>) {
    this.#dependencies = dependencies;
  }

  /** Whether this standby uses a replica key. If so, its votes would be ignored after a promotion. */
  has(memberId: number): boolean {
    return this.#replicaIds.has(memberId);
  }

  /** Whether a message may pass. A standby's message is dropped if it names a term later than `knownTermId()`. */
  admits(
    message: Message,
    senderId: number | undefined,
    hasTrailer: boolean,
    image: Image,
    knownTermId: () => number,
  ): boolean {
    if (!image.identity.startsWith('replica:')) {
      if (senderId !== undefined) {
        this.#replicaIds.delete(senderId);
      }
      return true;
    }
    const { type, logLeadershipTermId = -1, leadershipTermId = -1 } = message;
    if (UNRESTRICTED_MESSAGES.has(type)) {
      // A configuration without a trailer is dropped. Its sender would count as a Java member, which would block all
      // membership changes.
      return hasTrailer || type !== 'MemberConfiguration';
    }
    const sender = this.#dependencies.membership.configuration.members.find(({ id }) => id === senderId);
    if (sender?.role !== 'standby' || !hasTrailer || !STANDBY_MESSAGES.has(type)) {
      this.#report(type, senderId, image);
      return false;
    }
    this.#replicaIds.add(sender.id);
    return Math.max(logLeadershipTermId, leadershipTermId) <= knownTermId();
  }

  #report(type: string, senderId: number | undefined, image: Image): void {
    if (!this.#reportedImages.has(image)) {
      this.#reportedImages.add(image);
      const details = withFields`sender=${image.identity} message=${type} memberId=${senderId ?? 'none'}`;
      const text = withFields`the peer at ${image.sourceIdentity} is ignored: a replica key is valid only for a backup or a standby: ${details}`;
      this.#dependencies.onError(new AeronError('CLUSTER_PEER_REJECTED', text));
    }
  }
}
