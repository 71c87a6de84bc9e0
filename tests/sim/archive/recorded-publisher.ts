// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes numbered messages into recordings. After anything that goes wrong it continues the recording, or starts
 * another one.
 */
import type { ArchiveClient, RecordedPublication } from '@aeron/archive';
import type { Publication } from '@aeron/client';
import { ArchiveApplication, Violation } from './archive-application.ts';
import { RecordedStream } from './recorded-stream.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';
const ROUNDS_MAX = 12;
const MESSAGES_PER_ROUND_MAX = 40;
const PAUSE_MAX_MS = 200;
const CONFIRMATION_TIMEOUT_MS = 3000;
/** How long the archive may take no messages before the publisher gives up. */
const BLOCKED_MAX_MS = 3000;

const RECORDED_STREAM_ID = 1001;

export class RecordedPublisher extends ArchiveApplication {
  /** The one that it publishes to, or will continue. A successor may take it over. */
  stream: RecordedStream | undefined;

  protected override async work(client: ArchiveClient): Promise<boolean> {
    if (this.dependencies.isEnding) {
      return true;
    }
    const { publication, stream } = await this.#open(client);
    try {
      await this.#publishRounds(client, publication, stream);
    } finally {
      publication.close();
    }
    return false;
  }

  async #open(client: ArchiveClient): Promise<{ publication: Publication; stream: RecordedStream }> {
    const { random, note, streams } = this.dependencies;
    const known = this.stream;
    if (known !== undefined && random.chance(0.7)) {
      this.stream = undefined; // if it can't be continued, the next attempt starts another one
      const resumed = await client.extendRecording(known.recordingId);
      this.#checkEnd(known, resumed);
      note('resume', `${known.name} at ${resumed.recording.position}`);
      this.stream = known;
      return { publication: resumed.publication, stream: known };
    }
    // Each stream is a feed of its own, so that its consumer reads no other.
    const name = `${this.name}.${streams.size}`;
    const { publication, recording } = await client.addRecordedPublication(CHANNEL, RECORDED_STREAM_ID, { name });
    const stream = new RecordedStream(name, recording.recordingId);
    note('record', `${stream.name} recordingId=${recording.recordingId}`);
    streams.set(stream.name, stream);
    this.stream = stream;
    return { publication, stream };
  }

  #checkEnd(stream: RecordedStream, { recording, publication }: RecordedPublication): void {
    try {
      stream.onEnded(recording.position);
    } catch (error) {
      publication.close();
      throw new Violation((error as Error).message);
    }
  }

  async #publishRounds(client: ArchiveClient, publication: Publication, stream: RecordedStream): Promise<void> {
    const { random } = this.dependencies;
    const { recordingId } = stream;
    const options = { timeoutMs: CONFIRMATION_TIMEOUT_MS };
    for (let rounds = random.nextInt(ROUNDS_MAX); rounds >= 0 && !this.dependencies.isEnding; rounds--) {
      for (let count = random.nextInt(MESSAGES_PER_ROUND_MAX); count > 0; count--) {
        stream.onPublished(await this.#publish(publication, stream.textOf(stream.messageCount)));
      }
      if (random.chance(0.5)) {
        stream.onRecorded(await client.awaitRecorded(recordingId, stream.endPosition, options));
      }
      if (random.chance(0.2)) {
        stream.onDurable(await client.awaitDurable(recordingId, stream.endPosition, options));
        this.dependencies.note('durable', `${stream.name} ${stream.endPosition}`);
      }
      await this.pause(random.nextInt(PAUSE_MAX_MS));
    }
  }

  /** @returns the position after the message. */
  async #publish(publication: Publication, text: string): Promise<number> {
    for (let waitedMs = 0; waitedMs < BLOCKED_MAX_MS; waitedMs++) {
      const position = publication.offer(text);
      if (position > 0) {
        return position;
      }
      await this.pause(1);
    }
    throw new Error('nobody takes the messages');
  }
}
