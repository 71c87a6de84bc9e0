// SPDX-License-Identifier: Apache-2.0
/** Queries the recorded position of a recording. While the archive returns -1, it retries with exponential backoff. */

import { NULL_VALUE } from '@aeron/client/low-level';
import { Backoff } from '@aeron/core/internal';
import type { ArchiveRequest } from './archive-request.ts';
import type { ArchiveSession } from './archive-session.ts';

export class RecordedPosition {
  /** The latest recorded position that the archive returned. -1 until it has returned one. */
  position = NULL_VALUE;
  readonly #session: ArchiveSession;
  readonly #recordingId: number;
  #request: ArchiveRequest | undefined;
  readonly #backoffNs = new Backoff(16_000_000, 500_000_000);
  #nextRequestNs = 0;

  constructor(session: ArchiveSession, recordingId: number) {
    this.#session = session;
    this.#recordingId = recordingId;
  }

  /** Checks the pending request, or sends a new one after the backoff. @returns whether `position` was updated. */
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
      this.#nextRequestNs = nowNs + this.#backoffNs.next();
      return false;
    }
    this.#backoffNs.reset();
    this.position = relevantId;
    return true;
  }

  close(): void {
    if (this.#request !== undefined) {
      this.#session.abandon(this.#request);
    }
  }
}
