// SPDX-License-Identifier: Apache-2.0
/**
 * Measures one archive: its recording throughput, the delay until a message is recorded, its replay throughput, and how
 * much it slows a publisher.
 */
import { REPLAY_ALL_AND_STOP } from '@aeron/archive';
import { AeronArchive } from '@aeron/archive/low-level';
import { median } from '../report/samples.ts';
import { ArchiveProbe } from './archive-probe.ts';
import { connect, integer } from './arguments.ts';
import { report } from './window.ts';

/**
 * A measurement is repeated, because it takes twice as long if V8 compiles or collects garbage while no core is free
 * (docs/internals/testing.md#measuring).
 */
const TURNS = 5;

const turnCount = Math.floor(integer('count') / TURNS);
const count = TURNS * turnCount;
const totalCount = integer('warmUpCount') + count + integer('delays');

await using aeron = await connect();
await using archive = await AeronArchive.connect({ aeron });
const probe = await ArchiveProbe.start(aeron, archive, integer('length'));

await probe.record(integer('warmUpCount'));
const recordNs = await medianOf(() => probe.record(turnCount));
const delays = await probe.measureDelays(integer('delays'));
probe.publication.close();
await probe.replay(REPLAY_ALL_AND_STOP, totalCount);
const replayNs = await medianOf(() => probe.replay(REPLAY_ALL_AND_STOP, totalCount));
report({ count, recordNs, replayNs, ...(await probe.measureBursts()), ...delays });

async function medianOf(turn: () => Promise<number>): Promise<number> {
  const results: number[] = [];
  while (results.length < TURNS) {
    results.push(await turn());
  }
  return median(results);
}
