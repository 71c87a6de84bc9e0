// SPDX-License-Identifier: Apache-2.0
/**
 * Copies a recording of another archive:
 *
 * ```text
 *   connect → describe the recording → record what the source replays ─┬→ until everything is there
 *                                                                      └→ until the live stream has taken over
 * ```
 *
 * The session polls the source archive all the time, because an archive disconnects clients that do not read.
 *
 * @source aeron-archive/ReplicationSession
 */
import type { Image, Subscription } from '@aeron/client';
import { NULL_VALUE } from '@aeron/codecs/internal';
import { type AeronError, NS_PER_MS, toError, until } from '@aeron/core/internal';
import type { ArchiveRequest } from '../../client/control/archive-request.ts';
import type { ArchiveSession } from '../../client/control/archive-session.ts';
import type { RecordingDescriptor } from '../../client/control/recording-descriptor.ts';
import { stopReplay } from '../../client/replay/replay.ts';
import { ReplayMerge } from '../../client/replay/replay-merge.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import { NULL_POSITION } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import { ControlRequest } from '../control/control-request.ts';
import type { RecordingSubscription } from '../recording/recording-subscription.ts';
import type { Recordings } from '../recording/recordings.ts';
import { compareEnd } from './compare-end.ts';
import { prepareDestination } from './destination-recording.ts';
import {
  type ReplicationPlan,
  recordingChannel,
  replayChannel,
  replayDestination,
  replaySessionIdOf,
} from './replication-plan.ts';
import {
  connectToSource,
  describeSource,
  type ReplicationState,
  type ReplicationTask,
  replayFromSource,
} from './source-archive.ts';
import { TimeIndexCopier } from './time-index-copier.ts';

export class ReplicationSession implements Session {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  readonly #plan: ReplicationPlan;
  readonly #onClosed: () => void;
  /** Carries signals and errors to the client, with the replication id as the correlation id. */
  readonly #request: ReplicationRequest;
  readonly #task: ReplicationTask<string>;
  #state: ReplicationState = 'CONNECT';
  #dstRecordingId: number;
  #source: ArchiveSession | undefined;
  #recordingSubscription: RecordingSubscription | undefined;
  #replayRequest: ArchiveRequest | undefined;
  #merge: ReplayMerge | undefined;
  #timeIndexCopier: TimeIndexCopier | undefined;
  #replayError: AeronError | undefined;

  constructor(
    dependencies: ConductorDependencies,
    recordings: Recordings,
    request: ControlRequest,
    { plan, onClosed }: { readonly plan: ReplicationPlan; readonly onClosed: () => void },
  ) {
    this.#dependencies = dependencies;
    this.#recordings = recordings;
    this.#plan = plan;
    this.#onClosed = onClosed;
    this.#request = new ReplicationRequest(request.session, plan.replicationId);
    this.#dstRecordingId = plan.dstRecordingId;
    this.#task = this.#run();
  }

  /** Whether the replication has stopped copying data. */
  get isEnding(): boolean {
    return this.#state === 'DONE';
  }

  /** Whether the session can close. It waits for the recording to stop or to merge with the live stream. */
  get isDone(): boolean {
    return this.isEnding && (this.#merge?.isMerged === true || this.#recordingSubscription?.isDone !== false);
  }

  /** Stops the replication. The copied data stays. */
  stop(reason: string): void {
    this.#transitionTo('DONE', reason);
    if (this.#merge?.isMerged !== true) {
      this.#recordingSubscription?.stop(reason);
    } else {
      // After the merge, data is recorded as it is published, so use this archive's clock for timestamps.
      this.#stopCopyingTimes();
    }
  }

  #stopCopyingTimes(): void {
    this.#request.timeSource = undefined;
    if (!this.#request.session.shouldProtectRecordings) {
      this.#dependencies.recorder.send({ type: 'indexTimes', recordingId: this.#dstRecordingId });
    }
  }

  doWork(): number {
    const workCount = this.#source?.poll() ?? 0;
    if (this.isEnding) {
      return workCount;
    }
    try {
      if (this.#replayError !== undefined) {
        throw this.#replayError;
      }
      const { done, value } = this.#task.next();
      if (done) {
        this.stop(value);
      } else if (value !== this.#state) {
        this.#transitionTo(value);
      }
    } catch (thrown) {
      const error = toError(thrown);
      this.#reportFailure(error);
      this.stop(error.message);
    }
    return workCount;
  }

  close(): void {
    this.stop('archive is closing');
    this.#task.return('');
    this.#merge?.close();
    if (this.#source !== undefined && this.#replayRequest !== undefined) {
      stopReplay(this.#source, this.#replayRequest);
    }
    this.#source?.close();
    this.#request.end(this.#dstRecordingId);
    this.#onClosed();
  }

  /** Reports a failure to the client. Also logs it, unless it is an ArchiveError from before the copying started. */
  #reportFailure(error: Error): void {
    if (this.#recordingSubscription === undefined && error instanceof ArchiveError) {
      this.#request.fail(error);
    } else {
      // Send GENERIC, because the client would mistake the source archive's error code for this archive's.
      this.#request.fail(new ArchiveError('GENERIC', error.message));
      this.#dependencies.onError(error);
    }
  }

  /** Runs all steps of the replication. @returns the reason why it ended. */
  *#run(): ReplicationTask<string> {
    const plan = this.#plan;
    const source = yield* connectToSource(this.#dependencies, plan);
    this.#source = source;
    const recording = yield* describeSource(source, plan);
    // A recording that is being truncated to its start looks empty already, but its files are still in use.
    this.#recordings.checkEndIdle(plan.dstRecordingId);
    const isForMember = this.#request.session.shouldProtectRecordings;
    const destination = prepareDestination(this.#dependencies, plan.dstRecordingId, recording, isForMember);
    const { recordingId, stopPosition } = destination;
    this.#dstRecordingId = recordingId;
    // If the source's session id differs from the copy's, the source has recorded another publication since, and its
    // data may have changed. In that case, compare the end of the copy with the source. Cluster members skip this
    // check, because they compare their logs by leadership terms.
    if (destination.sessionId !== recording.sessionId && !this.#request.session.shouldProtectRecordings) {
      yield* compareEnd(this.#dependencies, source, plan, { destination, recording });
    }
    if (plan.dstRecordingId === NULL_VALUE) {
      this.#signal('REPLICATE', recording.startPosition);
    }
    if (plan.liveDestination !== '' && recording.stopPosition !== NULL_POSITION) {
      throw new ArchiveError('GENERIC', 'cannot live merge without active source recording');
    }
    // Cluster members need no time index, because they find their log entries by leadership terms.
    if (!this.#request.session.shouldProtectRecordings) {
      const copy = {
        srcRecordingId: recording.recordingId,
        dstRecordingId: recordingId,
        position: () => this.#position,
        onFailure: () => this.#stopCopyingTimes(),
      };
      this.#timeIndexCopier = yield* TimeIndexCopier.open(this.#dependencies, source, copy, 'REPLICATE_DESCRIPTOR');
      this.#request.timeSource = this.#timeIndexCopier && recording;
    }
    if (stopPosition === recording.stopPosition) {
      yield* this.#timeIndexCopier?.finish('REPLICATE_DESCRIPTOR') ?? [];
      this.#signal('SYNC', stopPosition);
      return 'in sync';
    }
    const sessionId = replaySessionIdOf(plan, recording);
    const subscription = yield* this.#record(recording.streamId, sessionId);
    if (subscription === undefined) {
      return 'failed to open the replication channel';
    }
    if (plan.liveDestination !== '') {
      return yield* this.#joinLive(source, { subscription, sessionId, position: stopPosition });
    }
    if (plan.isMultiDestination) {
      subscription.asyncAddDestination(replayDestination(plan));
    }
    yield* replayFromSource(source, plan, {
      recording,
      sessionId,
      position: stopPosition,
      subscription,
      isImageAvailable: () =>
        this.#recordingSubscription?.isDone === true || this.#recordingSubscription?.recordings.length !== 0,
      onAsyncError: (error) => {
        this.#replayError = error;
      },
      onRequest: (request) => {
        this.#replayRequest = request;
      },
    });
    return yield* this.#awaitCopyEnd(recording, subscription, stopPosition);
  }

  /** Starts recording the replication channel. @returns undefined on failure, which the client is notified of. */
  *#record(streamId: number, sessionId: number): ReplicationTask<Subscription | undefined> {
    const recording = this.#recordings.start(this.#request, {
      channel: recordingChannel(this.#plan, sessionId),
      streamId,
      isLocal: false,
      isAutoStop: true,
      extendedRecordingId: this.#dstRecordingId,
      key: `replication-${this.#plan.replicationId}`,
    });
    this.#recordingSubscription = recording;
    yield* until('EXTEND', () => recording.subscription ?? (recording.isStopped || undefined));
    return recording.subscription;
  }

  /** Waits until the copy reaches the end of the source recording or the requested stop position. */
  *#awaitCopyEnd(
    { stopPosition }: RecordingDescriptor,
    subscription: Subscription,
    replayPosition: number,
  ): ReplicationTask<string> {
    const { stopPosition: requestedStop } = this.#plan;
    const hasReached = (position: number): boolean => position !== NULL_VALUE && this.#position >= position;
    yield* until('REPLICATE', () => {
      this.#timeIndexCopier?.poll();
      const isCopyFinished =
        hasReached(stopPosition) || hasReached(requestedStop) || this.#recordingSubscription?.isDone === true;
      return isCopyFinished || undefined;
    });
    const [image] = subscription.images;
    yield* this.#timeIndexCopier?.finish('REPLICATE') ?? [];
    const isSynced = hasReached(stopPosition);
    if (isSynced) {
      this.#replayRequest = undefined; // the replay ends automatically, so it need not be stopped
      this.#signal('SYNC', this.#position);
    }
    this.#logDone(image, { srcStopPosition: stopPosition, replayPosition, isSynced });
    return isSynced ? 'sync' : 'done';
  }

  /** Performs a live merge: replays until the recording has caught up, and then switches to the live stream. */
  *#joinLive(
    session: ArchiveSession,
    { subscription, sessionId, position }: { subscription: Subscription; sessionId: number; position: number },
  ): ReplicationTask<string> {
    const { srcRecordingId, liveDestination, fileIoMaxLength } = this.#plan;
    const merge = new ReplayMerge({
      session,
      subscription,
      replayChannel: replayChannel(this.#plan, sessionId, undefined),
      replayDestination: replayDestination(this.#plan),
      liveDestination,
      recordingId: Number(srcRecordingId),
      startPosition: position,
      fileIoMaxLength,
      mergeProgressTimeoutMs: this.#dependencies.config.replicationTimeoutNs / NS_PER_MS,
    });
    this.#merge = merge;
    while (!merge.isMerged) {
      merge.doWork();
      this.#timeIndexCopier?.poll();
      yield merge.state === 'CATCHUP' || merge.state === 'ATTEMPT_LIVE_JOIN' ? merge.state : 'REPLAY';
    }
    yield* this.#timeIndexCopier?.finish('ATTEMPT_LIVE_JOIN') ?? [];
    this.#request.signal('MERGE', this.#dstRecordingId, { position: this.#position });
    return 'merge';
  }

  /** The position up to which the destination recording is written; -1 if that recording does not exist. */
  get #position(): number {
    const recordingId = this.#dstRecordingId;
    const { catalog } = this.#dependencies;
    return this.#recordings.find(recordingId)?.position ?? catalog.find(recordingId)?.stopPosition ?? NULL_POSITION;
  }

  #signal(signal: 'REPLICATE' | 'SYNC', position: number): void {
    const subscriptionId = this.#recordingSubscription?.registrationId ?? NULL_VALUE;
    this.#request.signal(signal, this.#dstRecordingId, { subscriptionId, position });
  }

  #transitionTo(newState: ReplicationState, reason = ''): void {
    const { events } = this.#dependencies;
    const oldState = this.#state;
    this.#state = newState;
    if (oldState !== newState && events.isOn.REPLICATION_SESSION_STATE_CHANGE) {
      const { replicationId, srcRecordingId } = this.#plan;
      const ids = { replicationId, srcRecordingId, dstRecordingId: this.#dstRecordingId };
      const position = this.#position;
      events.log('REPLICATION_SESSION_STATE_CHANGE', { oldState, newState, ...ids, position, reason });
    }
  }

  #logDone(
    image: Image | undefined,
    info: { srcStopPosition: number; replayPosition: number; isSynced: boolean },
  ): void {
    const { events } = this.#dependencies;
    if (events.isOn.REPLICATION_SESSION_DONE) {
      const { replicationId, srcRecordingId, stopPosition } = this.#plan;
      events.log('REPLICATION_SESSION_DONE', {
        controlSessionId: this.#request.session.sessionId,
        replicationId,
        srcRecordingId,
        dstRecordingId: this.#dstRecordingId,
        dstStopPosition: stopPosition,
        position: this.#position,
        isClosed: image === undefined,
        isEndOfStream: image?.isEndOfStream ?? true,
        ...info,
      });
    }
  }
}

// Orders the signals of a replication. Clients expect REPLICATE_END before STOP, so STOP is deferred. The recording has
// stopped before either signal is sent, so a client may use the recording after either of them.

type Signal = Parameters<ControlRequest['signal']>;

class ReplicationRequest extends ControlRequest {
  #deferredStop: Signal | undefined;
  #hasEnded = false;

  /** Always true, because the archive responds to a replication request immediately, with the replication id. */
  override get hasResponded(): boolean {
    return true;
  }

  override signal(...signal: Signal): void {
    if (signal[0] === 'STOP' && !this.#hasEnded) {
      this.#deferredStop = signal;
    } else {
      super.signal(...signal);
    }
  }

  end(recordingId: number): void {
    this.#hasEnded = true;
    super.signal('REPLICATE_END', recordingId);
    if (this.#deferredStop !== undefined) {
      super.signal(...this.#deferredStop);
    }
  }
}
