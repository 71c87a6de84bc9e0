// SPDX-License-Identifier: Apache-2.0
import { DRIVER_COUNTERS, localSocketAddressCounter } from '@aeron/codecs/internal';
import { type TestDriverFiles, ToolHarness } from '../testing/tool-harness.ts';
import { counterInfo, groupByStream } from './counter-info.ts';
import { DriverSnapshotReader, heartbeatAgeMs, isDriverGone, takeSnapshot } from './driver-snapshot.ts';

const STREAM = { registrationId: 5, sessionId: -7, streamId: 1001, channel: 'aeron:ipc' };

describe('a snapshot of a driver', () => {
  const harness = new ToolHarness();
  let driver: TestDriverFiles;
  beforeAll(() => {
    driver = harness.startDriver();
  });

  it('contains the counters in use, with the fields of their keys', async () => {
    const id = driver.addStream(DRIVER_COUNTERS.PUBLISHER_LIMIT, STREAM, 2 ** 40);
    const freed = driver.addStream(DRIVER_COUNTERS.SENDER_POSITION, STREAM, 1);
    const channel = driver.addChannel('aeron:udp?endpoint=a:1', -1);
    const client = driver.addClient(9);
    const address = driver.add(
      localSocketAddressCounter(DRIVER_COUNTERS.SEND_LOCAL_SOCKET_ADDRESS, channel),
      1,
      STREAM.registrationId,
    );
    driver.counters.free(freed);
    const { counters } = await harness.run(takeSnapshot(harness.context()));
    expect(counters.map((row) => row.id)).toEqual([...Array(46).keys(), id, channel, client, address]);
    const info = counters.map(counterInfo);
    expect(info[15]).toMatchObject({ typeId: 0, key: { systemCounterId: 15, name: 'ERRORS' } });
    expect(info[46]).toEqual({
      id,
      typeId: 1,
      value: 2n ** 40n,
      label: 'pub-lmt: 5 -7 1001 aeron:ipc',
      registrationId: 5,
      ownerId: 0,
      referenceId: 0,
      key: STREAM,
    });
    expect(info[47]).toMatchObject({ status: 'ERRORED', key: { channel: 'aeron:udp?endpoint=a:1' } });
    expect(info[48]).toMatchObject({ value: BigInt(harness.platform.clock.epochMs()), key: { clientId: 9 } });
    expect(info[49]).toMatchObject({ key: { channelStatusId: channel, localSocketAddress: '' } });
  });

  it('contains counters of applications, without key fields', async () => {
    const id = driver.counters.allocate('mine', 1001);
    const { counters } = await harness.run(takeSnapshot(harness.context()));
    const info = counters.map(counterInfo).find((row) => row['id'] === id);
    expect(info).toMatchObject({ typeId: 1001, label: 'mine' });
    expect(info).not.toHaveProperty('key');
  });

  it('ignores malformed keys of streams', async () => {
    const id = driver.addStream(DRIVER_COUNTERS.RECEIVER_HWM, STREAM, 1);
    driver.counters.getCounterKey(id).putInt32(16, -1);
    const { counters } = await harness.run(takeSnapshot(harness.context()));
    const types = [DRIVER_COUNTERS.RECEIVER_HWM, DRIVER_COUNTERS.PUBLISHER_LIMIT];
    expect(groupByStream(counters, types)).toMatchObject([{ sessionId: -7, counters: [{ typeId: 1 }] }]);
  });

  it('shows whether the driver is running, by the age of its heartbeat', async () => {
    driver.heartbeat();
    const view = await harness.run(DriverSnapshotReader.open(harness.context()));
    expect([heartbeatAgeMs(view.snapshot()), isDriverGone(view.snapshot())]).toEqual([0, false]);
    harness.world.step(10_001e6);
    expect([heartbeatAgeMs(view.snapshot()), isDriverGone(view.snapshot())]).toEqual([10_001, true]);
    view[Symbol.dispose]();
  });
});

describe('streams', () => {
  it('are sorted by session, stream and channel', async () => {
    const harness = new ToolHarness();
    const driver = harness.startDriver();
    const row = DRIVER_COUNTERS.PUBLISHER_LIMIT;
    for (const [sessionId, streamId, channel] of [
      [3, 1, 'aeron:ipc'],
      [-3, 9, 'aeron:ipc'],
      [3, -1, 'aeron:ipc?alias=b'],
      [3, -1, 'aeron:ipc?alias=a'],
    ] as const) {
      driver.addStream(row, { registrationId: 1, sessionId, streamId, channel }, 0);
    }
    const { counters } = await harness.run(takeSnapshot(harness.context()));
    const groups = groupByStream(counters, [row]);
    expect(groups.map(({ sessionId, streamId, channel }) => `${sessionId} ${streamId} ${channel}`)).toEqual([
      '-3 9 aeron:ipc',
      '3 -1 aeron:ipc?alias=a',
      '3 -1 aeron:ipc?alias=b',
      '3 1 aeron:ipc',
    ]);
  });
});

describe('a view of a driver', () => {
  it('follows a new driver in the same directory', async () => {
    const harness = new ToolHarness();
    const first = harness.startDriver();
    const view = await harness.run(DriverSnapshotReader.open(harness.context()));
    const { pid } = view.snapshot();
    harness.platform.files.deleteTree('/dev/shm/aeron-tools');
    first.toDriver.putConsumerHeartbeatTimeMs(-1);
    expect(view.snapshot()).toMatchObject({ pid, heartbeatMs: -1 });
    harness.startDriver().addClient(77);
    const after = view.snapshot();
    expect(after.pid).not.toBe(pid);
    expect(after.counters.at(-1)?.label).toBe('client-heartbeat: id=77');
    view[Symbol.dispose]();
  });

  it('keeps a driver that is only slow', async () => {
    const harness = new ToolHarness();
    harness.startDriver();
    const view = await harness.run(DriverSnapshotReader.open(harness.context()));
    const { pid } = view.snapshot();
    harness.world.step(60_000e6);
    expect(view.snapshot()).toMatchObject({ pid });
    expect(view.snapshot().counters).toHaveLength(46);
    view[Symbol.dispose]();
  });
});
