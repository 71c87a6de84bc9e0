// SPDX-License-Identifier: Apache-2.0
/**
 * Starts the handshakes of one socket. A channel specifies an address, but not the peer's key. So the initiator sends
 * one initiation for each key that the peer might have, the most likely key first. The peer recognises initiations
 * addressed to other keys by their mac1, and drops them.
 *
 * An unresponsive peer may just be slow, and new initiations would add to its work. So a retry resends the earlier
 * initiations, and a response to any of them is accepted.
 */
import { withFields } from '@aeron/core/internal';
import { hasMac, putMac, readCookie } from './handshake-macs.ts';
import type { OwnKey, PeerKey } from './keyring.ts';
import {
  HANDSHAKE_TIMEOUT_MS,
  INITIATION_REUSE_MS,
  MAX_INITIATIONS_PER_TICK,
  NO_RESPONSE_REPORT_MS,
  RETRY_MAX_MS,
  RETRY_MIN_MS,
  SERVER_NO_RESPONSE_REPORT_MS,
  UNVERIFIED_RETRY_MAX_MS,
  UNVERIFIED_RETRY_MIN_MS,
} from './limits.ts';
import { type Link, socketAddress } from './link.ts';
import type { LinkTable } from './link-table.ts';
import { type Initiation, initiate } from './noise.ts';
import { prologueOf } from './secure-socket-dependencies.ts';
import {
  canonicalHost,
  concatBytes,
  decodeResponsePayload,
  encodeInitiationPayload,
  getInt32,
  HEADER_LENGTH,
  header,
  INITIATION_MAC1_OFFSET,
  INITIATION_MAC2_OFFSET,
  Kind,
  MAC_LENGTH,
  RESPONSE_MAC1_OFFSET,
} from './wire.ts';

/** Once a peer's key is known, only every n-th handshake attempt also tries the other trusted keys. */
const TRY_ALL_KEYS_EVERY_N = 3;
/** The most responses and cookies examined for one initiation. It bounds the work that forged replies can cause. */
const MAX_REPLIES_PER_INITIATION = 8;

interface PendingInitiation {
  readonly link: Link;
  readonly own: OwnKey;
  readonly peer: PeerKey;
  readonly noise: Initiation;
  readonly datagram: Uint8Array;
  readonly sentMs: number;
  replyCount: number;
}

export class HandshakeInitiator {
  /** The in-flight handshake initiations, by the index that each one carries. */
  readonly pending = new Map<number, PendingInitiation>();
  readonly #table: LinkTable;

  constructor(table: LinkTable) {
    this.#table = table;
  }

  onTick(nowMs: number): void {
    for (const [index, { sentMs }] of this.pending) {
      if (nowMs - sentMs >= HANDSHAKE_TIMEOUT_MS) {
        this.pending.delete(index);
      }
    }
    for (const link of this.#table.links.values()) {
      this.advance(link);
    }
  }

  /** Sends the link's next handshake initiations, if it needs a handshake and its backoff has elapsed. */
  advance(link: Link): void {
    const { keyring, nowMs, keyGuessBucket: guesses } = this.#table.dependencies;
    const { ownKey } = keyring;
    if (ownKey === undefined || nowMs < link.nextAttemptMs || !link.needsHandshake(nowMs, ownKey)) {
      return;
    }
    let isFirstCandidate = link.candidateKeys.length === 0;
    if (isFirstCandidate) {
      this.#startAttempt(link, nowMs);
    }
    for (let i = 0; i < MAX_INITIATIONS_PER_TICK; i++, isFirstCandidate = false) {
      const peer = link.candidateKeys.at(-1);
      // Rate limit the guessing of client keys for an address whose key is unknown. There can be thousands of client
      // keys, and trying them must not delay handshakes with cluster members.
      if (peer === undefined || (peer.role === 'client' && !isFirstCandidate && !guesses.take(nowMs))) {
        break;
      }
      link.candidateKeys.pop();
      this.#initiate(link, ownKey, peer);
    }
    const [minMs, maxMs] = this.#isUnverified(link)
      ? [UNVERIFIED_RETRY_MIN_MS, UNVERIFIED_RETRY_MAX_MS]
      : [RETRY_MIN_MS, RETRY_MAX_MS];
    const backoffMs = Math.min(maxMs, minMs * 2 ** (link.attemptCount - 1));
    link.nextAttemptMs = nowMs + (link.candidateKeys.length > 0 ? 1 : backoffMs);
  }

  onResponse(datagram: Uint8Array, address: string, port: number): void {
    const table = this.#table;
    const { dependencies } = table;
    const pending = this.#pendingFor(datagram);
    if (pending === undefined) {
      return;
    }
    const { link, own: ownKey, peer, noise } = pending;
    const response = hasMac(dependencies.crypto, ownKey.peer.macKey, datagram, RESPONSE_MAC1_OFFSET)
      ? noise.readResponse(datagram.subarray(HEADER_LENGTH, RESPONSE_MAC1_OFFSET))
      : undefined;
    if (response === undefined) {
      dependencies.counters.forged.increment();
      return;
    }
    for (const [index, each] of this.pending) {
      if (each.link === link) {
        this.pending.delete(index);
      }
    }
    const reply = decodeResponsePayload(response.payload);
    const hosts = [link.host, canonicalHost(address)];
    const rejection = dependencies.keyring.rejection(peer, table.policy, hosts, reply.sendsForClients);
    if (rejection !== undefined) {
      dependencies.reject('SECURITY_REJECTED', withFields`${rejection}: key=${peer} address=${address}`);
      return;
    }
    const info = {
      index: getInt32(datagram, 0),
      remoteIndex: reply.index,
      own: ownKey,
      peer,
      peerSendsForClients: reply.sendsForClients,
      isInitiator: true,
      address: socketAddress(address, port),
      renews: link,
      createdMs: dependencies.nowMs,
    };
    table.establish(table.addSession(info, response.keys));
  }

  onCookie(datagram: Uint8Array): void {
    const { crypto, counters } = this.#table.dependencies;
    const pending = this.#pendingFor(datagram);
    if (pending === undefined) {
      return;
    }
    const cookie = readCookie(crypto, pending.peer, pending.datagram, datagram);
    if (cookie === undefined) {
      counters.forged.increment();
      return;
    }
    pending.link.cookie = cookie;
    this.#send(pending);
  }

  #pendingFor(reply: Uint8Array): PendingInitiation | undefined {
    const pending = this.pending.get(getInt32(reply, 0));
    if (pending === undefined || pending.link.isClosed || ++pending.replyCount > MAX_REPLIES_PER_INITIATION) {
      this.#table.dependencies.counters.sessionless.increment();
      return undefined;
    }
    return pending;
  }

  #candidates({ host }: Link): PeerKey[] {
    const { dependencies, policy } = this.#table;
    return dependencies.keyring.candidateKeys(policy, host);
  }

  /**
   * Whether a client supplied the link's address, and has not yet proved with its key that it is at that address. The
   * address may then belong to a third party.
   */
  #isUnverified(link: Link): boolean {
    const { dependencies, policy } = this.#table;
    if (policy.keyName === undefined || link.lastPeer !== undefined) {
      return false;
    }
    const hintedKeyId = dependencies.sharedKeys.keyHintFor(link.host);
    return !this.#candidates(link).some(({ id }) => id === hintedKeyId);
  }

  #startAttempt(link: Link, nowMs: number): void {
    const { dependencies, policy } = this.#table;
    const { lastPeer, name } = link;
    if (link.attemptCount++ === 0) {
      link.firstAttemptMs = nowMs;
    }
    const candidateKeys = this.#candidates(link);
    const hintedKeyId = dependencies.sharedKeys.keyHintFor(link.host);
    const rank = (peer: PeerKey): number =>
      peer === lastPeer ? 3 : peer.id === hintedKeyId ? 2 : Number(peer.role === 'member');
    const isPeerKeyKnown = lastPeer !== undefined && candidateKeys.includes(lastPeer);
    // Once the peer's key is known, only outbound links also try other keys. On an inbound link, the peer starts a new
    // handshake automatically if its key changes.
    const triesAllKeys = link.isOutbound && link.attemptCount % TRY_ALL_KEYS_EVERY_N === 0;
    link.candidateKeys = isPeerKeyKnown && !triesAllKeys ? [lastPeer] : candidateKeys.sort((a, b) => rank(a) - rank(b));
    // A handshake without a response is reported, because it may mean that the keys are misconfigured. The exception is
    // a peer whose key is known to work, such as a client that requested replies. Such a peer has probably just exited.
    const hasVerifiedKeys = lastPeer !== undefined || policy.keyName !== undefined;
    const shouldReport = !hasVerifiedKeys && !link.hasReportedNoResponse && !link.mayBeUnreachable;
    const limitMs = dependencies.keyring.isServer ? SERVER_NO_RESPONSE_REPORT_MS : NO_RESPONSE_REPORT_MS;
    if (shouldReport && nowMs - link.firstAttemptMs >= limitMs) {
      link.hasReportedNoResponse = true;
      dependencies.onNoResponse(name);
    }
  }

  #initiate(link: Link, ownKey: OwnKey, peer: PeerKey): void {
    const table = this.#table;
    const { dependencies } = table;
    const previousInitiation = this.pending.get(link.initiations.get(peer) ?? 0);
    const canResend =
      previousInitiation?.link === link &&
      previousInitiation.own === ownKey &&
      previousInitiation.replyCount < MAX_REPLIES_PER_INITIATION;
    if (canResend && dependencies.nowMs - previousInitiation.sentMs < INITIATION_REUSE_MS) {
      this.#send(previousInitiation);
      return;
    }
    const index = table.newSessionIndex(this.pending);
    const start = header(Kind.INITIATION, index);
    const payload = encodeInitiationPayload({
      timestamp: dependencies.nextTimestamp(),
      previousIndex: link.current?.info.remoteIndex ?? 0,
      sendsForClients: table.sendsForClients(peer),
      targetHost: canonicalHost(link.name.address),
      targetPort: link.name.port,
    });
    const noise = initiate(
      dependencies.crypto,
      ownKey.pair,
      peer.publicKey,
      prologueOf(start, ownKey.cluster),
      payload,
    );
    if (noise === undefined) {
      dependencies.reportDrop(
        'SECURITY_REJECTED',
        withFields`the peer's line in the peers file has no usable key: key=${peer}`,
      );
      return;
    }
    const datagram = concatBytes(start, noise.message, new Uint8Array(2 * MAC_LENGTH));
    putMac(dependencies.crypto, peer.macKey, datagram, INITIATION_MAC1_OFFSET);
    const pending = { link, own: ownKey, peer, noise, datagram, sentMs: dependencies.nowMs, replyCount: 0 };
    this.pending.set(index, pending);
    link.initiations.set(peer, index);
    this.#send(pending);
  }

  #send({ link, datagram }: PendingInitiation): void {
    if (link.cookie !== undefined) {
      putMac(this.#table.dependencies.crypto, link.cookie, datagram, INITIATION_MAC2_OFFSET);
    }
    this.#table.send(datagram, datagram.length, link.handshakeAddress, link.mayBeUnreachable);
  }
}
