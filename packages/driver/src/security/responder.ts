// SPDX-License-Identifier: Apache-2.0
/**
 * Responds to the handshake initiations that arrive at one socket. The cheapest checks come first. An initiation that
 * fails a check gets no response.
 */

import { fingerprintOf } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { hasMac, putMac } from './handshake-macs.ts';
import type { HandshakeInitiator } from './initiator.ts';
import type { OwnKey } from './keyring.ts';
import { MAX_RESPONSES_PER_INITIATION, MAX_SESSIONS_PER_KEY } from './limits.ts';
import { type Link, type SecureSession, type SessionInfo, socketAddress } from './link.ts';
import type { LinkTable } from './link-table.ts';
import { type ReceivedInitiation, readInitiation } from './noise.ts';
import { prologueOf } from './secure-socket-dependencies.ts';
import {
  canonicalHost,
  concatBytes,
  decodeInitiationPayload,
  encodeResponsePayload,
  formatHost,
  getInt32,
  HEADER_LENGTH,
  header,
  INITIATION_MAC1_OFFSET,
  INITIATION_MAC2_OFFSET,
  type InitiationPayload,
  Kind,
  MAC_LENGTH,
  RESPONSE_MAC1_OFFSET,
  WILDCARD_HOST_PATTERN,
} from './wire.ts';

/** A handshake response that was sent, but whose session has not received any data yet. */
interface SentResponse {
  /** The initiation that was responded to, without its mac2, which changes when the initiator gets a cookie. */
  readonly initiation: Uint8Array;
  readonly response: Uint8Array;
  readonly session: SecureSession;
  count: number;
}

export class HandshakeResponder {
  /** The sent responses, keyed by the initiator's session index. */
  readonly #sentResponses = new Map<number, SentResponse>();
  readonly #table: LinkTable;
  readonly #initiator: HandshakeInitiator;

  constructor(table: LinkTable, initiator: HandshakeInitiator) {
    this.#table = table;
    this.#initiator = initiator;
  }

  onInitiation(datagram: Uint8Array, address: string, port: number): void {
    const { dependencies } = this.#table;
    const { ownKey: own } = dependencies.keyring;
    if (
      own === undefined ||
      this.#resendIfDuplicate(datagram, address, port) ||
      !this.#passesPreChecks(datagram, own, address, port)
    ) {
      return;
    }
    const prologue = prologueOf(datagram.subarray(0, HEADER_LENGTH), own.cluster);
    const message = datagram.subarray(HEADER_LENGTH, INITIATION_MAC1_OFFSET);
    const initiation = readInitiation(dependencies.crypto, own.pair, prologue, message);
    if (initiation === undefined) {
      dependencies.guard.onFailedHandshake();
      dependencies.counters.forged.increment();
      return;
    }
    const peer = dependencies.keyring.find(initiation.remoteKey);
    if (peer === undefined) {
      dependencies.guard.onFailedHandshake();
      dependencies.reject(
        'SECURITY_UNKNOWN_KEY',
        withFields`key=${fingerprintOf(dependencies.crypto, initiation.remoteKey)} address=${address}`,
      );
      return;
    }
    const origin = { own, peer, remoteIndex: getInt32(datagram, 0), address: socketAddress(address, port) };
    this.#respond(initiation, origin, Uint8Array.from(datagram.subarray(0, INITIATION_MAC2_OFFSET)));
  }

  onTick(): void {
    for (const [index, { session }] of this.#sentResponses) {
      if (!this.#isUnconfirmed(session)) {
        this.#sentResponses.delete(index);
      }
    }
  }

  /**
   * If the initiation is a duplicate, sends the response again, since the response may have been lost.
   * @returns whether the initiation was a duplicate.
   */
  #resendIfDuplicate(datagram: Uint8Array, address: string, port: number): boolean {
    const sent = this.#sentResponses.get(getInt32(datagram, 0));
    if (sent === undefined || sent.count >= MAX_RESPONSES_PER_INITIATION || !this.#isUnconfirmed(sent.session)) {
      return false;
    }
    const origin = sent.session.info.address;
    const isDuplicate =
      origin.address === address && origin.port === port && sent.initiation.every((byte, i) => byte === datagram[i]);
    if (isDuplicate) {
      const { dropReporter, nowMs } = this.#table.dependencies;
      dropReporter.recordInitiation(address, port, true, nowMs);
      sent.count++;
      this.#table.send(sent.response, sent.response.length, origin);
    }
    return isDuplicate;
  }

  #isUnconfirmed(session: SecureSession): boolean {
    return session.link === undefined && this.#table.sessions.get(session.info.index) === session;
  }

  #passesPreChecks(datagram: Uint8Array, own: OwnKey, address: string, port: number): boolean {
    const { crypto, counters, dropReporter, guard, nowMs } = this.#table.dependencies;
    if (this.#initiator.pending.has(getInt32(datagram, 0))) {
      counters.replayed.increment(); // this socket's own initiation was sent back to it
      return false;
    }
    const limitClass = guard.limitClassOf(address, this.#table.peerPorts.has(port));
    if (!guard.mayVerifyMac1(limitClass, address, port, nowMs)) {
      counters.throttled.increment();
      return false;
    }
    const isForOwnKey = hasMac(crypto, own.peer.macKey, datagram, INITIATION_MAC1_OFFSET);
    dropReporter.recordInitiation(address, port, isForOwnKey, nowMs);
    if (!isForOwnKey) {
      counters.otherKey.increment();
      return false;
    }
    const decision = guard.admit(datagram, limitClass, address, port, nowMs);
    if (decision === 'send-cookie' && guard.maySendCookie(limitClass, address, port, nowMs)) {
      const reply = guard.cookieReply(own.peer, datagram, address, port, nowMs);
      this.#table.send(reply, reply.length, socketAddress(address, port));
    }
    if (decision !== 'read') {
      counters.throttled.increment();
    }
    return decision === 'read';
  }

  #respond(initiation: ReceivedInitiation, origin: InitiationOrigin, bytes: Uint8Array): void {
    const table = this.#table;
    const { dependencies } = table;
    const { peer, address, remoteIndex } = origin;
    const payload = decodeInitiationPayload(initiation.payload);
    const renews = this.#findLinkToRenew(payload, origin);
    if (!this.#isAcceptable(payload, origin, renews)) {
      return;
    }
    const index = table.newSessionIndex(this.#initiator.pending);
    const response = initiation.respond(encodeResponsePayload({ index, sendsForClients: table.sendsForClients(peer) }));
    if (response === undefined) {
      dependencies.counters.forged.increment();
      return;
    }
    const { sendsForClients: peerSendsForClients, timestamp } = payload;
    const createdMs = dependencies.nowMs;
    const info = { ...origin, index, peerSendsForClients, isInitiator: false, timestamp, renews, createdMs };
    const session = table.addSession(info, response.keys);
    const datagram = concatBytes(header(Kind.RESPONSE, remoteIndex), response.message, new Uint8Array(MAC_LENGTH));
    putMac(dependencies.crypto, peer.macKey, datagram, RESPONSE_MAC1_OFFSET);
    table.send(datagram, datagram.length, address);
    this.#sentResponses.set(remoteIndex, { initiation: bytes, response: datagram, session, count: 1 });
  }

  #isAcceptable(
    payload: InitiationPayload,
    { own, peer, address }: InitiationOrigin,
    renews: Link | undefined,
  ): boolean {
    const { dependencies, policy } = this.#table;
    const peerFields = withFields`key=${peer} address=${address.address}`;
    const source = canonicalHost(address.address);
    const rejection =
      peer.sessionCount >= MAX_SESSIONS_PER_KEY
        ? `the peer's key already has ${MAX_SESSIONS_PER_KEY} sessions, which is the maximum`
        : dependencies.keyring.rejection(peer, policy, [renews?.host ?? source, source], payload.sendsForClients);
    if (rejection !== undefined) {
      dependencies.reject(
        'SECURITY_REJECTED',
        withFields`${rejection}: ${peerFields} localPort=${this.#table.socket.localAddress?.port}`,
      );
      return false;
    }
    if (renews === undefined && !this.#isAddressedToThisSocket(payload, own) && !this.#allowsPublishedPort(own, peer)) {
      dependencies.reject(
        'SECURITY_MISDIRECTED',
        withFields`sentTo=${formatHost(payload.targetHost)} port=${payload.targetPort} ${peerFields}`,
      );
      return false;
    }
    const isTimestampAccepted = peer.timestamps.accept(payload.timestamp, dependencies.nowMs);
    if (!isTimestampAccepted) {
      dependencies.counters.replayed.increment();
    }
    return isTimestampAccepted;
  }

  /**
   * Returns the link whose session an initiation renews, if any. A session's index is not secret, so an initiation that
   * names the index proves nothing. The initiation must also come from the same key as that session, or from the link's
   * address. The second case allows a peer to change its key.
   */
  #findLinkToRenew({ previousIndex }: InitiationPayload, { peer, address }: InitiationOrigin): Link | undefined {
    const previous = this.#table.sessions.get(previousIndex);
    const link = previous?.link;
    const isFromLinkAddress = link?.address.address === address.address && link.address.port === address.port;
    return previous?.info.peer === peer || isFromLinkAddress ? link : undefined;
  }

  /**
   * Whether to accept a client's handshake that names another destination than this socket. The handshake may have
   * come through a published container port. A relay attack looks the same, so the handshake is accepted only if the
   * keys are bound to a named cluster. See ADR 276.
   */
  #allowsPublishedPort(own: OwnKey, { role }: InitiationOrigin['peer']): boolean {
    const { isPublishedToClients } = this.#table.dependencies;
    return isPublishedToClients && role === 'client' && own.cluster !== '' && own.peer.hosts.length === 0;
  }

  /**
   * Whether the initiation was addressed to this socket. Without this check, an attacker on the network could redirect
   * the initiator to a different member than the one it addressed, without having any key.
   */
  #isAddressedToThisSocket({ targetHost, targetPort }: InitiationPayload, own: OwnKey): boolean {
    const { socket, dependencies } = this.#table;
    const bound = socket.localAddress;
    if (
      bound === undefined ||
      (targetPort !== bound.port && !dependencies.publishedPorts.includes(`${targetPort}:${bound.port}`))
    ) {
      return false;
    }
    const boundHost = canonicalHost(bound.address);
    // Accept a target address that the peers file lists for this driver's key, even if the socket is bound to a
    // different address, because NAT may be involved. This applies to loopback addresses too, because containers
    // publish their UDP ports on the host's loopback address.
    if (targetHost === boundHost || own.peer.hosts.includes(targetHost)) {
      return true;
    }
    return (
      WILDCARD_HOST_PATTERN.test(targetHost) ||
      (WILDCARD_HOST_PATTERN.test(boundHost) && dependencies.isLocalHost(targetHost))
    );
  }
}

type InitiationOrigin = Pick<SessionInfo, 'own' | 'peer' | 'remoteIndex' | 'address'>;
