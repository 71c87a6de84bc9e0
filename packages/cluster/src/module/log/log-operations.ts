// SPDX-License-Identifier: Apache-2.0
/**
 * The long-running effects of the consensus rules, one task each. At most one runs; starting another cancels it.
 *
 * | operation | completes with |
 * | --- | --- |
 * | closeLog | logClosed |
 * | openLogPublication | logPublicationOpened |
 * | replicateLog | replicationEnded |
 * | replayLog | replayEnded |
 * | joinLogAsLeader, joinLogAsFollower | logJoined, liveLogMissed |
 * | appendTermEvent | termEventAppended |
 */
import { losslessChannel } from '@aeron/archive/internal';
import type { Image, Subscription } from '@aeron/client';
import { addSubscription } from '@aeron/client/internal';
import { connectionAdvice } from '@aeron/codecs/internal';
import { AeronError, AgentTerminationError, type Task, toError, until, withFields } from '@aeron/core/internal';
import type { CloseLog, Effect, JoinLogAsFollower, ReplayLog, ReplicateLog } from '../../consensus/effects.ts';
import type {
  Input,
  LiveLogMissed,
  LogClosed,
  LogJoined,
  ReplayEnded,
  ReplicationEnded,
} from '../../consensus/inputs.ts';
import { memberSource, replicate } from '../../recordings/replicate.ts';
import { logEvent } from '../base/member-events.ts';
import { joinServices, NO_MAX_POSITION, openLogReplay, replayedLog } from './join-services.ts';
import { appendTermEvent, joinLogAsLeader, openLogPublication } from './leader-log.ts';
import { catchupDestination, followerChannel, liveDestination } from './log-channels.ts';
import type { LogDependencies } from './log-dependencies.ts';

// The log operations with which a follower receives the leader's log, in the order in which they run.

/** A replay that has data left sends a heartbeat every 100 ms, so it produces an image within this time. */
const REPLAY_IMAGE_WAIT_NS = 350_000_000;
/** How long Java Aeron's driver keeps a finished replay (two ticks of a 1 s timer). That replay produces no image. */
const REPLAY_LINGER_NS = 2_300_000_000;
/** Wait for a lingering replay only if the follower was receiving a replay within this time. */
const RECENT_REPLAY_WINDOW_NS = 10_000_000_000;
const DISCARD_FRAGMENT_LIMIT = 10_000;

/** Copies the log from the archive of the leader. */
function* replicateLog(dependencies: LogDependencies, effect: ReplicateLog): Task<ReplicationEnded> {
  const { archive, config, recording, membership, submit } = dependencies;
  const { leaderMemberId, leaderRecordingId, stopPosition } = effect;
  const source = memberSource(config, archive, membership.get(leaderMemberId));
  const ids = { srcRecordingId: leaderRecordingId, dstRecordingId: recording.recordingId };
  const copy = { ...ids, position: recording.position, hasSynced: false };
  const onProgress = (position: number): void => submit({ type: 'replicationProgress', position });
  recording.expectReplication();
  yield* replicate(archive, { ...source, onProgress }, copy, { stopPosition });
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
    const details = withFields`position=${position} stopPosition=${stopPosition}`;
    throw new AeronError('CLUSTER', withFields`log replication is incomplete: ${details}`);
  }
  return { type: 'replicationEnded', position };
}

/** Subscribes to the leader's live log. For a catch-up, subscribes to a replay of it, which has the same session id. */
function* joinLogAsFollower(dependencies: LogDependencies, effect: JoinLogAsFollower): Task<LiveLogMissed | LogJoined> {
  const { config, platform, reader, recording, submit } = dependencies;
  const { logSessionId, position, isCatchup, isStartup } = effect;
  const destination = isCatchup ? catchupDestination(config) : liveDestination(config);
  const openSubscription = effect.awaitsEarlierReplay ? subscribeAfterEarlierReplay : openLogSubscription;
  const subscription = yield* openSubscription(dependencies, logSessionId, destination);
  if (isCatchup) {
    const catchupEndpoint = yield* until('RESOLVE_CATCHUP_ENDPOINT', () =>
      boundEndpoint(config.member.catchupEndpoint, subscription),
    );
    submit({ type: 'catchupEndpointReady', catchupEndpoint });
  }
  const deadlineNs = platform.clock.nanoTime() + config.leaderHeartbeatTimeoutNs;
  const image = yield* until('AWAIT_LOG', () => {
    if (platform.clock.nanoTime() >= deadlineNs) {
      const causes = connectionAdvice(destination);
      throw new AeronError(
        'TIMEOUT',
        withFields`timed out waiting for the log image (the leader's log stream): destination=${destination}${causes}`,
        {
          category: 'WARN',
        },
      );
    }
    return subscription.imageBySessionId(logSessionId);
  });
  if (!isCatchup && image.joinPosition > position) {
    closeLogSubscription(dependencies);
    return { type: 'liveLogMissed' };
  }
  if (image.joinPosition !== position) {
    const details = withFields`joinPosition=${image.joinPosition} expected=${position}`;
    throw new AeronError(
      'LOG_GAP',
      withFields`the log image (the leader's log stream) does not start at the end of this member's log: ${details}`,
      {
        category: 'WARN',
      },
    );
  }
  checkFormat(image, recording);
  const { channel, streamId } = subscription;
  yield* recording.start({ channel, streamId, sourceLocation: 'REMOTE' });
  reader.image = image;
  image.dataWatch.close(); // New data need not wake the module, which can apply an entry only once it is committed.
  yield* joinServices(dependencies, {
    channel,
    streamId,
    sessionId: logSessionId,
    position,
    maxPosition: NO_MAX_POSITION,
    isStartup,
    role: 'FOLLOWER',
  });
  return { type: 'logJoined' };
}

/**
 * Checks that the leader's log has this member's term length and MTU. They can differ in the first leadership term,
 * because a member creates its log from its own settings if no other member reports one.
 */
function checkFormat(image: Image, { format, position }: LogDependencies['recording']): void {
  const [leaderFormat, localFormat] = [image, format].map(
    (each) => `term-length=${each.termBufferLength}|mtu=${each.mtuLength}`,
  );
  if (leaderFormat !== localFormat) {
    const fix =
      position === 0
        ? ". This member's log is empty, so correct this member's setting, and restart the member with empty directories"
        : '';
    throw new AeronError(
      'CONFIGURATION',
      `the leader's log has ${leaderFormat}, but this member's log has ${localFormat}. All members need the same values in aeron.cluster.log.channel${fix}`,
    );
  }
}

function* openLogSubscription(
  dependencies: LogDependencies,
  logSessionId: number,
  destination: string,
): Task<Subscription> {
  const subscription = yield* subscribe(dependencies, logSessionId);
  dependencies.streams.subscription = subscription;
  yield* dependencies.streams.destinations.open(subscription, destination);
  return subscription;
}

function closeLogSubscription({ streams }: LogDependencies): void {
  streams.destinations.closeAll();
  streams.subscription?.close();
  streams.subscription = undefined;
}

/**
 * Like `openLogSubscription`, but first waits until all earlier replays to the destination have ended, and discards
 * their data. All replays of a term use the log's session id, and a stopped replay lingers for some seconds. A Java
 * leader would log errors if it started the next replay during that time.
 */
function* subscribeAfterEarlierReplay(
  dependencies: LogDependencies,
  logSessionId: number,
  destination: string,
): Task<Subscription> {
  const { clock } = dependencies.platform;
  const giveUpAtNs = clock.nanoTime() + dependencies.config.leaderHeartbeatTimeoutNs;
  for (;;) {
    const subscription = yield* openLogSubscription(dependencies, logSessionId, destination);
    const startNs = clock.nanoTime();
    const mayEarlierReplayLinger = dependencies.streams.destinations.wasOpenWithin(
      destination,
      RECENT_REPLAY_WINDOW_NS,
    );
    yield* until('AWAIT_EARLIER_REPLAY', () => {
      subscription.poll(() => undefined, DISCARD_FRAGMENT_LIMIT);
      const waitNs = mayEarlierReplayLinger && subscription.imageCount === 0 ? REPLAY_LINGER_NS : REPLAY_IMAGE_WAIT_NS;
      return clock.nanoTime() - startNs >= waitNs || undefined;
    });
    if (subscription.imageCount === 0 || startNs >= giveUpAtNs) {
      return subscription;
    }
    // An image outlives its publication, so only a new subscription shows whether the earlier replay is still sending.
    closeLogSubscription(dependencies);
  }
}

function* subscribe({ aeron, config, platform }: LogDependencies, logSessionId: number): Task<Subscription> {
  const tags = [aeron.nextCorrelationId(), aeron.nextCorrelationId()] as const;
  const pending = addSubscription(
    aeron,
    losslessChannel(followerChannel(config, tags, logSessionId)),
    config.logStreamId,
  );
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

/** Returns the endpoint with port 0 replaced by the bound port, or undefined until that is known. */
function boundEndpoint(endpoint: string, { resolvedEndpoint }: Subscription): string | undefined {
  if (!endpoint.endsWith(':0')) {
    return endpoint;
  }
  return resolvedEndpoint && `${endpoint.slice(0, -2)}${resolvedEndpoint.slice(resolvedEndpoint.lastIndexOf(':'))}`;
}

const OPERATIONS = {
  closeLog,
  openLogPublication,
  replicateLog,
  replayLog,
  joinLogAsLeader,
  joinLogAsFollower,
  appendTermEvent,
} as const satisfies {
  readonly [Type in Effect['type']]?: (dependencies: LogDependencies, effect: never) => Task<Input>;
};

export type LogOperation = Extract<Effect, { readonly type: keyof typeof OPERATIONS }>;

export class LogOperations {
  readonly #dependencies: LogDependencies;
  #task: Task<Input> | undefined;
  #type: LogOperation['type'] | undefined;
  /** The operation that replaces the running one as soon as Java services have joined that one's log. */
  #next: LogOperation | undefined;

  constructor(dependencies: LogDependencies) {
    this.#dependencies = dependencies;
  }

  begin(effect: LogOperation): void {
    this.#next = this.#dependencies.javaServices?.isJoining === true ? effect : undefined;
    if (this.#next !== undefined) {
      return;
    }
    this.cancel();
    const operation = OPERATIONS[effect.type] as (dependencies: LogDependencies, effect: LogOperation) => Task<Input>;
    this.#type = effect.type;
    this.#task = operation(this.#dependencies, effect);
  }

  /** Cancels the running operation without a result. */
  cancel(): void {
    const task = this.#task;
    this.#task = undefined;
    task?.return(undefined as never);
  }

  /**
   * Advances the running operation by one step.
   *
   * @returns the result of the operation when it completes; undefined until then.
   * @throws AgentTerminationError if the log can't be closed. The member must terminate then, because it does not know
   * what is on its disk.
   */
  poll(): Input | undefined {
    const result = this.#step();
    if (this.#next === undefined) {
      return result;
    }
    this.begin(this.#next);
    return undefined;
  }

  #step(): Input | undefined {
    const task = this.#task;
    if (task === undefined) {
      return undefined;
    }
    try {
      const { done, value } = task.next();
      if (done !== true) {
        return undefined;
      }
      this.#task = undefined;
      return value;
    } catch (error) {
      this.#task = undefined;
      if (this.#type === 'closeLog') {
        throw new AgentTerminationError(`failed to close the log: ${toError(error).message}`, { cause: error });
      }
      this.#dependencies.onError(toError(error));
      return { type: 'logFailed', reason: toError(error).message, isEndOfStream: false };
    }
  }
}

/** Stops all writes to the recording, and truncates the entries that the next leader does not have. */
function* closeLog(dependencies: LogDependencies, effect: CloseLog): Task<LogClosed> {
  const { catchupReplays, publisher, reader, recording, recordingLog, rollBack, streams } = dependencies;
  const { commitPosition, truncatePosition, truncateTermId } = effect;
  rollBack(commitPosition);
  catchupReplays.stopAll();
  publisher.publication = undefined;
  reader.image = undefined;
  streams.publication?.close();
  streams.publication = undefined;
  closeLogSubscription(dependencies);
  yield* recording.stop();
  if (truncatePosition >= 0) {
    yield* recording.truncate(truncatePosition);
    yield* dependencies.memberFiles.storeInBackground({}, () =>
      recordingLog.truncate(truncateTermId, truncatePosition),
    );
  }
  return { type: 'logClosed', appendPosition: recording.position };
}

/**
 * Replays a range of the local log. The consensus module and the services read the same replay. This task does not poll
 * `reader`. The agent polls it, as it does for a leader's live log.
 */
function* replayLog(dependencies: LogDependencies, { position, stopPosition }: ReplayLog): Task<ReplayEnded> {
  const { config, reader } = dependencies;
  const replay = yield* openLogReplay(dependencies, position, stopPosition);
  try {
    const { image } = replay;
    yield* joinServices(dependencies, replayedLog(config, image.sessionId, position, stopPosition));
    reader.image = image;
    yield* until('REPLAY_LOG', () => {
      if (image.isClosed && image.position < stopPosition) {
        const details = withFields`position=${image.position} stopPosition=${stopPosition}`;
        throw new AeronError('CLUSTER', withFields`incomplete log replay: ${details}`);
      }
      return image.position >= stopPosition || undefined;
    });
    return { type: 'replayEnded', position: stopPosition };
  } finally {
    reader.image = undefined;
    replay.close();
  }
}
