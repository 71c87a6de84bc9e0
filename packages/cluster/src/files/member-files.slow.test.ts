// SPDX-License-Identifier: Apache-2.0

import { invokeWithSyncLimit, SimulatedWorld } from '@aeron/core/internal-testing';
import { type ClusterMember, memberFromAddress } from '../config/cluster-members.ts';
import { identify } from '../consensus/plan-start.ts';
import { startRejectionError } from '../consensus/start-rejections.ts';
import { MemberFiles } from './member-files.ts';
import { COPY_NAMES } from './member-record.ts';
import { encodeNodeState, NODE_STATE_FILE_LENGTH, NODE_STATE_FILE_NAME } from './node-state-file.ts';
import { RECORDING_LOG_NAME, RecordingLog, replaceRecordingLog } from './recording-log.ts';

const DIRECTORY = '/cluster';
const NAMES = [RECORDING_LOG_NAME, NODE_STATE_FILE_NAME, ...COPY_NAMES];
const SNAPSHOT = { leadershipTermId: 0, termBaseLogPosition: 0, logPosition: 256, timestamp: 5 };

const term = (id: number) => ({ recordingId: 0, leadershipTermId: id, termBaseLogPosition: id * 512, timestamp: id });
const promisesOf = ({ candidateTermId, recordingLog, record }: MemberFiles): string =>
  JSON.stringify([
    candidateTermId,
    recordingLog.entries.map((entry) => Object.entries(entry).sort()),
    record.repairCause,
  ]);

const MEMBERS = [0, 1, 2].map((id) => memberFromAddress(id, `host${id}:9000`));

function start(seed = 1) {
  const world = new SimulatedWorld(seed);
  const { files } = world.platform('member');
  const errors: Error[] = [];
  const open = (canRepair = true, memberId = 0, platform = world.platform('member')): MemberFiles =>
    new MemberFiles(platform, DIRECTORY, {
      canRepair,
      identify: (record) => {
        const member = MEMBERS[memberId] as ClusterMember;
        const identity = identify({ join: [], members: MEMBERS, member, membersCheck: 'endpoints' }, record);
        if (identity.action === 'reject') {
          throw startRejectionError(identity, DIRECTORY);
        }
        return identity.action === 'start' ? identity.membership : undefined;
      },
      onError: (error) => errors.push(error),
    });
  const read = (name: string): Uint8Array => files.read(`${DIRECTORY}/${name}`).slice();
  const write = (name: string, content: Uint8Array): void => files.write(`${DIRECTORY}/${name}`, content);
  files.createDirectories(DIRECTORY);
  const platform = world.platform('member');
  const member = open(true, 0, platform);
  member.recordingLog.storeTerm(term(0));
  member.recordingLog.appendSnapshot({ ...SNAPSHOT, recordingId: 1, serviceId: 0 });
  member.recordingLog.appendSnapshot({ ...SNAPSHOT, recordingId: 2, serviceId: -1 });
  member.recordingLog.storeTerm(term(1));
  member.propose(1, 512, 1000);
  member.scrub();
  world.step(2e6);
  return { world, files, process: platform.process, errors, open, read, write, member };
}

it.each([
  [RECORDING_LOG_NAME, 256],
  [NODE_STATE_FILE_NAME, 64],
  [COPY_NAMES[0], 160 + 48],
])('survives a flipped bit in each byte of %s', (name, length) => {
  const { world, member, open } = start();
  for (let offset = 0; offset < length; offset++) {
    const mask = offset % 4 === 3 ? 0x80 : 1;
    world.host('member').disk.file('write', `${DIRECTORY}/${name}`).flip(offset, mask);
    expect([offset, promisesOf(open())]).toEqual([offset, promisesOf(member)]);
  }
});

it.each(NAMES)('restores an older %s at the start and in the scrub, also after a truncation', (name) => {
  const { errors, member, open, read, write } = start();
  const older = read(name);
  member.recordingLog.truncate(0, 320);
  member.propose(2, 320, 2000);
  member.scrub();
  const newer = read(name);
  write(name, older);
  member.scrub();
  expect([Buffer.compare(read(name), newer), errors.length]).toEqual([0, 1]);
  write(name, older);
  expect(promisesOf(open())).toBe(promisesOf(member));
});

it('restores lost files in the scrub without a chain of syncs', () => {
  const { world, errors, member, open } = start();
  for (const name of NAMES) {
    world.host('member').disk.loseFile(`${DIRECTORY}/${name}`);
  }
  while (invokeWithSyncLimit({ invoke: () => Number(member.scrub()) }) > 0) {
    // Each call is one duty cycle.
  }
  expect(errors).toHaveLength(NAMES.length);
  expect(promisesOf(open())).toBe(promisesOf(member));
});

it('makes all of a change or none, if the power fails at any write or sync', () => {
  const change = (member: MemberFiles): void =>
    member.change({ vote: { candidateTermId: 20, logPosition: 0, timestamp: 9 } }, () => {
      member.recordingLog.truncate(0, 320);
      member.recordingLog.storeTerm(term(20));
    });
  const outcomes = new Set<string>();
  for (let seed = 0; seed < 24; seed++) {
    const { world, member, open } = start(seed);
    world.host('member').disk.faults.failNext({ operation: seed < 4 ? 'write' : 'sync', after: seed % 4 }, 'EIO');
    expect(() => change(member)).toThrow('EIO');
    world.losePower('member');
    outcomes.add(promisesOf(open()));
  }
  const { world, member, open } = start();
  const before = promisesOf(member);
  change(member);
  world.losePower('member', 'lost');
  expect([...outcomes]).toEqual([before, promisesOf(open())]);
});

it('blocks for one sync to store a vote, and for one more to store the term that follows', () => {
  const { world } = start();
  const platform = world.platform('member');
  const member = new MemberFiles(platform, DIRECTORY, { canRepair: true, onError: () => undefined });
  let syncCount = 0;
  platform.process.onBlockingSync = () => void syncCount++;
  member.propose(2, 1024, 2000);
  expect(syncCount).toBe(1);
  world.step(2e6);
  member.changeWithOneSync({}, () => member.recordingLog.storeTerm(term(2)));
  expect(syncCount).toBe(2);
});

it.each(NAMES)('keeps a vote without %s, if the power fails after the time of one sync', (name) => {
  const { world, member, open } = start();
  member.propose(2, 1024, 2000);
  world.step(2e6);
  world.losePower('member', 'lost');
  world.host('member').disk.loseFile(`${DIRECTORY}/${name}`);
  expect(promisesOf(open())).toBe(promisesOf(member));
});

it('writes nothing for a no-op change, or for a second vote in the same term', () => {
  const { member } = start();
  const { record } = member;
  member.change({});
  member.changeWithOneSync({});
  member.propose(1, 9999, 5000);
  expect(member.record).toBe(record);
});

it('never lowers the term of its vote', () => {
  const { member } = start();
  expect(() => member.change({ vote: { candidateTermId: 0, logPosition: 0, timestamp: 1 } })).toThrow(
    'must never decrease',
  );
});

it('gives each vote another timestamp than the one before', () => {
  const { member } = start();
  const timestamps = [1000.5, 2000].map((nowMs, index) => {
    member.propose(2 + index, 0, nowMs);
    return member.record.vote.timestamp;
  });
  expect(timestamps).toEqual([1001, 2000]);
});

it('stores a vote in the same change as the edit of the log that proposes it', () => {
  const { member } = start();
  const { generation } = member.record;
  member.change({}, () => {
    member.propose(2, 1024, 2000);
    member.recordingLog.storeTerm(term(2));
  });
  expect(member.record).toMatchObject({ generation: generation + 1, latestTermId: 2, vote: { candidateTermId: 2 } });
});

it('has no latest term before its log has one', () => {
  const { files, world } = start();
  files.createDirectories('/new');
  const member = new MemberFiles(world.platform('member'), '/new', { canRepair: false, onError: () => undefined });
  member.propose(0, 0, 0);
  expect(member.record.latestTermId).toBe(-1);
});

it.each(['change', 'changeWithOneSync'] as const)('writes nothing at its close after a %s has failed', (method) => {
  const { world, member } = start();
  const { faults } = world.host('member').disk;
  member.recordCommit(640);
  faults.failNext({ operation: 'write' }, 'EIO');
  expect(() => member[method]({ lostSnapshotPosition: 64 })).toThrow('EIO');
  const { blockingSyncCount } = member;
  member.close();
  expect(member.blockingSyncCount).toBe(blockingSyncCount);
});

it('throws if the rest of a change fails on which the member already relies', () => {
  const { world, member } = start();
  member.changeWithOneSync({ lostSnapshotPosition: 64 });
  world.host('member').disk.faults.failNext({ operation: 'sync' }, 'EIO');
  world.step(2e6);
  expect(() => member.poll()).toThrow('EIO');
});

it('keeps recording.log and the vote of a change whose second copy a later change overtakes', () => {
  const { member, read } = start();
  member.changeWithOneSync({}, () => {
    member.propose(2, 1024, 2000);
    member.recordingLog.storeTerm(term(2));
  });
  member.change({ lostSnapshotPosition: 64 });
  expect(Buffer.compare(read(RECORDING_LOG_NAME), member.record.recordingLog)).toBe(0);
  expect(member.scrub()).toBe(false);
});

describe('any two changes and a vote', () => {
  const KINDS: Record<string, (member: MemberFiles, value: number) => unknown> = {
    blocking: (member, value) => member.change({ lostSnapshotPosition: value }),
    'one sync': (member, value) => member.changeWithOneSync({}, () => member.recordingLog.storeTerm(term(value))),
    vote: (member, value) => member.propose(value, 0, value),
    background: (member, value) => member.storeInBackground({ lostSnapshotPosition: value }).next(),
  };
  const names = Object.keys(KINDS);

  /** @returns false if the changes have fewer writes than `writeCount`. */
  function tearWrite(kinds: readonly string[], pauses: number, writeCount: number): boolean {
    const { world, member, open } = start();
    const { disk } = world.host('member');
    let tornPath: string | undefined;
    let count = 0;
    disk.faults.onCall = (operation, path) => {
      if (operation === 'write' && ++count === writeCount) {
        tornPath = path;
        throw new Error('the power has failed');
      }
    };
    try {
      for (const [index, kind] of kinds.entries()) {
        KINDS[kind]?.(member, 2 + index);
        if (tornPath === undefined && pauses & (1 << index)) {
          world.step(2e6);
          member.poll();
        }
        if (tornPath !== undefined) {
          break;
        }
      }
    } catch (error) {
      expect(String(error)).toContain('the power has failed');
    }
    if (tornPath === undefined) {
      return false;
    }
    disk.faults.onCall = undefined;
    world.losePower('member', 'lost');
    disk.file('write', tornPath).flip(40, 1);
    const [promised, found] = [member.record, open().record];
    const isKept =
      found.generation > promised.generation && found.vote.candidateTermId >= promised.vote.candidateTermId;
    expect([kinds, pauses, writeCount, isKept, found.repairCause]).toEqual([
      kinds,
      pauses,
      writeCount,
      true,
      undefined,
    ]);
    return true;
  }

  it.each(names)(
    'that start with the kind "%s" keep their guarantees, whichever write the power failure tears',
    (first) => {
      for (const kinds of names.map((second) => [first, second, 'vote'])) {
        for (let pauses = 0; pauses < 3; pauses++) {
          let writeCount = 1;
          while (tearWrite(kinds, pauses, writeCount)) {
            writeCount++;
          }
        }
      }
    },
  );
});

describe('a change in the background', () => {
  /** Adds a set of snapshots, and continues until the sync of the file with this index has started. */
  function begin(seed: number, fileIndex: number) {
    const fixture = start(seed);
    const { world, member } = fixture;
    member.recordingLog.appendSnapshot({ ...SNAPSHOT, logPosition: 1024, recordingId: 3, serviceId: 0 });
    member.recordingLog.appendSnapshot({ ...SNAPSHOT, logPosition: 1024, recordingId: 4, serviceId: -1 });
    const task = member.storeInBackground();
    task.next();
    for (let i = 0; i < fileIndex; i++) {
      world.step(2e6);
      task.next();
    }
    return { ...fixture, task };
  }

  it.each([0, 1, 2])('is atomic after a power failure during the sync of file %i', (fileIndex) => {
    for (let seed = 0; seed < 8; seed++) {
      const { world, member, open } = begin(seed, fileIndex);
      member.recordCommit(2048);
      world.losePower('member');
      expect([promisesOf(member), ...(fileIndex === 0 ? [promisesOf(start().member)] : [])]).toContain(
        promisesOf(open()),
      );
    }
  });

  it.each([0, 1, 2])('keeps a commit position from the sync of file %i when the process is killed', (fileIndex) => {
    const { member, open } = begin(1, fileIndex);
    member.syncCommit();
    member.recordCommit(2048);
    expect(open().record.commitPosition).toBe(2048);
  });

  it.each([0, 1, 2])('is on the disk with a vote, after two syncs at most, during the sync of file %i', (fileIndex) => {
    const { world, member, open, task } = begin(1, fileIndex);
    invokeWithSyncLimit({ invoke: () => Number(member.propose(7, 2048, 3000) ?? 0) });
    expect(task.next().done).toBe(false);
    world.losePower('member', 'lost');
    expect(promisesOf(open())).toBe(promisesOf(member));
  });

  it.each([0, 1, 2])('keeps its changes, and ends after a vote that comes during the sync of file %i', (fileIndex) => {
    const { world, member, open } = start();
    const task = member.storeInBackground({ lostSnapshotPosition: 64 }, () => member.recordingLog.storeTerm(term(2)));
    for (let i = 0; task.next().done !== true; i++) {
      if (i === fileIndex) {
        member.propose(7, 2048, 3000);
      }
      world.step(2e6);
    }
    world.losePower('member', 'lost');
    world.host('member').disk.loseFile(`${DIRECTORY}/${COPY_NAMES[fileIndex % 2]}`);
    expect(open().record).toMatchObject({ lostSnapshotPosition: 64, latestTermId: 2, vote: { candidateTermId: 7 } });
  });

  it.each(NAMES)('keeps a vote that has joined it without %s, if the power fails after one sync', (name) => {
    const { world, member, open } = begin(1, 0);
    member.propose(7, 2048, 3000);
    world.step(2e6);
    world.losePower('member', 'lost');
    world.host('member').disk.loseFile(`${DIRECTORY}/${name}`);
    expect(open().candidateTermId).toBe(7);
  });

  it('lets the change after a vote that has joined it wait for two syncs at most', () => {
    const { world, member, open, process } = begin(1, 0);
    process.onBlockingSync = () => world.step(2e6);
    member.propose(7, 2048, 3000);
    invokeWithSyncLimit({ invoke: () => Number(member.propose(8, 2048, 4000) ?? 0) });
    world.losePower('member', 'lost');
    expect(promisesOf(open())).toBe(promisesOf(member));
  });

  it('counts from the next change on, if its first copy is on the disk', () => {
    const { world, member } = begin(1, 1);
    const { generation } = member.record;
    world.host('member').disk.faults.failNext({ operation: 'write' }, 'EIO');
    expect(() => member.change({ lostSnapshotPosition: 64 })).toThrow('EIO');
    expect(member.record.generation).toBe(generation + 1);
  });

  it('reports a failed sync, and is written with the next change', () => {
    const { world, member, open, task } = begin(1, 0);
    world.host('member').disk.faults.failNext({ operation: 'sync' }, 'EIO');
    world.step(2e6);
    member.poll();
    expect(() => task.next()).toThrow('EIO');
    member.recordingLog.sync();
    world.losePower('member', 'lost');
    expect(promisesOf(open())).toBe(promisesOf(member));
  });
});

it.each([[COPY_NAMES], [[COPY_NAMES[1], RECORDING_LOG_NAME]]])('needs other members without %s', (names) => {
  const { open, write } = start();
  for (const name of names) {
    write(name, new Uint8Array());
  }
  expect(() => open(false)).toThrow('To roll back to a backup');
  open();
  expect(open().record.repairCause?.kind).toBe('LOST');
});

it('accepts what Java tools and members change', () => {
  const { errors, files, member, open, write } = start();
  const foreign = (): RecordingLog => new RecordingLog(files.open(`${DIRECTORY}/${RECORDING_LOG_NAME}`, 'read-write'));
  const snapshots = member.recordingLog.entries.filter(({ type }) => type === 'SNAPSHOT');
  foreign().invalidateLatestSnapshots();
  member.scrub();
  member.recordingLog.storeTerm(term(2));
  expect(open().recordingLog.entries.filter(({ isValid }) => !isValid)).toHaveLength(2);

  foreign().storeTerm(term(3));
  write(
    NODE_STATE_FILE_NAME,
    encodeNodeState({ candidateTermId: 3, logPosition: 0, timestamp: 3000 }, NODE_STATE_FILE_LENGTH),
  );
  expect([open().candidateTermId, open().recordingLog.terms.length]).toEqual([3, 4]);

  const seeds = snapshots.map((entry) => ({ ...entry, logPosition: 0 }));
  replaceRecordingLog(files, DIRECTORY, seeds);
  expect(open().recordingLog.entries).toEqual(seeds);
  expect(errors).toEqual([]);
});

it('rejects the directory of another member, and changes nothing', () => {
  const { open, read } = start();
  const before = NAMES.map((name) => Buffer.from(read(name)).toString('base64'));
  expect(() => open(true, 2)).toThrow('belongs to another member: foundMemberId=0 memberId=2');
  expect(NAMES.every((name, index) => Buffer.from(read(name)).toString('base64') === before[index])).toBe(true);
});

it('needs other members if its copies are from different disks', () => {
  const { open, write } = start();
  write(COPY_NAMES[0], start(2).read(COPY_NAMES[0]));
  expect(open().record.repairCause?.kind).toBe('LOST');
});

it('keeps the commit position without a sync, and only until a change replaces it', () => {
  const { world, member, open } = start();
  const { faults } = world.host('member').disk;
  const operations: string[] = [];
  faults.onCall = (operation) => void operations.push(operation);
  member.recordCommit(640);
  expect(operations).toEqual(['open', 'write']);
  const restarted = open();
  expect(restarted.record.commitPosition).toBe(640);
  restarted.recordCommit(704);
  restarted.change({ commitPosition: 0 });
  expect(open().record.commitPosition).toBe(0);
});

it('starts with the term of an old mark file, and never lowers it', () => {
  const { files, world } = start();
  files.createDirectories('/old');
  const member = new MemberFiles(world.platform('member'), '/old', {
    canRepair: false,
    initialTermId: 7,
    onError: () => undefined,
  });
  member.propose(3, 0, 0);
  expect(member.candidateTermId).toBe(7);
});
