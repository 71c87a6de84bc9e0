// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by sim/cluster-nodes/services and sim/typed/full-disk.
/** `serve` with its default snapshots and retention. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineService, serve } from '@aeron/typed';
import * as v from 'valibot';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';

const MIB = 1024 ** 2;
/** The default of `serve` for the log between two snapshots. */
const SNAPSHOT_LOG_BYTES = 128 * MIB;
const TEXT = 'x'.repeat(400_000);

const directory = mkdtempSync(join(tmpdir(), 'aeron-typed-'));

afterAll(() => rmSync(directory, { recursive: true, force: true }));

function diskUse(): number {
  const lengthOf = (name: string) => 512 * (statSync(join(directory, name), { throwIfNoEntry: false })?.blocks ?? 0);
  return (readdirSync(directory, { recursive: true }) as string[]).reduce((sum, name) => sum + lengthOf(name), 0);
}

it('disk use stays bounded by default', async () => {
  const service = defineService({ version: 1 }).command('take', v.string(), () => undefined);
  await using member = await serve(service, { directory, self: await freeAddress() });
  const client = await member.connect({ connectTimeoutMs: 120_000 });
  for (let round = 1; round <= 4; round++) {
    for (let length = 0; length < 1.02 * SNAPSHOT_LOG_BYTES; length += 4 * TEXT.length) {
      await Promise.all([1, 2, 3, 4].map(() => client.take(TEXT, { timeoutMs: 120_000 })));
    }
    // The log begins at the older of two snapshots, in a segment that is deleted only as a whole.
    await until(
      () => diskUse() < 2.75 * SNAPSHOT_LOG_BYTES,
      () => `old segments are deleted: round=${round} diskUse=${diskUse()}`,
      120_000,
    );
  }
}, 600_000);
