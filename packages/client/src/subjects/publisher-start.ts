// SPDX-License-Identifier: Apache-2.0
/** What a new subject publisher waits for: its predecessor to close, and the running subscribers to connect. */
import { AeronError, isAeronError } from '@aeron/core';
import { delay, type MessageText, NS_PER_MS, type Platform, withFields } from '@aeron/core/internal';
import { withParameters } from '../requests/request-channels.ts';
import { ResponderTurn, TURN_CHECK_INTERVAL_MS } from '../requests/responder-turn.ts';
import type { StreamOpener } from '../requests/stream-opener.ts';
import type { Image } from '../subscription/image.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { timeoutOptionMs } from '../waiting/arguments.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import type { SubjectChannels } from './subject-channels.ts';
import type { SubjectServer } from './subject-server.ts';

/** Longer than a driver takes to forget a publisher that was killed. */
const DEFAULT_TIMEOUT_MS = 15_000;
const BIND_INTERVAL_MS = 250;
/** A running subscriber appears within this time. With keys, its driver repeats the handshake only every 500 ms. */
const JOIN_PERIOD_MS = { ipc: 250, udp: 1000 };
/** A subscriber that hangs, or a flood of them, delays the start by no more than this. */
const MAX_JOIN_MS = 3000;
/** Aeron has no error code for this. Every driver passes on the words of the operating system. */
const ADDRESS_IN_USE = /EADDRINUSE|already in use/i;

export class PublisherStart {
  readonly #aeron: StreamOpener;
  readonly #platform: Platform;
  readonly #channels: SubjectChannels;
  readonly #options: WaitOptions;
  readonly #timeoutMs: number;
  readonly #startNs: number;

  constructor(aeron: StreamOpener, platform: Platform, channels: SubjectChannels, options: WaitOptions) {
    this.#aeron = aeron;
    this.#platform = platform;
    this.#channels = channels;
    this.#options = options;
    this.#timeoutMs = timeoutOptionMs(options) ?? DEFAULT_TIMEOUT_MS;
    this.#startNs = platform.clock.nanoTime();
  }

  /** Waits for a publisher of the same driver by its counter, and for that of another driver by its ports. */
  async claimStream(resources: DisposableStack, availableImageHandler: (image: Image) => void): Promise<Subscription> {
    const aeron = this.#aeron;
    const options = this.#options;
    const { streams, isIpc, details } = this.#channels;
    const turn = resources.adopt(await ResponderTurn.draw(aeron, streams, options), (each) => each.close());
    while (!turn.hasCome) {
      await this.#retryAfter(
        TURN_CHECK_INTERVAL_MS,
        withFields`the stream has another subject publisher: ${details} timeoutMs=${this.#timeoutMs}. Close that one, or use another stream id`,
      );
    }
    if (!isIpc) {
      // This binds the second port now, so that a conflict is reported to the caller.
      const prototype = { 'control-mode': 'response', 'response-correlation-id': 'prototype' };
      const channel = withParameters(streams.responseChannel, prototype);
      const add = () => aeron.addExclusivePublication(channel, streams.responseStreamId, options);
      resources.use(await this.#bind('control', add));
    }
    const handlers = { ...options, availableImageHandler, unavailableImageHandler: null };
    const add = () => aeron.addSubscription(streams.requestChannel, streams.requestStreamId, handlers);
    const subscription = resources.use(await this.#bind('endpoint', add));
    subscription.acceptGaps(); // The server rejects a stream that has a gap, and its subscriber starts again.
    return subscription;
  }

  /** Without this wait, a short job would publish and close before any subscriber has sent its patterns. */
  async awaitSubscribers(server: SubjectServer, subscription: Subscription): Promise<void> {
    const periodMs = JOIN_PERIOD_MS[this.#channels.isIpc ? 'ipc' : 'udp'];
    const listeningNs = this.#platform.clock.nanoTime();
    const haveJoined = (): boolean =>
      this.#msSince(Math.max(listeningNs, server.lastRejectionNs)) >= periodMs &&
      !subscription.images.some((image) => server.isJoining(image));
    while (!(subscription.isClosed || haveJoined() || this.#msSince(listeningNs) >= MAX_JOIN_MS)) {
      await this.#pause(TURN_CHECK_INTERVAL_MS);
    }
  }

  async #bind<Resource>(port: 'endpoint' | 'control', add: () => Promise<Resource>): Promise<Resource> {
    const { details, address, controlAddress } = this.#channels;
    const ports = withFields`portInUse=${port} endpoint=${address} control=${controlAddress}`;
    const text = withFields`a UDP port of a subject publisher is in use: ${ports} ${details} timeoutMs=${this.#timeoutMs}. A publisher receives on its endpoint, and sends from a second port, by default the next one. Stop the process that has the port, keep the endpoints of publishers two ports apart, or add control=host:port to the channel on both sides`;
    for (;;) {
      try {
        return await add();
      } catch (error) {
        if (!(isAeronError(error, 'REGISTRATION') && ADDRESS_IN_USE.test(error.message))) {
          throw error;
        }
        await this.#retryAfter(BIND_INTERVAL_MS, text, error);
      }
    }
  }

  /** @throws AeronError TIMEOUT with this text, if the time is up. */
  async #retryAfter(delayMs: number, text: MessageText, cause?: unknown): Promise<void> {
    if (this.#msSince(this.#startNs) >= this.#timeoutMs) {
      throw new AeronError('TIMEOUT', text, { cause });
    }
    await this.#pause(delayMs);
  }

  async #pause(delayMs: number): Promise<void> {
    await delay(this.#platform.scheduler, delayMs, this.#options.signal);
    this.#options.signal?.throwIfAborted();
  }

  #msSince(timeNs: number): number {
    return (this.#platform.clock.nanoTime() - timeNs) / NS_PER_MS;
  }
}
