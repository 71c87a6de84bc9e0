// SPDX-License-Identifier: Apache-2.0
/** The requests that list or change the members. Clients, tools and members all send the same ones. See ADR 205. */
import type { MemberRequestFields } from '@aeron/codecs/cluster';
import { AeronError } from '@aeron/core';
import type { MemberRole } from '../consensus/configuration.ts';

/** An answer repeats parts of its request, and must fit one message. */
const MAX_REQUEST_LENGTH = 3000;

/** In the order of their codes on the wire. */
const MEMBER_ACTIONS = ['list', 'add', 'addStandby', 'promote', 'move', 'remove', 'find', 'withdraw'] as const;

/**
 * It names a goal, so it may be repeated. The leader keeps no request, so it can't tell a finished removal from a
 * mistyped name. Whoever removes a member therefore asks for its id with `find` first. A tool takes back its request
 * with `withdraw`.
 */
export interface MemberRequest {
  readonly action: (typeof MEMBER_ACTIONS)[number];
  /** The id or the address of a member. */
  readonly target: string;
  /** The new address, for a move. */
  readonly address: string;
}

/** In the order of their codes on the wire. */
export const ANSWER_CODES = ['DONE', 'ASK_AGAIN', 'REFUSED', 'BEGUN'] as const;

export interface MemberAnswer {
  /** BEGUN is an ASK_AGAIN after which the change can happen without another request. */
  readonly code: (typeof ANSWER_CODES)[number];
  readonly text: string;
  /** The member that the request is about, if it is done. */
  readonly memberId?: number | undefined;
  /** The answer to `list`. */
  readonly states?: readonly MemberState[];
}

/** What a leader knows about a member at present. */
export interface MemberState {
  readonly id: number;
  readonly isLeader: boolean;
  /** Whether the leader has heard the member lately. */
  readonly isReachable: boolean;
  /** Whether it is reachable, and has caught up. */
  readonly isInStep: boolean;
  /** The time since the leader last heard it; -1 if it has not since it leads. */
  readonly silentMs: number;
  /** The bytes of the committed log that it lacked when it was last heard; -1 if the leader does not know. */
  readonly behindBytes: number;
  /** The release that it last ran, with the commit, such as `0.1.0+1a2b3c4d5e`. Empty if the leader does not know. */
  readonly build: string;
  /** The highest feature level that this build can run; 0 if the leader does not know. */
  readonly newestLevel: number;
}

/** A member of a cluster, as its leader sees it. */
export interface ClusterMemberInfo extends MemberState {
  /** No other member of the cluster ever has it. */
  readonly id: number;
  /** `host:port` as given to `serve`. If the member has other ports than the five above that one, all its endpoints. */
  readonly address: string;
  readonly role: MemberRole;
}

/** What a client gets when its request is done. */
export interface MemberReport {
  readonly members: readonly ClusterMemberInfo[];
  readonly memberId?: number | undefined;
}

/** The fields of the message `MemberRequest`, for a sender without a session. */
export function memberRequestFields({ action, target, address }: MemberRequest, correlationId: number, memberId = -1) {
  const ids = { correlationId, memberId, leadershipTermId: -1, clusterSessionId: -1 };
  return { ...ids, action: MEMBER_ACTIONS.indexOf(action), target, address };
}

/** @throws AeronError INVALID_MESSAGE. */
export function requestOf({ action: code, address, target }: MemberRequestFields): MemberRequest {
  const action = MEMBER_ACTIONS[code];
  if (action === undefined) {
    throw new AeronError('INVALID_MESSAGE', `unknown request to change the members: action=${code}`);
  }
  checkLength(target + address);
  return { action, target, address };
}

/** @throws AeronError INVALID_MESSAGE. */
export function checkLength({ length }: string): void {
  if (length > MAX_REQUEST_LENGTH) {
    throw new AeronError(
      'INVALID_MESSAGE',
      `the address of a member is too long: length=${length} max=${MAX_REQUEST_LENGTH}`,
    );
  }
}
