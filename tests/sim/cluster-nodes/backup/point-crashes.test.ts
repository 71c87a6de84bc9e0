// SPDX-License-Identifier: Apache-2.0
/** A kill and a power failure at each file operation of backup, prune and restore. */
import { crc32 } from 'node:zlib';
import type { ClusterToolOptions } from '@aeron/cluster';
import { readNewestCopy } from '@aeron/cluster/files/member-record';
import { changesDisk } from '@aeron/core/platform/sim/disk-faults';
import { variants } from '../../../support/variants.ts';
import { BACKUP } from './backup-fixture.ts';
import { type BackupHost, onBackupHost } from './backup-host.ts';

const LIMIT_MS = 600_000;
const FATES = variants(['kept', 'lost', 'random'] as const, (fate) => fate === 'random');
/** Each backup starts a media driver, so only the weekly run tries all of its operations. */
const BACKUP_STRIDE = FATES.length > 1 ? 1 : 4;
const OPTIONS = { timeLimitMs: 600_000, stepMs: 16 };

function contents({ files, host }: BackupHost, directory: string): [string, Uint8Array][] {
  return host.disk
    .filesBelow(directory)
    .sort()
    .map((path) => [path, files.read(path)]);
}

/** The last crash comes just after the command has ended. With the fate `kept`, it is as a kill. */
async function crashEverywhere(
  vault: BackupHost,
  [command, options]: [string, ClusterToolOptions?],
  check: (isDone: boolean) => Promise<void> | void,
): Promise<void> {
  const { host } = vault;
  const before = contents(vault, BACKUP);
  for (const fate of FATES) {
    let result: string | undefined;
    for (let count = 0, isDone = false; !isDone; count += command === 'backup' ? BACKUP_STRIDE : 1) {
      [BACKUP, '/new'].map((path) => vault.files.deleteTree(path));
      before.map(([path]) => vault.files.createDirectories(path.replace(/\/[^/]+$/, '')));
      before.map(([path, bytes]) => host.disk.putDurableFile(path, bytes, bytes.length));
      host.losePower('kept');
      let left = count;
      host.disk.faults.onCall = (operation, path) => {
        if (changesDisk(operation) && /^\/(backup|new)/.test(path) && left-- === 0) {
          host.losePower(fate);
          throw new Error('the power is gone');
        }
      };
      result = undefined;
      void vault.run(command, options).then((text) => {
        result = left < 0 ? result : text;
      });
      await vault.site.cluster.until(() => left < 0 || result !== undefined);
      host.disk.faults.onCall = undefined;
      isDone = left >= 0;
      host.losePower(fate);
      await check(isDone);
    }
    expect(result).toMatch(/^0 /);
  }
}

async function prepare(vault: BackupHost): Promise<void> {
  const { site } = vault;
  await site.append('a', 1000, 2);
  await site.cluster.snapshot();
  await vault.backUp();
  await site.delete('a1');
  await site.append('a', 100);
  await site.cluster.snapshot();
  await site.append('a', 50);
}

it(
  'backup leaves only points that are complete, and the next run completes',
  () =>
    onBackupHost(OPTIONS, async (vault) => {
      await prepare(vault);
      let count = 0;
      await crashEverywhere(vault, ['backup'], async (isDone) => {
        expect(await vault.run('verify-backup')).toMatch(isDone ? /^0 .*points=2/ : /^0 /);
        expect(vault.points[0]?.id).toBe(1);
        if (count++ % 5 === 0) {
          await vault.backUp({ isQuick: true });
          vault.host.losePower('lost');
          expect(await vault.run('verify-backup')).toMatch(/^0 .*points=[23]/);
        }
      });
    }),
  LIMIT_MS,
);

it(
  'prune-points harms no point that is still listed, and the next run completes',
  () =>
    onBackupHost(OPTIONS, async (vault) => {
      await prepare(vault);
      await vault.backUp();
      await crashEverywhere(vault, ['prune-points', { keepLast: 1 }], async () => {
        expect(await vault.run('verify-backup')).toMatch(/^0 /);
        expect(await vault.run('prune-points', { keepLast: 1 })).toMatch(/^0 /);
        expect(vault.points.map(({ id }) => id)).toEqual([2]);
        expect(vault.host.disk.filesBelow(BACKUP).filter((path) => path.endsWith('.part'))).toHaveLength(7);
      });
    }),
  LIMIT_MS,
);

it(
  'restore leaves nothing, or a directory that a member rejects, or all',
  () =>
    onBackupHost(OPTIONS, async (vault) => {
      const command = 'restore /new/cluster /new/archive';
      const data = () =>
        ['/new/archive', '/new/cluster/service-files']
          .flatMap((path) => contents(vault, path))
          .map(([path, bytes]) => [path, crc32(bytes)]);
      await prepare(vault);
      await vault.backUp();
      await vault.run(command);
      const whole = data();
      await crashEverywhere(vault, [command], (isDone) => {
        const { configuration, origin } = readNewestCopy(vault.files, '/new/cluster') ?? {};
        expect(configuration !== undefined || !isDone).toBe(true);
        if (origin === undefined || configuration !== undefined) {
          expect(data()).toEqual(origin === undefined ? [] : whole);
        }
      });
    }),
  LIMIT_MS,
);
