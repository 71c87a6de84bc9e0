// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's half of a replay while it is active: its publication, and the responses to the client. The replayer's
 * half, replayer/replay-session.ts, reads the files and writes into the publication.
 *
 * @source aeron-archive/ReplaySession, aeron-archive/CreateReplayPublicationSession
 */
import type { ExclusivePublication } from '@aeron/client';
import { addPublication, type PendingResource } from '@aeron/client/internal';
import { DRIVER_COUNTERS, producerPosition } from '@aeron/codecs/internal';
import { counterValueOf, StateMachine, type Transitions, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ReplayEndedReply, ReplayerReply, StartReplayCommand } from '../../replayer/replayer-commands.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { ReplayRange } from '../rules/replay-range.ts';

type State = 'INIT' | 'REPLAY' | 'INACTIVE' | 'DONE';

/** In INIT, the driver adds the publication and the replayer seeks the first frame. INACTIVE follows a stop request. */
const TRANSITIONS: Transitions<State> = {
  INIT: ['REPLAY', 'INACTIVE', 'DONE'],
  REPLAY: ['INACTIVE', 'DONE'],
  INACTIVE: ['DONE'],
  DONE: [],
};

const SESSION_ID_BITS = 32;

export interface ActiveReplayInfo {
  /** A sequence number, used as the high word of the replay session id. */
  readonly replayId: number;
  readonly recording: RecordingDescriptor;
  readonly range: ReplayRange;
  readonly channel: string;
  readonly streamId: number;
  /** Whether subscribers get an end-of-stream when the replay ends. */
  readonly signalsEndOfStream: boolean;
  /** The maximum size of one read. */
  readonly fileIoMaxLength: number;
  /** Whether the recording is still starting. The replay must wait, because the position counter doesn't exist yet. */
  readonly isRecordingStarting: () => boolean;
  /** Returns the limit for reading the recording. It is called when the replay starts. */
  readonly readLimit: () => StartReplayCommand['readLimit'];
  readonly onClosed: (replay: ActiveReplay) => void;
}

export class ActiveReplay implements Session {
  readonly info: ActiveReplayInfo;
  readonly #dependencies: ConductorDependencies;
  readonly request: ControlRequest;
  readonly #pendingPublication: PendingResource<ExclusivePublication>;
  readonly #state: StateMachine<State>;
  #publication: ExclusivePublication | undefined;
  #replaySessionId: bigint | undefined;
  #isComplete = false;
  #stopReason = '';

  constructor(dependencies: ConductorDependencies, request: ControlRequest, info: ActiveReplayInfo) {
    this.info = info;
    this.#dependencies = dependencies;
    this.request = request;
    this.#pendingPublication = addPublication(dependencies.aeron, info.channel, info.streamId);
    this.#state = new StateMachine<State>(`replay-${info.replayId}`, TRANSITIONS, 'INIT', (oldState, newState) =>
      this.#logTransition(oldState, newState),
    );
  }

  /** The replay id (high word) and the publication's session id (low word). Undefined until the publication exists. */
  get replaySessionId(): bigint | undefined {
    return this.#replaySessionId;
  }

  /** The position up to which the replay has sent the recording. The replay no longer needs earlier data. */
  get position(): number {
    const { range } = this.info;
    const publication = this.#publication;
    return publication === undefined
      ? range.replayPosition
      : producerPosition(publication.logBuffers.metadata, publication.termBufferLength, publication.initialTermId);
  }

  get isDone(): boolean {
    return this.#state.current === 'DONE';
  }

  stop(reason: string): void {
    if (this.isDone) {
      return;
    }
    this.#stopReason = reason;
    if (this.#replaySessionId === undefined) {
      this.#state.transition('DONE');
    } else if (this.#state.current === 'INIT' || this.#state.current === 'REPLAY') {
      this.#state.transition('INACTIVE');
      this.#dependencies.replayer.send({ type: 'stopReplay', replaySessionId: this.#replaySessionId });
    }
  }

  onReply(reply: ReplayerReply): void {
    if (reply.type === 'replayEnded') {
      this.#onEnded(reply);
    } else if (this.#state.current === 'INIT') {
      this.#state.transition('REPLAY');
      this.request.ok(reply.replaySessionId);
    }
  }

  fail(error: Error): void {
    const { recordingId } = this.info.recording;
    this.#stopReason = error.message;
    const { events } = this.#dependencies;
    if (events.isOn.REPLAY_SESSION_ERROR) {
      const sessionId = this.#replaySessionId ?? 0n;
      events.log('REPLAY_SESSION_ERROR', { sessionId, recordingId, errorMessage: error.message });
    }
    const text = `failed to create replay publication: ${error.message}`;
    this.request.fail(this.#publication === undefined ? new ArchiveError('GENERIC', text) : error);
  }

  get isDormant(): boolean {
    return this.#publication !== undefined;
  }

  doWork(nowNs: number): number {
    if (this.#publication !== undefined || this.isDone || this.info.isRecordingStarting()) {
      return 0;
    }
    this.#publication = this.#pendingPublication.poll(nowNs);
    if (this.#publication === undefined) {
      return 0;
    }
    this.#start(this.#publication);
    return 1;
  }

  /** Releases the publication. An incomplete replay normally revokes it, so that subscribers drop unread data. */
  close(): void {
    // Send no response if the archive is shutting down: the client retries after a disconnect, but not after an error.
    const wasStoppedOrCompleted = this.#stopReason !== '' || this.#isComplete;
    if (wasStoppedOrCompleted && !this.request.hasResponded) {
      const { recordingId } = this.info.recording;
      this.request.fail(
        new ArchiveError('GENERIC', withFields`replay was stopped before it started: recordingId=${recordingId}`),
      );
    }
    // Revoking a publication signals end-of-stream, so only close it if the client asked for no such signal. But do
    // revoke it if unsent data remains, because that data would otherwise go to the next subscriber at the endpoint.
    if (this.#isComplete || !(this.info.signalsEndOfStream || this.#hasUnsentData())) {
      this.#publication?.close();
    } else {
      this.#publication?.revoke();
    }
    this.#pendingPublication.cancel();
    this.info.onClosed(this);
  }

  /** Whether the publication has data beyond the sender's flow control limit. */
  #hasUnsentData(): boolean {
    const counters = this.#dependencies.aeron.countersReader;
    const limit =
      this.#publication?.isClosed === false
        ? counterValueOf(counters, DRIVER_COUNTERS.SENDER_LIMIT.typeId, this.#publication.registrationId)
        : undefined;
    return limit !== undefined && this.position > limit;
  }

  #start(publication: ExclusivePublication): void {
    const { recording, range, replayId, fileIoMaxLength } = this.info;
    const { recordingId, startPosition, streamId, segmentFileLength, termBufferLength, initialTermId } = recording;
    const replaySessionId = (BigInt(replayId) << BigInt(SESSION_ID_BITS)) | BigInt(publication.sessionId >>> 0);
    this.#replaySessionId = replaySessionId;
    this.#dependencies.replayer.send({
      type: 'startReplay',
      replaySessionId,
      recordingId,
      replayPosition: range.replayPosition,
      replayLimit: range.replayLimit,
      readLimit: this.info.readLimit(),
      logFile: publication.logBuffers.path,
      publicationLimitId: publication.positionLimitId,
      fileIoMaxLength,
      startPosition,
      streamId,
      segmentFileLength,
      termBufferLength,
      initialTermId,
      spans: this.#dependencies.catalog.commitRecords.get(recordingId)?.spans ?? [],
    });
  }

  #onEnded({ isComplete, error }: ReplayEndedReply): void {
    this.#isComplete = isComplete;
    if (error !== undefined) {
      const failure = new ArchiveError(error.code, error.message);
      this.fail(failure);
      this.#dependencies.onError(failure);
    }
    this.#state.transition('DONE');
  }

  #logTransition(oldState: State, newState: State): void {
    const { events } = this.#dependencies;
    if (events.isOn.REPLAY_SESSION_STATE_CHANGE) {
      const { recording, range } = this.info;
      events.log('REPLAY_SESSION_STATE_CHANGE', {
        oldState,
        newState,
        sessionId: this.#replaySessionId ?? 0n,
        recordingId: recording.recordingId,
        position: range.replayPosition,
        reason: this.#stopReason,
      });
    }
  }

  /** Describes the replay and its client, for the error message when a replay blocks a change to a recording. */
  toString(): string {
    const { channel, streamId } = this.info;
    const { controlSessionId, image, clientInfo } = this.request.session.info;
    const client = `controlSessionId=${controlSessionId} sourceIdentity=${image.sourceIdentity} clientInfo=(${clientInfo})`;
    return `replaySessionId=${this.#replaySessionId} position=${this.position} streamId=${streamId} channel=${channel} ${client}`;
  }
}
