// SPDX-License-Identifier: Apache-2.0
/** Starts recordings and waits until they are active, so that nothing that is published afterwards is missing. */

import { ChannelUri } from '@aeron/codecs/internal';
import { SourceLocation } from '@aeron/codecs/internal-archive';
import {
  AeronError,
  checkArgument,
  Expect,
  NS_PER_MS,
  type OptionKinds,
  toMilliseconds,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { RequestObserver } from '../control/archive-request.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import type { RecordingSignalEvent } from '../control/recording-descriptor.ts';

/** The stream to record. */
export interface RecordTarget {
  readonly channel: string;
  readonly streamId: number;
  /** The recording to extend. By default a new one is created. */
  readonly recordingId?: number | undefined;
}

/** A recording that has started. */
export interface StartedRecording {
  readonly recordingId: number;
  /** The id of the archive's subscription. Pass it to `stopRecording`. */
  readonly subscriptionId: number;
  /** The position at which the recording started. Everything published after this position is recorded. */
  readonly position: number;
}

/** Reports that a recording has stopped, or that the control session was lost, so that no stop signal can arrive. */
export interface RecordingEnd {
  readonly cause: Error;
  /** Undefined if the control session was lost. */
  readonly stopPosition?: number;
}

/**
 * Starts the recording of this client's publication, with `autoStop`. If that fails, the archive is told to stop.
 *
 * @param onEnd may be called even before the returned promise resolves.
 */
export async function startRecording(
  client: ArchiveAccess,
  { channel, streamId, recordingId: extendedId }: RecordTarget,
  options: ArchiveWaitOptions,
  onEnd: (end: RecordingEnd) => void,
): Promise<StartedRecording> {
  const { config } = client;
  const { clock } = config.platform;
  const timeoutMs = toMilliseconds('timeoutMs', options.timeoutMs) ?? config.settings.messageTimeoutNs / NS_PER_MS;
  const deadlineNs = clock.nanoTime() + timeoutMs * NS_PER_MS;
  let startSignal: RecordingSignalEvent | undefined;
  let failure: Error | undefined;
  let hasStarted = false;
  const session = await client.awaitSession(options);
  const fields = recordFields(channel, streamId, chooseSourceLocation(session, channel), { autoStop: true });
  const observer: ArchiveWaitOptions & RequestObserver = {
    ...options,
    onSignal: (signal) => {
      startSignal ??= signal;
      if (signal.signal === 'STOP') {
        client.session?.abandon({ correlationId: Number(signal.correlationId) });
        const cause = failure ?? new AeronError('ARCHIVE', 'the archive stopped the recording');
        onEnd({ cause, stopPosition: signal.position });
      }
    },
    onAsyncError: (error) => {
      failure = error;
      if (hasStarted) {
        client.session?.listener.onError?.(error);
      }
    },
    onDisconnected: () => {
      const { closeReason } = session.aeron;
      onEnd({ cause: closeReason ?? new AeronError('ARCHIVE_DISCONNECTED', 'lost the connection to the archive') });
    },
  };
  const request = await (extendedId === undefined
    ? client.request('StartRecordingRequest2', fields, observer)
    : client.request('ExtendRecordingRequest2', { recordingId: extendedId, ...fields }, observer));
  const subscriptionId = request.relevantId;
  const requestSession = client.session ?? session;
  const notStartedError = (): Error => {
    const details = withFields`channel=${channel} streamId=${streamId} timeoutMs=${timeoutMs}`;
    if (client.session !== requestSession) {
      const text = withFields`lost the connection to the archive before the recording started: ${details}`;
      return client.failure ?? new AeronError('ARCHIVE_DISCONNECTED', text);
    }
    const advice = session.sharesDriver ? 'The archive is overloaded, or hangs' : REMOTE_ADVICE;
    const text = withFields`the archive has not started to record the publication: ${details}. ${advice}`;
    return new AeronError('TIMEOUT', text);
  };
  const probe = (): RecordingSignalEvent | undefined => {
    if (failure !== undefined || client.session !== requestSession) {
      throw failure ?? notStartedError();
    }
    return startSignal;
  };
  try {
    const limits = { signal: options.signal, timeoutMs: (deadlineNs - clock.nanoTime()) / NS_PER_MS };
    const { recordingId, position } = await client.until(probe, limits, notStartedError);
    hasStarted = true;
    return { recordingId, subscriptionId, position };
  } catch (error) {
    await client.tryStopRecording(subscriptionId).catch(config.errorHandler);
    requestSession.abandon(request);
    throw error;
  }
}

export const REMOTE_ADVICE =
  "The archive uses another media driver, so the channel must be UDP with an endpoint on the archive's machine, and no firewall may block that port";

/** Chooses LOCAL if the archive can read the publication from its own media driver, and otherwise REMOTE. */
export function chooseSourceLocation(session: ArchiveSession, channel: string): SourceLocationName {
  return session.sharesDriver || !ChannelUri.parse(channel).isUdp ? 'LOCAL' : 'REMOTE';
}

/** The location of the publication to record: the archive's media driver, or another one. */
export type SourceLocationName = keyof typeof SourceLocation;

/** The options of a recording. */
export interface RecordOptions extends ArchiveWaitOptions {
  /** Whether the archive unsubscribes when its last recording stops. Default false: it records later publishers. */
  readonly autoStop?: boolean | undefined;
}

/** Builds the fields that `StartRecordingRequest2` and `ExtendRecordingRequest2` have in common. */
export function recordFields(
  channel: string,
  streamId: number,
  sourceLocation: SourceLocationName,
  { autoStop = false }: RecordOptions,
) {
  return { channel, streamId, sourceLocation: SourceLocation[sourceLocation], autoStop };
}

export const SOURCE_LOCATION = Expect.oneOf('LOCAL', 'REMOTE');
export const RECORD_OPTIONS: OptionKinds<RecordOptions> = { ...WAIT_OPTIONS, autoStop: Expect.boolean };

/** Validates a channel and stream id up front, for methods that do other work before they send their request. */
export function checkChannelAndStreamId(channel: string, streamId: number): void {
  checkArgument('channel', channel, Expect.ascii);
  checkArgument('streamId', streamId, Expect.int32);
}
