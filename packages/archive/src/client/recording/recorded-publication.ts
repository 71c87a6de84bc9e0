// SPDX-License-Identifier: Apache-2.0
/** Publications that are recorded from their first message on. */

import { type ExclusivePublication, NULL_VALUE } from '@aeron/client';
import { ChannelUri } from '@aeron/codecs/internal';
import { NS_PER_MS } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import { checkNotControlStream } from '../control/control-channels.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { queryUntil } from './await-recorded.ts';
import { type StartedRecording, startRecording } from './start-recording.ts';

/** A publication of this client, and its recording. */
export interface RecordedPublication {
  readonly publication: ExclusivePublication;
  readonly recording: StartedRecording;
}

export interface ResumeOptions extends ArchiveWaitOptions {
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
  const publication = await client.aeron.addExclusivePublication(withArchiveAsSubscriber(channel), streamId);
  try {
    const target = {
      channel: ChannelUri.addSessionId(publication.channel, publication.sessionId),
      streamId,
      sourceLocation: 'LOCAL' as const,
      recordingId: options.recordingId,
    };
    return { publication, recording: await startRecording(client, target, { ...options, autoStop: true }) };
  } catch (error) {
    publication.close();
    throw error;
  }
}

/** Over UDP, a publication takes messages also while nobody but the archive receives them. */
function withArchiveAsSubscriber(channel: string): string {
  const uri = ChannelUri.parse(channel);
  if (uri.isUdp && !uri.containsKey('ssc')) {
    uri.put('ssc', 'true');
  }
  return uri.toString();
}

/** Adds a publication that continues a recording. @returns when the archive has extended the recording. */
export async function resumeRecording(
  client: ArchiveAccess,
  recordingId: number,
  options: ResumeOptions,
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

/** After a crash of the last publisher it takes a while until the archive notices. */
async function awaitStopped(
  client: ArchiveAccess,
  recordingId: number,
  options: ArchiveWaitOptions,
): Promise<RecordingDescriptor> {
  const query = async (): Promise<RecordingDescriptor | undefined> => {
    const descriptor = await client.listRecording(recordingId, options);
    if (descriptor === undefined) {
      throw new ArchiveError('UNKNOWN_RECORDING', `no such recording: recordingId=${recordingId}`);
    }
    return descriptor.stopPosition === NULL_VALUE ? undefined : descriptor;
  };
  const timeoutMs = options.timeoutMs ?? client.config.settings.messageTimeoutNs / NS_PER_MS;
  return await queryUntil(client, query, { ...options, timeoutMs }, () => {
    const advice = 'close the publication that it records, or stop the recording';
    return new ArchiveError('ACTIVE_RECORDING', `the recording is active: ${advice}: recordingId=${recordingId}`);
  });
}
