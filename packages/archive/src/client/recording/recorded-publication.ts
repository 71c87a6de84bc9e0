// SPDX-License-Identifier: Apache-2.0
/** Publications that are recorded from their first message on. */

import type { ExclusivePublication } from '@aeron/client';
import { NULL_VALUE } from '@aeron/client/low-level';
import { ChannelUri, composeVersion } from '@aeron/codecs/internal';
import { AeronError, NS_PER_MS } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { checkNotControlStream } from '../control/control-channels.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { queryUntil } from './await-recorded.ts';
import { type StartedRecording, startRecording } from './start-recording.ts';

/** A publication of this client, and its recording. */
export interface RecordedPublication {
  readonly publication: ExclusivePublication;
  readonly recording: StartedRecording;
}

export interface ExtendOptions extends ArchiveWaitOptions {
  /** The channel to publish on. By default it is the recording's previous channel. */
  readonly channel?: string | undefined;
}

/** Parameters of a channel that belong to one publication, not to the stream. */
const OWN_PARAMETERS = ['session-id', 'init-term-id', 'term-id', 'term-offset'] as const;

/** Adds a publication. @returns when it is being recorded. */
export async function addRecordedPublication(
  client: ArchiveAccess,
  channel: string,
  streamId: number,
  options: ArchiveWaitOptions & { readonly recordingId?: number },
): Promise<RecordedPublication> {
  checkNotControlStream(client.config, channel, streamId);
  // Wait for a session before adding the publication. If there is no session, the media driver may have gone, and
  // adding a publication needs the driver.
  checkReachable(await client.awaitSession(options), channel);
  const publication = await client.aeron.addExclusivePublication(withArchiveAsSubscriber(channel), streamId);
  try {
    const target = {
      channel: ChannelUri.addSessionId(publication.channel, publication.sessionId),
      streamId,
      recordingId: options.recordingId,
    };
    return { publication, recording: await startRecording(client, target, { ...options, autoStop: true }) };
  } catch (error) {
    publication.close();
    throw error;
  }
}

/**
 * Rejects an IPC channel if the archive uses another media driver. Archives before protocol 1.12 are not checked,
 * because they don't show which media driver they use.
 */
function checkReachable({ sharesDriver, archiveVersion }: ArchiveSession, channel: string): void {
  if (!sharesDriver && archiveVersion >= composeVersion(1, 12, 0) && ChannelUri.parse(channel).isIpc) {
    const problem = `the archive uses another media driver, so it can't receive over IPC: channel=${channel}`;
    const advice =
      "Name a free port of the archive's machine, as in aeron:udp?endpoint=archive-host:9000. extendRecording takes it as the option channel";
    throw new AeronError('INVALID_ARGUMENT', `${problem}. ${advice}`);
  }
}

/**
 * Sets `ssc=true` on a UDP channel, so that the publication accepts messages even if the archive is its only reader.
 */
function withArchiveAsSubscriber(channel: string): string {
  const uri = ChannelUri.parse(channel);
  if (uri.isUdp && !uri.containsKey('ssc')) {
    uri.put('ssc', 'true');
  }
  return uri.toString();
}

/**
 * Adds a publication that continues a recording.
 * @returns the recorded publication, once the archive has extended the recording.
 */
export async function extendRecording(
  client: ArchiveAccess,
  recordingId: number,
  options: ExtendOptions,
): Promise<RecordedPublication> {
  const descriptor = await awaitStopped(client, recordingId, options);
  const uri = ChannelUri.parse(options.channel ?? descriptor.originalChannel);
  for (const name of OWN_PARAMETERS) {
    uri.remove(name);
  }
  uri.put('mtu', String(descriptor.mtuLength));
  uri.initialPosition(descriptor.stopPosition, descriptor.initialTermId, descriptor.termBufferLength);
  return await addRecordedPublication(client, uri.toString(), descriptor.streamId, { ...options, recordingId });
}

/**
 * Waits until a recording has stopped. If a remote publisher has crashed, the archive stops the recording only after
 * the image liveness timeout. By default that timeout equals the message timeout, so this function waits longer than
 * the message timeout.
 */
async function awaitStopped(
  client: ArchiveAccess,
  recordingId: number,
  options: ArchiveWaitOptions,
): Promise<RecordingDescriptor> {
  const query = async (leftMs: number): Promise<RecordingDescriptor | undefined> => {
    await client.awaitSession({ ...options, timeoutMs: leftMs });
    const descriptor = await client.listRecording(recordingId, options);
    if (descriptor === undefined) {
      throw new ArchiveError('UNKNOWN_RECORDING', `no such recording: recordingId=${recordingId}`);
    }
    return descriptor.stopPosition === NULL_VALUE ? undefined : descriptor;
  };
  const { messageTimeoutNs, reconnectTimeoutNs } = client.config.settings;
  const timeoutMs = options.timeoutMs ?? Math.max(messageTimeoutNs, reconnectTimeoutNs) / NS_PER_MS;
  return await queryUntil(client, query, { ...options, timeoutMs }, () => {
    const advice = 'close the publication that it records, or stop the recording';
    return new ArchiveError('ACTIVE_RECORDING', `the recording is active: ${advice}: recordingId=${recordingId}`);
  });
}
