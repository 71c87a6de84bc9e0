// SPDX-License-Identifier: Apache-2.0
/**
 * Closes a client's recorded publications when their recordings end.
 *
 * It also remembers which publication this client last added to each recording. A position identifies a message only
 * together with its publication: after a crash, another publication may resume the recording at an earlier position,
 * and write other data. So a position is acknowledged only if its publication is still the last one recorded.
 */
import type { ExclusivePublication, Publication } from '@aeron/client';
import { MAX_POSITION } from '@aeron/codecs/internal';
import {
  AeronError,
  checkArgument,
  checkOptions,
  Expect,
  isAeronError,
  type OptionKinds,
  pickWaitOptions,
  type Size,
  toByteCount,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import type { PositionWait } from './ack-requests.ts';
import type { DurabilityLevel, PositionAck } from './await-recorded.ts';
import {
  type AddedPublication,
  finalPosition,
  notRecordedError,
  type RecordedPublication,
} from './recorded-publication.ts';
import type { RecordedWaits } from './recorded-waits.ts';
import { RecoveringPublication } from './recovering-publication.ts';
import type { RecordingEnd } from './start-recording.ts';
import { type UnwaitedPublication, UnwaitedRecording, type UnwaitedRecordingOptions } from './unwaited-recording.ts';

/** The maximum number of recordings for which the last publication is remembered. Only finished ones are evicted. */
const MAX_TRACKED_RECORDINGS = 1000;
const DEFAULT_MAX_UNACKED_BYTES = 64 * 1024 * 1024;

/** The options that make a recorded publication a {@link RecoveringPublication}. */
export interface AutoRecoverOptions {
  /** Continues the recording after a restart of the archive or the media driver, and resends what was lost. */
  readonly autoRecover: true;
  /** Unacknowledged bytes are retained in memory. At this limit, offers are back-pressured. Default 64 MiB. */
  readonly maxUnackedBytes?: Size | undefined;
}

/** Options of a wait for a position. */
export interface PositionWaitOptions extends ArchiveWaitOptions {
  /**
   * The publication that returned the position. By default it is the last publication that this client added to the
   * recording. If this client has added none, the wait accepts any publication's data: either what is already recorded
   * at that position, or what is recorded there next.
   */
  readonly publication?: Pick<Publication, 'sessionId'> | undefined;
}

export const AUTO_RECOVER_OPTIONS: OptionKinds<ArchiveWaitOptions & AutoRecoverOptions> = {
  ...WAIT_OPTIONS,
  autoRecover: Expect.boolean,
  maxUnackedBytes: Expect.size(1),
};
const POSITION_WAIT_OPTIONS = { ...WAIT_OPTIONS, publication: Expect.object('a publication', 'sessionId') };
const EXPECT_POSITION = Expect.integer(0, MAX_POSITION);

/** Validates a wait's arguments. Rejects a negative `offer` result, which would otherwise count as already recorded. */
export function checkPositionWait(recordingId: number, position: number, options: PositionWaitOptions): void {
  checkArgument('recordingId', recordingId, Expect.safeInteger);
  checkArgument('position', position, EXPECT_POSITION);
  checkOptions('options', options, POSITION_WAIT_OPTIONS);
}

interface PublicationEntry {
  readonly publication: Publication;
  readonly session: ArchiveSession | undefined;
  /** The highest position that the archive has acknowledged in response to a wait. */
  ackedPosition: number;
  /** Whether the client was notified that the recording ended. If so, it has already reported any lost messages. */
  hasEnded: boolean;
}

/** The highest position of a publication without `autoRecover` that the archive acknowledged as durable. */
interface DurableEntry {
  readonly position: number;
  /** The archive's truncation count at the time of that acknowledgement. */
  readonly truncationCount: number | undefined;
  readonly recordingId: number;
  readonly sessionId: number;
}

/** A publication without `autoRecover`. On close, the client waits until this publication's messages are recorded. */
export interface WatchedPublication {
  readonly recordingId: number;
  readonly publication: Publication;
  /** Whether each of its messages is acknowledged, or was reported as lost. */
  isSettled(): boolean;
}

export class RecordedPublications {
  readonly #client: ArchiveAccess;
  readonly #waits: RecordedWaits;
  /** Both maps are keyed by recording id. A recording is in at most one of them. */
  readonly #lastPublicationEntries = new Map<number, PublicationEntry>();
  readonly #recoveringPublications = new Map<number, RecoveringPublication>();
  readonly #durableEntries = new WeakMap<object, DurableEntry>();

  constructor(client: ArchiveAccess, waits: RecordedWaits) {
    this.#client = client;
    this.#waits = waits;
  }

  /** @param openPublication adds the publication, once the options have been checked. */
  async add(
    { autoRecover, maxUnackedBytes: maxUnacked }: Partial<AutoRecoverOptions>,
    openPublication: () => Promise<AddedPublication>,
  ): Promise<RecordedPublication<ExclusivePublication | RecoveringPublication>> {
    const maxUnackedBytes = toByteCount('maxUnackedBytes', maxUnacked) ?? DEFAULT_MAX_UNACKED_BYTES;
    const added = await openPublication();
    const { publication, recording } = added;
    const { recordingId } = recording;
    if (autoRecover) {
      this.#evict(recordingId);
      const wait: PositionWait = (durability, position, options) =>
        this.#waitAndVerify(durability, recordingId, position, options);
      const recovering = new RecoveringPublication(this.#client, added, maxUnackedBytes, wait);
      this.#recoveringPublications.set(recordingId, recovering);
      return { publication: recovering, recording };
    }
    const entry = this.#addEntry(added);
    void added.ended.then((end) => this.#onEnded(recordingId, entry, end));
    return { publication, recording };
  }

  /** Adds a publication with `waitForArchive: false`. */
  addUnwaited(
    channel: string,
    streamId: number,
    options: ArchiveWaitOptions & UnwaitedRecordingOptions,
  ): Promise<UnwaitedPublication> {
    return UnwaitedRecording.add(this.#client, channel, streamId, options, (added) => {
      const entry = this.#addEntry(added);
      void added.ended.then(() => {
        entry.hasEnded = true;
      });
      return entry;
    });
  }

  #addEntry({ publication, recording }: AddedPublication): PublicationEntry {
    const entry = { publication, session: this.#client.session, ackedPosition: recording.position, hasEnded: false };
    this.#evict(recording.recordingId);
    this.#lastPublicationEntries.set(recording.recordingId, entry);
    return entry;
  }

  #evict(recordingId: number): void {
    evictEntries(this.#lastPublicationEntries, recordingId, (entry) => entry.publication.isClosed || entry.hasEnded);
    evictEntries(this.#recoveringPublications, recordingId, ({ hasEnded }) => hasEnded);
  }

  /** The recovering publications that are open, or still have unacknowledged messages. */
  get recovering(): RecoveringPublication[] {
    return [...this.#recoveringPublications.values()].filter(({ hasEnded }) => !hasEnded);
  }

  /** Closes the publications, because the closing client can no longer monitor their recordings. */
  close(): void {
    for (const { publication } of this.#lastPublicationEntries.values()) {
      publication.close();
    }
  }

  /** The publications without `autoRecover` whose recordings are still active, as far as this client knows. */
  get watched(): WatchedPublication[] {
    return [...this.#lastPublicationEntries]
      .filter(([, { publication, hasEnded }]) => !hasEnded && !publication.isRevokeRequested)
      .map(([recordingId, entry]) => ({
        recordingId,
        publication: entry.publication,
        isSettled: () => entry.hasEnded || entry.ackedPosition >= finalPosition(entry.publication),
      }));
  }

  /** @returns the acknowledged position. @throws AeronError ARCHIVE if another publication continued the recording. */
  wait(
    durability: DurabilityLevel,
    recordingId: number,
    position: number,
    options: PositionWaitOptions,
  ): Promise<number> {
    const publication = options.publication ?? this.#recoveringPublications.get(recordingId);
    return publication instanceof RecoveringPublication && publication.recordingId === recordingId
      ? publication.awaitPosition(durability, position, options)
      : this.#waitAndVerify(durability, recordingId, position, options);
  }

  #onEnded(recordingId: number, entry: PublicationEntry, end: RecordingEnd): void {
    const { publication, ackedPosition } = entry;
    const { stopPosition = ackedPosition, cause } = end;
    const error = notRecordedError(recordingId, stopPosition, finalPosition(publication), cause);
    entry.hasEnded = true;
    publication.fail(error);
    if (stopPosition < finalPosition(publication) && !publication.isRevokeRequested) {
      this.#client.config.errorHandler(error);
    }
  }

  async #waitAndVerify(
    durability: DurabilityLevel,
    recordingId: number,
    position: number,
    options: PositionWaitOptions,
  ): Promise<number> {
    const lastEntry = this.#lastPublicationEntries.get(recordingId);
    const { publication = lastEntry?.publication } = options;
    const durableEntry = publication && this.#durableEntries.get(publication);
    if (durableEntry?.recordingId === recordingId && position <= durableEntry.position) {
      return await this.#recheckDurable(durableEntry, position, options);
    }
    const ack = await this.#waits.wait(durability, recordingId, position, pickWaitOptions(options));
    const ackSessionId = typeof ack === 'number' ? undefined : ack.sessionId;
    if (publication !== undefined && ackSessionId !== undefined) {
      this.#checkIsLastPublication(recordingId, publication, ackSessionId);
    } else if (publication !== undefined && !this.#isUninterrupted(recordingId, publication)) {
      this.#checkIsLastPublication(
        recordingId,
        publication,
        (await this.#client.listRecording(recordingId, pickWaitOptions(options)))?.sessionId,
      );
    }
    const ackedPosition = typeof ack === 'number' ? ack : ack.position;
    if (lastEntry !== undefined && lastEntry.publication === publication) {
      lastEntry.ackedPosition = Math.max(lastEntry.ackedPosition, ackedPosition);
    }
    if (durability === 'durable' && typeof ack !== 'number' && lastEntry && lastEntry.publication === publication) {
      const { sessionId } = lastEntry.publication;
      const highestDurablePosition = Math.max(
        ackedPosition,
        this.#durableEntries.get(lastEntry.publication)?.position ?? 0,
      );
      const durable = {
        recordingId,
        sessionId,
        position: highestDurablePosition,
        truncationCount: ack.truncationCount,
      };
      this.#durableEntries.set(lastEntry.publication, durable);
    }
    return ackedPosition;
  }

  /**
   * Rechecks a position that was acknowledged as durable. The check fails only after a truncation or data loss, not
   * because the archive is unreachable.
   */
  async #recheckDurable(durableEntry: DurableEntry, position: number, options: PositionWaitOptions): Promise<number> {
    options.signal?.throwIfAborted();
    if (this.#client.session === undefined) {
      return durableEntry.position;
    }
    try {
      const response = await this.#waits.wait('durable', durableEntry.recordingId, position, pickWaitOptions(options));
      const { truncationCount, sessionId } = response as PositionAck;
      if (truncationCount !== 0 && truncationCount !== durableEntry.truncationCount) {
        this.#checkIsLastPublication(durableEntry.recordingId, durableEntry, sessionId);
      }
    } catch (error) {
      if (!isAeronError(error, 'ARCHIVE_DISCONNECTED') && !isAeronError(error, 'TIMEOUT')) {
        throw error;
      }
    }
    return durableEntry.position;
  }

  #checkIsLastPublication(
    recordingId: number,
    publication: Pick<Publication, 'sessionId'>,
    sessionId: number | undefined,
  ): void {
    if (sessionId !== publication.sessionId) {
      const details = withFields`recordingId=${recordingId} sessionId=${sessionId} expected=${publication.sessionId}`;
      throw new AeronError(
        'ARCHIVE',
        withFields`another publication extended the recording, so the message at the requested position may not be the one that this publication sent: ${details}`,
      );
    }
  }

  /** Whether a publication is known to have been recorded without interruption. */
  #isUninterrupted(recordingId: number, publication: Pick<Publication, 'sessionId'>): boolean {
    const recovering = this.#recoveringPublications.get(recordingId);
    if (recovering !== undefined) {
      return recovering.isConnected && recovering.sessionId === publication.sessionId;
    }
    const lastEntry = this.#lastPublicationEntries.get(recordingId);
    return (
      lastEntry?.publication === publication &&
      lastEntry.session === this.#client.session &&
      lastEntry.publication.failure === undefined &&
      (lastEntry.publication.isConnected || lastEntry.publication.isClosed)
    );
  }
}

/** Removes the entry for `recordingId`. If the map is full, also evicts the oldest finished entries. */
function evictEntries<Value>(
  entries: Map<number, Value>,
  recordingId: number,
  isFinished: (value: Value) => boolean,
): void {
  entries.delete(recordingId);
  for (const [id, value] of entries) {
    if (entries.size < MAX_TRACKED_RECORDINGS) {
      return;
    }
    if (isFinished(value)) {
      entries.delete(id);
    }
  }
}
