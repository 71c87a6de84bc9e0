// SPDX-License-Identifier: Apache-2.0
/** Publications that are recorded from their first message on. */

import type { ExclusivePublication, Publication } from '@aeron/client';
import { NULL_VALUE } from '@aeron/client/low-level';
import {
  ChannelUri,
  composeVersion,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  keepPathMtuDiscovery,
  PREVIOUS_STOP_PARAMETER,
  RESUMED_AT_PARAMETER,
} from '@aeron/codecs/internal';
import { AeronError, NS_PER_MS, pickWaitOptions, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { FIRST_RECORDING_PARAMETER, requireParameter } from '../../common/feed-channel.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { checkNotControlStream } from '../control/control-channels.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { queryUntil } from './await-recorded.ts';
import { type RecordingEnd, type StartedRecording, startRecording } from './start-recording.ts';

/** A publication of this client, and its recording. */
export interface RecordedPublication<Kind = ExclusivePublication> {
  readonly publication: Kind;
  readonly recording: StartedRecording;
}

export interface AddedPublication extends RecordedPublication {
  readonly ended: Promise<RecordingEnd>;
  /** If the publication extends a recording, the session id of the publication that was recorded before it. */
  readonly previousSessionId?: number;
}

interface AddOptions extends ArchiveWaitOptions {
  /** Called after the publication is added, and before the archive is asked to record it. */
  readonly onAdded?: (publication: ExclusivePublication) => void;
}

/** The options of `addRecordedPublication`. */
export interface RecordedPublicationOptions extends ArchiveWaitOptions {
  /** A name by which `replay` and `recordings` find the recording and its later parts. It is the channel's `alias`. */
  readonly name?: string | undefined;
  /**
   * Extends the newest recording of this stream, and starts a recording only if there is none. A recording belongs to
   * the stream if it has the same stream id, and its channel has the same media, `endpoint`, `control` and `alias`.
   */
  readonly extendLatest?: boolean | undefined;
}

export interface ExtendOptions extends ArchiveWaitOptions {
  /** The channel to publish on. By default it is the recording's previous channel. */
  readonly channel?: string | undefined;
}

/** The channel URI parameters that describe one publication rather than the stream. */
const PUBLICATION_PARAMETERS = [
  'mtu',
  'term-length',
  'session-id',
  'init-term-id',
  'term-id',
  'term-offset',
  'latest',
  FIRST_RECORDING_PARAMETER,
  PREVIOUS_STOP_PARAMETER,
  RESUMED_AT_PARAMETER,
] as const;

const MULTICAST_ENDPOINT = /^(2(2[4-9]|3\d)(\.\d+){3}:|\[ff)/i;

/** Creates the error with which a publication fails when its recording has ended. */
export function notRecordedError(
  recordingId: number,
  ackedPosition: number,
  position: number,
  cause: Error,
): AeronError {
  const problem = 'recorded publication closed: messages after ackedPosition may not be recorded';
  const details = withFields`recordingId=${recordingId} ackedPosition=${ackedPosition} position=${position}`;
  return new AeronError('NOT_RECORDED', withFields`${problem}: ${details}: ${cause.message}`, { cause });
}

/** Adds a publication, and resolves once the archive is recording it. */
export async function addRecordedPublication(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: AddOptions & { readonly recordingId?: number; readonly isFirstRecording?: boolean },
): Promise<AddedPublication> {
  const publication = await addPublicationToRecord(client, channel, streamId, options);
  options.onAdded?.(publication);
  try {
    const uri = sessionChannelOf(publication);
    if (options.isFirstRecording) {
      uri.put(FIRST_RECORDING_PARAMETER, 'true');
    }
    return await recordPublication(client, publication, uri, options);
  } catch (error) {
    publication.close();
    throw error;
  }
}

async function addPublicationToRecord(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions,
): Promise<ExclusivePublication> {
  checkNotControlStream(client.config, channel, streamId);
  // Wait for an archive session first: while there is none, the media driver may be down too.
  const session = await client.awaitSession(options);
  checkChannelRecordable(session, channel);
  return await client.aeron.addExclusivePublication(withArchiveAsSubscriber(session, channel), streamId);
}

/** The channel that selects only this publication. */
export function sessionChannelOf({ channel, sessionId }: Publication): ChannelUri {
  return ChannelUri.parse(ChannelUri.addSessionId(channel, sessionId));
}

/** Resolves once the archive is recording the publication. */
export async function recordPublication(
  client: ArchiveAccess,
  publication: ExclusivePublication,
  uri: ChannelUri,
  options: ArchiveWaitOptions & { readonly recordingId?: number },
): Promise<AddedPublication> {
  const target = { channel: uri.toString(), streamId: publication.streamId, recordingId: options.recordingId };
  const { promise: ended, resolve: onEnd } = Promise.withResolvers<RecordingEnd>();
  const recording = await startRecording(client, target, pickWaitOptions(options), onEnd);
  return { publication, recording, ended };
}

export function finalPosition(publication: Publication): number {
  return publication.isClosed ? publication.closedPosition : publication.position;
}

/** Rejects an IPC channel if the archive uses another driver. The check needs archive protocol 1.12 or later. */
function checkChannelRecordable({ sharesDriver, archiveVersion }: ArchiveSession, channel: string): void {
  if (!sharesDriver && archiveVersion >= composeVersion(1, 12, 0) && ChannelUri.parse(channel).isIpc) {
    const problem = withFields`the archive uses another media driver, so it cannot record this client's IPC channel: channel=${channel}`;
    const advice =
      "Use a UDP channel with a free port on the archive's host, such as aeron:udp?endpoint=archive-host:9000. With extendRecording, pass it as the channel option";
    throw new AeronError('INVALID_ARGUMENT', withFields`${problem}. ${advice}`);
  }
}

/**
 * Sets `ssc=true` (spies simulate connection) on a UDP channel, so that the archive's spy counts as a subscriber. If
 * the channel has several receivers, this also makes flow control wait for the slowest one, whatever the driver's
 * default is. Otherwise the archive could fall so far behind that the recording ends.
 */
export function withArchiveAsSubscriber(
  { sharesDriver }: Pick<ArchiveSession, 'sharesDriver'>,
  channel: string,
): string {
  const uri = ChannelUri.parse(channel);
  if (uri.isUdp && !uri.containsKey('ssc')) {
    uri.put('ssc', 'true');
  }
  const isMultiReceiver = uri.containsKey('control') || MULTICAST_ENDPOINT.test(uri.get('endpoint') ?? '');
  if (isMultiReceiver && !sharesDriver && !uri.containsKey('fc') && !uri.containsKey('gtag')) {
    uri.put('fc', 'min');
  }
  return uri.toString();
}

/** Removes what describes one publication from its channel, so that another publication can use the channel. */
export function withoutPublicationParameters(channel: string): string {
  const uri = ChannelUri.parse(channel);
  if (uri.isUdp && uri.containsKey('mtu')) {
    uri.put('pmtud', uri.get('pmtud', 'false')); // an mtu that the user chose keeps limiting datagrams
  }
  for (const name of PUBLICATION_PARAMETERS) {
    uri.remove(name);
  }
  return uri.toString();
}

/** Rejects a fixed session id, because acknowledgements tell the publications of a recording apart by their ids. */
export function checkExtendableChannel(channel: string): void {
  if (ChannelUri.parse(channel).containsKey('session-id')) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`each extension of a recording needs a new session id: parameter=${'session-id'} channel=${channel}. Remove the parameter from the channel`,
    );
  }
}

/**
 * Adds a publication that continues a stopped recording. Resolves once the recording is extended.
 *
 * @throws AeronError INVALID_ARGUMENT if the channel's MTU, term length or position differs from the recording's.
 */
export async function addExtendingPublication(
  client: ArchiveAccess,
  descriptor: RecordingDescriptor,
  options: ExtendOptions & AddOptions,
): Promise<AddedPublication> {
  const { recordingId, streamId, sessionId, stopPosition, initialTermId, termBufferLength } = descriptor;
  const uri = keepPathMtuDiscovery(
    ChannelUri.parse(options.channel ?? withoutPublicationParameters(descriptor.originalChannel)),
  );
  const reason = 'the channel does not continue the recording';
  requireParameter(uri, 'mtu', descriptor.mtuLength, reason);
  requireParameter(uri, 'termLength', termBufferLength, reason);
  requireParameter(uri, 'initialTermId', initialTermId, reason);
  requireParameter(uri, 'termId', computeTermIdFromPosition(stopPosition, termBufferLength, initialTermId), reason);
  requireParameter(uri, 'termOffset', computeTermOffsetFromPosition(stopPosition, termBufferLength), reason);
  const added = await addRecordedPublication(client, uri.toString(), streamId, { ...options, recordingId });
  return { ...added, previousSessionId: sessionId };
}

/**
 * Waits until a recording has stopped. The default timeout exceeds the message timeout, because the recording of a
 * crashed remote publisher stops only after the image liveness timeout.
 */
export async function awaitRecordingStopped(
  client: ArchiveAccess,
  recordingId: number,
  options: ArchiveWaitOptions,
): Promise<RecordingDescriptor> {
  const query = async (remainingMs: number): Promise<RecordingDescriptor | undefined> => {
    await client.awaitSession({ ...options, timeoutMs: remainingMs });
    const descriptor = await client.listRecording(recordingId, options);
    if (descriptor === undefined) {
      throw new ArchiveError('UNKNOWN_RECORDING', withFields`unknown recording id: recordingId=${recordingId}`);
    }
    return descriptor.stopPosition === NULL_VALUE ? undefined : descriptor;
  };
  const { messageTimeoutNs, reconnectTimeoutNs } = client.config.settings;
  const timeoutMs = options.timeoutMs ?? Math.max(messageTimeoutNs, reconnectTimeoutNs) / NS_PER_MS;
  return await queryUntil(client, query, { ...options, timeoutMs }, () => {
    const advice = 'close the recorded publication, or stop the recording';
    return new ArchiveError(
      'ACTIVE_RECORDING',
      withFields`the recording is active, so it cannot be extended: recordingId=${recordingId}. First ${advice}`,
    );
  });
}
