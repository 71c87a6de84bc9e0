// SPDX-License-Identifier: Apache-2.0
/**
 * Finds and deletes copies of snapshots that never reached recording.log, also after a crash. See ADR 161.
 *
 * Each copy is announced by an empty file `copying-<lowest possible recording id>-<random session id>`. The archive
 * stores that session id with the copy. No other recording is ever deleted.
 */
import type { RecordingDescriptor } from '@aeron/archive';
import { settled } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { type Files, ignoring, type Task, within } from '@aeron/core/internal';
import type { RecordingLog } from '../files/recording-log.ts';
import { purgeRecording, stopRecording } from './archive-calls.ts';

const NAME = /^copying-(\d+)-(\d+)$/;
const PAGE_LENGTH = 100;

interface Owner {
  readonly platform: { readonly files: Files };
  readonly config: { readonly clusterDirectoryName: string };
  readonly recordingLog: Pick<RecordingLog, 'entries'>;
}

export class PendingCopies {
  readonly #owner: Owner;
  readonly #files: Files;
  readonly #directory: string;
  readonly #archive: ArchiveSession;

  /** @param archive the caller polls it. */
  constructor(owner: Owner, archive: ArchiveSession) {
    this.#owner = owner;
    this.#files = owner.platform.files;
    this.#directory = owner.config.clusterDirectoryName;
    this.#archive = archive;
  }

  /** @returns the session id that the next copy must have. */
  *announce(): Task<number> {
    const minRecordingId = ((yield* this.#list(0)).at(-1)?.recordingId ?? -1) + 1;
    const sessionId = this.#archive.aeron.platform.host.randomInt32() >>> 1;
    this.#files.write(`${this.#directory}/copying-${minRecordingId}-${sessionId}`, new Uint8Array(0));
    this.#files.syncDirectory(this.#directory);
    return sessionId;
  }

  /** Deletes the announced copies that recording.log does not name. Store finished copies there first. */
  *sweep(): Task<void> {
    for (const name of this.#files.list(this.#directory).filter((each) => NAME.test(each))) {
      const [, minRecordingId, sessionId] = NAME.exec(name) ?? [];
      const copy = (yield* this.#list(Number(minRecordingId))).find((each) => each.sessionId === Number(sessionId));
      if (copy === undefined || this.#isStored(copy) || (yield* this.#tryDelete(copy))) {
        this.#files.deleteFile(`${this.#directory}/${name}`);
        this.#files.syncDirectory(this.#directory);
      }
    }
  }

  /** The entry of a standby has an id of another archive. */
  #isStored({ recordingId }: RecordingDescriptor): boolean {
    const { entries } = this.#owner.recordingLog;
    return entries.some((entry) => entry.type !== 'STANDBY_SNAPSHOT' && entry.recordingId === recordingId);
  }

  /** A copy that is still in use must not prevent a start. Its file stays, so the next sweep tries again. */
  *#tryDelete({ recordingId }: RecordingDescriptor): Task<boolean> {
    return (yield* ignoring('TIMEOUT', ignoring('ARCHIVE', this.#delete(recordingId)))) ?? false;
  }

  *#delete(recordingId: number): Task<true> {
    const { aeron, config } = this.#archive;
    const problem = `timed out waiting for the copy to stop: recordingId=${recordingId}`;
    const stopping = stopRecording(this.#archive, recordingId);
    yield* within(aeron.platform.clock, config.settings.messageTimeoutNs, problem, stopping);
    yield* purgeRecording(this.#archive, recordingId);
    return true;
  }

  *#list(minRecordingId: number): Task<RecordingDescriptor[]> {
    const found: RecordingDescriptor[] = [];
    for (;;) {
      const fromRecordingId = (found.at(-1)?.recordingId ?? minRecordingId - 1) + 1;
      const request = this.#archive.request('ListRecordingsRequest', { fromRecordingId, recordCount: PAGE_LENGTH });
      const { descriptors } = yield* settled('LIST_RECORDINGS', request);
      found.push(...descriptors);
      if (descriptors.length < PAGE_LENGTH) {
        return found;
      }
    }
  }
}
