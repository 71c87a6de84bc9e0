// SPDX-License-Identifier: Apache-2.0
/** Checkpoints, which record the progress of a named consumer, and the files that store them. */
import { delay } from '@aeron/client/internal';
import {
  AeronError,
  ConfigurationError,
  decodeVersionedJson,
  encodeVersionedJson,
  escapeCapitals,
  type FileSync,
  type Files,
  FORMATS,
  type OpenFile,
  type Platform,
  Queue,
  replaceFileInBackground,
  storedCodec,
  syncParentDirectories,
  withFields,
} from '@aeron/core/internal';
import type { Fingerprint } from './fingerprint.ts';

const FSYNC_POLL_INTERVAL_MS = 1;
/** Enough to keep Node's thread pool busy, which by default runs four syncs at a time. */
export const MAX_CONCURRENT_SAVES = 16;

/**
 * The progress of a consumer, as plain data. It identifies its newest recording by stream id, initial term id and start
 * time. A copy of the recording has the same values, so the consumer can continue in another archive that has a copy.
 */
export interface Checkpoint {
  /** The id of the recording in the archive from which the consumer last read. */
  readonly recordingId: number;
  readonly streamId: number;
  readonly initialTermId: number;
  /** The start time of the recording. */
  readonly startTimestamp: number;
  /** The end position of the last consumed message. */
  readonly position: number;
  /** Hashes of the last messages before `position`, to detect whether those messages were later overwritten. */
  readonly fingerprint: Fingerprint;
  /** The stop position of the recording, if it was consumed to that end. */
  readonly stopPosition?: number;
  /** The gap before the recording, until a message has reported it. */
  readonly skippedBytes?: number;
  /** Identifies the feed after its recordings were deleted. */
  readonly feed?: string;
  /** The older recordings that may still grow. */
  readonly earlier?: readonly Omit<Checkpoint, 'feed' | 'earlier'>[];
}

export type RecordingCheckpoint = Omit<Checkpoint, 'feed' | 'earlier'>;

const RECORDING_NAMES = {
  recordingId: 'recordingId',
  streamId: 'streamId',
  initialTermId: 'initialTermId',
  startTimestamp: 'startTimestamp',
  position: 'position',
  fingerprint: ['fingerprint', { sessionId: 'sessionId', spans: 'spans' }],
  stopPosition: 'stopPosition',
  skippedBytes: 'skippedBytes',
} as const;
const CHECKPOINT_CODEC = storedCodec<Checkpoint>({
  ...RECORDING_NAMES,
  feed: 'feed',
  earlier: ['earlier', RECORDING_NAMES],
});

export function checkpointAt(
  { recordingId, streamId, initialTermId, startTimestamp }: Omit<RecordingCheckpoint, 'position' | 'fingerprint'>,
  position: number,
  { sessionId, spans }: Fingerprint = { sessionId: 0, spans: [] },
): RecordingCheckpoint {
  return { recordingId, streamId, initialTermId, startTimestamp, position, fingerprint: { sessionId, spans } };
}

/** Stands in for the recording while a feed has none, so that a consumer from `now` keeps its start. */
export const NO_RECORDING = checkpointAt({ recordingId: -1, streamId: 0, initialTermId: 0, startTimestamp: 0 }, 0);

function checkpointFileName(name: string): string {
  // Lowercases the percent escapes first, so that only the name's own capital letters are escaped.
  return escapeCapitals(encodeURIComponent(name).replace(/%../g, (code) => code.toLowerCase()));
}

/** A consumer's checkpoint file and lock file. Each save replaces the checkpoint file atomically. */
export class CheckpointFile {
  readonly path: string;
  readonly #consumerName: string;
  readonly #files: Files;
  readonly #directory: string;
  readonly #scheduler: Platform['scheduler'];
  /** The checkpoint that was saved last, as JSON. An unchanged checkpoint is not written again. */
  #savedJson: string | undefined;

  constructor({ files, scheduler }: Platform, directory: string, name: string) {
    this.#scheduler = scheduler;
    this.#files = files;
    this.#consumerName = name;
    this.#directory = files.canonical(directory);
    this.path = `${this.#directory}/${checkpointFileName(name)}.checkpoint`;
  }

  /**
   * Locks the consumer's name until the returned file is closed, or the process exits. The lock has a separate file,
   * because each save replaces the checkpoint file.
   *
   * @param warn is called if the file system does not support locks.
   * @throws ConfigurationError if another consumer with this name is running.
   */
  lock(warn: (error: Error) => void): OpenFile {
    this.#createDirectory();
    const file = this.#files.open(this.path.replace(/checkpoint$/, 'lock'), 'open-or-create');
    const result = file.tryLock();
    const details = withFields`name=${this.#consumerName} file=${file.path}`;
    if (result === 'busy') {
      file.close();
      const advice =
        'Stop the other reader, or choose another consumer name. For failover or work sharing, use a topic from @aeron/topics';
      throw new ConfigurationError(withFields`the consumer name is in use by another reader: ${details}. ${advice}`);
    }
    if (result === 'unsupported') {
      const text = withFields`the file system does not support locks, so a second reader could use this consumer name at the same time: ${details}`;
      warn(new AeronError('NO_FILE_LOCKS', text));
    }
    return file;
  }

  /** Reads the checkpoint without validating it. @returns undefined for a new consumer. */
  load(): unknown {
    this.#renameEarlierFile();
    if (this.#files.kind(this.path) === 'none') {
      return undefined;
    }
    const content = this.#files.read(this.path);
    return (
      CHECKPOINT_CODEC.decode(decodeVersionedJson(FORMATS.checkpoint, content, this.path)) ??
      new TextDecoder().decode(content)
    );
  }

  async save(checkpoint: Checkpoint): Promise<void> {
    const text = JSON.stringify(checkpoint);
    if (text === this.#savedJson) {
      return;
    }
    this.#createDirectory();
    const content = encodeVersionedJson(FORMATS.checkpoint, CHECKPOINT_CODEC.encode(checkpoint));
    for (const sync of replaceFileInBackground(this.#files, this.path, content)) {
      await this.#awaitSync(sync);
    }
    this.#savedJson = text;
  }

  /** Release 0.1.0 did not escape capitals. Only a listing tells the case of a name on every file system. */
  #renameEarlierFile(): void {
    const files = this.#files;
    const name = `${encodeURIComponent(this.#consumerName)}.checkpoint`;
    const path = `${this.#directory}/${name}`;
    if (files.kind(this.path) === 'none' && files.kind(path) === 'file' && files.list(this.#directory).includes(name)) {
      files.rename(path, this.path);
    }
  }

  #createDirectory(): void {
    if (this.#files.kind(this.#directory) !== 'directory') {
      this.#files.createDirectories(this.#directory);
      syncParentDirectories(this.#files, this.#directory);
    }
  }

  async #awaitSync(sync: FileSync): Promise<void> {
    while (sync.state === 'pending') {
      await delay(this.#scheduler, FSYNC_POLL_INTERVAL_MS);
    }
    if (sync.error !== undefined) {
      throw sync.error;
    }
  }
}

/** Limits concurrent saves. Each save blocks the thread briefly, so saves by many consumers could starve reading. */
export class SaveQueue {
  readonly #queuedSaves = new Queue<() => void>();
  #runningCount = 0;

  async run(save: () => Promise<void>): Promise<void> {
    if (this.#runningCount < MAX_CONCURRENT_SAVES) {
      this.#runningCount++;
    } else {
      await new Promise<void>((resolve) => this.#queuedSaves.push(resolve));
    }
    try {
      await save();
    } finally {
      const startNext = this.#queuedSaves.shift();
      if (startNext === undefined) {
        this.#runningCount--;
      } else {
        startNext();
      }
    }
  }
}

export function isCheckpoint(value: unknown): value is Checkpoint {
  const checkpoint = (value ?? {}) as Partial<Checkpoint>;
  const { recordingId, streamId, initialTermId, startTimestamp, position, fingerprint } = checkpoint;
  const { stopPosition = 0, skippedBytes = 0, feed = '', earlier = [] } = checkpoint;
  const spans: unknown = fingerprint?.spans;
  return (
    Array.isArray(spans) &&
    spans.every((span) => Array.isArray(span) && span.length === 3) &&
    [recordingId, streamId, initialTermId, startTimestamp, position, fingerprint?.sessionId, ...spans.flat()].every(
      Number.isSafeInteger,
    ) &&
    Number(position) >= 0 &&
    [stopPosition, skippedBytes].every(Number.isSafeInteger) &&
    typeof feed === 'string' &&
    Array.isArray(earlier) &&
    earlier.every(isCheckpoint)
  );
}
