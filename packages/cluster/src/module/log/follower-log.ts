// SPDX-License-Identifier: Apache-2.0
/** The steps by which a follower gets the leader's log, in their order. */

import type { Subscription } from '@aeron/client';
import { addSubscription } from '@aeron/client/internal';
import { AeronError, type Task, until } from '@aeron/core/internal';
import type { JoinLogAsFollower, ReplicateLog } from '../../consensus/effects.ts';
import type { LiveLogMissed, LogJoined, ReplicationEnded } from '../../consensus/inputs.ts';
import { memberSource, replicate } from '../../recordings/replicate.ts';
import { logEvent } from '../member-events.ts';
import { joinServices, NO_LIMIT } from './join-services.ts';
import { catchupDestination, followerChannel, liveDestination } from './log-channels.ts';
import type { LogDependencies } from './log-dependencies.ts';

const NO_HANDLERS = { availableImageHandler: null, unavailableImageHandler: null };

/** Copies the log from the archive of the leader. */
export function* replicateLog(dependencies: LogDependencies, effect: ReplicateLog): Task<ReplicationEnded> {
  const { archive, config, recording, roster, submit } = dependencies;
  const { leaderMemberId, leaderRecordingId, stopPosition } = effect;
  const source = memberSource(config, archive, roster.get(leaderMemberId));
  const ids = { srcRecordingId: leaderRecordingId, dstRecordingId: recording.recordingId };
  const copy = { ...ids, position: recording.position, hasSynced: false };
  const onProgress = (position: number): void => submit({ type: 'replicationProgress', position });
  yield* replicate(archive, source, copy, { stopPosition, onProgress });
  const position = yield* recording.refresh();
  const hasSynced = position >= stopPosition;
  logEvent(dependencies, 'REPLICATION_ENDED', {
    ...ids,
    purpose: 'ELECTION',
    channel: source.controlChannel,
    position,
    hasSynced,
  });
  if (!hasSynced) {
    const facts = `position=${position} stopPosition=${stopPosition}`;
    throw new AeronError('CLUSTER', `the copy of the log is incomplete: ${facts}`);
  }
  return { type: 'replicationEnded', position };
}

/** Subscribes to the leader's log, or first to a replay of it with the same session id. */
export function* joinLogAsFollower(
  dependencies: LogDependencies,
  effect: JoinLogAsFollower,
): Task<LiveLogMissed | LogJoined> {
  const { config, platform, reader, recording, streams, submit } = dependencies;
  const { logSessionId, position, isCatchup, isStartup } = effect;
  const subscription = yield* subscribe(dependencies, logSessionId);
  streams.subscription = subscription;
  const destination = isCatchup ? catchupDestination(config) : liveDestination(config);
  yield* streams.destinations.open(subscription, destination);
  if (isCatchup) {
    const catchupEndpoint = yield* until('RESOLVE_CATCHUP_ENDPOINT', () =>
      boundEndpoint(config.member.catchupEndpoint, subscription),
    );
    submit({ type: 'catchupEndpointReady', catchupEndpoint });
  }
  const deadlineNs = platform.clock.nanoTime() + config.leaderHeartbeatTimeoutNs;
  const image = yield* until('AWAIT_LOG', () => {
    if (platform.clock.nanoTime() >= deadlineNs) {
      throw new AeronError('TIMEOUT', `timed out waiting for the log image: destination=${destination}`, {
        category: 'WARN',
      });
    }
    return subscription.imageBySessionId(logSessionId);
  });
  if (!isCatchup && image.joinPosition > position) {
    streams.destinations.closeAll();
    subscription.close();
    streams.subscription = undefined;
    return { type: 'liveLogMissed' };
  }
  if (image.joinPosition !== position) {
    const facts = `joinPosition=${image.joinPosition} expected=${position}`;
    throw new AeronError('LOG_GAP', `the log image does not begin at this member's append position: ${facts}`, {
      category: 'WARN',
    });
  }
  const { channel, streamId } = subscription;
  yield* recording.start({ channel, streamId, sourceLocation: 'REMOTE' });
  reader.image = image;
  image.dataWatch.close(); // an entry is of no use before it is committed
  yield* joinServices(dependencies, {
    channel,
    streamId,
    sessionId: logSessionId,
    position,
    maxPosition: NO_LIMIT,
    isStartup,
    role: 'FOLLOWER',
  });
  return { type: 'logJoined' };
}

function* subscribe({ aeron, config, platform }: LogDependencies, logSessionId: number): Task<Subscription> {
  const tags = [aeron.nextCorrelationId(), aeron.nextCorrelationId()] as const;
  const pending = addSubscription(aeron, followerChannel(config, tags, logSessionId), config.logStreamId, NO_HANDLERS);
  let subscription: Subscription | undefined;
  try {
    subscription = yield* until('ADD_LOG_SUBSCRIPTION', () => pending.poll(platform.clock.nanoTime()));
    return subscription;
  } finally {
    if (subscription === undefined) {
      pending.cancel();
    }
  }
}

/** The endpoint with the port that the driver has chosen, if it could choose. */
function boundEndpoint(endpoint: string, { resolvedEndpoint }: Subscription): string | undefined {
  if (!endpoint.endsWith(':0')) {
    return endpoint;
  }
  return resolvedEndpoint && `${endpoint.slice(0, -2)}${resolvedEndpoint.slice(resolvedEndpoint.lastIndexOf(':'))}`;
}
