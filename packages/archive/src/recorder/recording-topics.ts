// SPDX-License-Identifier: Apache-2.0
/** Wakes the recorder for new data of one recording, and wakes those who wait for its progress. */
import { consumedStepLength, logTopic } from '@aeron/codecs/internal';
import {
  type AtomicBuffer,
  announcedCounterTopic,
  type CountersReader,
  type Topic,
  type WakeFile,
  type Watch,
  type WatchSet,
} from '@aeron/core/internal';

export interface TopicDependencies {
  readonly counters: CountersReader;
  readonly wakeFile?: WakeFile | undefined;
  readonly watches?: WatchSet | undefined;
}

export class RecordingTopics {
  /** The topic of the counter `rec-pos`. */
  readonly recorded: Topic;
  readonly #consumed: Topic;
  readonly #stepLength: number;
  readonly #data: Watch | undefined;

  constructor({ counters, wakeFile, watches }: TopicDependencies, metadata: AtomicBuffer, recordingPositionId: number) {
    this.recorded = announcedCounterTopic(wakeFile, counters, recordingPositionId);
    this.#consumed = logTopic(wakeFile, metadata, 'consumed');
    this.#stepLength = consumedStepLength(metadata);
    this.#data = watches?.add(logTopic(wakeFile, metadata, 'data'));
  }

  /** Call it after the subscriber position has passed this block. */
  onConsumed(termOffset: number, length: number): void {
    if ((termOffset ^ (termOffset + length)) >= this.#stepLength) {
      this.#consumed.signal();
    }
  }

  close(): void {
    this.#data?.close();
  }
}
