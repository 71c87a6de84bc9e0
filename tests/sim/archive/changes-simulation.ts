// SPDX-License-Identifier: Apache-2.0
/**
 * Recordings are extended, truncated, purged and replicated under a seed. A crash may interrupt each change, a sync may
 * fail, and one file may be corrupted while the archive is down. What must hold after each restart:
 *
 * - a recording has the right message at each position, and all that was acknowledged as durable;
 * - otherwise the archive reports corruption, with an acknowledged position that is not too low;
 * - a crash alone is never reported as corruption, and neither is corruption of the catalog or the mark file.
 */

import { ok } from 'node:assert/strict';
import { verifyRecording } from '@aeron/archive/internal';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { ProtectedFixture } from '@aeron/archive/testing/protected-fixture';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import type { Properties } from '../../settings/row.ts';
import { RunLog } from '../run-log.ts';
import type { SimulatedRun } from '../scenarios.ts';
import type { RunSummary } from '../simulation.ts';

const LIFETIMES = 5;
const SEGMENT_LENGTH = 64 * 1024;
/** After this time the last sync marker is on the disk: see docs/internals/archive.md#checksums-and-the-commit-file. */
const CHECKPOINT_MS = 70;

interface Model {
  readonly recordingId: number;
  messages: { readonly end: number; readonly text: string }[];
  durablePosition: number;
  /** What lies before it may be gone. */
  purgedPosition: number;
}

export class ChangesSimulation implements SimulatedRun {
  readonly world: SimulatedWorld;
  readonly #log: RunLog;
  readonly #fixture: ArchiveFixture;
  readonly #member: ProtectedFixture;
  readonly #models = new Set<Model>();
  readonly #copies: ReadonlyMap<string, Uint8Array>[] = [];
  #messageCount = 0;
  #checkedLength = 0;

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
    this.#log = new RunLog(this.world);
    this.#fixture = new ArchiveFixture(this.world);
    // The session of a cluster member syncs by default. Other sessions do not.
    this.#member = new ProtectedFixture(this.#fixture, this.world.random.chance(0.5));
  }

  get trace(): readonly string[] {
    return this.#log.trace;
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    this.#fixture.properties = drawn;
    const { random } = this.world;
    await this.#fixture.startDriver();
    await this.#fixture.startArchive({
      segmentFileLength: SEGMENT_LENGTH,
      catalogCapacity: '4k',
      ...random.pick([{}, {}, { fileSyncLevel: 0 }, { fileSyncLevel: 1 }]),
      errorHandler: (error) => this.#log.note('archive error', error.message),
      logger: testLogger((text) => this.#log.note('archive notice', text)),
    });
    await this.#member.connect();
    for (let life = 0; life < LIFETIMES; life++) {
      for (let count = random.nextInt(4); count >= 0; count--) {
        await this.#stopAll();
        this.#copies.push(this.#member.copyFiles());
        await this.#change();
      }
      await this.#crash();
    }
    const { counts: actions, fingerprint } = this.#log;
    return {
      steps: 0,
      virtualMs: this.world.nowNs / 1e6,
      messages: this.#messageCount,
      checkedLength: this.#checkedLength,
      images: 0,
      actions,
      fingerprint,
    };
  }

  /** Starts a change, and does not wait for its end. */
  async #change(): Promise<void> {
    const { random } = this.world;
    const { client } = this.#member;
    const filled = [...this.#models].filter(({ messages }) => messages.length > 0);
    if (filled.length === 0) {
      return this.#append();
    }
    const model = random.pick(filled);
    const { end } = random.pick(model.messages);
    const name = random.pick(['extend', 'extend', 'extend', 'truncate', 'purge segments', 'replicate', 'purge']);
    this.#log.note(name, `${model.recordingId} ${end}`);
    if (name === 'extend') {
      await this.#append(model);
    } else if (name === 'replicate') {
      await this.#replicate(model);
    } else if (name === 'truncate') {
      await this.#truncate(model, end);
    } else if (name === 'purge') {
      this.#models.delete(model);
      await this.#fixture.settle(client.purgeRecording(model.recordingId));
    } else if (end >= model.purgedPosition + SEGMENT_LENGTH) {
      model.purgedPosition = end - (end % SEGMENT_LENGTH);
      await this.#fixture.settle(client.purgeSegments(model.recordingId, model.purgedPosition));
    }
  }

  async #append(known?: Model): Promise<void> {
    const { random } = this.world;
    const { publication, recordingId } = await this.#member.record(known?.recordingId);
    const model = known ?? { recordingId, messages: [], durablePosition: 0, purgedPosition: 0 };
    this.#models.add(model);
    if (random.chance(0.15)) {
      this.#log.note('failing sync');
      this.#fixture.host.disk.faults.failedSyncDropsData = true;
      this.#fixture.host.disk.faults.failNext(
        { operation: 'sync', pathIncludes: ARCHIVE_DIRECTORY, after: random.nextInt(6) },
        'EIO',
      );
    }
    for (let rounds = random.nextInt(12); rounds >= 0; rounds--) {
      await (random.chance(0.3) ? this.#confirm(model) : this.#fixture.tick());
      for (let count = random.nextInt(40); count >= 0; count--) {
        const text = `${this.#messageCount++}`.padEnd(random.nextInt(1300), '.');
        const end = publication.offer(text);
        model.messages.push(...(end > 0 ? [{ end, text }] : []));
      }
    }
  }

  async #confirm(model: Model): Promise<void> {
    const waiting = this.#member.client.awaitDurable(model.recordingId, model.messages.at(-1)?.end ?? 0);
    const position = await this.#fixture.settle(
      waiting.catch((error: Error) => void this.#log.note('rejected', error.message)),
    );
    model.durablePosition = position ?? model.durablePosition;
  }

  async #truncate(model: Model, position: number): Promise<void> {
    model.durablePosition = Math.min(model.durablePosition, position);
    model.messages = model.messages.filter(({ end }) => end <= position);
    await this.#fixture.settle(this.#member.client.truncateRecording(model.recordingId, position));
  }

  async #replicate(source: Model): Promise<void> {
    const { client } = this.#member;
    const { controlChannel, controlStreamId } = this.#fixture.archive.config;
    let copy: Model | undefined;
    client.on('recordingSignal', ({ signal, recordingId }) => {
      copy ??=
        signal === 'REPLICATE'
          ? { ...source, recordingId, messages: [...source.messages], durablePosition: 0 }
          : undefined;
    });
    await this.#fixture.settle(client.replicate(source.recordingId, controlStreamId, controlChannel));
    await this.#fixture.until(() => copy !== undefined);
    const model = copy as unknown as Model;
    this.#models.add(model);
    while ((await this.#fixture.settle(client.getMaxRecordedPosition(model.recordingId))) === model.purgedPosition) {
      await this.#fixture.tick();
    }
    if (this.world.random.chance(0.5)) {
      await this.#confirm(model);
    }
  }

  async #stopAll(): Promise<void> {
    const { client } = this.#member;
    this.#fixture.host.disk.faults.clear();
    for (const model of this.#models) {
      await this.#fixture.settle(client.tryStopRecordingByIdentity(model.recordingId));
    }
    for (const model of this.#models) {
      await this.#fixture.poll(async () => (await client.getStopPosition(model.recordingId)) >= 0);
      const stopPosition = await this.#fixture.settle(client.getStopPosition(model.recordingId));
      model.messages = model.messages.filter(({ end }) => end > model.purgedPosition && end <= stopPosition);
    }
  }

  async #crash(): Promise<void> {
    const { random } = this.world;
    const end = random.pick(['stop', 'kill', 'lost', 'random'] as const);
    // At sync level 0, nothing shows that a directory without a recording has the current format.
    const isCorrupting =
      random.chance(0.6) && (this.#fixture.archive.config.fileSyncLevel > 0 || this.#models.size > 0);
    await this.#fixture.advance(isCorrupting && end !== 'kill' ? CHECKPOINT_MS : random.nextInt(4));
    this.#log.note('crash', end);
    let corruptFile = '';
    await this.#member.restart(end, () => {
      this.#fixture.host.disk.faults.clear();
      corruptFile = isCorrupting ? this.#corruptFile() : '';
    });
    for (const model of this.#models) {
      await this.#check(model, Number.parseInt(corruptFile, 10) === model.recordingId);
    }
  }

  #corruptFile(): string {
    const { random } = this.world;
    const [name, content] = random.pick([...this.#member.copyFiles()]);
    const offset = random.nextInt(content.findLastIndex((byte) => byte !== 0) + 2);
    const flipped = content.slice();
    flipped[offset] = (content[offset] ?? 0) ^ (1 << random.nextInt(8));
    const kinds = {
      flipped,
      cut: content.slice(0, offset),
      emptied: new Uint8Array(0),
      deleted: undefined,
      old: random.pick(this.#copies).get(name),
    };
    const kind = random.pick(['flipped', 'flipped', 'cut', 'emptied', 'deleted', 'old', 'old'] as const);
    this.#log.note('corruption', `${name} ${kind} ${offset}`);
    this.#member.replaceFile(name, kinds[kind]);
    return name;
  }

  async #check(model: Model, mayBeCorrupt: boolean): Promise<void> {
    const { recordingId } = model;
    const { client } = this.#member;
    if ((await this.#fixture.settle(client.listRecording(recordingId))) === undefined) {
      ok(model.durablePosition === 0, `lost a recording: recordingId=${recordingId}`);
      this.#models.delete(model);
      return;
    }
    const corruption = await this.#member.run((session) => verifyRecording(session, recordingId));
    if (corruption !== undefined) {
      const isHonest = corruption.ackedPosition < 0 || corruption.ackedPosition >= model.durablePosition;
      ok(
        mayBeCorrupt && isHonest,
        `wrong report: ${JSON.stringify(corruption)} durablePosition=${model.durablePosition}`,
      );
      this.#log.note('reported', corruption.reason);
      await this.#truncate(model, corruption.intactPosition);
    }
    const stopPosition = await this.#fixture.settle(client.getStopPosition(recordingId));
    ok(stopPosition >= model.durablePosition, `lost data: recordingId=${recordingId} stopPosition=${stopPosition}`);
    model.messages = model.messages.filter(({ end }) => end > model.purgedPosition && end <= stopPosition);
    const texts = await this.#member.read(recordingId);
    ok(texts.join() === model.messages.map(({ text }) => text).join(), `wrong messages: recordingId=${recordingId}`);
    this.#checkedLength += stopPosition - model.purgedPosition;
  }
}
