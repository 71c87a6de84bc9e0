// SPDX-License-Identifier: Apache-2.0
/**
 * A datagram socket that encrypts everything it sends, and delivers only what a trusted peer has encrypted. While there
 * is no session, datagrams may be dropped, and Aeron retransmits them as after any packet loss. Nothing is ever sent or
 * delivered without security.
 *
 * @hot
 */
import {
  type DatagramHandler,
  type DatagramSocket,
  FORMATS,
  type SocketAddress,
  withFields,
} from '@aeron/core/internal';
import { HandshakeInitiator } from './initiator.ts';
import type { PeerKey } from './keyring.ts';
import { MAX_STAGED_DATAGRAMS, REJECT_AFTER_DATAGRAMS } from './limits.ts';
import { type Link, NEVER, type SecureSession, socketAddress } from './link.ts';
import type { LinkTable } from './link-table.ts';
import { HandshakeResponder } from './responder.ts';
import type { SecureSocketDependencies } from './secure-socket-dependencies.ts';
import {
  COOKIE_REPLY_LENGTH,
  COUNTER_OFFSET,
  DATA_OFFSET,
  datagramKindOf,
  getInt32,
  HEADER_LENGTH,
  isInitiation,
  Kind,
  MARK_OFFSET,
  RESPONSE_LENGTH,
  SECURITY_OVERHEAD,
  versionOfInitiation,
} from './wire.ts';
import { WrappedSocket } from './wrapped-socket.ts';

/**
 * The maximum number of datagrams, such as handshakes or forgeries, that one poll may read without delivering them.
 * They do not count against the poll's limit, since each of them would otherwise displace a real datagram. The value is
 * high, because skipping a datagram costs far less than the rest of a duty cycle. With a low value, a busy thread would
 * fall behind a flood, and its receive buffer would overflow.
 */
const MAX_SKIPPED_PER_POLL = 2048;
/**
 * The maximum number of costly datagrams that one poll may skip, so that the thread's other sockets don't starve. A
 * datagram is costly if it had to be decrypted, or is longer than `MAX_CHEAP_DATAGRAM_LENGTH`.
 */
const MAX_COSTLY_SKIPPED = 64;
const MAX_CHEAP_DATAGRAM_LENGTH = 2048;

export class SecureSocket extends WrappedSocket implements DatagramSocket {
  /** The peer that sent the datagram that is being delivered. */
  sender: PeerKey | undefined = undefined;
  /** Whether the last poll stopped before the socket was empty. */
  hasBacklog = false;
  readonly #socket: DatagramSocket;
  readonly #dependencies: SecureSocketDependencies;
  readonly #table: LinkTable;
  readonly #initiator: HandshakeInitiator;
  readonly #responder: HandshakeResponder;
  /** A cache of links by address object. The cache works because callers pass the same objects repeatedly. */
  readonly #linksByTarget = new WeakMap<SocketAddress, Link>();
  #handler: DatagramHandler | undefined = undefined;
  #arrivedCount = 0;
  #deliveredCount = 0;
  #decryptedCount = 0;
  /** How many datagrams in this poll were large or had to be decrypted. This includes every delivered datagram. */
  #costlyCount = 0;
  /**
   * The number of datagrams that earlier polls skipped since the last poll that did not reach its delivery limit.
   * Callers poll again at once after reaching the limit, so this number also counts towards `MAX_SKIPPED_PER_POLL`.
   */
  #skippedInEarlierPolls = 0;

  constructor(table: LinkTable) {
    super(table.socket);
    this.#socket = table.socket;
    this.#dependencies = table.dependencies;
    this.#table = table;
    this.#initiator = new HandshakeInitiator(table);
    this.#responder = new HandshakeResponder(table, this.#initiator);
  }

  override get maxBatchSize(): number {
    return Math.min(this.#socket.maxBatchSize, this.#dependencies.encryptedLengths.length);
  }

  /** Decrypts and delivers datagrams. @returns the bytes delivered or dropped, because dropping counts as work too. */
  poll(handler: DatagramHandler, context: number, limit: number): number {
    this.#handler = handler;
    this.#arrivedCount = 0;
    this.#deliveredCount = 0;
    this.#decryptedCount = 0;
    this.#costlyCount = 0;
    let bytesReceived = 0;
    for (;;) {
      const remaining = limit - this.#deliveredCount;
      const arrivedBefore = this.#arrivedCount;
      bytesReceived += this.#socket.poll(this.#onDatagram, context, remaining);
      const isSocketDrained = this.#arrivedCount - arrivedBefore < remaining;
      const hasReachedLimit = this.#deliveredCount >= limit;
      const skippedCount = this.#skippedInEarlierPolls + this.#arrivedCount - this.#deliveredCount;
      const mustYield =
        skippedCount >= MAX_SKIPPED_PER_POLL || this.#costlyCount - this.#deliveredCount >= MAX_COSTLY_SKIPPED;
      if (isSocketDrained || hasReachedLimit || mustYield) {
        this.#skippedInEarlierPolls = hasReachedLimit ? skippedCount : 0;
        this.hasBacklog = !isSocketDrained;
        return bytesReceived - this.#decryptedCount * SECURITY_OVERHEAD;
      }
    }
  }

  send(source: Uint8Array, offset: number, length: number, target?: SocketAddress): number {
    if (this.#socket.state !== 'open') {
      return 0;
    }
    const link = this.#prepareLinkForSend(target);
    const session = link.current;
    if (session === undefined || !session.canEncrypt(1)) {
      this.#queueUntilSession(link, source, offset, length);
      return length;
    }
    const { encrypted } = this.#dependencies;
    session.encrypt(source, offset, length, encrypted, 0);
    return this.#socket.send(encrypted, 0, length + SECURITY_OVERHEAD, link.address) === 0 ? 0 : length;
  }

  sendBatch(source: Uint8Array, offset: number, lengths: Int32Array, count: number, target?: SocketAddress): number {
    if (this.#socket.state !== 'open') {
      return 0;
    }
    const link = this.#prepareLinkForSend(target);
    const session = link.current;
    if (session === undefined || !session.canEncrypt(count)) {
      this.#queueBatchUntilSession(link, source, offset, lengths, count);
      return count;
    }
    const { encrypted, encryptedLengths } = this.#dependencies;
    let sentCount = 0;
    let from = offset;
    while (sentCount < count) {
      let chunkDatagramCount = 0;
      let at = 0;
      do {
        const length = lengths[sentCount + chunkDatagramCount] as number;
        session.encrypt(source, from, length, encrypted, at);
        encryptedLengths[chunkDatagramCount++] = length + SECURITY_OVERHEAD;
        from += length;
        at += length + SECURITY_OVERHEAD;
      } while (
        sentCount + chunkDatagramCount < count &&
        chunkDatagramCount < encryptedLengths.length &&
        at + (lengths[sentCount + chunkDatagramCount] as number) + SECURITY_OVERHEAD <= encrypted.length
      );
      const accepted = this.#socket.sendBatch(encrypted, 0, encryptedLengths, chunkDatagramCount, link.address);
      sentCount += accepted;
      if (accepted < chunkDatagramCount) {
        break;
      }
    }
    return sentCount;
  }

  /** @cold */
  maxLengthTo(target: SocketAddress): number {
    const address = this.destinationOf(this.#table.connected ?? target);
    return Math.max((this.#socket.maxLengthTo?.(address) ?? 0) - SECURITY_OVERHEAD, 0);
  }

  setDontFragment(isForbidden: boolean): void {
    this.#socket.setDontFragment?.(isForbidden);
  }

  /** @cold */
  reconnect(target: SocketAddress): void {
    this.#table.close();
    this.#table.connected = target;
    this.#socket.reconnect(target);
  }

  /** @cold */
  close(): void {
    this.#table.close();
    this.#initiator.pending.clear();
    this.#socket.close();
  }

  /** Returns the key of the peer at this address, if the socket has a session with that peer. @cold */
  peerAt(address: SocketAddress): PeerKey | undefined {
    return this.#linksByTarget.get(address)?.current?.info.peer;
  }

  /**
   * Returns the name of the peer key for which a datagram to this address would be encrypted now. Returns undefined if
   * the datagram would have to wait for a handshake.
   */
  keyNameAt(address: SocketAddress): string | undefined {
    const session = this.#linkOf(address).current;
    return session?.canEncrypt(this.maxBatchSize) ? session.info.peer.name : undefined;
  }

  /** Returns the current address of the peer that is known as `address`. The two differ once the peer has moved. */
  destinationOf(address: SocketAddress): SocketAddress {
    return this.#linkOf(address).address;
  }

  /** Skips the backoff before the next handshake attempt. Use it when the peer is about to start listening. @cold */
  retryHandshakeNow(address: SocketAddress): void {
    this.#linkOf(address).nextAttemptMs = 0;
  }

  /** Stops the error log from reporting that this address can't be reached. @cold */
  suppressUnreachableWarning(address: SocketAddress): void {
    this.#linkOf(address).mayBeUnreachable = true;
  }

  /** @cold */
  onTick(hasNewKeys: boolean): void {
    const { nowMs } = this.#dependencies;
    if (hasNewKeys) {
      this.#table.onKeysChanged();
    }
    this.#table.onTick(nowMs);
    this.#initiator.onTick(nowMs);
    this.#responder.onTick();
  }

  /** Whether an initiation of this socket is waiting for a response. */
  get isHandshaking(): boolean {
    return this.#initiator.pending.size > 0;
  }

  /** Returns the link for a datagram that is about to be sent, and updates the link's activity timestamps. */
  #prepareLinkForSend(target: SocketAddress | undefined): Link {
    const link = this.#linkOf(this.#table.connected ?? target ?? throwNoTarget());
    const { nowMs } = this.#dependencies;
    link.lastUseMs = nowMs;
    link.replyOwedSinceMs = NEVER;
    if (link.awaitingReplySinceMs === NEVER) {
      link.awaitingReplySinceMs = nowMs;
    }
    return link;
  }

  #linkOf(address: SocketAddress): Link {
    const cached = this.#linksByTarget.get(address);
    return cached === undefined || cached.isClosed ? this.#lookUpAndCacheLink(address) : cached;
  }

  /** @cold */
  #lookUpAndCacheLink(address: SocketAddress): Link {
    const link = this.#table.getOrCreateLink(address, true);
    this.#linksByTarget.set(address, link);
    return link;
  }

  /** @cold */
  #queueUntilSession(link: Link, source: Uint8Array, offset: number, length: number): void {
    link.stage(source, offset, length, this.#dependencies.nowMs);
    this.#initiator.advance(link);
  }

  /**
   * Queues the first datagrams of a batch until the link has a session, and drops the rest once `MAX_STAGED_DATAGRAMS`
   * are queued. Without that limit, this link would copy every datagram of a stream that runs at full speed to other
   * destinations. @cold
   */
  #queueBatchUntilSession(link: Link, source: Uint8Array, offset: number, lengths: Int32Array, count: number): void {
    let at = offset;
    for (let i = 0; i < count && link.queuedDatagrams.length < MAX_STAGED_DATAGRAMS; i++) {
      link.stage(source, at, lengths[i] as number, this.#dependencies.nowMs);
      at += lengths[i] as number;
    }
    this.#initiator.advance(link);
  }

  readonly #onDatagram: DatagramHandler = (bytes, offset, length, address, port, context) => {
    this.#arrivedCount++;
    if (length > MAX_CHEAP_DATAGRAM_LENGTH) {
      this.#costlyCount++;
    }
    if (length < SECURITY_OVERHEAD || datagramKindOf(bytes, offset, length) !== Kind.DATA) {
      this.#onNonDataDatagram(bytes, offset, length, address, port);
      return;
    }
    const link = this.#decrypt(bytes, offset, length, address, port);
    if (link !== undefined && length > SECURITY_OVERHEAD) {
      const { nowMs, decrypted } = this.#dependencies;
      link.lastUseMs = nowMs;
      if (link.replyOwedSinceMs === NEVER) {
        link.replyOwedSinceMs = nowMs;
      }
      this.#deliveredCount++;
      this.#handler?.(decrypted, 0, length - SECURITY_OVERHEAD, link.name.address, link.name.port, context);
    }
  };

  /**
   * Decrypts a datagram into `decrypted`. Changes the session and link only if the datagram is authentic and no replay.
   * @returns the datagram's link, or undefined if the datagram was rejected or closed the session.
   */
  #decrypt(bytes: Uint8Array, offset: number, length: number, address: string, port: number): Link | undefined {
    const { counters, decrypted } = this.#dependencies;
    const session = this.#table.sessions.get(getInt32(bytes, offset));
    if (session === undefined) {
      counters.sessionless.increment();
      return undefined;
    }
    const { window } = session;
    const counter = getInt32(bytes, offset + COUNTER_OFFSET);
    const isInRange =
      counter >= 0 && counter <= REJECT_AFTER_DATAGRAMS && getInt32(bytes, offset + COUNTER_OFFSET + 4) === 0;
    if (isInRange && !window.isFresh(counter)) {
      counters.replayed.increment();
      return undefined;
    }
    if (length <= MAX_CHEAP_DATAGRAM_LENGTH) {
      this.#costlyCount++; // `#onDatagram` has already counted longer datagrams as costly
    }
    if (
      !isInRange ||
      !session.decryptor.decrypt(counter, bytes, offset + DATA_OFFSET, length - DATA_OFFSET, decrypted)
    ) {
      counters.forged.increment();
      return undefined;
    }
    if (counter === REJECT_AFTER_DATAGRAMS) {
      this.#onSessionClose(session);
      return undefined;
    }
    const isLatest = counter > window.highestCounter;
    window.accept(counter);
    this.#decryptedCount++;
    const link = session.link ?? this.#table.establish(session);
    this.sender = session.info.peer;
    link.awaitingReplySinceMs = NEVER;
    if (isLatest && session === link.current && (link.address.port !== port || link.address.address !== address)) {
      link.address = socketAddress(address, port);
    }
    return link;
  }

  /**
   * Handles the datagram with which the peer closes a session. The session stops sending but keeps receiving, because
   * earlier datagrams can still arrive. @cold
   */
  #onSessionClose(session: SecureSession): void {
    const { link } = session;
    if (session.hasEnded) {
      this.#dependencies.counters.replayed.increment();
    }
    session.hasEnded = true;
    if (link?.current === session) {
      link.current = undefined;
      link.awaitingReplySinceMs = NEVER;
    }
  }

  /** @cold */
  #onNonDataDatagram(bytes: Uint8Array, offset: number, length: number, address: string, port: number): void {
    const dependencies = this.#dependencies;
    const kind = datagramKindOf(bytes, offset, length);
    if (isInitiation(bytes, offset, length)) {
      this.#responder.onInitiation(bytes.subarray(offset, offset + length), address, port);
    } else if (kind === Kind.RESPONSE && length === RESPONSE_LENGTH) {
      this.#initiator.onResponse(bytes.subarray(offset, offset + length), address, port);
    } else if (kind === Kind.COOKIE && length === COOKIE_REPLY_LENGTH) {
      this.#initiator.onCookie(bytes.subarray(offset, offset + length));
    } else if (length >= HEADER_LENGTH && bytes[offset + MARK_OFFSET] === 0) {
      dependencies.counters.plain.increment();
      dependencies.reportDrop(
        'SECURITY_PLAINTEXT_PEER',
        withFields`address=${address} localPort=${this.localAddress?.port}`,
      );
    } else {
      dependencies.counters.forged.increment();
      const { magic, version } = FORMATS.security;
      const peerVersion = versionOfInitiation(bytes, offset, length);
      if (peerVersion > version) {
        dependencies.reportDrop(
          'SECURITY_NEWER_PEER',
          withFields`format=${magic} version=${peerVersion} supportedVersion=${version} address=${address}`,
        );
      }
    }
  }
}

function throwNoTarget(): never {
  throw new Error('an unconnected socket requires a target address');
}
