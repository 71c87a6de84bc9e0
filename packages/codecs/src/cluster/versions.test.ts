// SPDX-License-Identifier: Apache-2.0
/** A newer member adds fields to the elements of a group, too. */
import { AtomicBuffer } from '@aeron/core/internal';
import { type BackupResponseFields, BackupResponseFlyweight } from './generated/backup-response.ts';

const HEADER_LENGTH = 8;
const GROUP_HEADER_LENGTH = 4;
const BLOCK_LENGTH = 60;
const ELEMENT_LENGTH = 44;
const ADDED_LENGTH = 12;
const FILLER = 0x7f;

const FIELDS: BackupResponseFields = {
  correlationId: 1,
  logRecordingId: 2,
  logLeadershipTermId: 3,
  logTermBaseLogPosition: 4,
  lastLeadershipTermId: 5,
  lastTermBaseLogPosition: 6,
  commitPositionCounterId: 7,
  leaderMemberId: 8,
  memberId: 9,
  snapshots: [10, 20, 30].map((recordingId) => ({
    recordingId,
    leadershipTermId: 11,
    termBaseLogPosition: 12,
    logPosition: 13,
    timestamp: 1_790_000_000_123_456_789n,
    serviceId: -1,
  })),
  clusterMembers: '0,a:1,b:2',
};

/**
 * The message as a newer member sends it, with more bytes after the fields that we know, in the block and in each
 * element.
 */
function newerMessageError(): AtomicBuffer {
  const buffer = AtomicBuffer.allocate(1024);
  const { encodedLength } = new BackupResponseFlyweight().wrapAndApplyHeader(buffer, 0).set(FIELDS);
  const bytes = Buffer.from(buffer.bytes.subarray(0, encodedLength));
  const added = Buffer.alloc(ADDED_LENGTH, FILLER);
  const groupAt = HEADER_LENGTH + BLOCK_LENGTH;
  const elementsAt = groupAt + GROUP_HEADER_LENGTH;
  const elements = FIELDS.snapshots.flatMap((_, index) => {
    const at = elementsAt + index * ELEMENT_LENGTH;
    return [bytes.subarray(at, at + ELEMENT_LENGTH), added];
  });
  bytes.writeUInt16LE(BLOCK_LENGTH + ADDED_LENGTH, 0);
  bytes.writeUInt16LE(ELEMENT_LENGTH + ADDED_LENGTH, groupAt);
  const rest = bytes.subarray(elementsAt + FIELDS.snapshots.length * ELEMENT_LENGTH);
  const parts = [bytes.subarray(0, groupAt), added, bytes.subarray(groupAt, elementsAt), ...elements, rest];
  return new AtomicBuffer(Buffer.concat(parts));
}

describe('a message of a newer schema version', () => {
  it('is read without the fields that were added', () => {
    const buffer = newerMessageError();
    const response = new BackupResponseFlyweight().wrap(buffer, 0);
    expect(response.validate(buffer.capacity)).toBeUndefined();
    expect(response.toObject()).toEqual(FIELDS);
    expect(response.encodedLength).toBe(buffer.capacity);
  });

  it('is rejected with a byte missing', () => {
    const buffer = newerMessageError();
    const response = new BackupResponseFlyweight().wrap(buffer, 0);
    expect(response.validate(buffer.capacity - 1)).toMatch(/^too short for clusterMembers/);
  });
});
