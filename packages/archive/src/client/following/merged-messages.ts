// SPDX-License-Identifier: Apache-2.0
/** The messages of one or more recordings of an archive, by time. */
import type { Message } from '@aeron/client';
import { type MergeInput, type MergeOptions, TimeMerge } from '../../common/time-merge.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { MessageSource } from './pull-messages.ts';
import type { RecordingReader } from './recording-reader.ts';

export interface TimedRecording
  extends Pick<MergeInput, 'descriptor' | 'deletedBytes' | 'firstTimeMs' | 'isFromStart' | 'startsBehind'> {
  /** For the parameters, see `fixStart` and `open` of `MergeInput`. */
  readonly createReader: (isStartFixed: boolean, isAhead: () => boolean) => RecordingReader;
}

export class MergedMessages implements MessageSource {
  readonly isLive = false;
  fragmentsRead = 0;
  readonly #merge: TimeMerge;
  readonly #openReaders = new Set<RecordingReader>();
  /** Whether a reader has ended or has received a time, so that the next `read` can make progress. */
  #hasNews = false;

  constructor({ config }: ArchiveAccess, recordings: readonly TimedRecording[], options: MergeOptions) {
    const inputs = recordings.map((recording) => this.#inputOf(recording));
    this.#merge = new TimeMerge(inputs, options, config.platform.clock);
  }

  get dueNs(): number {
    return this.#hasNews ? 0 : this.#merge.dueNs;
  }

  read(): Message | undefined {
    this.fragmentsRead = 0;
    const message = this.#merge.read();
    this.fragmentsRead ||= message === undefined ? 0 : 1;
    return message;
  }

  work(): boolean {
    this.#hasNews = false;
    for (const reader of this.#openReaders) {
      const wasWaiting = reader.dueNs > 0;
      if (!reader.work()) {
        this.#openReaders.delete(reader);
      }
      this.#hasNews ||= reader.isEnded || (wasWaiting && reader.dueNs === 0);
    }
    return !this.#merge.isEnded;
  }

  close(): void {
    this.#merge.close();
  }

  #inputOf({ createReader, ...recording }: TimedRecording): MergeInput {
    let reader: RecordingReader | undefined;
    let isStartFixed = false;
    let isNeeded = false;
    return {
      ...recording,
      get isEnded() {
        return reader?.isEnded === true;
      },
      fixStart: () => {
        isStartFixed = true;
      },
      open: (isAhead) => {
        isNeeded ||= !isAhead;
        if (reader === undefined) {
          reader = createReader(isStartFixed, () => !isNeeded);
          this.#openReaders.add(reader);
        }
        return !reader.isAtReplayLimit;
      },
      read: () => {
        const message = reader?.read();
        this.fragmentsRead += reader?.fragmentsRead ?? 0;
        return message;
      },
      close: () => {
        if (reader !== undefined) {
          this.#openReaders.delete(reader);
          reader.close();
        }
      },
    };
  }
}
