// SPDX-License-Identifier: Apache-2.0
/**
 * Asks an archive for the position of a recording. While the archive reports no position, the request is retried with
 * exponential backoff.
 */
import { NULL_VALUE } from '@aeron/client/low-level';
import type { ArchiveRequest } from './archive-request.ts';
import type { ArchiveSession } from './archive-session.ts';

const INITIAL_BACKOFF_NS = 8_000_000;
const MAX_BACKOFF_NS = 500_000_000;

export class RecordedPosition {
  /** The archive's last response; -1 before the first one. */
  position = NULL_VALUE;
  readonly #session: ArchiveSession;
  readonly #recordingId: number;
  #request: ArchiveRequest | undefined;
  #backoffNs = INITIAL_BACKOFF_NS;
  #nextRequestNs = 0;

  constructor(session: ArchiveSession, recordingId: number) {
    this.#session = session;
    this.#recordingId = recordingId;
  }

  /**
   * Sends the next request when it is due, or checks whether the pending request has a response.
   *
   * @returns whether `position` is new.
   * @throws the error of the request.
   */
  poll(nowNs: number): boolean {
    if (this.#request === undefined) {
      if (nowNs >= this.#nextRequestNs) {
        this.#request = this.#session.request('MaxRecordedPositionRequest', { recordingId: this.#recordingId });
      }
      return false;
    }
    const { isDone, error, relevantId } = this.#request;
    if (!isDone) {
      return false;
    }
    this.#request = undefined;
    if (error !== undefined) {
      throw error;
    }
    if (relevantId === NULL_VALUE) {
      this.#backoffNs = Math.min(2 * this.#backoffNs, MAX_BACKOFF_NS);
      this.#nextRequestNs = nowNs + this.#backoffNs;
      return false;
    }
    this.#backoffNs = INITIAL_BACKOFF_NS;
    this.position = relevantId;
    return true;
  }

  close(): void {
    if (this.#request !== undefined) {
      this.#session.abandon(this.#request);
    }
  }
}
