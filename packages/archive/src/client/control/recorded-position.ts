// SPDX-License-Identifier: Apache-2.0
/** Queries the position of a recording, with exponential backoff while the archive reports none. */

import { NULL_VALUE } from '@aeron/client/low-level';
import { Backoff } from '@aeron/core/internal';
import type { ArchiveRequest } from './archive-request.ts';
import type { ArchiveSession } from './archive-session.ts';

export class RecordedPosition {
  /** The archive's last response; -1 before the first one. */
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

  /** Sends a request when due, or checks its response. @returns whether `position` was updated. */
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
