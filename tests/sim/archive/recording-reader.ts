// SPDX-License-Identifier: Apache-2.0
/** Reads everything that is recorded of a stream, and keeps with its results how far it has got: each message must come exactly once. */
import type { ArchiveClient, Checkpoint } from '@aeron/archive';
import { ArchiveApplication, Violation } from './archive-application.ts';
import { RECORDED_STREAM_ID } from './recorded-publisher.ts';
import type { RecordedStream } from './recorded-stream.ts';

const PAUSE_MAX_MS = 500;

/** What a reader keeps when its process is killed. */
export class ReaderResults {
  checkpoint: Checkpoint | undefined;
  /** Number of messages by the name of the stream. */
  readonly counts = new Map<string, number>();
  length = 0;

  hasAllOf({ name, messageCount }: RecordedStream): boolean {
    return (this.counts.get(name) ?? 0) === messageCount;
  }

  /** @throws Violation unless it is the message that follows. */
  add(text: string, streams: ReadonlyMap<string, RecordedStream>): void {
    const [name = ''] = text.split(' ', 1);
    const index = this.counts.get(name) ?? 0;
    const expected = streams.get(name)?.textOf(index);
    if (text !== expected) {
      throw new Violation(`wrong message: read=${text.slice(0, 40)} expected=${expected?.slice(0, 40)}`);
    }
    this.counts.set(name, index + 1);
    this.length += text.length;
  }
}

export class RecordingReader extends ArchiveApplication {
  results = new ReaderResults();

  override toString(): string {
    return `${super.toString()} messages=${JSON.stringify([...this.results.counts])}`;
  }

  protected override async work(client: ArchiveClient): Promise<boolean> {
    const { random, streams } = this.dependencies;
    const { results } = this;
    const checkpoints = { load: async () => results.checkpoint, save: async () => undefined };
    const consumer = client.consume({ name: this.name, streamId: RECORDED_STREAM_ID, checkpoints });
    for await (const message of consumer) {
      results.add(message.text(), streams);
      results.checkpoint = consumer.checkpoint;
      if (random.chance(0.01)) {
        await this.pause(random.nextInt(PAUSE_MAX_MS));
      }
    }
    return false;
  }
}
