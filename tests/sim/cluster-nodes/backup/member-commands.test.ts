// SPDX-License-Identifier: Apache-2.0
/** The commands of cluster-tool that act on members, and standby snapshots, in virtual time. */
import { AeronArchive } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { MODULE_STATES } from '@aeron/cluster/consensus/states';
import { type ClusterMessageFields, MessageWriter } from '../../../../packages/cluster/src/protocol/message-writer.ts';
import { BACKUP, type BackupFixture, VAULT, withFixture } from './backup-fixture.ts';

const LIMIT_MS = 600_000;
const DIRECTORY = '/data/cluster';
const CONSENSUS_STREAM_ID = 108;
const REQUEST = {
  correlationId: 7,
  responseStreamId: 1,
  responseChannel: `aeron:udp?endpoint=${VAULT}:8030`,
  encodedCredentials: new Uint8Array(0),
};

const on = (fixture: BackupFixture, id: number, ...args: string[]) => fixture.tool(`node${id}`, DIRECTORY, args);
const countOf = (fixture: BackupFixture, type: string) =>
  fixture.entries('node0', DIRECTORY).filter((entry) => entry.type === type && entry.isValid).length;

/** Sends as a standby does. @returns the responses. */
async function sendToMember<Name extends 'StandbySnapshot' | 'HeartbeatRequest'>(
  { cluster }: BackupFixture,
  name: Name,
  fields: ClusterMessageFields<Name>,
): Promise<Buffer[]> {
  await using aeron = await Aeron.connect({ platform: cluster.world.platform(VAULT) });
  const subscription = await aeron.addSubscription(REQUEST.responseChannel, REQUEST.responseStreamId);
  const publication = await aeron.addExclusivePublication('aeron:udp?endpoint=node0:9003', CONSENSUS_STREAM_ID);
  await cluster.until(() => new MessageWriter().send(publication, name, fields));
  await cluster.advance(500);
  const responses: Buffer[] = [];
  subscription.poll((buffer, offset, length) => responses.push(Buffer.from(buffer.subarray(offset, length))), 10);
  return responses;
}

describe('cluster-tool', () => {
  it.each(['snapshot', 'shutdown'])('%s reports no success and no stack if its member is killed meanwhile', (command) =>
    withFixture({ nodes: 1 }, async (fixture) => {
      const leader = await fixture.cluster.awaitLeader();
      leader.pause('service');
      const output = on(fixture, leader.id, command);
      await fixture.cluster.until(() => leader.counter('CONSENSUS_MODULE_STATE')?.get() === MODULE_STATES.SNAPSHOT);
      leader.kill();
      expect(await output).toMatch(/^1 Member .0.: The member stopped before it completed [^\n]*$/);
    }),
  );

  it(
    'shuts the cluster down only through its leader, and does not seed a running member',
    () =>
      withFixture({}, async (fixture) => {
        const { cluster } = fixture;
        await fixture.send(5);
        await fixture.disconnect();
        const { id } = await cluster.awaitLeader();
        const follower = (id + 1) % 3;
        expect(await on(fixture, follower, 'is-leader')).toBe('1 ');
        expect(await on(fixture, follower, 'shutdown')).toBe(
          `1 Member [${follower}]: Current node is not the leader (leaderMemberId = ${id}), unable to SHUTDOWN`,
        );
        await expect(on(fixture, id, 'seed-recording-log-from-snapshot')).rejects.toThrow('stop it first');
        expect(await on(fixture, id, 'shutdown')).toMatch(/^0 /);
        await cluster.until(() => cluster.nodes.every(({ isRunning }) => !isRunning));
      }),
    LIMIT_MS,
  );

  it(
    'prints one JSON object for each result, with its figures as fields',
    () =>
      withFixture({}, async (fixture) => {
        await fixture.send(5);
        const { id } = await fixture.cluster.awaitLeader();
        const expected = {
          snapshot: { memberId: id, action: 'SNAPSHOT' },
          'is-leader': { isLeader: true },
          pid: { pid: expect.any(Number) },
          describe: { componentType: 'CONSENSUS_MODULE', memberId: id },
          errors: { component: 'CONSENSUS_MODULE', errors: expect.any(Array) },
          members: { leaderId: id },
          'list-members': { leaderMemberId: id },
          'recording-log': { entries: expect.arrayContaining([expect.objectContaining({ type: 'SNAPSHOT' })]) },
          'recovery-plan 1': { log: { recordingId: 0 } },
          'describe-latest-cm-snapshot': { entry: 'Snapshot' },
          'purge 1': { message: expect.any(String) },
        };
        for (const [line, first] of Object.entries(expected)) {
          const output = await fixture.tool(`node${id}`, DIRECTORY, line.split(' '), { isJson: true });
          const objects = output
            .slice('0 '.length)
            .split('\n')
            .map((text) => JSON.parse(text));
          expect([line, output[0], objects[0]]).toMatchObject([line, '0', first]);
        }
        const rejections: string[] = [];
        const options = { isJson: true, printError: (text: string) => rejections.push(text) };
        expect(await fixture.tool(`node${(id + 1) % 3}`, DIRECTORY, ['snapshot'], options)).toBe('1 ');
        expect(rejections).toEqual([expect.stringContaining('not the leader')]);
      }),
    LIMIT_MS,
  );

  it(
    'accepts the data directory of a member too, and reports what is wrong with another one, and with a stopped member',
    () =>
      withFixture({}, async (fixture) => {
        const { id } = await fixture.cluster.awaitLeader();
        expect(await fixture.tool(`node${id}`, '/data', ['list-members'])).toMatch(/^0 .*leaderMemberId/);
        expect(await fixture.tool(`node${id}`, '/other', ['list-members'])).toBe('1 cluster-mark.dat does not exist.');
        const follower = (id + 1) % 3;
        await fixture.cluster.nodes[follower]?.stop();
        await expect(on(fixture, follower, 'list-members')).rejects.toThrow(
          'requires a running node: path=/data/cluster',
        );
        await fixture.cluster.recover();
      }),
    LIMIT_MS,
  );

  it(
    'invalidates a snapshot whose recording is gone',
    () =>
      withFixture({ nodes: 1 }, async (fixture) => {
        await fixture.send(1);
        await on(fixture, 0, 'snapshot');
        const archive = await AeronArchive.connect({
          platform: fixture.cluster.world.platform('node0'),
          aeronDirectoryName: '/dev/shm/aeron',
        });
        const recordingId = fixture.entries('node0', DIRECTORY).at(-1)?.recordingId ?? -1;
        await fixture.cluster.poll(async () => (await archive.getStopPosition(recordingId)) >= 0);
        await archive.purgeRecording(recordingId);
        expect(await on(fixture, 0, 'validate-recording-log')).toMatch(/^0 /);
        await fixture.cluster.until(() => countOf(fixture, 'SNAPSHOT') === 1);
        expect(await on(fixture, 0, 'abort')).toMatch(/^0 /);
        await fixture.cluster.until(() => fixture.cluster.nodes[0]?.isRunning === false);
      }),
    LIMIT_MS,
  );
});

describe('a member', () => {
  const properties = {
    'aeron.cluster.accept.standby.snapshots': 'true',
    'aeron.cluster.standby.snapshot.notification.processing.delay': '1s',
  };

  it.each(['when asked', 'when it starts'])(
    'copies the snapshot of a standby %s, and skips a standby that lacks it',
    (when) =>
      withFixture({ nodes: 1, properties }, async (fixture) => {
        const { cluster } = fixture;
        const restart = async (): Promise<void> => {
          await cluster.nodes[0]?.stop();
          await cluster.recover();
        };
        await fixture.send(3);
        await fixture.disconnect();
        await cluster.snapshot();
        await fixture.mirror();
        await fixture.startArchive();
        // The state stays the same over this entry, so the backup's snapshot is what a standby would take.
        expect(await on(fixture, 0, 'standby-snapshot')).toMatch(/^0 /);
        await cluster.advance(100);
        const logPosition = cluster.leader?.counter('COMMIT_POSITION')?.get() ?? 0;
        const announce = (changes: object) => {
          const set = fixture.entries(VAULT, BACKUP).filter(({ type }) => type === 'SNAPSHOT');
          const snapshots = set.map((entry) => ({
            ...entry,
            logPosition,
            archiveEndpoint: `${VAULT}:8010`,
            ...changes,
          }));
          return sendToMember(fixture, 'StandbySnapshot', { ...REQUEST, version: 0, snapshots });
        };
        await announce({});
        expect(countOf(fixture, 'STANDBY_SNAPSHOT')).toBe(0);
        await announce({ archiveEndpoint: 'node0:9001', recordingId: 99 });
        await announce({ logPosition: 2 * logPosition });
        expect(String(await announce({ archiveEndpoint: 'a:1|mtu=32' }))).toContain('invalid StandbySnapshot');
        await cluster.until(() => countOf(fixture, 'STANDBY_SNAPSHOT') >= 4);
        await cluster.throughout(1000, () =>
          expect([countOf(fixture, 'STANDBY_SNAPSHOT'), countOf(fixture, 'SNAPSHOT')]).toEqual([4, 2]),
        );
        await (when === 'when asked' ? on(fixture, 0, 'replicate-standby-snapshot') : restart());
        await cluster.until(() => countOf(fixture, 'SNAPSHOT') === 4);
        expect(String(cluster.nodes[0]?.errors)).toContain('archiveEndpoint=node0:9001');
        expect(await fixture.send(1)).toBe(4);
      }),
    LIMIT_MS,
  );

  it(
    'responds to heartbeats, and rejects standby snapshots by default',
    () =>
      withFixture({ nodes: 1 }, async (fixture) => {
        const BODY_OFFSET = 8;
        await fixture.cluster.settle();
        await fixture.startArchive();
        const [response] = await sendToMember(fixture, 'HeartbeatRequest', REQUEST);
        expect(response?.readInt32LE(BODY_OFFSET)).toBe(REQUEST.correlationId);
        expect(
          String(await sendToMember(fixture, 'StandbySnapshot', { ...REQUEST, version: 0, snapshots: [] })),
        ).toContain('Not configured');
      }),
    LIMIT_MS,
  );
});
