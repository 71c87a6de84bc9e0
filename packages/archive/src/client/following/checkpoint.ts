// SPDX-License-Identifier: Apache-2.0
/** The progress of a named consumer, and its storage. */
import { delay } from '@aeron/client/internal';
import {
  ConfigurationError,
  type FileSync,
  type Files,
  type Platform,
  replaceFileInBackground,
} from '@aeron/core/internal';
import type { Fingerprint } from './fingerprint.ts';

const SYNC_POLL_MS = 1;

/** The consumer's progress in one recording. */
export interface RecordingProgress {
  readonly recordingId: number;
  /** The end position of the last consumed message. */
  readonly position: number;
  /** Start time of the recording. It shows whether the id still names the same recording. */
  readonly startTimestamp: number;
  /** Stop time of the recording, or -1. It shows whether a finished recording was continued. */
  readonly stopTimestamp: number;
  /** Identifies the messages before `position`. It shows whether the position still has the same history. */
  readonly fingerprint: Fingerprint;
  /** Whether the recording had stopped, and was consumed to its end. */
  readonly isFinished: boolean;
}

/** The progress of a consumer, as plain data. */
export interface Checkpoint {
  /** The recordings that it has read recently, oldest first. */
  readonly recordings: readonly RecordingProgress[];
  /** All matching recordings with this id or a higher one are new to it. */
  readonly nextRecordingId: number;
}

/**
 * Keeps checkpoints by the name of the consumer: in files by default, or wherever the application keeps its results.
 */
export interface CheckpointStore {
  /** @returns undefined for a consumer that is new. */
  load(name: string): Promise<Checkpoint | undefined>;
  /** Replaces the checkpoint of the consumer. The promise settles when it is stored. */
  save(name: string, checkpoint: Checkpoint): Promise<void>;
}

/** Keeps each checkpoint in a file of its own, which is replaced as a whole. */
export class CheckpointFiles implements CheckpointStore {
  readonly #files: Files;
  readonly #directory: string;
  readonly #scheduler: Platform['scheduler'];
  /** The last saved checkpoint, by name. It keeps an idle consumer from writing. */
  readonly #saved = new Map<string, string>();

  constructor({ files, scheduler }: Platform, directory: string) {
    this.#scheduler = scheduler;
    this.#files = files;
    this.#directory = files.canonical(directory);
  }

  /** @throws ConfigurationError for a file that is not a checkpoint. */
  async load(name: string): Promise<Checkpoint | undefined> {
    const path = this.pathOf(name);
    if (this.#files.kind(path) === 'none') {
      return undefined;
    }
    const checkpoint: unknown = parse(new TextDecoder().decode(this.#files.read(path)));
    if (!isCheckpoint(checkpoint)) {
      throw new ConfigurationError(`not a checkpoint of a consumer: file=${path}; delete it to start again`);
    }
    return checkpoint;
  }

  async save(name: string, checkpoint: Checkpoint): Promise<void> {
    const path = this.pathOf(name);
    const text = JSON.stringify(checkpoint);
    if (text === this.#saved.get(name)) {
      return;
    }
    this.#files.createDirectories(this.#directory);
    for (const sync of replaceFileInBackground(this.#files, path, new TextEncoder().encode(text))) {
      await this.#completed(sync);
    }
    this.#saved.set(name, text);
  }

  async #completed(sync: FileSync): Promise<void> {
    while (sync.state === 'pending') {
      await delay(this.#scheduler, SYNC_POLL_MS);
    }
    if (sync.error !== undefined) {
      throw sync.error;
    }
  }

  /** The file of a consumer. */
  pathOf(name: string): string {
    return `${this.#directory}/${encodeURIComponent(name)}.json`;
  }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function isCheckpoint(value: unknown): value is Checkpoint {
  const { recordings, nextRecordingId } = (value ?? {}) as Partial<Checkpoint>;
  return Number.isSafeInteger(nextRecordingId) && Array.isArray(recordings) && recordings.every(isProgress);
}

function isProgress(value: Partial<RecordingProgress> | null): boolean {
  const { recordingId, position, startTimestamp, stopTimestamp, fingerprint } = value ?? {};
  const spans: unknown = fingerprint?.spans;
  return (
    Array.isArray(spans) &&
    spans.every((span) => Array.isArray(span) && span.length === 3) &&
    [recordingId, position, startTimestamp, stopTimestamp, fingerprint?.sessionId, ...spans.flat()].every(
      Number.isSafeInteger,
    )
  );
}
