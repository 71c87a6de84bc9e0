// SPDX-License-Identifier: Apache-2.0
/** Measures one archive: its recording rate, the delay until a message is recorded, its replay rate, and how much it slows a publisher. */
import { REPLAY_ALL_AND_STOP } from '@aeron/archive';
import { AeronArchive } from '@aeron/archive/low-level';
import { ArchiveProbe } from './archive-probe.ts';
import { connect, integer } from './arguments.ts';
import { report } from './window.ts';

const count = integer('count');
const totalCount = integer('warmUpCount') + count + integer('delays');

await using aeron = await connect();
await using archive = await AeronArchive.connect({ aeron });
const probe = await ArchiveProbe.start(aeron, archive, integer('length'));

await probe.record(integer('warmUpCount'));
const recordNs = await probe.record(count);
const delays = await probe.measureDelays(integer('delays'));
probe.publication.close();
await probe.replay(REPLAY_ALL_AND_STOP, totalCount);
const replayNs = await probe.replay(REPLAY_ALL_AND_STOP, totalCount);
report({ count, recordNs, replayNs, ...(await probe.measureBursts()), ...delays });
