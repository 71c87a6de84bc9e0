// SPDX-License-Identifier: Apache-2.0
/**
 * A real archive whose power is cut at each step. Its state is a string with one letter for each message, such as
 * `--aab,cc` for two recordings. A dash is a message before the start position. ` corrupt` follows a recording whose
 * corruption is known, and ` unused` ends the string if a segment file belongs to no recording.
 */
import type { ArchiveClient, ArchiveOptions } from '@aeron/archive';
import type { ArchiveEvents } from '@aeron/archive/common/archive-events';
import { segmentBasePosition } from '@aeron/archive/common/segment-files';
import { type ArchiveConfig, resolveArchiveConfig } from '@aeron/archive/config/archive-config';
import { openStorage } from '@aeron/archive/server/open-storage';
import { storedRecordings } from '@aeron/archive/storage/stored-recordings';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { ProtectedFixture } from '@aeron/archive/testing/protected-fixture';
import { publish } from '@aeron/archive/testing/recorded-streams';
import type { Publication } from '@aeron/client';
import { type SimulatedHost, type SimulatedPlatform, SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import type { PowerCuts } from './power-cuts.ts';

export const FRAME_LENGTH = 8192;
/** A segment holds eight messages. */
export const SEGMENT_LENGTH = 8 * FRAME_LENGTH;
const CHANNEL = 'aeron:ipc?term-length=64k|mtu=8192';
const SETTINGS = { archiveDirectoryName: ARCHIVE_DIRECTORY, catalogCapacity: 4096, segmentFileLength: SEGMENT_LENGTH };
/** A sync takes longer than a response, so that a response that does not wait for it comes too early. */
const SYNC_MS = 12;

const messageOf = (letter: string): string => letter.repeat(FRAME_LENGTH - 32);

export class PowerLossArchive extends ProtectedFixture {
  /** Corrupts the disk after each power failure, before the archive starts. */
  corruption: ((disk: SimulatedHost['disk']) => void) | undefined;
  #active!: { readonly publication: Publication; readonly recordingId: number };

  static async open(cuts: PowerCuts, options: ArchiveOptions): Promise<PowerLossArchive> {
    const fixture = new ArchiveFixture(new SimulatedWorld(1), { ipcTermBufferLength: '64k' });
    await fixture.startDriver();
    await fixture.startArchive({ ...SETTINGS, ...options });
    const archive = new PowerLossArchive(fixture, false);
    await archive.connect();
    const { checksum, ...settings } = options;
    const config = resolveArchiveConfig({ options: { ...SETTINGS, ...settings } }, fixture.platform());
    archive.faults.syncMs = SYNC_MS;
    cuts.watch(fixture.host, (platform, { disk }) => {
      archive.corruption?.(disk);
      return readArchive(platform, config, checksum);
    });
    return archive;
  }

  get faults() {
    return this.fixture.host.disk.faults;
  }

  ask<Response>(request: (client: ArchiveClient) => Promise<Response>): Promise<Response> {
    return this.fixture.settle(request(this.client));
  }

  /** Starts a recording at a message of a segment. */
  async begin(segmentIndex = 0, messageIndex = 0): Promise<void> {
    const channel = `${CHANNEL}|init-term-id=0|term-id=${segmentIndex}|term-offset=${messageIndex * FRAME_LENGTH}`;
    const { publication, recording } = await this.ask((client) => client.addRecordedPublication(channel, 1001));
    this.#active = { publication, recordingId: recording.recordingId };
  }

  async extend(): Promise<void> {
    this.#active = await this.record(0);
  }

  /** @returns the position after the messages. */
  async send(letters: string): Promise<number> {
    await publish(this.fixture, this.#active.publication, Array.from(letters, messageOf));
    return this.#active.publication.position;
  }

  /** Sends messages, and waits until they are durable. */
  async store(letters: string): Promise<void> {
    const position = await this.send(letters);
    await this.ask((client) => client.awaitDurable(this.#active.recordingId, position));
  }

  async end(): Promise<void> {
    this.#active.publication.close();
    await this.fixture.poll(async () => (await this.client.getStopPosition(this.#active.recordingId)) >= 0);
    await this.rest();
  }

  /** Makes a stopped recording. */
  async add(letters: string, segmentIndex = 0): Promise<void> {
    await this.begin(segmentIndex);
    await this.store(letters);
    await this.end();
  }

  /** Lets the power be cut during the work that the archive does in the background. */
  rest(): Promise<void> {
    return this.fixture.advance(200, 4);
  }
}

function readArchive(platform: SimulatedPlatform, config: ArchiveConfig, checksum: ArchiveOptions['checksum']): string {
  platform.files.createDirectories(ARCHIVE_DIRECTORY);
  const events = { isOn: {} } as ArchiveEvents;
  const { catalog, store } = openStorage(platform, config, { logger: testLogger(), events }, checksum);
  const stored = storedRecordings(platform.files, ARCHIVE_DIRECTORY);
  const texts = Array.from(catalog.matching(), ({ recordingId, startPosition, stopPosition }) => {
    const corruption = catalog.commitRecords.get(recordingId)?.corruption;
    let text = '-'.repeat(startPosition / FRAME_LENGTH);
    for (const message of stored?.get(recordingId)?.messages(startPosition, corruption?.position ?? stopPosition) ??
      []) {
      const content = message.buffer.getUtf8(message.offset, message.length);
      text += content === messageOf(content.charAt(0)) ? content.charAt(0) : '?';
    }
    return corruption === undefined ? text : `${text} corrupt`;
  });
  const hasUnused = [...store.list()].some(([recordingId, [first = 0]]) => {
    const recording = catalog.find(recordingId);
    return recording === undefined || first < segmentBasePosition(recording, recording.startPosition);
  });
  return `${texts}${hasUnused ? ' unused' : ''}`;
}
