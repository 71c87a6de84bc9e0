// SPDX-License-Identifier: Apache-2.0
/** Fixed fields, groups and the search for data leave no garbage. */
import { AtomicBuffer } from '@aeron/core/internal';
import { allocationPerCall } from '@aeron/core/testing/allocation';
import { SessionConnectRequestFlyweight } from '../cluster/generated/session-connect-request.ts';
import { SessionMessageHeaderFlyweight } from '../cluster/generated/session-message-header.ts';
import { SnapshotRecordingsFlyweight, SnapshotRecordingsSnapshots } from '../cluster/generated/snapshot-recordings.ts';

const CALLS = 100_000;
/** Below this it is bookkeeping of the measurement. */
const NOTHING = 0.5;

const buffer = AtomicBuffer.allocate(1024);
const header = new SessionMessageHeaderFlyweight();
const request = new SessionConnectRequestFlyweight();
const recordings = new SnapshotRecordingsFlyweight();
const cursor = new SnapshotRecordingsSnapshots();
let sum = 0;

const OPERATIONS: Readonly<Record<string, () => void>> = {
  'writing fixed fields': () => {
    header.wrapAndApplyHeader(buffer, 0);
    header.leadershipTermId = 5;
    header.clusterSessionId = 6;
    header.timestamp = 7;
  },
  'checking and reading fixed fields': () => {
    header.wrap(buffer, 0);
    if (header.validate(header.encodedLength) === undefined) {
      sum = (sum + header.leadershipTermId + header.clusterSessionId + header.timestamp) | 0;
    }
  },
  'starting a message with data, and finding the data': () => {
    request.wrapAndApplyHeader(buffer, 64);
    request.responseStreamId = 3;
    sum = (sum + request.clientInfoOffset + request.clientInfoLength) | 0;
  },
  'writing and reading a group': () => {
    const snapshots = recordings.wrapAndApplyHeader(buffer, 128).snapshotsWith(cursor);
    snapshots.add().serviceId = 1;
    snapshots.add().serviceId = 2;
    const written = recordings.snapshotsWith(cursor);
    while (written.hasNext) {
      sum = (sum + written.next().serviceId) | 0;
    }
  },
};

it.each(Object.entries(OPERATIONS))('%s allocates nothing', (_name, operation) => {
  expect(allocationPerCall(operation, CALLS)).toBeLessThan(NOTHING);
});
