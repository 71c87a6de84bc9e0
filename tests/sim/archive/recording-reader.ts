// SPDX-License-Identifier: Apache-2.0
/**
 * Reads all recordings, each with its own consumer, and keeps with its results how far it has got: each message must
 * come exactly once.
 */
import type { ArchiveClient, Checkpoint } from '@aeron/archive';
import { ArchiveApplication, Violation } from './archive-application.ts';
import type { RecordedStream } from './recorded-stream.ts';

const PAUSE_MAX_MS = 500;
const DISCOVERY_MS = 250;

/** What a reader keeps when its process is killed. */
export class ReaderResults {
  /** By recording id. */
  readonly checkpoints = new Map<number, Checkpoint>();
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

  /** It ends when one of its consumers fails. */
  protected override async work(client: ArchiveClient): Promise<boolean> {
    const failed = new AbortController();
    const loops = new Map<number, Promise<void>>();
    const errors: unknown[] = [];
    const onError = (error: unknown): void => {
      errors.push(error);
      failed.abort();
    };
    while (errors.length === 0) {
      for (const stream of this.dependencies.streams.values()) {
        if (!loops.has(stream.recordingId) && !this.results.hasAllOf(stream)) {
          const loop = this.#consume(client, stream, failed.signal).catch(onError);
          loops.set(
            stream.recordingId,
            loop.finally(() => loops.delete(stream.recordingId)),
          );
        }
      }
      await this.pause(DISCOVERY_MS);
    }
    await Promise.all(loops.values());
    throw errors.find((error) => error instanceof Violation) ?? errors[0];
  }

  /** Now and then it ends when it has all that was published so far, so that the next loop starts at the checkpoint. */
  async #consume(client: ArchiveClient, stream: RecordedStream, signal: AbortSignal): Promise<void> {
    const { random, streams } = this.dependencies;
    const { results } = this;
    const { recordingId } = stream;
    const loadCheckpoint = () => results.checkpoints.get(recordingId);
    const consumer = client.consume(recordingId, { name: `${this.name}-${recordingId}`, loadCheckpoint, signal });
    for await (const message of consumer) {
      results.add(message.text(), streams);
      results.checkpoints.set(recordingId, consumer.checkpoint);
      if (results.hasAllOf(stream) && random.chance(0.1)) {
        return;
      }
      if (random.chance(0.01)) {
        await this.pause(random.nextInt(PAUSE_MAX_MS));
      }
    }
  }
}
