// SPDX-License-Identifier: Apache-2.0
/**
 * The log buffers that this client has mapped. Each is mapped once, however many publications or images use it. After
 * its last use a log stays mapped until its linger deadline, because the application may still be polling it, or may
 * hold a `BufferClaim` in it.
 */

import { LogBuffers, SharedReservation } from '@aeron/codecs/internal';
import { AeronError, type AeronErrorCode, isAeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import type { ClientConfig } from './client-options.ts';

export class LogBuffersRegistry {
  readonly #config: ClientConfig;
  readonly #clientId: number;
  readonly #logs = new Map<number, LogBuffers>();
  #lingeringLogs: LogBuffers[] = [];

  constructor(config: ClientConfig, clientId: number) {
    this.#config = config;
    this.#clientId = clientId;
  }

  /**
   * Maps a log, or reuses its mapping, and passes it to `createResource`, which creates the publication or image. If
   * `createResource` throws, the log is released here, because nothing else would release it.
   *
   * @param id registration id of the publication that created the log, or correlation id of the image.
   * @throws AeronError when the file can't be mapped or is invalid.
   */
  acquire<User>(id: number, path: string, channel: string, createResource: (log: LogBuffers) => User): User {
    const log = this.#logs.get(id) ?? this.#map(id, path, channel);
    log.referenceCount++;
    try {
      return createResource(log);
    } catch (error) {
      this.release(id, log, this.#config.platform.clock.nanoTime());
      throw error;
    }
  }

  /** Releases one reference to a log. After the last one, the log is unmapped at `deadlineNs`. */
  release(id: number, log: LogBuffers, deadlineNs: number): void {
    log.referenceCount--;
    if (log.referenceCount === 0) {
      this.#logs.delete(id);
      log.lingerDeadlineNs = deadlineNs;
      this.#lingeringLogs.push(log);
    }
  }

  /** Unmaps the logs whose linger deadline has passed, and returns their number. */
  unmapExpired(nowNs: number): number {
    const expired = this.#lingeringLogs.filter((log) => nowNs > log.lingerDeadlineNs);
    if (expired.length > 0) {
      this.#lingeringLogs = this.#lingeringLogs.filter((log) => nowNs <= log.lingerDeadlineNs);
      for (const log of expired) {
        log.close();
      }
    }
    return expired.length;
  }

  #map(id: number, path: string, channel: string): LogBuffers {
    const { platform, settings } = this.#config;
    try {
      const log = LogBuffers.map(platform.mapper, path);
      // Skip a log whose memory is only partly reserved: touching its unreserved pages could crash the process.
      if (settings.preTouchMappedMemory && !new SharedReservation(log.metadata).isLimiting) {
        log.preTouch();
      }
      this.#logs.set(id, log);
      return log;
    } catch (error) {
      const code: AeronErrorCode = isAeronError(error) ? error.code : 'MAPPING';
      const clientDetails = withFields`clientId=${this.#clientId} clientName=${settings.clientName}`;
      const reason = error instanceof Error ? error.message : String(error);
      const details = withFields`${clientDetails} registrationId=${id} channel=${channel} path=${path}`;
      throw new AeronError(code, withFields`failed to map log buffer: ${details}: ${reason}`, { cause: error });
    }
  }
}
