// SPDX-License-Identifier: Apache-2.0
/** The active replays. Starts and stops them for clients. */

import {
  ChannelUri,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  type Identity,
  keepPathMtuDiscovery,
  PeerQuotas,
  quotaBoundsOf,
  uriParameter,
} from '@aeron/codecs/internal';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { type CounterReference, counterReference, readCounter, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ReplayerReply } from '../../replayer/replayer-commands.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import { requireKnownEnd } from '../base/known-end.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { Completion } from '../control/control-session.ts';
import type { IntegrityChecker } from '../recording/integrity-checker.ts';
import type { Recordings } from '../recording/recordings.ts';
import { publicationChannel } from '../rules/channels.ts';
import { subjectOf, toOwnedResource } from '../rules/permissions.ts';
import { requireRecording } from '../rules/recording-rules.ts';
import { replayRange } from '../rules/replay-range.ts';
import { ActiveReplay, type ActiveReplayInfo } from './active-replay.ts';

export interface RequestedReplay {
  readonly recordingId: number | bigint;
  /** The position at which the replay starts. See `replayRange` for special values. */
  readonly position: number;
  readonly length: number;
  readonly channel: string;
  readonly streamId: number;
  /** The maximum size of one read; 0 or less to use the archive's setting. */
  readonly fileIoMaxLength: number;
  /** The id of the counter that bounds the replay. If omitted, the replay may read up to the recorded position. */
  readonly limitCounterId?: number;
  /** For a replay on a response channel: the correlation id of the image on which the request arrived. */
  readonly responseCorrelationId?: number;
}

const ALL_RECORDINGS = -1;

export class Replays {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  readonly #integrity: IntegrityChecker;
  readonly #sessions = new Set<ActiveReplay>();
  readonly #quotas: PeerQuotas;
  #nextReplayId = 1;

  constructor(dependencies: ConductorDependencies, recordings: Recordings, integrity: IntegrityChecker) {
    const { config, counters } = dependencies;
    const bounds = quotaBoundsOf(config.maxConcurrentReplays, config.peerMaxReplays);
    this.#quotas = new PeerQuotas('REPLAYS', counters.limits.REPLAYS, bounds);
    this.#integrity = integrity;
    this.#dependencies = dependencies;
    this.#recordings = recordings;
  }

  get activeCount(): number {
    let count = 0;
    for (const session of this.#sessions) {
      count += session.isDone ? 0 : 1;
    }
    return count;
  }

  /** Replays of a recording that have not ended. */
  of(recordingId: number): readonly ActiveReplay[] {
    return [...this.#sessions].filter(({ info, isDone }) => info.recording.recordingId === recordingId && !isDone);
  }

  /**
   * Starts a replay. The client gets its response when the first frame has been found.
   *
   * @throws ArchiveError MAX_REPLAYS, UNKNOWN_RECORDING, INVALID_POSITION, EMPTY_RECORDING, GENERIC.
   */
  start(request: ControlRequest, requested: RequestedReplay): void {
    const bound = requested.limitCounterId === undefined ? undefined : this.#readLimitCounter(requested.limitCounterId);
    this.#checkReplayLimits(request.identity);
    const recording = requireRecording(this.#dependencies.catalog, requested.recordingId);
    const limitPosition = (bound ?? this.#recordings.find(recording.recordingId))?.position;
    const range = replayRange(recording, requested, limitPosition);
    const isToEnd = requested.length < 0 || range.replayPosition + requested.length > range.replayLimit;
    // A cluster lists the corruption of its recordings itself, and a bounded replay has its own end.
    if (isToEnd && bound === undefined && !request.session.shouldProtectRecordings) {
      requireKnownEnd(this.#dependencies.catalog, recording);
    }
    const session = new ActiveReplay(this.#dependencies, request, {
      replayId: this.#nextReplayId++,
      recording,
      range,
      ...this.#buildReplayChannel(requested, recording, range.replayPosition, request),
      streamId: requested.streamId,
      fileIoMaxLength: this.#fileIoMaxLength(requested.fileIoMaxLength),
      isRecordingStarting: () => {
        const active = this.#recordings.find(recording.recordingId);
        return active !== undefined && active.positionCounter === undefined;
      },
      readLimit: () => bound?.counter ?? this.#readLimit(recording.recordingId),
      onClosed: (closed) => void this.#sessions.delete(closed),
    });
    this.#sessions.add(session);
    this.#dependencies.sessions.add(session);
  }

  /** Stops a replay, unless it has already ended. @throws ArchiveError UNAUTHORISED_ACTION. */
  stop(request: ControlRequest, replaySessionId: bigint): Completion {
    const session = this.#find(replaySessionId);
    if (session !== undefined && !this.#mayStop(request, 'StopReplayRequest', session)) {
      request.permissions.reject(withFields`this client may not stop this replay: replaySessionId=${replaySessionId}`);
    }
    session?.stop('stop replay');
    return () => session?.isDone !== false;
  }

  /** Stops the replays of a recording, or of all recordings if `recordingId` is -1. */
  stopAll(request: ControlRequest, recordingId: number): Completion {
    const candidates = recordingId === ALL_RECORDINGS ? [...this.#sessions] : this.of(recordingId);
    const sessions = candidates.filter((session) => this.#mayStop(request, 'StopAllReplaysRequest', session));
    for (const session of sessions) {
      session.stop('stop all replays');
    }
    return () => sessions.every(({ isDone }) => isDone);
  }

  onReply(reply: ReplayerReply): void {
    const replay = this.#find(reply.replaySessionId);
    replay?.onReply(reply);
    if (replay !== undefined && reply.type === 'replayEnded' && reply.error !== undefined) {
      this.#integrity.onReplayFailed(replay.info.recording.recordingId, reply.position);
    }
  }

  /**
   * A replay may be stopped by its own client, or by any client that may change the recording (because a replay would
   * block that client's purge).
   */
  #mayStop(
    { permissions, session }: ControlRequest,
    name: 'StopReplayRequest' | 'StopAllReplaysRequest',
    replay: ActiveReplay,
  ): boolean {
    const { recording, channel } = replay.info;
    return (
      (permissions.mayStopReplayOf(replay.request.identity) || permissions.mayChange(toOwnedResource(recording))) &&
      session.isAuthorised(ARCHIVE_SCHEMA.messages[name].templateId, subjectOf(recording, channel))
    );
  }

  #checkReplayLimits(identity: Identity): void {
    const { maxConcurrentReplays } = this.#dependencies.config;
    if (this.activeCount >= maxConcurrentReplays) {
      this.#quotas.countRejection();
      throw new ArchiveError('MAX_REPLAYS', `max concurrent replays reached ${maxConcurrentReplays}`);
    }
    const clientReplays = [...this.#sessions].filter(
      (session) => !session.isDone && session.request.identity === identity,
    );
    const rejection = this.#quotas.rejection(identity, clientReplays.length + 1);
    if (rejection !== undefined) {
      throw new ArchiveError('MAX_REPLAYS', rejection);
    }
  }

  #find(replaySessionId: bigint): ActiveReplay | undefined {
    return [...this.#sessions].find((session) => session.replaySessionId === replaySessionId);
  }

  #readLimitCounter(counterId: number): { readonly counter: CounterReference; readonly position: number } {
    const counters = this.#dependencies.aeron.countersReader;
    const read = (id: number) => ({
      counter: counterReference(counters, id),
      position: counters.getRoundedCounterValue(id),
    });
    const bound =
      counterId < 0 || counterId > counters.maxCounterId ? undefined : readCounter(counters, counterId, read);
    if (bound === undefined) {
      throw new ArchiveError(
        'GENERIC',
        `unable to create replay limit counter id= ${counterId} because of: counter not found. A bounded replay needs the id of an existing counter in the media driver of the archive`,
      );
    }
    return bound;
  }

  #readLimit(recordingId: number): number | CounterReference {
    const counter = this.#recordings.find(recordingId)?.positionCounter;
    return counter === undefined
      ? requireRecording(this.#dependencies.catalog, recordingId).stopPosition
      : counterReference(this.#dependencies.aeron.countersReader, counter.id);
  }

  #fileIoMaxLength(requestedLength: number): number {
    const { fileIoMaxLength } = this.#dependencies.config;
    return requestedLength > 0 ? Math.min(requestedLength, fileIoMaxLength) : fileIoMaxLength;
  }

  /** Builds the replay channel. @throws ArchiveError GENERIC for an invalid channel, UNAUTHORISED_ACTION. */
  #buildReplayChannel(
    requested: RequestedReplay,
    recording: RecordingDescriptor,
    position: number,
    { identity, permissions }: ControlRequest,
  ): Pick<ActiveReplayInfo, 'channel' | 'signalsEndOfStream'> {
    const { initialTermId, termBufferLength, mtuLength } = recording;
    try {
      const uri = ChannelUri.parse(requested.channel);
      permissions.restrictChannel(uri);
      const eos = uriParameter(uri, 'eos');
      const channel = publicationChannel(keepPathMtuDiscovery(uri), identity, {
        initialTermId,
        termId: computeTermIdFromPosition(position, termBufferLength, initialTermId),
        termOffset: computeTermOffsetFromPosition(position, termBufferLength),
        termLength: termBufferLength,
        mtu: mtuLength,
        linger: uriParameter(uri, 'linger') ?? this.#dependencies.config.replayLingerTimeoutNs,
        responseCorrelationId: requested.responseCorrelationId,
      });
      return { channel, signalsEndOfStream: eos ?? true };
    } catch (cause) {
      if (cause instanceof ArchiveError) {
        throw cause;
      }
      throw new ArchiveError('GENERIC', `failed to process replayChannel - ${toError(cause).message}`, { cause });
    }
  }
}
