// SPDX-License-Identifier: Apache-2.0
/**
 * Stands in for a consensus module: it lets services load a snapshot and follow a replay of the log. A real module
 * would elect itself, and would then tell the clients of the live cluster that their sessions are closed.
 */
import type { AeronArchive } from '@aeron/archive/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import { assert } from '@aeron/core/internal';
import { ROLES } from '../../consensus/states.ts';
import { ServiceAcks } from '../../module/services/service-acks.ts';
import { ServiceLink } from '../../module/services/service-link.ts';
import type { ClusteredServiceContainer } from '../../service/service-container.ts';
import { clusterCounter, recoveryCounter } from '../../status/cluster-counter-details.ts';
import { type ClusterToolCall, waitFor } from '../tool-call.ts';
import type { BackupContents } from './inspect-backup.ts';

/** Resolves when all services have reached the end of the log, and have ended. */
export async function replayToServices(
  call: ClusterToolCall,
  archive: AeronArchive,
  contents: BackupContents,
  containers: readonly ClusteredServiceContainer[],
): Promise<void> {
  const config = containers[0]?.config;
  assert(config !== undefined, 'there is no service');
  const acks = new ServiceAcks(containers.length);
  const link = await ServiceLink.open(archive.aeron, config);
  link.handlers = { ServiceAck: (ack) => acks.add(ack.toObject()), onServiceMessage: () => undefined };
  const wait = (probe: () => unknown): Promise<unknown> =>
    waitFor(call, Number.POSITIVE_INFINITY, () => {
      while (link.poll() > 0) {
        // Timers and messages that the services ask for are in the log already.
      }
      return probe();
    });
  await addCounters(archive, config.clusterId, contents, containers.length);
  await wait(() => acks.take());
  const { logRecordingId, logPosition: endPosition } = contents;
  const position = contents.latest?.[0].logPosition ?? 0;
  if (position < endPosition) {
    const { replayChannel, replayStreamId } = config;
    const { image, subscription } = await archive.replay(logRecordingId, replayChannel, replayStreamId, {
      position,
      length: endPosition - position,
    });
    link.post('JoinLog', {
      logPosition: position,
      maxLogPosition: endPosition,
      memberId: 0,
      logSessionId: image.sessionId,
      logStreamId: replayStreamId,
      isStartup: true,
      role: ROLES.FOLLOWER,
      isStandby: false,
      logChannel: ChannelUri.addSessionId(replayChannel, image.sessionId),
    });
    await wait(() => acks.take());
    subscription.close(); // it has held the replay at its start until all services joined
  }
  let hasEnded = false;
  void Promise.allSettled(containers.map(({ closed }) => closed)).then(() => {
    hasEnded = true;
  });
  link.post('ServiceTerminationPosition', { logPosition: endPosition, ackRequired: false });
  await wait(() => hasEnded || undefined);
}

async function addCounters(
  { aeron }: AeronArchive,
  clusterId: number,
  { latest, logPosition }: BackupContents,
  serviceCount: number,
): Promise<void> {
  const commit = clusterCounter('COMMIT_POSITION', clusterId);
  (await aeron.addCounter(commit.typeId, commit)).set(logPosition);
  const start = latest?.[0] ?? { leadershipTermId: -1, logPosition: 0, timestamp: 0 };
  const snapshotRecordingIds = latest?.slice(1).map(({ recordingId }) => recordingId) ?? [];
  const recovery = recoveryCounter(clusterId, { ...start, snapshotRecordingIds, serviceCount });
  await aeron.addCounter(recovery.typeId, recovery);
}
