// SPDX-License-Identifier: Apache-2.0
/** Receives the messages of other members. Messages from non-members are dropped. */

import { type Aeron, FragmentAssembler, type Header, type Subscription } from '@aeron/client';
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import { ChannelUri } from '@aeron/codecs/internal';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { type ErrorHandler, isAeronError } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { MemberMessage } from '../../consensus/messages.ts';
import { type GateDependencies, hasStamp, PeerGate, stampedWallMs } from './peer-gate.ts';

const FRAGMENT_LIMIT = 10;

/** The field that names the sender of each message. */
const SENDERS = {
  CanvassPosition: 'followerMemberId',
  RequestVote: 'candidateMemberId',
  Vote: 'followerMemberId',
  NewLeadershipTerm: 'leaderMemberId',
  AppendPosition: 'followerMemberId',
  CommitPosition: 'leaderMemberId',
  CatchupPosition: 'followerMemberId',
  LeadershipTransfer: 'leaderMemberId',
  DiskQuery: 'memberId',
  DiskReport: 'memberId',
  StopCatchup: undefined,
  TerminationPosition: undefined,
  TerminationAck: 'memberId',
} as const satisfies Record<MemberMessage['type'], string | undefined>;

/** The wall clock of a member when it sent a message. The reference does not tell it. */
export interface PeerClock {
  readonly memberId: number;
  readonly wallMs: number;
}

export class MemberInbox {
  /** Whether a member of the reference implementation was heard. */
  hasReferencePeer = false;
  readonly #subscription: Subscription;
  readonly #assembler: FragmentAssembler;

  constructor(
    subscription: Subscription,
    dependencies: GateDependencies,
    onMessage: (message: MemberMessage, clock?: PeerClock) => void,
    otherHandlers: SbeHandlers<typeof CLUSTER_SCHEMA.messages, Header, void> = {},
  ) {
    let wallMs: number | undefined;
    const { onError } = dependencies;
    const gate = new PeerGate(dependencies);
    const handlers = Object.fromEntries(
      Object.entries(SENDERS).map(([type, sender]) => [
        type,
        (received: { toObject(): object }, header: Header) => {
          const message = Object.assign(received.toObject(), { type }) as MemberMessage;
          const memberId = sender && (message as unknown as Record<string, number>)[sender];
          if (!gate.admitsMessage(message, memberId, header)) {
            return;
          }
          if (wallMs === undefined) {
            this.hasReferencePeer = true;
            onMessage(sender === 'leaderMemberId' ? Object.assign(message, { isFromReference: true }) : message);
          } else {
            onMessage(message, memberId === undefined ? undefined : { memberId, wallMs });
          }
        },
      ]),
    ) as SbeHandlers<typeof CLUSTER_SCHEMA.messages, Header, void>;
    const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, Header, void>(CLUSTER_SCHEMA, {
      ...otherHandlers,
      ...handlers,
    });
    this.#subscription = subscription;
    this.#assembler = new FragmentAssembler((buffer, offset, length, header) => {
      if (gate.admitsSender(buffer, offset, length, header)) {
        wallMs = hasStamp(buffer, offset, length) ? stampedWallMs(buffer, offset, length) : undefined;
        reportInvalid(onError, () => router.route(buffer, offset, length, header));
      }
    });
  }

  static open(
    aeron: Aeron,
    { consensusChannel, consensusStreamId, member }: ConsensusModuleConfig,
  ): Promise<Subscription> {
    const uri = ChannelUri.parse(consensusChannel);
    if (!uri.containsKey('endpoint')) {
      uri.put('endpoint', member.consensusEndpoint);
    }
    return aeron.addSubscription(uri.toString(), consensusStreamId);
  }

  /** @returns the number of fragments read. */
  poll(): number {
    return this.#subscription.poll(this.#assembler.onFragment, FRAGMENT_LIMIT);
  }
}

/**
 * Handles a message from outside. An invalid one is reported and skipped: it must not end the duty cycle, or whoever
 * sends many of them could keep a leader from sending its heartbeats.
 *
 * @returns what `handle` returns; undefined after an invalid message.
 */
function reportInvalid<Result>(onError: ErrorHandler, handle: () => Result): Result | undefined {
  try {
    return handle();
  } catch (error) {
    if (!isAeronError(error, 'INVALID_MESSAGE')) {
      throw error;
    }
    onError(error);
    return undefined;
  }
}
