// SPDX-License-Identifier: Apache-2.0
/**
 * Connects to an archive step by step: each `poll` does what can be done without waiting.
 *
 * ```text
 *   add streams → await connection → connect request ─┬──────────────────────────→ response → archive id → done
 *                                                     └→ challenge ⇄ its response ─┘
 * ```
 */
import { type Aeron, NULL_VALUE, type Subscription } from '@aeron/client';
import { RETRY_SOON } from '@aeron/client/internal';
import { AeronError, NS_PER_MS } from '@aeron/core/internal';
import type { ArchiveClientConfig } from '../config/archive-client-options.ts';
import { ArchiveProxy } from '../control/archive-proxy.ts';
import type { ArchiveRequest } from '../control/archive-request.ts';
import { ArchiveSession } from '../control/archive-session.ts';
import { neededVersion } from '../control/older-archives.ts';
import { CONNECT_STEPS, type ConnectStep } from './connect-steps.ts';
import { ControlStreams } from './control-streams.ts';
import { Handshake } from './handshake.ts';

/** Opens a control session in steps that never block. Call `poll` until it returns the session. */
export class AsyncConnect {
  readonly #aeron: Aeron;
  readonly #config: ArchiveClientConfig;
  readonly #streams: ControlStreams;
  #deadlineNs: number;
  /** Each step counts as progress once, however often the archive sends a challenge. */
  readonly #reachedSteps = new Set<ConnectStep>(['ADD_STREAMS']);
  #handshake: Handshake | undefined;
  #session: ArchiveSession | undefined;
  #archiveId: ArchiveRequest | undefined;
  #isDone = false;

  constructor(aeron: Aeron, config: ArchiveClientConfig) {
    this.#aeron = aeron;
    this.#config = config;
    this.#deadlineNs = config.platform.clock.nanoTime() + config.settings.messageTimeoutNs;
    this.#streams = new ControlStreams(aeron, config);
  }

  /** The current step. */
  get step(): ConnectStep {
    if (this.#session !== undefined) {
      return this.#isDone ? 'DONE' : 'AWAIT_ARCHIVE_ID_RESPONSE';
    }
    return this.#handshake?.step ?? 'ADD_STREAMS';
  }

  /**
   * @internal The time at which `poll` has work that no wake-up announces. Connections and responses cause wake-ups.
   */
  get nextPollNs(): number {
    const nextNs = this.#session?.nextPollNs ?? Number.POSITIVE_INFINITY;
    return this.step.startsWith('AWAIT_') ? Math.min(nextNs, this.#deadlineNs) : RETRY_SOON;
  }

  /**
   * One step.
   *
   * @returns the session once it is open; undefined until then.
   * @throws ArchiveError if the archive refuses; RegistrationError if the media driver does; AeronError TIMEOUT if one
   * step takes longer than the message timeout. Everything is closed then.
   */
  poll(): ArchiveSession | undefined {
    try {
      this.#work();
      const nowNs = this.#config.platform.clock.nanoTime();
      if (!this.#reachedSteps.has(this.step)) {
        this.#reachedSteps.add(this.step);
        this.#deadlineNs = nowNs + this.#config.settings.messageTimeoutNs;
      }
      if (!this.#isDone && nowNs >= this.#deadlineNs) {
        throw this.#timeoutError();
      }
    } catch (error) {
      this.close();
      throw error;
    }
    return this.#isDone ? this.#session : undefined;
  }

  /** Gives up. An open session stays open. */
  close(): void {
    if (!this.#isDone) {
      this.#session?.close();
      this.#streams.close();
    }
  }

  #work(): void {
    if (this.#archiveId !== undefined) {
      this.#session?.poll();
      this.#takeArchiveId(this.#archiveId);
      return;
    }
    this.#streams.poll();
    const { publication, subscription } = this.#streams;
    if (publication !== undefined && subscription !== undefined) {
      this.#handshake ??= new Handshake(this.#config, new ArchiveProxy(publication), subscription);
      if (this.#handshake.poll(() => this.#aeron.nextCorrelationId())) {
        this.#openSession(this.#handshake, subscription);
      }
    }
  }

  /** The first request makes the archive regard the session as active. */
  #openSession({ proxy, archiveVersion }: Handshake, subscription: Subscription): void {
    this.#session = new ArchiveSession(this.#aeron, this.#config, { proxy, subscription });
    this.#session.archiveVersion = archiveVersion;
    if (archiveVersion >= neededVersion('ArchiveIdRequest', {})) {
      this.#archiveId = this.#session.request('ArchiveIdRequest', {});
    } else {
      proxy.offer('KeepAliveRequest', { correlationId: NULL_VALUE });
      this.#isDone = true;
    }
  }

  #takeArchiveId({ isDone, error, relevantIdExact }: ArchiveRequest): void {
    if (error !== undefined) {
      throw error;
    }
    if (isDone && this.#session !== undefined) {
      this.#session.archiveId = relevantIdExact;
      this.#isDone = true;
    }
  }

  #timeoutError(): AeronError {
    const { settings, channels } = this.#config;
    const { step } = this;
    const facts =
      `step=${step} messageTimeoutMs=${settings.messageTimeoutNs / NS_PER_MS} ` +
      `controlRequestChannel=${channels.request} controlRequestStreamId=${settings.controlRequestStreamId} ` +
      `controlResponseChannel=${channels.response} controlResponseStreamId=${settings.controlResponseStreamId}`;
    return new AeronError('TIMEOUT', `no connection to the archive: ${CONNECT_STEPS[step]}: ${facts}`);
  }
}
