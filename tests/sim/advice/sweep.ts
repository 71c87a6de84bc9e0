// SPDX-License-Identifier: Apache-2.0
/**
 * Corrupts one file of a single server at a time. The server must work, immediately or after the advice that it gives.
 */
import type { MemberMachine } from '../cluster-nodes/operator/machine.ts';
import { range } from '../topics/fixture.ts';
import { type AdviceFixture, COUNTS, withAdviceFixture } from './fixture.ts';
import { follow, stepsIn } from './steps.ts';

type Corruption = (disk: MemberMachine['node']['disk'], path: string, usedLength: number) => void;

export const CORRUPTIONS = {
  'a flip at its start': (disk, path) => disk.flipBit(path, 2),
  'a flip in its header': (disk, path) => disk.flipBit(path, 10),
  'a flip at its end': (disk, path, length) => disk.flipBit(path, length - 1),
  'a cut': (disk, path, length) => disk.truncate(path, length >> 1),
  'no bytes': (disk, path) => disk.truncate(path, 0),
  zeros: (disk, path, length) => disk.overwrite(path, 0, new Uint8Array(length)),
  'a deletion': (disk, path) => disk.delete(path),
  'a bad first sector': (disk, path) => disk.addBadSector(path, 0),
  'a bad last sector': (disk, path, length) => disk.addBadSector(path, length - 1),
} satisfies Record<string, Corruption>;

/** Only these files have data of which the directory has no second copy. */
const MAY_COST_MESSAGES = /\/0-\d+\.rec$|\.seg\.dat$/;

/** @param end how the server stopped before. */
export function sweep(corruption: Corruption, end: 'kill' | 'stop', pattern = /./): Promise<unknown> {
  return withAdviceFixture(1, false, async (site) => {
    const machine = site.leader;
    await machine.node[end]();
    const image = machine.image().map((file) => ({ ...file, data: Uint8Array.from(file.data) }));
    const files = image.filter(({ path }) => pattern.test(path));
    const problems: string[] = [];
    expect(files).not.toHaveLength(0);
    for (const { path, data } of files) {
      machine.rollBack(image.map((file) => ({ ...file, data: file.data.slice() })));
      corruption(machine.node.disk, path, Math.max(1, data.findLastIndex(Boolean) + 1));
      site.promised = range(COUNTS.all);
      await goOn(site, machine).catch((error) => problems.push(`${path}: ${error.message}`));
      if (site.promised.length < COUNTS.all && !MAY_COST_MESSAGES.test(path)) {
        problems.push(`${path}: messages were given up`);
      }
    }
    expect(problems).toEqual([]);
  });
}

async function goOn(site: AdviceFixture, machine: MemberMachine): Promise<void> {
  const { node } = machine;
  machine.start();
  await site.cluster.until(() => node.isReady || node.failure !== undefined);
  const error = node.failure ?? (await site.read().catch((thrown: Error) => thrown));
  if (!Array.isArray(error)) {
    const step = stepsIn(error.message).find((each) => ['SALVAGE', 'TRUST_FILES', 'ACCEPT_LOSS'].includes(each));
    if (step === undefined) {
      throw new Error(`there is no way on without a backup: ${error.message}`);
    }
    await follow(step, site, machine, error.message);
  }
  await site.expectService();
}
