// SPDX-License-Identifier: Apache-2.0
/** A client of the cluster, as a service sees it. */
import type { MessageBytes, MessageParts } from '@aeron/client';
import type { ClaimWriter } from '../claims.ts';
import type { ClientSessionFacts, SessionEgress } from './session-egress.ts';

/** A client of the cluster, as a service sees it. @source aeron-cluster/ClientSession */
export class ClientSession {
  readonly id: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** Who the client is, from the authenticator of the cluster. */
  readonly encodedPrincipal: Uint8Array;
  /** Whether the service has asked for the end of the session. */
  isClosing = false;
  readonly #egress: SessionEgress;

  /** @internal For the container. */
  constructor(facts: ClientSessionFacts, egress: SessionEgress) {
    this.id = facts.clusterSessionId;
    this.responseStreamId = facts.responseStreamId;
    this.responseChannel = facts.responseChannel;
    this.encodedPrincipal = facts.encodedPrincipal;
    this.#egress = egress;
  }

  /**
   * Sends a message to the client. Only the leader sends; on the other members nothing happens, so a service calls it in the same way everywhere. Nothing has
   * to be tried again: messages wait while the client is slow. If too many wait, the client has fallen behind for good, and its session is closed.
   *
   * Call it in any callback. What is sent outside of the log, as in `doBackgroundWork`, is not sent again by the next leader.
   *
   * @param message strings are sent as UTF-8. `offset` and `length` choose a range of bytes.
   */
  send(message: MessageBytes | MessageParts, offset?: number, length?: number): void {
    this.#egress.send(message, offset, length);
  }

  /**
   * As `send`, but `write` puts the `length` bytes of the message in place. This is the reference's `tryClaim`, and it never has to be tried again.
   * `write` is called once on every member. The message is copied only if it has to wait, or is longer than a frame.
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
