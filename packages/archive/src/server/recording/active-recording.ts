// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's half of a recording while it is active: its counter, its catalog entry, and the signals to the
 * client. The recorder's half, recorder/recording-session.ts, writes the files.
 *
 * @source aeron-archive/ArchiveConductor, aeron-archive/RecordingSession
 */
import type { Counter, Image } from '@aeron/client';
import { addCounter, type PendingResource } from '@aeron/client/internal';
import { RECORDING_FAILURE_PREFIX } from '@aeron/codecs/internal';
import { counterReference, StateMachine, type Transitions, withFields } from '@aeron/core/internal';
import { archiveCounter, recordingCounter } from '../../common/archive-counters.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import type { RecordingStoppedReply, SyncPolicy } from '../../recorder/recorder-commands.ts';
import { beginEpoch, hasUnprotectedFrames } from '../../storage/commit-record-changes.ts';
import { previousEndMs } from '../../storage/previous-recording.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { bootTag } from '../../storage/recovery-mark.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { SegmentRequest } from '../rules/disk-limit-rules.ts';
import { requireRecording } from '../rules/recording-rules.ts';
import type { Requesters } from './requester.ts';

type State = 'INIT' | 'RECORDING' | 'INACTIVE' | 'STOPPED';

/**
 * The allowed transitions. In INIT, the recording waits until its catalog entry is durable, if that is required, and
 * then until the media driver has added its counter. In INACTIVE, the recorder has been asked to stop.
 */
const TRANSITIONS: Transitions<State> = {
  INIT: ['RECORDING', 'STOPPED'],
  RECORDING: ['INACTIVE', 'STOPPED'],
  INACTIVE: ['STOPPED'],
  STOPPED: [],
};

export interface ActiveRecordingInfo {
  /** The recording's catalog entry, which is already marked as active. */
  readonly recording: RecordingDescriptor;
  readonly image: Image;
  readonly subscriptionId: number;
  /** The position of the image at which recording begins. */
  readonly joinPosition: number;
  readonly startSignal: 'START' | 'EXTEND';
  /** Called once, after the stop position was written to the catalog. */
  readonly onStopped: (recording: ActiveRecording) => void;
}

export class ActiveRecording implements Session {
  /** With a disk limit: the position up to which the recorder may write, and its request for more. */
  writeLimit: number;
  segmentRequest: SegmentRequest | undefined;
  hasFailed = false;
  readonly #dependencies: ConductorDependencies;
  readonly #requesters: Requesters;
  readonly #info: ActiveRecordingInfo;
  readonly #state: StateMachine<State>;
  #syncPolicy: SyncPolicy | undefined;
  #pendingCounter: PendingResource<Counter> | undefined;
  #counter: Counter | undefined;
  /** Everything before this position is recorded. It is undefined until the recorder has finished. */
  #stopPosition: number | undefined;
  /** The position reported in the last progress event. */
  #announcedPosition: number;
  #stopReason = '';
  #elapsedMs = (): number => 0;
  #wasToldToStop = false;
  #isDraining = false;

  constructor(dependencies: ConductorDependencies, requesters: Requesters, info: ActiveRecordingInfo) {
    const { recordingId } = info.recording;
    this.#dependencies = dependencies;
    this.#requesters = requesters;
    this.#info = info;
    this.#announcedPosition = info.joinPosition;
    this.writeLimit = info.joinPosition;
    this.#state = new StateMachine<State>(`recording-${recordingId}`, TRANSITIONS, 'INIT', (oldState, newState) =>
      this.#logTransition(oldState, newState),
    );
  }

  get recordingId(): number {
    return this.#info.recording.recordingId;
  }

  /** The position up to which the recording is written. */
  get position(): number {
    return this.#stopPosition ?? this.#counter?.get() ?? this.#info.joinPosition;
  }

  /** Whether a replication copies the time index from the source archive. */
  get hasCopiedTimes(): boolean {
    return this.#requesters.first?.timeSource !== undefined;
  }

  /** Whether the data up to `position` would survive a power failure. */
  get isPositionDurable(): boolean {
    return this.#counter !== undefined && Boolean(this.#syncPolicy?.syncLevel);
  }

  /** The counter that holds the recorded position. Undefined until the media driver has added the counter. */
  get positionCounter(): Counter | undefined {
    return this.#counter;
  }

  get isDone(): boolean {
    return this.#state.current === 'STOPPED';
  }

  grantSegment(writeLimit: number): void {
    this.writeLimit = writeLimit;
    this.segmentRequest = undefined;
    this.#dependencies.recorder.send({ type: 'grantSegment', recordingId: this.recordingId, writeLimit });
  }

  /** Tells a new requester of the recording, unless its start is still to come. */
  repeatStartSignal(request: ControlRequest): void {
    if (this.#state.current === 'RECORDING') {
      this.#signal(this.#info.startSignal, this.#info.joinPosition, [request]);
    }
  }

  /** Stops the recording at its current position. */
  stop(reason: string): void {
    this.#stopReason = reason;
    this.#wasToldToStop = true;
    // In INIT, the recording starts first, so that the client gets the start signal as well as the stop signal.
    if (this.#state.current === 'RECORDING') {
      this.#state.transition('INACTIVE');
      this.#dependencies.recorder.send({ type: 'stopRecording', recordingId: this.recordingId });
    }
  }

  /**
   * If the image is unavailable, tells the recorder to write the remaining frames and stop. A crashed publisher sends
   * no end-of-stream, and the media driver would free the image only after another image liveness timeout.
   */
  #drainIfImageIsGone(): void {
    if (this.#state.current === 'RECORDING' && this.#info.image.isClosed && !this.#isDraining) {
      this.#isDraining = true;
      this.#dependencies.recorder.send({ type: 'drainRecording', recordingId: this.recordingId });
    }
  }

  onStopped({ position, error }: RecordingStoppedReply): void {
    this.#stopPosition = position;
    if (error !== undefined) {
      this.fail(new ArchiveError(error.code, error.message));
      // A full disk is not published here. It has a separate warning, which clears when space is freed.
      this.#publishFailure(error.code === 'STORAGE_SPACE' ? undefined : error.message);
    }
    this.#state.transition('STOPPED');
  }

  /** Sets or clears the failure message in the counter label, from which the `/ready` endpoint reports a warning. */
  #publishFailure(message: string | undefined): void {
    const { archiveId, counters } = this.#dependencies;
    const { label } = archiveCounter('STORAGE_LOW', archiveId);
    counters.storageLow.updateLabel(message === undefined ? label : label + RECORDING_FAILURE_PREFIX + message);
  }

  fail(error: Error): void {
    const { recordingId } = this;
    this.#stopReason = error.message;
    this.hasFailed = true;
    this.#requesters.fail(error);
    const text = withFields`recording failed: recordingId=${recordingId}: ${error.message}`;
    this.#dependencies.onError(new ArchiveError('GENERIC', text, { cause: error }));
  }

  get isDormant(): boolean {
    return this.#state.current === 'RECORDING' && this.#dependencies.recordingEvents === undefined;
  }

  doWork(nowNs: number): number {
    if (this.#state.current !== 'INIT') {
      this.#drainIfImageIsGone();
      return this.#announceProgress();
    }
    this.#syncPolicy ??= this.#prepareSyncPolicy();
    if (this.#syncPolicy === undefined) {
      return 0;
    }
    this.#pendingCounter ??= this.#areInitialSyncsDone(this.#syncPolicy) ? this.#addCounter() : undefined;
    this.#counter = this.#pendingCounter?.poll(nowNs);
    if (this.#counter === undefined) {
      return 0;
    }
    this.#start(this.#counter, this.#syncPolicy);
    if (this.#wasToldToStop) {
      this.stop(this.#stopReason);
    }
    return 1;
  }

  close(): void {
    const { catalog, platform } = this.#dependencies;
    const stopPosition = this.position;
    const timeSource = this.#requesters.first?.timeSource;
    try {
      const stopTimestamp =
        timeSource?.stopPosition === stopPosition ? timeSource.stopTimestamp : platform.clock.epochMs();
      const isComplete =
        (this.#wasToldToStop && !this.hasFailed) || stopPosition >= this.#info.image.endOfStreamPosition;
      catalog.stop(this.recordingId, stopPosition, stopTimestamp, !isComplete);
      // Start a catalog sync without waiting. If a crash loses the change, recovery finds the same stop position.
      catalog.pollDurable(this.recordingId);
    } finally {
      this.#announceStop(stopPosition);
    }
  }

  #announceStop(stopPosition: number): void {
    const { aeron, logger, recordingEvents, replayer } = this.#dependencies;
    if (this.#counter !== undefined) {
      // Tell the replayer before the counter is closed. Replays that follow the recording need to know where it ends.
      const recordingPosition = counterReference(aeron.countersReader, this.#counter.id);
      replayer.send({ type: 'recordingEnded', recordingPosition, stopPosition });
      this.#signal('STOP', stopPosition);
      const details = withFields`recordingId=${this.recordingId} stopPosition=${stopPosition} durationMs=${this.#elapsedMs()}`;
      logger.log(
        'RECORDING_FINISHED',
        withFields`recording stopped: ${details}${this.#stopReason && `: ${this.#stopReason}`}`,
      );
      recordingEvents?.stopped(this.recordingId, this.#info.joinPosition, stopPosition);
    }
    this.#pendingCounter?.cancel();
    this.#info.onStopped(this);
  }

  /**
   * Chooses the sync policy, starts syncing any unsynced data, and starts a new epoch if the recording is protected.
   *
   * @returns the policy, or undefined if the caller must retry in a later duty cycle.
   */
  #prepareSyncPolicy(): SyncPolicy | undefined {
    const { catalog, config, durability, platform, replayer, sessions } = this.#dependencies;
    const { recordingId, position } = this;
    const recording = requireRecording(catalog, recordingId);
    const isClusters = this.#requesters.isForCluster;
    // A custom checksum takes the field of the frame checksum, so its recordings have no epochs and no commit file.
    const isProtected =
      !this.#dependencies.hasCustomChecksum || isClusters || catalog.commitRecords.get(recordingId) !== undefined;
    if (isProtected && hasUnprotectedFrames(catalog, recording, position) && !sessions.tryAcquireSyncPermit()) {
      return undefined;
    }
    const syncLevel = isClusters ? config.clusterSyncLevel : config.fileSyncLevel;
    if (catalog.recoveryMark(recordingId) === undefined) {
      // Recovery verifies data from the recovery mark on. The mark can be missing, as on a machine without a boot id.
      // Existing data then counts as durable, so set the mark at the current position.
      catalog.setDurablePosition(recordingId, position);
    }
    if (syncLevel > 0) {
      durability.request(recording, position);
    }
    if (!isProtected) {
      return { syncLevel };
    }
    const { spans, epoch, version } = beginEpoch(catalog, recording, position, 2);
    replayer.send({ type: 'epochStarted', recordingId, spans });
    return { syncLevel, protection: { epoch, version, boot: bootTag(platform.host.bootId) } };
  }

  /**
   * Whether the recording's position counter may be added. Clients take the counter as a guarantee that the recording
   * exists and holds everything before its join position, so the required syncs must be done first.
   */
  #areInitialSyncsDone({ syncLevel, protection }: SyncPolicy): boolean {
    const { catalog, config, durability } = this.#dependencies;
    const needsDurableCatalogEntry = protection !== undefined || config.catalogFileSyncLevel > 0;
    return (
      (!needsDurableCatalogEntry || catalog.pollDurable(this.recordingId)) &&
      (syncLevel === 0 || durability.poll(this.#info.recording, this.position) >= this.position)
    );
  }

  #addCounter(): PendingResource<Counter> {
    const { recordingId, streamId, strippedChannel } = this.#info.recording;
    const { sessionId, sourceIdentity } = this.#info.image;
    const details = { recordingId, sessionId, streamId, strippedChannel, sourceIdentity };
    return addCounter(this.#dependencies.aeron, recordingCounter(details, this.#dependencies.archiveId));
  }

  #start(counter: Counter, policy: SyncPolicy): void {
    const { image, recording, joinPosition } = this.#info;
    const { subscriberPositionId } = image;
    const { aeron, catalog, config, diskLimits, durability, logger, recorder, recordingEvents, store } =
      this.#dependencies;
    counter.set(joinPosition);
    this.#publishFailure(undefined);
    this.#signal(this.#info.startSignal, joinPosition);
    this.#elapsedMs = logger.startTimer();
    const details = withFields`recordingId=${this.recordingId} position=${joinPosition} streamId=${recording.streamId} channel=${recording.strippedChannel}`;
    logger.log(
      'RECORDING_STARTED',
      withFields`recording ${this.#info.startSignal === 'START' ? 'started' : 'extended'}: ${details}`,
    );
    recordingEvents?.started(recording, image, joinPosition);
    this.#state.transition('RECORDING');
    // A cluster's log has its own timestamps.
    const indexesTimes = !this.hasCopiedTimes && !this.#requesters.isForCluster;
    const isNew = joinPosition === recording.startPosition;
    recorder.send({
      type: 'startRecording',
      ...durability.describe(recording),
      ...policy,
      indexesTimes,
      previousEndMs: indexesTimes && isNew ? previousEndMs(catalog, store, recording) : undefined,
      hasDiskLimit: !config.retentionDryRun && diskLimits.some(({ covers }) => covers(recording.streamId)),
      logFile: image.filePath,
      mayBeOverrun: image.subscription.isLatest === true,
      joinPosition,
      subscriberPosition: counterReference(aeron.countersReader, subscriberPositionId),
      recordingPosition: counterReference(aeron.countersReader, counter.id),
    });
  }

  #announceProgress(): number {
    const { recordingEvents } = this.#dependencies;
    const { position } = this;
    if (recordingEvents === undefined || position === this.#announcedPosition) {
      return 0;
    }
    if (recordingEvents.progress(this.recordingId, this.#info.joinPosition, position)) {
      this.#announcedPosition = position;
    }
    return 1;
  }

  #signal(signal: 'START' | 'EXTEND' | 'STOP', position: number, requests = this.#requesters.all): void {
    for (const request of requests) {
      request.signal(signal, this.recordingId, { subscriptionId: this.#info.subscriptionId, position });
    }
  }

  #logTransition(oldState: State, newState: State): void {
    const { events } = this.#dependencies;
    if (events.isOn.RECORDING_SESSION_STATE_CHANGE) {
      const { recordingId, position } = this;
      const reason = this.#stopReason;
      events.log('RECORDING_SESSION_STATE_CHANGE', { oldState, newState, recordingId, position, reason });
    }
  }
}
