// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/cluster-nodes/services and sim/typed/full-disk.
/** `serve` with its default snapshots and retention. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterTool } from '@aeron/cluster';
import { defineService, serve } from '@aeron/typed';
import * as v from 'valibot';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';

const MIB = 1024 ** 2;
/** The default of `serve` for the log between two snapshots. */
const SNAPSHOT_LOG_BYTES = 128 * MIB;
const SEGMENT_BYTES = 128 * MIB;
/** Mark files, the catalog and the snapshots of an empty service. */
const OTHER_BYTES = 8 * MIB;
const TEXT = 'x'.repeat(400_000);

const directory = mkdtempSync(join(tmpdir(), 'aeron-typed-'));

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function diskUse(): number {
  const lengthOf = (name: string) => 512 * (statSync(join(directory, name), { throwIfNoEntry: false })?.blocks ?? 0);
  return (readdirSync(directory, { recursive: true }) as string[]).reduce((sum, name) => sum + lengthOf(name), 0);
}

function snapshotPositions(): number[] {
  const entries = new ClusterTool(join(directory, 'cluster')).recordingLog();
  return [...new Set(entries.filter(({ type }) => type === 'SNAPSHOT').map(({ logPosition }) => logPosition))];
}

it('disk use stays bounded by default', async () => {
  const service = defineService({ version: 1 }).command('take', v.string(), () => undefined);
  await using member = await serve(service, { directory, self: await freeAddress() });
  const client = await member.connect({ connectTimeoutMs: 120_000 });
  for (let round = 1; round <= 4; round++) {
    for (let length = 0; length < 1.02 * SNAPSHOT_LOG_BYTES; length += 4 * TEXT.length) {
      await Promise.all([1, 2, 3, 4].map(() => client.take(TEXT, { timeoutMs: 120_000 })));
    }
    // The log ends early in a segment whose whole space is reserved. It starts in the segment of the older of two
    // snapshots. Which one that is depends on timing, because the leader checks at intervals and also counts work time.
    const isBounded = (): boolean => {
      const positions = snapshotPositions();
      const segmentCount = round + 1 - Math.floor((positions.at(-2) ?? 0) / SEGMENT_BYTES);
      return positions.length <= 2 && segmentCount <= 4 && diskUse() < segmentCount * SEGMENT_BYTES + OTHER_BYTES;
    };
    await until(
      isBounded,
      () => `old segments are deleted: round=${round} diskUse=${diskUse()} snapshotPositions=${snapshotPositions()}`,
      120_000,
    );
  }
}, 600_000);
