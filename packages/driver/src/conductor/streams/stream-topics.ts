// SPDX-License-Identifier: Apache-2.0
/** The topics of a publication or an image, as the conductor uses them. Conductor only. */
import { logTopic } from '@aeron/codecs/internal';
import type { AtomicBuffer, Topic, Watch } from '@aeron/core/internal';
import type { BaseDependencies } from '../base-dependencies.ts';

export class StreamTopics {
  readonly data: Topic;
  readonly window: Topic;
  readonly #consumed: Watch | undefined;

  /** @param stream is updated in the next duty cycle after a subscriber has signalled. */
  constructor(stream: { idlePasses: number }, metadata: AtomicBuffer, { resources, watches }: BaseDependencies) {
    const consumed = logTopic(resources.wakeFile, metadata, 'consumed');
    this.data = logTopic(resources.wakeFile, metadata, 'data');
    this.window = logTopic(resources.wakeFile, metadata, 'window');
    this.data.isAnnounced = true;
    this.window.isAnnounced = true;
    consumed.isAnnounced = true; // a client that does not signal makes the conductor poll anyway
    this.#consumed = watches?.add(consumed, 'standing', () => {
      stream.idlePasses = 0;
    });
  }

  close(): void {
    this.#consumed?.close();
  }
}
