// SPDX-License-Identifier: Apache-2.0
/**
 * Remembers which publication this client last added to each recording. A position identifies a message only together
 * with its publication: after a crash, another publication may resume the recording at an earlier position, and write
 * other data. So a position is confirmed only if its publication is still the last one recorded.
 */
import type { Publication } from '@aeron/client';
import { AeronError } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import type { Confirmation } from './await-recorded.ts';
import type { RecordedPublication } from './recorded-publication.ts';

/** The number of recordings whose publications are remembered. */
const MAX_COUNT = 1000;

/** Options of a wait for a position. */
export interface PositionWaitOptions extends ArchiveWaitOptions {
  /**
   * The publication that returned the position. By default it is the last publication that this client added to the
   * recording. If this client has added none, the wait is for the data that the recording has at that position when the
   * wait begins, or else for the next data that is recorded there.
   */
  readonly publication?: Pick<Publication, 'sessionId'> | undefined;
}

export class OwnPublications {
  readonly #client: ArchiveAccess;
  /** Keyed by recording id. */
  readonly #last = new Map<
    number,
    { readonly publication: Publication; readonly session: ArchiveSession | undefined }
  >();

  constructor(client: ArchiveAccess) {
    this.#client = client;
  }

  add(added: RecordedPublication): RecordedPublication {
    this.#last.set(added.recording.recordingId, { publication: added.publication, session: this.#client.session });
    for (const [recordingId, { publication }] of this.#last.size > MAX_COUNT ? this.#last : []) {
      if (publication.isClosed && this.#last.size > MAX_COUNT) {
        this.#last.delete(recordingId);
      }
    }
    return added;
  }

  /**
   * Lists the recordings to which this control session has added a publication, each with that publication and its end
   * position.
   */
  ends(): { readonly recordingId: number; readonly publication: Publication; readonly position: number }[] {
    return [...this.#last]
      .filter(([, { publication, session }]) => session === this.#client.session && !publication.isRevokeRequested)
      .map(([recordingId, { publication }]) => ({
        recordingId,
        publication,
        position: publication.isClosed ? publication.closedPosition : publication.position,
      }));
  }

  /** @returns the confirmed position. @throws AeronError ARCHIVE if another publication has continued the recording. */
  async checked(
    recordingId: number,
    answer: Promise<number | Confirmation>,
    options: PositionWaitOptions,
  ): Promise<number> {
    const { publication = this.#last.get(recordingId)?.publication } = options;
    const confirmed = await answer;
    const reported = typeof confirmed === 'number' ? undefined : confirmed.sessionId;
    if (publication !== undefined && reported !== undefined) {
      this.#checkIsLast(recordingId, publication, reported);
    } else if (publication !== undefined && !this.#isUninterrupted(recordingId, publication)) {
      this.#checkIsLast(recordingId, publication, (await this.#client.listRecording(recordingId, options))?.sessionId);
    }
    return typeof confirmed === 'number' ? confirmed : confirmed.position;
  }

  #checkIsLast(recordingId: number, publication: Pick<Publication, 'sessionId'>, sessionId: number | undefined): void {
    if (sessionId !== publication.sessionId) {
      const details = `recordingId=${recordingId} sessionId=${sessionId} expected=${publication.sessionId}`;
      throw new AeronError(
        'ARCHIVE',
        `another publication has continued the recording, so the position may hold other data: ${details}`,
      );
    }
  }

  /**
   * Whether a publication is known to have been recorded without interruption. The check looks at the publication's
   * connection, because a publication loses its connection when its recording fails.
   */
  #isUninterrupted(recordingId: number, publication: PositionWaitOptions['publication']): boolean {
    const last = this.#last.get(recordingId);
    return (
      last !== undefined &&
      last.publication === publication &&
      last.session === this.#client.session &&
      (last.publication.isConnected || last.publication.isClosed)
    );
  }
}
