// SPDX-License-Identifier: Apache-2.0
/** Three members that sync to a disk, and a polling client, on this machine. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../../tests/support/ports.ts';
import type { Contender } from '../contenders/contender.ts';
import { newDirectory } from '../contenders/directories.ts';
import { namedValue, Program, type Values } from '../contenders/program.ts';
import type { Durations } from './job.ts';
import { withDriver } from './with-driver.ts';

const MEMBER_IDS = [0, 1, 2];
const ENDPOINTS_PER_MEMBER = 5;
/** Messages that may be pending while throughput is measured. */
const WINDOW = 1000;
/** For both contenders. Terms are short, so that all their pages have been touched after the warm-up. */
const TERMS = { 'aeron.term.buffer.length': '1m' };
const SETTINGS = {
  ...TERMS,
  'aeron.cluster.log.channel': 'aeron:udp?term-length=4m',
  'aeron.archive.file.sync.level': 1,
  'aeron.archive.catalog.file.sync.level': 1,
};

/** @returns thousands of responses a second, and the median round trip. */
export async function syncedCluster(contender: Contender, durations: Durations): Promise<Values> {
  const directory = newDirectory('cluster');
  mkdirSync(directory);
  const data = mkdtempSync(join(tmpdir(), 'aeron-bench-'));
  const endpoints = await Promise.all(MEMBER_IDS.map(freeEndpoints));
  const members = endpoints.map(
    (own, id) =>
      new Program(
        contender.clusterNode({
          ...SETTINGS,
          'aeron.dir': `${directory}/driver${id}`,
          'aeron.archive.dir': `${data}/archive${id}`,
          'aeron.archive.control.channel': `aeron:udp?endpoint=${own.at(-1)}`,
          'aeron.cluster.dir': `${data}/cluster${id}`,
          'aeron.cluster.members': endpoints.map((each, memberId) => [memberId, ...each].join()).join('|'),
          'aeron.cluster.member.id': id,
        }),
      ),
  );
  try {
    const ingress = endpoints.map(([endpoint], id) => `${id}=${endpoint}`).join();
    const { replicatedWarmUpMs: warmUpMs, replicatedWindowMs: windowMs } = durations;
    const args = { ingress, length: 32, window: WINDOW, warmUpMs, windowMs };
    const result = await withDriver(contender, TERMS, (start) => start('cluster-client', args).result());
    return { rate: namedValue(result, 'rate') / 1e3, tripMs: namedValue(result, 'p50') / 1e6 };
  } finally {
    await Promise.all(members.map((member) => member.stop()));
    rmSync(data, { recursive: true, force: true });
    rmSync(directory, { recursive: true, force: true });
  }
}

function freeEndpoints(): Promise<string[]> {
  return Promise.all(Array.from({ length: ENDPOINTS_PER_MEMBER }, async () => `localhost:${await freePort()}`));
}
