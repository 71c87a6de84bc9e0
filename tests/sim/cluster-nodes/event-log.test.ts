// SPDX-License-Identifier: Apache-2.0

import { ArchiveClient } from '@aeron/archive';
import { readRecordingLog } from '@aeron/cluster/files/recording-log';
import { simulate } from '@aeron/cluster/testing';
import { clusterEvents, EVENT_MEMORY_NAME, EventCatalogue, EventMemory, maskOf } from '@aeron/codecs/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { decodeRecord } from '../../../packages/agent/src/decode/decode-record.ts';
import { count, createCounter as service, TOGGLE } from './counter-service.ts';

const VALIDATE_RECORDING_LOG = 3;
/** The agent, a backup and a standby cause these. */
const OF_OTHERS = ['START', 'CLUSTER_BACKUP_STATE_CHANGE', 'STANDBY_SNAPSHOT_NOTIFICATION'];

/** As if every simulated process had loaded the agent. */
function enableEvents(): EventMemory {
  const memory = EventMemory.create(1 << 20);
  memory.setEnabled(clusterEvents.typeCode, maskOf(Object.values(clusterEvents.rows).map(({ id }) => id)));
  const { platform } = SimulatedWorld.prototype;
  jest.spyOn(SimulatedWorld.prototype, 'platform').mockImplementation(function (this: SimulatedWorld, ...args) {
    const ports = platform.apply(this, args);
    ports.host.publishSharedMemory(EVENT_MEMORY_NAME, memory.shared);
    return ports;
  });
  return memory;
}

it('members log every event of the cluster, with all its fields', async () => {
  const memory = enableEvents();
  await simulate({ service }, async (cluster) => {
    const client = await cluster.connect();
    const first = await cluster.awaitLeader();
    cluster.partition(first);
    await count(client); // the first leader appends it alone, and has to truncate it
    await cluster.recover();
    first.kill();
    await count(client); // it misses the end of this term, and has to copy it
    await client.close();
    await cluster.advance(100);
    await cluster.leader?.stop();
    await cluster.recover();

    await cluster.snapshot();
    const archive = await ArchiveClient.connect({ aeron: first.aeron });
    await cluster.poll(async () => (await archive.getStopPosition(1)) >= 0); // the recording of the snapshot
    await archive.purgeRecording(1);
    await archive.close();
    first.counter('NODE_CONTROL_TOGGLE')?.set(VALIDATE_RECORDING_LOG);
    const { files } = cluster.world.platform(first.host.name);
    await cluster.until(() =>
      readRecordingLog(files, '/data/cluster').every(({ recordingId, isValid }) => recordingId !== 1 || !isValid),
    );
    cluster.leader?.counter('CONTROL_TOGGLE')?.set(TOGGLE.ABORT);
    await cluster.until(() => cluster.nodes.every(({ isRunning }) => !isRunning));
  });

  const catalogue = new EventCatalogue();
  const names = new Set(OF_OTHERS);
  const lines: string[] = [];
  memory.ring.read((typeId, buffer, offset, length) => {
    const { name, fields } = decodeRecord(catalogue, typeId, buffer, offset, length);
    names.add(name);
    lines.push(`${name} ${fields.map((field) => `${field.name}=${field.value.value}`).join(' ')}`);
  }, 1 << 20);
  expect([...names].sort()).toEqual(Object.keys(clusterEvents.rows).sort());
  expect(lines.filter((line) => /=(null|undefined|NaN)/.test(line))).toEqual([]);
  expect(memory.failedCount).toBe(0);
  expect(lines).toContainEqual(expect.stringMatching(/^ROLE_CHANGE memberId=\d oldState=CANDIDATE newState=LEADER/));
  expect(lines).toContainEqual(expect.stringMatching(/^APPEND_SESSION_CLOSE .*CLIENT_ACTION.*timeUnit=MILLISECONDS$/));
});
