// SPDX-License-Identifier: Apache-2.0
import { ArchiveClient } from '@aeron/archive';
import { AeronArchive } from '@aeron/archive/low-level';
import { AT_ONCE_MS, WakeupWorld } from './wakeup-world.ts';

/** Data and catalog are synced one after the other. A simulated sync takes a millisecond. */
const SYNCED_MS = 4;
/** The archive pings, and its client and ours write heartbeats. A timer of 20 ms alone would be 40. */
const FEW_CALLBACKS = 35;
const QUIET_MS = 800;

async function recordedStream(properties: Record<string, string> = {}) {
  const world = new WakeupWorld(1, properties);
  await world.driver('a');
  await world.archive('a');
  const client = await world.within(50, ArchiveClient.connect(world.process('a')));
  const { publication, recording } = await world.within(50, client.addRecordedPublication('aeron:ipc', 1));
  const position = await world.within(5, publication.offerAsync(new Uint8Array(32)));
  await world.pass(10);
  return { world, client, publication, position, recordingId: recording.recordingId };
}

describe('awaitDurable', () => {
  it.each(['0', '1'])('sleeps until its position is published and synced: sync level %s', async (level) => {
    const stream = await recordedStream({ 'aeron.archive.file.sync.level': level });
    const { world, client, publication, position, recordingId } = stream;
    await world.within(SYNCED_MS, client.awaitDurable(recordingId, position));
    const durable = client.awaitDurable(recordingId, position + 1);
    await world.pass(10);
    expect(await world.pass(QUIET_MS)).toBeLessThan(FEW_CALLBACKS);
    const next = publication.offer(new Uint8Array(32));
    expect(await world.within(SYNCED_MS, durable)).toBe(next);
    expect(world.errors).toEqual([]);
  });

  it('outlasts the time for which the archive holds a response', async () => {
    const { world, client, publication, position, recordingId } = await recordedStream();
    const durable = client.awaitDurable(recordingId, position + 1);
    await world.pass(1500);
    const next = publication.offer(new Uint8Array(32));
    expect(await world.within(SYNCED_MS, durable)).toBe(next);
  });

  it('fails at its deadline, and immediately when the recording stops before the position', async () => {
    const { world, client, position, recordingId } = await recordedStream();
    const late = client.awaitDurable(recordingId, position + 1, { timeoutMs: 130 });
    await expect(world.within(133, late)).rejects.toThrow('not durable in time');
    const never = client.awaitDurable(recordingId, position + 1);
    await world.pass(10);
    void client.tryStopRecordingByIdentity(recordingId);
    await expect(world.within(SYNCED_MS, never)).rejects.toThrow('stopped before this position');
    expect(world.errors).toEqual([]);
  });
});

describe('an archive client', () => {
  it('sleeps while nothing is awaited, and gets a signal immediately', async () => {
    const { world, client, recordingId } = await recordedStream();
    const other = await world.within(50, ArchiveClient.connect(world.process('a')));
    await world.pass(10);
    expect(await world.pass(QUIET_MS)).toBeLessThan(FEW_CALLBACKS);
    const signalled = new Promise((resolve) => client.once('recordingSignal', resolve));
    void other.tryStopRecordingByIdentity(recordingId);
    await world.within(SYNCED_MS, signalled);
  });

  it.each([ArchiveClient, AeronArchive])('sleeps until there is an archive: %p', async (Client) => {
    const world = new WakeupWorld(1);
    await world.driver('a');
    const connected = Client.connect(world.process('a'));
    await world.pass(50);
    expect(await world.pass(QUIET_MS)).toBeLessThan(FEW_CALLBACKS);
    await world.archive('a');
    await world.within<unknown>(AT_ONCE_MS, connected);
  });
});

describe('a dormant recorder', () => {
  it('ends its park when a sync is due', async () => {
    const { world, client, publication, recordingId } = await recordedStream({
      'aeron.archive.file.sync.interval': '130ms',
    });
    await world.pass(130 + SYNCED_MS);
    const position = publication.position;
    // The response reports what was durable before the request.
    expect(await world.within(AT_ONCE_MS, client.getDurablePosition(recordingId))).toBe(position);
  });
});
