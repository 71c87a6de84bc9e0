// SPDX-License-Identifier: Apache-2.0
/** For tests: an archive, and a client that records, reads and verifies as a cluster member does. */
import type { Publication } from '@aeron/client';
import type { Task } from '@aeron/core/internal';
import { ArchiveClient } from '../client/archive-client.ts';
import type { ArchiveSession } from '../client/control/archive-session.ts';
import { protectRecordings } from '../client/recording/integrity.ts';
import { ARCHIVE_DIRECTORY, type ArchiveFixture } from './archive-fixture.ts';
import { RECORDED_CHANNEL } from './recorded-streams.ts';

export class ProtectedFixture {
  readonly fixture: ArchiveFixture;
  /** Replaced by each restart. */
  client!: ArchiveClient;
  readonly #requestsProtection: boolean;

  constructor(fixture: ArchiveFixture, requestsProtection = true) {
    this.fixture = fixture;
    this.#requestsProtection = requestsProtection;
  }

  async connect(): Promise<void> {
    this.client = await this.fixture.settle(
      ArchiveClient.connect({ aeron: this.fixture.connect(), errorHandler: () => undefined }),
    );
    if (this.#requestsProtection) {
      await this.run(protectRecordings);
    }
  }

  /** Ends the archive in the given way, and restarts it. @param in the meantime called while the archive is down. */
  async restart(end: 'stop' | 'kill' | 'lost' | 'random', meanwhile?: () => void): Promise<void> {
    const { fixture } = this;
    if (end === 'stop') {
      await fixture.stopArchive();
    } else if (end === 'kill') {
      fixture.killArchive();
    } else {
      fixture.losePower(end);
      await fixture.startDriver();
    }
    meanwhile?.();
    await fixture.startArchive();
    await this.connect();
  }

  async run<Result>(start: (session: ArchiveSession) => Task<Result>): Promise<Result> {
    const session = this.client.session as ArchiveSession;
    const task = start(session);
    for (let step = task.next(); ; step = task.next()) {
      if (step.done === true) {
        return step.value;
      }
      await this.fixture.tick();
      session.poll();
    }
  }

  /** Starts a new recording, or extends the recording `extendedId` if that is given. */
  async record(extendedId?: number): Promise<{ readonly publication: Publication; readonly recordingId: number }> {
    const { client } = this;
    const adding =
      extendedId === undefined
        ? client.addRecordedPublication(RECORDED_CHANNEL, 1001)
        : client.extendRecording(extendedId);
    const { publication, recording } = await this.fixture.settle(adding);
    return { publication, recordingId: recording.recordingId };
  }

  /** Replays a recording, and adds its messages to `texts`. If the replay fails, `texts` keeps the messages so far. */
  read(recordingId: number, texts: string[] = []): Promise<string[]> {
    const read = async (): Promise<string[]> => {
      for await (const message of this.client.replay(recordingId)) {
        texts.push(message.text());
      }
      return texts;
    };
    return this.fixture.settle(read());
  }

  /** The files of the archive by name. */
  copyFiles(): Map<string, Uint8Array> {
    const { files } = this.fixture.platform();
    return new Map(files.list(ARCHIVE_DIRECTORY).map((name) => [name, files.read(`${ARCHIVE_DIRECTORY}/${name}`)]));
  }

  /** Replaces a file durably, or deletes it. */
  replaceFile(name: string, content: Uint8Array | undefined): void {
    const path = `${ARCHIVE_DIRECTORY}/${name}`;
    if (content === undefined) {
      this.fixture.host.disk.loseFile(path);
    } else {
      this.fixture.host.disk.putDurableFile(path, content, content.length);
    }
  }
}
