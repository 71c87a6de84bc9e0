// SPDX-License-Identifier: Apache-2.0
/** A backup prunes only on proof, and a skewed clock loses nothing. See docs/internals/recovery.md#backups. */
import { ResponseStream } from '@aeron/cluster/module/sessions/response-stream';
import { hasReported } from '../counter-service.ts';
import { type FileFixture, PURGING, writeAndPurge } from '../file-fixture.ts';
import { MemberMachine } from '../operator/machine.ts';
import { type BackupHost, momentOf, onBackupHost } from './backup-host.ts';

const RESTORE = 'restore /new/cluster /new/archive';
const HOUR_MS = 3_600_000;
const KEEP_ONE = { keepLast: 1 };
const UNPROVEN = /^1 .*backup is complete.*cannot be compared/s;

const idsOf = ({ points }: BackupHost): number[] => points.map(({ id }) => id);

async function restart(site: FileFixture, clockStepMs = 0): Promise<void> {
  for (const node of site.cluster.nodes) {
    node.losePower();
    node.stepClock(clockStepMs);
  }
  await site.cluster.recover();
  await site.reconnect();
}

/** The members respond without their summary, as Java members do. */
function hideSummary(): void {
  const { send } = ResponseStream.prototype;
  jest.spyOn(ResponseStream.prototype, 'send').mockImplementation(function (this: ResponseStream, name, fields) {
    return name === 'BackupSummary' || send.call(this, name, fields);
  });
}

afterEach(() => jest.restoreAllMocks());

it.each(['stopped', 'running'])('a rollback to the disk of a %s member is noticed after a purge', (state) =>
  onBackupHost(PURGING, async (vault, site) => {
    const machine = new MemberMachine(site.cluster as never, site.leader as never);
    const image = structuredClone(machine.image());
    if (state === 'stopped') {
      await restart(site);
    }
    await site.append('z', 100);
    await vault.backUp();
    site.cluster.permitLoss();
    machine.rollBack(image);
    await site.cluster.recover();
    await site.reconnect();
    await writeAndPurge(site);
    await restart(site);
    await vault.accept('is missing log entries that the backup has', KEEP_ONE);
    await vault.backUp(KEEP_ONE);
    expect(idsOf(vault)).toEqual([1, 3]);
  }),
);

it('a healthy cluster is pruned after a purge and a power failure, even if its leader has a new disk', () =>
  onBackupHost({ ...PURGING, nodes: 3 }, async (vault, site) => {
    const { cluster, leader } = site;
    await vault.backUp();
    await writeAndPurge(site);
    await restart(site);
    leader.wipeDisk();
    await cluster.recover();
    while (cluster.leader !== leader) {
      await cluster.leader?.stop();
      await cluster.awaitLeader();
      await cluster.recover();
    }
    await vault.backUp(KEEP_ONE);
    expect(idsOf(vault)).toEqual([2]);
  }));

it('a leader without a summary proves its own term', () =>
  onBackupHost(PURGING, async (vault, site) => {
    hideSummary();
    await vault.backUp();
    await writeAndPurge(site);
    await vault.backUp(KEEP_ONE);
    expect(idsOf(vault)).toEqual([2]);
  }));

it('without proof, each run adds its point, keeps the old ones and fails, until the operator accepts', () =>
  onBackupHost(PURGING, async (vault, site) => {
    hideSummary();
    await vault.backUp();
    await writeAndPurge(site);
    await restart(site);
    expect(await vault.run('backup', KEEP_ONE)).toMatch(UNPROVEN);
    expect(await vault.run('backup', KEEP_ONE)).toMatch(UNPROVEN);
    const text = await vault.run('prune-points', KEEP_ONE);
    expect(text).toMatch(/^1 .*cannot be compared.*ids=\[1\]/s);
    await vault.backUp({ acceptedIncarnation: /--accept-incarnation (\S+)/.exec(text)?.[1] });
    await vault.backUp(KEEP_ONE);
    expect(idsOf(vault)).toEqual([1, 5]);
  }));

it('a point whose manifest could not be read for the comparison stays, also when it is readable again', () =>
  onBackupHost({}, async (vault) => {
    await vault.backUp();
    await vault.backUp();
    for (let count = 0; count < 2; count++) {
      vault.flip('points/00000002.point');
      expect(await vault.run('backup', KEEP_ONE)).toMatch(UNPROVEN);
    }
    expect(idsOf(vault)).toEqual([1, 2, 4]);
  }));

it("a start with a clock that is ahead prunes nothing fresh, even if the backup's machine shares it", () =>
  onBackupHost({}, async (vault, site) => {
    await vault.backUp();
    await vault.backUp();
    for (const stepMs of [720 * HOUR_MS, -720 * HOUR_MS]) {
      vault.host.setClockBy(stepMs);
      await restart(site, stepMs);
      await vault.backUp({ keepWithinMs: '14d' });
    }
    expect(idsOf(vault)).toEqual([1, 2, 3, 4]);
    const { to } = await momentOf(site);
    expect(await vault.run(RESTORE, { to })).toMatch(/^INVALID_ARGUMENT .*cluster time was ahead/);
    await site.cluster.until(() => hasReported(site.leader, 'previously ran with a clock that was ahead'));
  }));

it('a jump of both clocks adds nothing to the age of points before a long pause of the backups', () =>
  onBackupHost({}, async (vault, site) => {
    await vault.backUp();
    for (const stepMs of [0, 8 * 24 * HOUR_MS, 720 * HOUR_MS]) {
      vault.host.setClockBy(stepMs);
      await restart(site, stepMs);
      await vault.backUp({ keepWithinMs: '14d' });
    }
    expect(idsOf(vault)).toEqual([1, 2, 3, 4]);
  }));

it('a restore warns if only its own clock shows that cluster time was ahead', () =>
  onBackupHost({}, async (vault, site) => {
    await restart(site, 2 * HOUR_MS);
    await site.append('a', 100);
    const to = new Date(vault.host.epochMs()).toISOString();
    vault.host.setClockBy(2 * HOUR_MS);
    await vault.backUp();
    vault.host.setClockBy(-2 * HOUR_MS);
    expect(await vault.run(RESTORE, { to })).toMatch(/^0 warning: /);
  }));

it('a restore rejects only the times at which cluster time was ahead, and a stop corrects that time', () =>
  onBackupHost({}, async (vault, site) => {
    const backUpAroundMoment = async (beforeBackup?: () => Promise<void>) => {
      await site.append('a', 100);
      const moment = await momentOf(site);
      await site.append('a', 100);
      await beforeBackup?.();
      await vault.backUp();
      return moment;
    };
    const before = await backUpAroundMoment();
    await restart(site, 2 * HOUR_MS);
    await restart(site, -2 * HOUR_MS);
    // The member is stopped for three hours, so the backup itself sees no wrong time.
    vault.host.setClockBy(3 * HOUR_MS);
    const during = await backUpAroundMoment(() => restart(site, 3 * HOUR_MS));
    const after = await backUpAroundMoment();
    expect(await vault.run(RESTORE, { to: during.to })).toMatch(/^INVALID_ARGUMENT .*cluster time was ahead/);
    expect(await vault.run(RESTORE, { to: before.to })).toMatch(/^0 warning: /);
    await vault.expectRestore({ to: after.to }, after.lengths);
  }));

it("a restore rejects a time if only the backup's clock has seen cluster time jump", () =>
  onBackupHost({}, async (vault, site) => {
    await vault.backUp();
    await restart(site, 2 * HOUR_MS);
    await site.append('a', 100);
    const to = new Date(vault.host.epochMs()).toISOString();
    await vault.backUp();
    expect(await vault.run(RESTORE, { to })).toMatch(/^INVALID_ARGUMENT .*cluster time was ahead/);
  }));
