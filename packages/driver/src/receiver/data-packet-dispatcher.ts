// SPDX-License-Identifier: Apache-2.0
/**
 * Dispatches the packets of a receive channel endpoint to the images of its streams, and creates new images: a data
 * packet of an unknown session triggers a SETUP request, and a SETUP triggers a request to the conductor for an image.
 * Any host can send packets, so the number of tracked sessions is bounded. Runs in the receiver. A packet of an active
 * session allocates nothing.
 *
 * @hot
 */
import {
  DATA_HEADER_END_OF_STREAM_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  DATA_HEADER_STREAM_ID_OFFSET,
  RTT_MEASUREMENT_FLAGS_OFFSET,
  RTT_MEASUREMENT_REPLY_FLAG,
  RTT_MEASUREMENT_SESSION_ID_OFFSET,
  RTT_MEASUREMENT_STREAM_ID_OFFSET,
  type SetupFlyweight,
} from '@aeron/codecs/internal';
import { AeronError, type CycleTime, Queue, withFields } from '@aeron/core/internal';
import type { ReceivedDatagram } from './received-datagram.ts';
import { type DispatchedImage, SESSION_ACTIONS } from './session-states.ts';
import { StreamInterest } from './stream-interest.ts';

/** How long to wait for a requested SETUP frame before requesting it again. */
const PENDING_SETUP_TIMEOUT_NS = 1_000_000_000;
/** Limits concurrent image creations per stream and peer. Further SETUPs are ignored; senders resend them. */
export const MAX_IMAGE_CREATIONS_PER_PEER = 128;
/**
 * The maximum number of concurrent image creations for all peers together. It is higher than the limit per peer, so
 * that one peer can't starve the others.
 */
const MAX_IMAGE_CREATIONS_TOTAL = 2 * MAX_IMAGE_CREATIONS_PER_PEER;

/** Minimum interval between two "exceeded session limit" errors for a stream, in case of a flood of SETUP frames. */
const SESSION_LIMIT_ERROR_INTERVAL_NS = 10_000_000;

export type Image = DispatchedImage<ReceivedDatagram>;

/** The actions that the dispatcher needs from its endpoint. */
export interface DispatcherDependencies {
  readonly now: CycleTime;
  /** Counts an unknown session against its source's quota. @returns false if that source started too many sessions. */
  admitSession(datagram: ReceivedDatagram): boolean;
  /** Requests a SETUP from the source of the datagram. */
  elicitSetup(datagram: ReceivedDatagram, streamId: number, sessionId: number): void;
  /** Requests an image from the conductor. @returns false if the queue to the conductor is full. */
  createImage(datagram: ReceivedDatagram, setup: SetupFlyweight): boolean;
  /** Sends the reply to a publication's request for a round-trip measurement. */
  replyToRttMeasurement(datagram: ReceivedDatagram, wireLength: number): void;
}

interface PendingSetup {
  readonly streamId: number;
  readonly sessionId: number;
  readonly deadlineNs: number;
}

/** @source aeron-driver/DataPacketDispatcher */
export class DataPacketDispatcher {
  readonly #dependencies: DispatcherDependencies;
  readonly #streamSessionLimit: number;
  readonly #interests: Map<number, StreamInterest<Image>>;
  /** Sessions that await a SETUP, oldest first. An entry is ignored if its session's state or deadline has changed. */
  readonly #pendingSetups = new Queue<PendingSetup>();

  /** @param streamSessionLimit maximum number of images per stream. */
  constructor(dependencies: DispatcherDependencies, streamSessionLimit: number) {
    this.#dependencies = dependencies;
    this.#streamSessionLimit = streamSessionLimit;
    this.#interests = new Map();
  }

  /** Whether there is a subscription to any stream. */
  get hasInterest(): boolean {
    return this.#interests.size > 0;
  }

  /**
   * Whether at least one subscribed stream has no image.
   *
   * @cold
   */
  get hasStreamWithoutImage(): boolean {
    for (const { activeCount } of this.#interests.values()) {
      if (activeCount === 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Registers a subscription to a stream. @param sessionId undefined for all sessions of the stream.
   * @cold
   */
  addInterest(streamId: number, sessionId: number | undefined): void {
    let interest = this.#interests.get(streamId);
    if (interest === undefined) {
      interest = new StreamInterest();
      this.#interests.set(streamId, interest);
    }
    interest.add(sessionId);
  }

  /**
   * Unregisters a subscription, and deactivates the images that no other subscription wants.
   *
   * @throws AeronError if there was no interest in the stream.
   * @cold
   */
  removeInterest(streamId: number, sessionId: number | undefined): void {
    const interest = this.#interests.get(streamId);
    if (interest === undefined) {
      throw new AeronError(
        'AERON',
        withFields`no subscription for stream: streamId=${streamId} sessionId=${sessionId}`,
      );
    }
    for (const image of interest.remove(sessionId)) {
      image.deactivate();
    }
    if (interest.isEmpty) {
      this.#interests.delete(streamId);
    }
  }

  /**
   * Starts to dispatch packets to the image.
   *
   * @returns false if no subscription wants the image's session any more.
   * @cold
   */
  addImage(image: Image): boolean {
    const { streamId, sessionId } = image;
    const interest = this.#interests.get(streamId);
    if (interest === undefined || !interest.isWanted(sessionId)) {
      return false;
    }
    const replaced = interest.sessions.get(sessionId)?.image;
    const session = interest.enter(sessionId, 'ACTIVE');
    if (session !== undefined) {
      session.image = image;
    }
    replaced?.deactivate();
    return true;
  }

  /**
   * Stops dispatching packets to the image. If the image's stream has not ended, packets of that session are ignored
   * until the conductor ends the cool-down.
   *
   * @cold
   */
  removeImage(image: Image): void {
    const { streamId, sessionId } = image;
    const interest = this.#interests.get(streamId);
    if (interest?.sessions.get(sessionId)?.image === image) {
      if (image.isEndOfStream) {
        interest.removeSession(sessionId);
      } else {
        interest.enter(sessionId, 'ON_COOL_DOWN');
      }
    }
    image.deactivate();
  }

  /** Returns the identity of the peer that sent the SETUP, if the session's image is still being created. */
  setupSenderOf(streamId: number, sessionId: number): string | undefined {
    const session = this.#interests.get(streamId)?.sessions.get(sessionId);
    return session?.state === 'INIT_IN_PROGRESS' ? session.identity : undefined;
  }

  /** Called when the conductor ends a cool-down or could not create a requested image. */
  removeSession(streamId: number, sessionId: number, state: 'ON_COOL_DOWN' | 'INIT_IN_PROGRESS'): void {
    const interest = this.#interests.get(streamId);
    if (interest !== undefined && interest.sessions.get(sessionId)?.state === state) {
      interest.removeSession(sessionId);
    }
  }

  /** Handles a datagram whose first frame is data or padding. */
  onData(datagram: ReceivedDatagram): void {
    const { buffer, offset } = datagram;
    const interest = this.#interests.get(buffer.view.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET, true));
    if (interest === undefined) {
      return;
    }
    const sessionId = buffer.view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true);
    const session = interest.sessions.get(sessionId);
    if (session?.image !== undefined) {
      session.image.insertPacket(datagram);
    } else if (SESSION_ACTIONS[session?.state ?? 'UNKNOWN'].data === 'elicit') {
      this.#onUnknownSessionData(interest, datagram, sessionId);
    }
  }

  /** Inserts consecutive datagrams as one packet. @returns false if the caller must pass each one separately. */
  onBatch(datagram: ReceivedDatagram): boolean {
    const { buffer, offset } = datagram;
    const interest = this.#interests.get(buffer.view.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET, true));
    const image = interest?.sessions.get(buffer.view.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET, true))?.image;
    if (image === undefined || !image.canInsertAsOnePacket(datagram)) {
      return false;
    }
    image.insertPacket(datagram, true);
    return true;
  }

  /**
   * Handles a SETUP. @throws AeronError INSUFFICIENT_CAPACITY if the stream has reached its session limit. As in Java
   * Aeron, it throws even if the session already has an image.
   * @cold
   */
  onSetup(datagram: ReceivedDatagram, setup: SetupFlyweight): void {
    const { streamId, sessionId } = setup;
    const interest = this.#interests.get(streamId);
    if (interest === undefined) {
      return;
    }
    if (interest.activeCount >= this.#streamSessionLimit) {
      this.#onSessionLimit(interest, datagram, streamId);
      return;
    }
    const session = interest.sessions.get(sessionId);
    const action = SESSION_ACTIONS[session?.state ?? 'UNKNOWN'].setup;
    if (action === 'connect') {
      session?.image?.onSetup(datagram, setup);
    } else if (action === 'create') {
      this.#tryCreateImage(interest, datagram, setup);
    }
  }

  /** A request from a publication gets a reply. A reply is passed to the image of its session. */
  onRttMeasurement(datagram: ReceivedDatagram): void {
    const { buffer, offset } = datagram;
    const interest = this.#interests.get(buffer.getInt32(offset + RTT_MEASUREMENT_STREAM_ID_OFFSET));
    const image = interest?.sessions.get(buffer.getInt32(offset + RTT_MEASUREMENT_SESSION_ID_OFFSET))?.image;
    if (image === undefined) {
      return;
    }
    if ((buffer.getUint8(offset + RTT_MEASUREMENT_FLAGS_OFFSET) & RTT_MEASUREMENT_REPLY_FLAG) !== 0) {
      this.#dependencies.replyToRttMeasurement(datagram, image.wireLength);
      image.onRttRequest(datagram);
    } else {
      image.onRttMeasurement(datagram);
    }
  }

  /** Removes pending SETUPs that timed out. @returns the number removed. */
  expirePendingSetups(now: CycleTime): number {
    const pending = this.#pendingSetups;
    let count = 0;
    for (let next = pending.at(0); next !== undefined && next.deadlineNs - now.ns < 0; next = pending.at(0)) {
      pending.shift();
      const { streamId, sessionId, deadlineNs } = next;
      const interest = this.#interests.get(streamId);
      const session = interest?.sessions.get(sessionId);
      if (session?.state === 'PENDING_SETUP_FRAME' && session.deadlineNs === deadlineNs) {
        interest?.removeSession(sessionId);
        count++;
      }
    }
    return count;
  }

  /** @cold */
  #onSessionLimit(interest: StreamInterest<Image>, datagram: ReceivedDatagram, streamId: number): void {
    const nowNs = this.#dependencies.now.ns;
    if (interest.nextLimitErrorNs - nowNs <= 0) {
      interest.nextLimitErrorNs = nowNs + SESSION_LIMIT_ERROR_INTERVAL_NS;
      const { sourceAddress, sourcePort } = datagram;
      throw new AeronError(
        'INSUFFICIENT_CAPACITY',
        withFields`exceeded session limit, streamId=${streamId} sourceAddress=${`${sourceAddress}:${sourcePort}`}`,
        { category: 'WARN' },
      );
    }
  }

  /** @cold */
  #onUnknownSessionData(interest: StreamInterest<Image>, datagram: ReceivedDatagram, sessionId: number): void {
    const { buffer, offset } = datagram;
    // Do not join a stream at its end: the publication may be gone already, and the image would only time out.
    if ((buffer.getUint8(offset + DATA_HEADER_FLAGS_OFFSET) & DATA_HEADER_END_OF_STREAM_FLAG) !== 0) {
      return;
    }
    if (!interest.isWanted(sessionId)) {
      interest.enter(sessionId, 'NO_INTEREST');
    } else if (this.#dependencies.admitSession(datagram)) {
      const session = interest.enter(sessionId, 'PENDING_SETUP_FRAME');
      if (session !== undefined) {
        const streamId = buffer.getInt32(offset + DATA_HEADER_STREAM_ID_OFFSET);
        session.deadlineNs = this.#dependencies.now.ns + PENDING_SETUP_TIMEOUT_NS;
        this.#pendingSetups.push({ streamId, sessionId, deadlineNs: session.deadlineNs });
        this.#dependencies.elicitSetup(datagram, streamId, sessionId);
      }
    }
  }

  /** @cold */
  #tryCreateImage(interest: StreamInterest<Image>, datagram: ReceivedDatagram, setup: SetupFlyweight): void {
    const { sessionId } = setup;
    if (!interest.isWanted(sessionId)) {
      interest.enter(sessionId, 'NO_INTEREST');
      return;
    }
    const { activeCount, pendingImageCount } = interest;
    const isAtSessionLimit = activeCount + pendingImageCount >= this.#streamSessionLimit;
    const { identity } = datagram;
    const hasTooManyCreations =
      pendingImageCount >= MAX_IMAGE_CREATIONS_TOTAL ||
      interest.pendingImageCountOf(identity) >= MAX_IMAGE_CREATIONS_PER_PEER;
    if (isAtSessionLimit || hasTooManyCreations) {
      return;
    }
    const isAdmitted = interest.sessions.has(sessionId) || this.#dependencies.admitSession(datagram);
    if (isAdmitted && this.#dependencies.createImage(datagram, setup)) {
      interest.enter(sessionId, 'INIT_IN_PROGRESS', identity);
    }
  }
}
