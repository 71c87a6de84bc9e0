// SPDX-License-Identifier: Apache-2.0
/** One client as a service sees it. */

import type { MessageBytes, MessageParts } from '@aeron/client';
import { keyRoleOf } from '@aeron/codecs/internal';
import { isKeyless, sessionOwner } from '../state/session-owner.ts';
import type { ClaimWriter } from './claims.ts';
import type { ClientSessionInfo, SessionEgress } from './session-egress.ts';

/** A client of the cluster, as a service sees it. @source aeron-cluster/ClientSession */
export class ClientSession {
  readonly id: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** The client's principal, from the cluster's authenticator. */
  readonly encodedPrincipal: Uint8Array;
  /** Whether the service requested that the session be closed. */
  isClosing = false;
  readonly #egress: SessionEgress;
  #isKeyless: boolean | undefined;

  /** @internal Only the service container calls this constructor. */
  constructor(info: ClientSessionInfo, egress: SessionEgress) {
    this.id = info.clusterSessionId;
    this.responseStreamId = info.responseStreamId;
    this.responseChannel = info.responseChannel;
    this.encodedPrincipal = new Uint8Array(info.encodedPrincipal); // a copy, because the original goes into snapshots
    this.#egress = egress;
  }

  /** The role of the security key that the client's driver uses. Undefined in a cluster without security keys. */
  get keyRole(): 'member' | 'replica' | 'client' | undefined {
    const owner = sessionOwner(this);
    return owner && keyRoleOf(owner);
  }

  /** Whether the client has no security key, although the cluster used security keys when the session opened. */
  get isKeyless(): boolean {
    this.#isKeyless ??= isKeyless(this);
    return this.#isKeyless;
  }

  /**
   * The maximum number of bytes that `send` accepts, including the session's header. It is undefined unless this member
   * has an open publication to the client. The value differs between the members, so only the response to a query may
   * depend on it.
   */
  get maxMessageLength(): number | undefined {
    return this.#egress.maxMessageLength;
  }

  /** @internal Whether the client's queue is filling up. It differs between members, so only queries may use it. */
  get isCongested(): boolean {
    return this.#egress.isCongested;
  }

  /**
   * Sends a message to the client. Only the leader sends; on the other members nothing happens, so a service calls it
   * in the same way everywhere. No retry is needed: messages wait while the client is slow. If too many wait, the
   * client is considered too slow to catch up, and its session is closed.
   *
   * Call it in any callback. A message that is sent outside the handling of a log entry, as in `doBackgroundWork`, is
   * not resent by the next leader.
   *
   * @param message strings are sent as UTF-8. `offset` and `length` choose a range of bytes.
   */
  send(message: MessageBytes | MessageParts, offset?: number, length?: number): void {
    this.#egress.send(message, offset, length);
  }

  /**
   * Like `send`, but `write` puts the `length` bytes of the message into a buffer that the container provides. This is
   * Java Aeron's `tryClaim`, and it never needs a retry. `write` is called once on every member.
   *
   * @throws any error from `write`; AeronError INVALID_ARGUMENT for a length beyond 16 MiB, CLUSTER_CALL_NOT_ALLOWED
   * inside another claim.
   */
  claim(length: number, write: ClaimWriter): void {
    this.#egress.claim(length, write);
  }

  /** A short description for logs. */
  toString(): string {
    const { id, responseChannel, responseStreamId, isClosing } = this;
    return `ClientSession{id=${id} responseChannel=${responseChannel} responseStreamId=${responseStreamId} isClosing=${isClosing}}`;
  }

  /** The text for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
