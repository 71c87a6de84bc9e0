// SPDX-License-Identifier: Apache-2.0
/**
 * Writes, reads and verifies snapshots. Only this file knows their markers. Each snapshot is a separate recording:
 *
 *     begin marker │ entries │ end marker │ body
 *
 * The entries are messages of the cluster's schema: the state of the consensus module, or the sessions of a service.
 * The body has the messages of the service, or of an extension.
 *
 * The markers' `index` is `appVersion - minReaderVersion`. Java Aeron ignores that field and writes 0, which means that
 * only the writer's version and newer ones can read the snapshot.
 *
 * @source aeron-cluster/SnapshotTaker
 */

import type { Replay } from '@aeron/archive';
import {
  canVerify,
  type RecordingCorruption,
  type StoredMessage,
  type StoredRecording,
  verifyRecording,
} from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { type ExclusivePublication, errorString, isRetryable, type MessageBytes } from '@aeron/client';
import { addPublication } from '@aeron/client/internal';
import { ChannelUri, checkMessageNotNewer, formatVersion } from '@aeron/codecs/internal';
import {
  CLUSTER_SCHEMA,
  ClusterTimeUnit,
  SnapshotMark,
  type SnapshotMarkerFields,
} from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  AtomicBuffer,
  isAeronError,
  type MessageText,
  plainText,
  type Task,
  until,
  withFields,
} from '@aeron/core/internal';
import type { SnapshotVersions } from '../config/snapshot-versions.ts';
import { type FileLists, type ListedFile, parseFileList } from '../files/service-file-list.ts';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../protocol/message-writer.ts';
import { snapshotLength } from './archive-calls.ts';
import { openRangeReplay, type RecordingRange, type ReplaySource, readReplay } from './read-recording.ts';
import { type Recording, recordPublication } from './recording.ts';

const TYPE_IDS = { module: 1, service: 2 } as const;

/** The recording id that a service acknowledges for a background snapshot. It sends `SnapshotWritten` later. */
export const WRITTEN_IN_BACKGROUND = -2;

const MIN_TERM_LENGTH = 64 * 1024;
/** A term length above this value does not make writing a snapshot any faster. */
const FULL_SPEED_TERM_LENGTH = 1024 ** 2;
/** The term length above which the maximum message length no longer grows. */
const MAX_TERM_LENGTH = 128 * 1024 ** 2;
const TERM_TO_MAX_MESSAGE_RATIO = 8;
/** An upper bound for the header and the fixed-length fields of any entry. */
const MAX_ENTRY_FIXED_LENGTH = 128;
const NOT_THE_SNAPSHOT =
  'recording.log lists a recording as a snapshot, but that recording does not contain the expected snapshot';

/** A recording that is expected to hold a snapshot of `owner`. */
export interface SnapshotLocation extends ReplaySource {
  readonly owner: keyof typeof TYPE_IDS;
}

/** The fields that the begin marker and the end marker both contain. */
export interface SnapshotLabel extends SnapshotVersions {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  /** A value of `ClusterTimeUnit`. */
  readonly timeUnit: number;
}

/** The name of a message, its fields, and the bytes that follow it. */
export type SnapshotEntry = {
  [Name in ClusterMessageName]: readonly [Name, ClusterMessageFields<Name>, Uint8Array?];
}[ClusterMessageName];

/** The length of the largest message, and the total length of all messages, in bytes. */
export interface MessageLengths {
  readonly largestLength: number;
  readonly totalLength: number;
}

export interface NewSnapshot extends Omit<SnapshotLabel, 'timeUnit'> {
  readonly owner: SnapshotLocation['owner'];
  readonly timeUnit: keyof typeof ClusterTimeUnit;
  /** -1 if the entry that requested the snapshot does not have it. */
  readonly termBaseLogPosition: number;
  readonly channel: string;
  readonly streamId: number;
  readonly entries: readonly SnapshotEntry[];
  /** The lengths of the body's messages. Undefined if they are not known before the body is written. */
  readonly bodyLengths: MessageLengths | undefined;
  readonly writeBody: (writer: SnapshotWriter) => Task<void>;
}

/** Writes a snapshot, and returns its recording id once it is fully recorded. @throws Error on any failure. */
export function* writeSnapshot(archive: ArchiveSession, snapshot: NewSnapshot): Task<number> {
  const { owner, leadershipTermId, termBaseLogPosition, logPosition, appVersion, minReaderVersion, timeUnit } =
    snapshot;
  const marker = {
    typeId: TYPE_IDS[owner],
    leadershipTermId,
    termBaseLogPosition,
    logPosition,
    index: appVersion - minReaderVersion,
    appVersion,
    timeUnit: ClusterTimeUnit[timeUnit],
  };
  const { aeron, config } = archive;
  const pendingPublication = addPublication(aeron, channelForSnapshot(snapshot), snapshot.streamId);
  try {
    const publication = yield* until('ADD_SNAPSHOT_PUBLICATION', () =>
      pendingPublication.poll(config.platform.clock.nanoTime()),
    );
    const recording = yield* recordPublication(archive, publication);
    const writer = new SnapshotWriter(publication, recording);
    yield* writer.writeEntry(['SnapshotMarker', { ...marker, mark: SnapshotMark.BEGIN }]);
    for (const entry of snapshot.entries) {
      yield* writer.writeEntry(entry);
    }
    yield* writer.writeEntry(['SnapshotMarker', { ...marker, mark: SnapshotMark.END }]);
    yield* snapshot.writeBody(writer);
    yield* recording.reached(publication.position);
    return recording.recordingId;
  } finally {
    pendingPublication.cancel(); // closing the publication also ends the recording
  }
}

/**
 * Returns the channel with a term length that fits the snapshot, unless the channel already sets one. A driver's
 * default term length needs a mapping of 192 MiB, which makes V8 run a full garbage collection in each thread. See
 * docs/internals/transport.md#memory-of-logs.
 */
function channelForSnapshot({ channel, entries, bodyLengths }: NewSnapshot): string {
  const uri = ChannelUri.parse(channel);
  if (bodyLengths === undefined || uri.get('term-length') !== undefined) {
    return channel;
  }
  let { largestLength, totalLength } = bodyLengths;
  for (const entry of entries) {
    const length = maxEncodedLength(entry);
    largestLength = Math.max(largestLength, length);
    totalLength += length;
  }
  const minLength = Math.max(TERM_TO_MAX_MESSAGE_RATIO * largestLength, Math.min(totalLength, FULL_SPEED_TERM_LENGTH));
  const termLength = Math.min(2 ** Math.ceil(Math.log2(Math.max(minLength, MIN_TERM_LENGTH))), MAX_TERM_LENGTH);
  uri.put('term-length', String(termLength));
  return uri.toString();
}

function maxEncodedLength([, fields, payload]: SnapshotEntry): number {
  let length = MAX_ENTRY_FIXED_LENGTH + (payload?.length ?? 0);
  for (const value of Object.values(fields)) {
    length += typeof value === 'string' || value instanceof Uint8Array ? Buffer.byteLength(value) : 0;
  }
  return length;
}

export class SnapshotWriter {
  readonly publication: ExclusivePublication;
  readonly recording: Recording;
  readonly #encoder = new MessageWriter();

  constructor(publication: ExclusivePublication, recording: Recording) {
    this.publication = publication;
    this.recording = recording;
  }

  /** Offers messages together, and retries while back pressured. */
  *write(messages: readonly MessageBytes[]): Task<void> {
    for (let next = 0; next < messages.length;) {
      const result = this.publication.offerBatch(messages, next);
      if (result > 0) {
        next += result;
        continue;
      }
      if (!isRetryable(result)) {
        throw new AeronError(
          'SNAPSHOT_FAILED',
          withFields`failed to write the snapshot: result=${errorString(result)}`,
        );
      }
      this.recording.check();
      yield 'WRITE_SNAPSHOT';
    }
  }

  writeEntry([name, fields, payload]: SnapshotEntry): Task<void> {
    const length = this.#encoder.encode(name, fields);
    const bytes = this.#encoder.buffer.subarray(0, length);
    return this.write([payload === undefined ? bytes : Buffer.concat([bytes, payload])]);
  }
}

/** Callbacks for the messages that precede the body of a snapshot. */
export interface SnapshotHeadHandlers {
  readonly onBegin?: (label: SnapshotLabel) => void;
  readonly onEntry?: (buffer: AtomicBuffer, offset: number, length: number) => void;
  readonly onEnd?: (buffer: AtomicBuffer, offset: number, length: number) => void;
}

export interface OpenSnapshot {
  readonly label: SnapshotLabel;
  /** The service files that the snapshot lists. */
  readonly files: readonly ListedFile[];
  readonly range: RecordingRange;
  /** The replay, positioned at the start of the body. The caller closes it. */
  readonly replay: Replay;
}

/**
 * Reads a snapshot up to its body.
 *
 * @throws AeronError SNAPSHOT_UNUSABLE if it is incomplete, or of another kind; the errors of `readReplay`.
 */
export function* openSnapshot(
  archive: ArchiveSession,
  location: SnapshotLocation,
  reader: SnapshotHeadHandlers = {},
): Task<OpenSnapshot> {
  const { owner, recordingId, replayChannel, replayStreamId } = location;
  const stopPosition = yield* snapshotLength(archive, recordingId);
  const range = { recordingId, replayChannel, replayStreamId, startPosition: 0, stopPosition };
  const unusableError = (problem: string) =>
    new AeronError('SNAPSHOT_UNUSABLE', withFields`${problem}: recordingId=${recordingId}`);
  if (stopPosition === 0) {
    throw unusableError('the snapshot is incomplete');
  }
  const markersRouter = markerRouter();
  let label: SnapshotLabel | undefined;
  let isComplete = false;
  const files: ListedFile[] = [];
  const lists = new SbeRouter(CLUSTER_SCHEMA, { ServiceFileList: ({ lines }) => parseFileList(lines, files) });
  const replay = yield* openRangeReplay(archive, range);
  try {
    yield* readReplay(replay, range, (buffer, offset, length) => {
      const marker = markersRouter.route(buffer, offset, length, undefined);
      const isBegin = marker?.mark === SnapshotMark.BEGIN;
      if (isBegin !== (label === undefined) || (marker !== undefined && marker.typeId !== TYPE_IDS[owner])) {
        throw unusableError(`the recording is not the snapshot of a ${owner}`);
      }
      if (marker === undefined) {
        checkMessageNotNewer(CLUSTER_SCHEMA, buffer, offset, length);
        lists.route(buffer, offset, length, undefined);
        reader.onEntry?.(buffer, offset, length);
      } else if (isBegin) {
        label = marker;
        reader.onBegin?.(marker);
      } else if (marker.mark === SnapshotMark.END) {
        reader.onEnd?.(buffer, offset, length);
        isComplete = true;
      }
      return isComplete;
    });
    if (label === undefined || !isComplete) {
      throw unusableError('the snapshot is incomplete');
    }
    return { label, files, range, replay };
  } finally {
    if (!isComplete) {
      replay.close();
    }
  }
}

/**
 * Reads the file lists in the services' snapshots.
 *
 * @param snapshotSet the snapshots, in any order.
 * @throws the errors of `openSnapshot`.
 */
export function* readFileLists(
  archive: ArchiveSession,
  location: Omit<ReplaySource, 'recordingId'>,
  snapshotSet: readonly { readonly serviceId: number; readonly recordingId: number }[],
): Task<FileLists> {
  const lists: (readonly ListedFile[])[] = [];
  for (const { serviceId, recordingId } of snapshotSet.filter((each) => each.serviceId >= 0)) {
    const { files, replay } = yield* openSnapshot(archive, { ...location, recordingId, owner: 'service' });
    replay.close();
    lists[serviceId] = files;
  }
  return lists;
}

export interface StoredSnapshot {
  readonly label: SnapshotLabel;
  readonly entries: readonly StoredMessage[];
  /** The messages of the snapshot's body. Each is a copy, so a reader may keep it. */
  readonly body: Iterable<{ readonly data: Uint8Array }>;
}

/** Returns the stop position, or Infinity if a crash left the recording without one, so that all data is read. */
export function stopOrInfinity({ stopPosition }: StoredRecording): number {
  return stopPosition < 0 ? Number.POSITIVE_INFINITY : stopPosition;
}

/** Like `openSnapshot`, for a snapshot in the files of an archive or a backup. */
export function readStoredSnapshot(
  recording: StoredRecording,
  owner: SnapshotLocation['owner'] = 'service',
): StoredSnapshot {
  const end = stopOrInfinity(recording);
  const markersRouter = markerRouter();
  const entries: StoredMessage[] = [];
  function* bodyFrom(position: number): Generator<{ readonly data: Uint8Array }> {
    for (const { buffer, offset, length } of recording.messages(position, end)) {
      yield { data: Buffer.from(buffer.subarray(offset, length)) };
    }
  }
  for (const { buffer, offset, length, position } of recording.messages(recording.startPosition, end)) {
    const marker = markersRouter.route(buffer, offset, length, undefined);
    if (marker === undefined) {
      checkMessageNotNewer(CLUSTER_SCHEMA, buffer, offset, length);
      const copy = AtomicBuffer.allocate(length);
      copy.bytes.set(buffer.subarray(offset, length));
      entries.push({ buffer: copy, offset: 0, length, position });
    } else if (marker.mark === SnapshotMark.END && marker.typeId === TYPE_IDS[owner]) {
      return { label: marker, entries, body: bodyFrom(position) };
    }
  }
  throw new AeronError('SNAPSHOT_UNUSABLE', NOT_THE_SNAPSHOT);
}

/** Returns the service files that a stored snapshot lists. */
export function listedFilesOf({ entries }: StoredSnapshot): ListedFile[] {
  const files: ListedFile[] = [];
  const router = new SbeRouter(CLUSTER_SCHEMA, { ServiceFileList: ({ lines }) => parseFileList(lines, files) });
  for (const { buffer, offset, length } of entries) {
    router.route(buffer, offset, length, undefined);
  }
  return files;
}

function markerRouter(): SbeRouter<typeof CLUSTER_SCHEMA.messages, void, SnapshotMarkerFields & SnapshotLabel> {
  return new SbeRouter(CLUSTER_SCHEMA, {
    SnapshotMarker: (marker) => ({ ...marker.toObject(), minReaderVersion: minReaderVersionOf(marker) }),
  });
}

/** @throws AeronError SNAPSHOT_UNUSABLE unless the marker's `minReaderVersion` is between 0.0.1 and `appVersion`. */
function minReaderVersionOf({ appVersion, index }: { readonly appVersion: number; readonly index: number }): number {
  if (index < 0 || (index > 0 && index >= appVersion)) {
    const details = withFields`index=${index} appVersion=${formatVersion(appVersion)}`;
    throw new AeronError(
      'SNAPSHOT_UNUSABLE',
      withFields`a snapshot marker has an invalid minReaderVersion: ${details}`,
    );
  }
  return appVersion - index;
}

/**
 * Verifies all frames and the markers of a snapshot. The same check is used after a snapshot was written, at startup,
 * and in a backup.
 *
 * @param logPosition where the snapshot was taken. A snapshot at position 0 comes from an earlier log, so its label may
 * name any position.
 * @returns the snapshot's label and the files that it lists, or a message that describes the problem.
 */
export function* verifySnapshot(
  archive: ArchiveSession,
  location: SnapshotLocation,
  logPosition: number,
): Task<(SnapshotLabel & Pick<OpenSnapshot, 'files'>) | string> {
  const corruption = yield* verifyRecording(archive, location.recordingId);
  if (corruption !== undefined) {
    return plainText(corruptionText('a snapshot', corruption));
  }
  let snapshot: OpenSnapshot | undefined;
  try {
    snapshot = yield* openSnapshot(archive, location);
    const { label, files, range, replay } = snapshot;
    if (logPosition > 0 && label.logPosition !== logPosition) {
      return `${NOT_THE_SNAPSHOT}: recordingId=${location.recordingId} logPosition=${label.logPosition} expected=${logPosition}`;
    }
    if (!(yield* canVerify(archive))) {
      yield* readReplay(replay, range); // a Java archive checks frames only while it replays them
    }
    return { ...label, files };
  } catch (error) {
    if (isAeronError(error, 'SNAPSHOT_UNUSABLE') || isAeronError(error, 'INVALID_MESSAGE')) {
      return `${NOT_THE_SNAPSHOT}: ${error.message}`;
    }
    throw error;
  } finally {
    snapshot?.replay.close();
  }
}

/** Returns who wrote the snapshot at this index of a snapshot set. The consensus module's comes first. */
export function ownerAt(index: number): SnapshotLocation['owner'] {
  return index === 0 ? 'module' : 'service';
}

export function corruptionText(subject: 'a snapshot' | 'the log', corruption: RecordingCorruption): MessageText {
  return withFields`${subject} is corrupt: recordingId=${corruption.recordingId} position=${corruption.intactPosition}: ${corruption.reason}`;
}
