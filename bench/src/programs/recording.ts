// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes until everything is recorded, takes the time from publishing single messages until they are recorded, and replays the
 * recording. Then it compares bursts of offers with and without recording.
 */
import { AeronArchive, REPLAY_ALL_AND_STOP } from '@aeron/archive';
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
