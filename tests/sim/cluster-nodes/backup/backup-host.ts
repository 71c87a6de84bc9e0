// SPDX-License-Identifier: Apache-2.0
/** The machine that has the restore points of a cluster with files. */
import type { ClusterToolOptions } from '@aeron/cluster';
import { BackupDirectory } from '@aeron/cluster/restore-points/backup-directory';
import { hasReported } from '../counter-service.ts';
import { type FileFixture, withFileFixture } from '../file-fixture.ts';
import { BACKUP, BackupFixture, VAULT } from './backup-fixture.ts';

export class BackupHost {
  readonly site: FileFixture;
  readonly fixture: BackupFixture;

  constructor(site: FileFixture) {
    this.site = site;
    this.fixture = new BackupFixture(site.cluster as never);
  }

  get host() {
    return this.site.cluster.world.host(VAULT);
  }

  get files() {
    return this.site.cluster.world.platform(VAULT).files;
  }

  get points() {
    return new BackupDirectory(this.files, BACKUP).load().points;
  }

  /** @returns the exit code and the output, or the error. */
  run(command: string, options?: ClusterToolOptions): Promise<string> {
    const words = command === 'backup' ? [command, this.fixture.endpoints] : command.split(' ');
    return this.fixture.tool(VAULT, BACKUP, words, options).catch((error) => `${error.code} ${error.message}`);
  }

  async backUp(options?: ClusterToolOptions) {
    const text = await this.run('backup', options);
    expect(text).toMatch(/^0 .*backup is complete/s);
    const figure = (name: string): number => Number(new RegExp(` ${name}=(\\d+)`).exec(text)?.[1]);
    return { text, pointId: figure('point'), addedBytes: figure('addedBytes'), lengths: new Map(this.site.lengths) };
  }

  /** Expects that a backup is rejected for this reason, and follows its advice. */
  async accept(reason: string, options?: ClusterToolOptions) {
    const { points } = this;
    const text = await this.run('backup', options);
    expect(text).toMatch(new RegExp(`^1 backup is incomplete: .*${reason}`));
    expect(this.points).toEqual(points);
    return this.backUp({ ...options, acceptedIncarnation: /--accept-incarnation (\S+)/.exec(text)?.[1] });
  }

  flip(name: string | undefined): void {
    const bytes = this.files.read(`${BACKUP}/${name}`);
    this.files.write(`${BACKUP}/${name}`, bytes.with(40, (bytes[40] ?? 0) ^ 4));
  }

  /** Restores all members, and expects exactly these files. */
  async expectRestore(options: ClusterToolOptions, lengths: ReadonlyMap<string, number>): Promise<void> {
    const { site } = this;
    const gone = [...site.lengths.keys()].filter((name) => !lengths.has(name));
    site.cluster.permitLoss();
    await this.fixture.restoreAll(options);
    site.lengths.clear();
    lengths.forEach((length, name) => void site.lengths.set(name, length));
    await site.expectWhole();
    expect(gone.filter((name) => site.cluster.leader?.service.cluster?.files.length(name) !== undefined)).toEqual([]);
    expect(site.cluster.nodes.some((node) => hasReported(node, 'corrupt'))).toBe(false);
  }
}

export function onBackupHost(
  options: Parameters<typeof withFileFixture>[0],
  script: (vault: BackupHost, site: FileFixture) => Promise<void>,
) {
  return withFileFixture({ nodes: 1, stepMs: 8, ...options }, (site) => script(new BackupHost(site), site));
}

/** A time at which nothing is written, and the files at that time. */
export async function momentOf({ cluster, leader, lengths }: FileFixture) {
  await cluster.advance(50);
  const to = new Date(leader.host.epochMs()).toISOString();
  await cluster.advance(50);
  return { to, lengths: new Map(lengths) };
}
