// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/testing';
import { MemberFiles } from './member-files.ts';
import { encodeNodeState, NODE_STATE_FILE_NAME } from './node-state-file.ts';
import { RECORDING_LOG_NAME, RecordingLog } from './recording-log.ts';
import { STATE_COPY_NAMES } from './state-copy.ts';
import { replaceRecordingLog } from './whole-recording-log.ts';

const DIRECTORY = '/cluster';
const NAMES = [RECORDING_LOG_NAME, NODE_STATE_FILE_NAME, ...STATE_COPY_NAMES];
const SNAPSHOT = { leadershipTermId: 0, termBaseLogPosition: 0, logPosition: 256, timestamp: 5 };

const term = (id: number) => ({ recordingId: 0, leadershipTermId: id, termBaseLogPosition: id * 512, timestamp: id });
const promisesOf = ({ candidateTermId, recordingLog, state }: MemberFiles): string =>
  JSON.stringify([candidateTermId, recordingLog.entries.map((entry) => Object.entries(entry).sort()), state.damage]);

function start(seed = 1) {
  const world = new SimulatedWorld(seed);
  const { files } = world.platform('member');
  const errors: Error[] = [];
  const open = (canRepair = true): MemberFiles =>
    new MemberFiles(world.platform('member').files, DIRECTORY, {
      canRepair,
      nowMs: 0,
      onError: (error) => errors.push(error),
    });
  const read = (name: string): Uint8Array => files.read(`${DIRECTORY}/${name}`).slice();
  const write = (name: string, content: Uint8Array): void => files.write(`${DIRECTORY}/${name}`, content);
  files.createDirectories(DIRECTORY);
  const member = open();
  member.recordingLog.storeTerm(term(0));
  member.recordingLog.appendSnapshot({ ...SNAPSHOT, recordingId: 1, serviceId: 0 });
  member.recordingLog.appendSnapshot({ ...SNAPSHOT, recordingId: 2, serviceId: -1 });
  member.recordingLog.storeTerm(term(1));
  member.propose(1, 512, 1000);
  return { world, files, errors, open, read, write, member };
}

it.each([
  [RECORDING_LOG_NAME, 256],
  [NODE_STATE_FILE_NAME, 64],
  [STATE_COPY_NAMES[0], 32],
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
  const newer = read(name);
  write(name, older);
  member.scrub();
  expect([Buffer.compare(read(name), newer), errors.length]).toEqual([0, 1]);
  write(name, older);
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

it.each([[STATE_COPY_NAMES], [[STATE_COPY_NAMES[1], RECORDING_LOG_NAME]]])(
  'needs other members without %s',
  (names) => {
    const { open, write } = start();
    for (const name of names) {
      write(name, new Uint8Array());
    }
    expect(() => open(false)).toThrow('damaged files have no intact copy');
    open();
    expect(open().state.damage?.isLogEndKnown).toBe(false);
  },
);

it('accepts what tools and members of the reference change', () => {
  const { errors, files, member, open, write } = start();
  const foreign = (): RecordingLog => new RecordingLog(files, DIRECTORY);
  const snapshots = member.recordingLog.entries.filter(({ type }) => type === 'SNAPSHOT');
  foreign().invalidateLatestSnapshots();
  member.scrub();
  member.recordingLog.storeTerm(term(2));
  expect(open().recordingLog.entries.filter(({ isValid }) => !isValid)).toHaveLength(2);

  foreign().storeTerm(term(3));
  write(NODE_STATE_FILE_NAME, encodeNodeState({ candidateTermId: 3, logPosition: 0, timestamp: 3000 }));
  expect([open().candidateTermId, open().recordingLog.terms.length]).toEqual([3, 4]);

  const seeds = snapshots.map((entry) => ({ ...entry, logPosition: 0 }));
  replaceRecordingLog(files, DIRECTORY, seeds);
  expect(open().recordingLog.entries).toEqual(seeds);
  expect(errors).toEqual([]);
});

it('begins with the term of an old mark file, and never lowers it', () => {
  const { files } = start();
  files.createDirectories('/old');
  const member = new MemberFiles(files, '/old', {
    canRepair: false,
    nowMs: 0,
    initialTermId: 7,
    onError: () => undefined,
  });
  member.propose(3, 0, 0);
  expect(member.candidateTermId).toBe(7);
});
