// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the recorded publications of a client from going on without their recordings.
 *
 * It also remembers which publication this client last added to each recording. A position identifies a message
 * only together with its publication: after a crash, another publication may resume the recording at an earlier
 * position, and write other data. So a position is confirmed only if its publication is still the last one recorded.
 */
import type { ExclusivePublication, Publication } from '@aeron/client';
import { MAX_POSITION } from '@aeron/codecs/internal';
import {
  AeronError,
  bytesOf,
  checkArgument,
  checkOptions,
  Expect,
  isAeronError,
  type OptionKinds,
  type Size,
  WAIT_OPTIONS,
  waitOptionsOf,
  withFields,
} from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import type { Confirmation, Stage } from './await-recorded.ts';
import { type AddedPublication, notRecorded, type RecordedPublication } from './recorded-publication.ts';
import type { RecordedWaits } from './recorded-waits.ts';
import { type PositionWait, ResumingPublication } from './resuming-publication.ts';
import type { RecordingEnd } from './start-recording.ts';

/** The number of recordings whose publications are remembered. */
const MAX_COUNT = 1000;
const DEFAULT_MAX_UNCONFIRMED_BYTES = 64 * 1024 * 1024;

/** The options that make a recorded publication a {@link ResumingPublication}. */
export interface ResumeOptions {
  /** Continues the recording after a restart of the archive or the media driver, and sends again what was lost. */
  readonly resume: true;
  /** Offers are back-pressured while this much of the stream is unconfirmed, and so kept in memory. Default 64 MiB. */
  readonly maxUnconfirmedBytes?: Size | undefined;
}

/** Options of a wait for a position. */
export interface PositionWaitOptions extends ArchiveWaitOptions {
  /**
   * The publication that returned the position. By default it is the last publication that this client added to the
   * recording. If this client has added none, the wait is for the data that the recording has at that position when the
   * wait begins, or else for the next data that is recorded there.
   */
  readonly publication?: Pick<Publication, 'sessionId'> | undefined;
}

export const RESUME_OPTIONS: OptionKinds<ArchiveWaitOptions & ResumeOptions> = {
  ...WAIT_OPTIONS,
  resume: Expect.boolean,
  maxUnconfirmedBytes: Expect.size(1),
};
const POSITION_WAIT_OPTIONS = { ...WAIT_OPTIONS, publication: Expect.object('a publication', 'sessionId') };
const POSITION = Expect.integer(0, MAX_POSITION);

/** @throws AeronError INVALID_ARGUMENT. A negative result of `offer` is no position, and would count as recorded. */
export function checkPositionWait(recordingId: number, position: number, options: PositionWaitOptions): void {
  checkArgument('recordingId', recordingId, Expect.safeInteger);
  checkArgument('position', position, POSITION);
  checkOptions('options', options, POSITION_WAIT_OPTIONS);
}

interface Entry {
  readonly publication: Publication;
  readonly session: ArchiveSession | undefined;
  /** The highest position that a wait has confirmed. */
  confirmedPosition: number;
  /** Whether the client has seen the end of the recording, and so has reported any loss. */
  hasEnded: boolean;
}

/** The highest position of a publication without `resume` that the archive has confirmed as durable. */
interface Durable {
  readonly position: number;
  /** The number of truncations that the archive had counted then. */
  readonly cutCount: number | undefined;
  readonly recordingId: number;
  readonly sessionId: number;
}

/** A publication without `resume`, whose messages a closing client waits for. */
export interface WatchedPublication {
  readonly recordingId: number;
  readonly publication: Publication;
  /** Whether each of its messages is confirmed, or was reported as lost. */
  isSettled(): boolean;
}

export class OwnPublications {
  readonly #client: ArchiveAccess;
  readonly #waits: RecordedWaits;
  /** Keyed by recording id. A recording is in at most one of the two maps. */
  readonly #last = new Map<number, Entry>();
  readonly #resuming = new Map<number, ResumingPublication>();
  readonly #durable = new WeakMap<object, Durable>();

  constructor(client: ArchiveAccess, waits: RecordedWaits) {
    this.#client = client;
    this.#waits = waits;
  }

  /** @param open adds the publication, once the options have been checked. */
  async add(
    { resume, maxUnconfirmedBytes: given }: Partial<ResumeOptions>,
    open: () => Promise<AddedPublication>,
  ): Promise<RecordedPublication<ExclusivePublication | ResumingPublication>> {
    const maxUnconfirmedBytes = bytesOf('maxUnconfirmedBytes', given) ?? DEFAULT_MAX_UNCONFIRMED_BYTES;
    const added = await open();
    const { publication, recording } = added;
    const { recordingId } = recording;
    makeRoom(this.#last, recordingId, (entry) => entry.publication.isClosed);
    makeRoom(this.#resuming, recordingId, ({ hasEnded }) => hasEnded);
    if (resume) {
      const wait: PositionWait = (stage, position, options) => this.#checked(stage, recordingId, position, options);
      const resuming = new ResumingPublication(this.#client, added, maxUnconfirmedBytes, wait);
      this.#resuming.set(recordingId, resuming);
      return { publication: resuming, recording };
    }
    const entry = {
      publication,
      session: this.#client.session,
      confirmedPosition: recording.position,
      hasEnded: false,
    };
    this.#last.set(recordingId, entry);
    void added.ended.then((end) => this.#onEnded(recordingId, entry, end));
    return { publication, recording };
  }

  /** The resuming publications that are open, or still have unconfirmed messages. */
  get resuming(): ResumingPublication[] {
    return [...this.#resuming.values()].filter(({ hasEnded }) => !hasEnded);
  }

  /** Closes the publications, because nobody would notice the end of their recordings any more. */
  close(): void {
    for (const { publication } of this.#last.values()) {
      publication.close();
    }
  }

  /** The publications without `resume` whose recordings have not been seen to end. */
  get watched(): WatchedPublication[] {
    return [...this.#last]
      .filter(([, { publication, hasEnded }]) => !hasEnded && !publication.isRevokeRequested)
      .map(([recordingId, entry]) => ({
        recordingId,
        publication: entry.publication,
        isSettled: () => entry.hasEnded || entry.confirmedPosition >= endOf(entry.publication),
      }));
  }

  /** @returns the confirmed position. @throws AeronError ARCHIVE if another publication has continued the recording. */
  wait(stage: Stage, recordingId: number, position: number, options: PositionWaitOptions): Promise<number> {
    const publication = options.publication ?? this.#resuming.get(recordingId);
    return publication instanceof ResumingPublication && publication.recordingId === recordingId
      ? publication.awaitPosition(stage, position, options)
      : this.#checked(stage, recordingId, position, options);
  }

  #onEnded(recordingId: number, entry: Entry, end: RecordingEnd): void {
    const { publication, confirmedPosition } = entry;
    const { stopPosition = confirmedPosition, cause } = end;
    const error = notRecorded(recordingId, stopPosition, endOf(publication), cause);
    entry.hasEnded = true;
    publication.fail(error);
    if (stopPosition < endOf(publication) && !publication.isRevokeRequested) {
      this.#client.config.errorHandler(error);
    }
  }

  async #checked(stage: Stage, recordingId: number, position: number, options: PositionWaitOptions): Promise<number> {
    const last = this.#last.get(recordingId);
    const { publication = last?.publication } = options;
    const durable = publication && this.#durable.get(publication);
    if (durable?.recordingId === recordingId && position <= durable.position) {
      return await this.#confirmAgain(durable, position, options);
    }
    const confirmed = await this.#waits.wait(stage, recordingId, position, waitOptionsOf(options));
    const reported = typeof confirmed === 'number' ? undefined : confirmed.sessionId;
    if (publication !== undefined && reported !== undefined) {
      this.#checkIsLast(recordingId, publication, reported);
    } else if (publication !== undefined && !this.#isUninterrupted(recordingId, publication)) {
      this.#checkIsLast(
        recordingId,
        publication,
        (await this.#client.listRecording(recordingId, waitOptionsOf(options)))?.sessionId,
      );
    }
    const confirmedPosition = typeof confirmed === 'number' ? confirmed : confirmed.position;
    if (last !== undefined && last.publication === publication) {
      last.confirmedPosition = Math.max(last.confirmedPosition, confirmedPosition);
    }
    if (stage === 'durable' && typeof confirmed !== 'number' && last && last.publication === publication) {
      const { sessionId } = last.publication;
      const highest = Math.max(confirmedPosition, this.#durable.get(last.publication)?.position ?? 0);
      this.#durable.set(last.publication, { recordingId, sessionId, position: highest, cutCount: confirmed.cutCount });
    }
    return confirmedPosition;
  }

  /**
   * Repeats the confirmation of a durable position. Neither an outage nor a later publication takes it back. The
   * archive is asked only whether it has truncated or lost the data.
   */
  async #confirmAgain(durable: Durable, position: number, options: PositionWaitOptions): Promise<number> {
    options.signal?.throwIfAborted();
    if (this.#client.session === undefined) {
      return durable.position;
    }
    try {
      const answer = await this.#waits.wait('durable', durable.recordingId, position, waitOptionsOf(options));
      const { cutCount, sessionId } = answer as Confirmation;
      if (cutCount !== 0 && cutCount !== durable.cutCount) {
        this.#checkIsLast(durable.recordingId, durable, sessionId);
      }
    } catch (error) {
      if (!isAeronError(error, 'ARCHIVE_DISCONNECTED') && !isAeronError(error, 'TIMEOUT')) {
        throw error;
      }
    }
    return durable.position;
  }

  #checkIsLast(recordingId: number, publication: Pick<Publication, 'sessionId'>, sessionId: number | undefined): void {
    if (sessionId !== publication.sessionId) {
      const details = withFields`recordingId=${recordingId} sessionId=${sessionId} expected=${publication.sessionId}`;
      throw new AeronError(
        'ARCHIVE',
        withFields`another publication has continued the recording, so the position may hold other data: ${details}`,
      );
    }
  }

  /** Whether a publication is known to have been recorded without interruption. */
  #isUninterrupted(recordingId: number, publication: Pick<Publication, 'sessionId'>): boolean {
    const resuming = this.#resuming.get(recordingId);
    if (resuming !== undefined) {
      return resuming.isConnected && resuming.sessionId === publication.sessionId;
    }
    const last = this.#last.get(recordingId);
    return (
      last?.publication === publication &&
      last.session === this.#client.session &&
      last.publication.failure === undefined &&
      (last.publication.isConnected || last.publication.isClosed)
    );
  }
}

function endOf(publication: Publication): number {
  return publication.isClosed ? publication.closedPosition : publication.position;
}

/** Forgets the entry of a recording, and the oldest finished entries beyond `MAX_COUNT`. */
function makeRoom<Value>(
  entries: Map<number, Value>,
  recordingId: number,
  isFinished: (value: Value) => boolean,
): void {
  entries.delete(recordingId);
  for (const [id, value] of entries) {
    if (entries.size < MAX_COUNT) {
      return;
    }
    if (isFinished(value)) {
      entries.delete(id);
    }
  }
}
