// SPDX-License-Identifier: Apache-2.0
/** The driver frees a counter, and perhaps reuses its id, before each single read by its readers. */
import { recordingCounter } from '@aeron/archive/common/archive-counters';
import { type ArchiveSession, RecordingPos } from '@aeron/archive/low-level';
import { healthOf } from '@aeron/cluster/launcher/node-health';
import { snapshotLength } from '@aeron/cluster/recordings/archive-calls';
import {
  clusterCounter,
  findClusterCounter,
  readRecoveryInfo,
  recoveryCounter,
} from '@aeron/cluster/status/cluster-counter-details';
import { readProblems } from '@aeron/cluster/status/readiness';
import { type LiveNode, nodeCounter, nodeVersion } from '@aeron/cluster/tools/live-node';
import {
  ChannelEndpointStatus,
  DRIVER_COUNTERS,
  findHeartbeatCounterId,
  findLocalSocketAddresses,
  heartbeatCounter,
  LocalSocketAddressKeyFlyweight,
} from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  CountersManager,
  type CountersReader,
  counterValueOf,
  MAX_COUNTER_KEY_LENGTH,
} from '@aeron/core/internal';
import { CounterTable } from '@aeron/driver/observe/counter-table';

interface Details {
  readonly typeId: number;
  readonly label: string;
  readonly key: Uint8Array | AtomicBuffer;
}

const READS = [
  'getInt32',
  'getInt32Volatile',
  'getInt64',
  'getInt64Volatile',
  'getInt64Unaligned',
  'getBigInt64',
  'getBigInt64Volatile',
  'getAscii',
  'getUtf8',
] as const;
const REGISTRATION_ID = 70;
const UNKNOWN_PEER = { typeId: 5000, label: 'outsider version=0' };

function add(counters: CountersManager, { typeId, label, key }: Details, registrationId: number, value: number): void {
  const id = counters.allocateFromBytes(typeId, key instanceof AtomicBuffer ? key.bytes : key, Buffer.from(label));
  counters.setCounterRegistrationId(id, registrationId);
  counters.setCounterValue(id, value);
}

/** Calls `interrupt` before the read with this index. @returns undefined if there are fewer reads. */
function interrupted(index: number, interrupt: () => void, use: () => unknown): { result: unknown } | undefined {
  let count = 0;
  const originals = Object.fromEntries(READS.map((name) => [name, AtomicBuffer.prototype[name]]));
  for (const [name, original] of Object.entries(originals)) {
    Reflect.set(AtomicBuffer.prototype, name, function (this: AtomicBuffer, ...parameters: unknown[]) {
      if (count++ === index) {
        interrupt();
      }
      return Reflect.apply(original, this, parameters);
    });
  }
  try {
    const result = use();
    return count > index ? { result } : undefined;
  } finally {
    Object.assign(AtomicBuffer.prototype, originals);
  }
}

const recording = recordingCounter(
  { recordingId: 5, sessionId: 6, streamId: 7, strippedChannel: 'aeron:ipc', sourceIdentity: 'aeron:ipc' },
  1n,
);
const recovery = recoveryCounter(0, {
  leadershipTermId: 2,
  logPosition: 64,
  timestamp: 9,
  serviceCount: 1,
  snapshotRecordingIds: [4],
});
const nodeOf = (countersReader: CountersReader) =>
  ({ aeron: { countersReader }, header: { clusterId: 0 } }) as LiveNode;

function socketAddress(): Details {
  const key = AtomicBuffer.allocate(64);
  Object.assign(new LocalSocketAddressKeyFlyweight().wrap(key, 0), {
    channelStatusId: 9,
    localSocketAddress: '10.0.0.1:4000',
  });
  return { ...DRIVER_COUNTERS.RECEIVE_LOCAL_SOCKET_ADDRESS, key };
}

function lengthOfSnapshot(countersReader: CountersReader): unknown {
  const archive: unknown = {
    aeron: { countersReader },
    archiveId: 1n,
    request: () => ({ isDone: true, relevantId: 96 }),
  };
  return snapshotLength(archive as ArchiveSession, 5).next().value;
}

// A freed key is all zeros, so it looks like that of recording 0, cluster 0 or client 0.
const CASES: readonly (readonly [string, Details, (counters: CountersReader) => unknown])[] = [
  ['the length of a snapshot', recording, lengthOfSnapshot],
  ['the search for recording 0', recording, (counters) => RecordingPos.findCounterIdByRecording(counters, 0)],
  ['whether recording 0 is active', recording, (counters) => RecordingPos.isActive(counters, 0, 0)],
  ['the id of a recording', recording, (counters) => RecordingPos.getRecordingId(counters, 0)],
  ['the source of a recording', recording, (counters) => RecordingPos.getSourceIdentity(counters, 0)],
  ['the snapshot that a service loads', recovery, (counters) => readRecoveryInfo(counters, 0)],
  [
    'the search for cluster 0',
    clusterCounter('COMMIT_POSITION', 1),
    (counters) => findClusterCounter(counters, 'COMMIT_POSITION', 0),
  ],
  ['the health of a member', clusterCounter('CONSENSUS_MODULE_STATE', 0), (counters) => healthOf(counters, 0)],
  ['the problems of a member', clusterCounter('PROBLEMS', 1), (counters) => readProblems(counters, 0)],
  [
    'the version of a member',
    clusterCounter('CONSENSUS_MODULE_ERRORS', 0),
    (counters) => nodeVersion(nodeOf(counters)),
  ],
  [
    'the toggle of a tool',
    clusterCounter('CONTROL_TOGGLE', 0),
    (counters) => nodeCounter(nodeOf(counters), 'CONTROL_TOGGLE')?.get(),
  ],
  [
    'the search for client 0',
    heartbeatCounter(DRIVER_COUNTERS.CLIENT_HEARTBEAT, 3),
    (counters) => findHeartbeatCounterId(counters, 0),
  ],
  [
    'the addresses of a channel',
    socketAddress(),
    (counters) => findLocalSocketAddresses(counters, ChannelEndpointStatus.ACTIVE, 9),
  ],
  ['a value by registration id', recording, (counters) => counterValueOf(counters, recording.typeId, REGISTRATION_ID)],
  [
    'the copy for the tools',
    recording,
    (counters) =>
      CounterTable.copyOf(counters)
        .of(recording)
        .map(({ label, value }) => [label, value]),
  ],
];

describe.each(['freed', 'reused', 'overwritten'])('a counter that is %s during a read', (fate) => {
  it.each(CASES)('leaves %s as it was before, or as it is afterwards', (_what, details, use) => {
    for (let index = 0; ; index++) {
      const options = { epochClock: { epochMs: () => 0 }, freeToReuseTimeoutMs: 0 };
      const counters = new CountersManager(AtomicBuffer.allocate(2048), AtomicBuffer.allocate(512), options);
      add(counters, details, REGISTRATION_ID, 1);
      const before = use(counters);
      const interrupt = (): void => {
        counters.free(0);
        if (fate !== 'freed') {
          const key = new Uint8Array(MAX_COUNTER_KEY_LENGTH).fill(fate === 'reused' ? 0 : 0x7f);
          add(counters, { ...UNKNOWN_PEER, key }, REGISTRATION_ID + 1, 2);
        }
      };
      const run = interrupted(index, interrupt, () => use(counters));
      if (run === undefined) {
        expect(index).toBeGreaterThan(0);
        return;
      }
      expect([before, use(counters)]).toContainEqual(run.result);
    }
  });
});
