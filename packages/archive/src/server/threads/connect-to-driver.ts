// SPDX-License-Identifier: Apache-2.0
/** The archive as a client of its media driver. */
import { Aeron, type Subscription } from '@aeron/client';
import { ChannelUri } from '@aeron/codecs/internal';
import type { ErrorHandler } from '@aeron/core';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { RecordingEvents } from '../recording/recording-events.ts';
import type { ArchiveSetup } from './archive-setup.ts';

/**
 * Waits for the driver, if it is not there yet. The conductor invokes the client.
 *
 * @throws AeronError DRIVER_TIMEOUT.
 */
export function connectToDriver(
  { platform, config, driverAgentInvoker, signal }: ArchiveSetup,
  errorHandler: ErrorHandler,
): Promise<Aeron> {
  const { aeronDirectoryName, archiveId, driverTimeoutMs } = config;
  return Aeron.connect({
    platform,
    aeronDirectoryName,
    driverTimeoutMs,
    clientName: archiveId === undefined ? 'archive' : `archive archiveId=${archiveId}`,
    useConductorAgentInvoker: true,
    errorHandler,
    subscriberErrorHandler: (error) => {
      throw error;
    },
    ...(driverAgentInvoker === undefined ? {} : { driverAgentInvoker }),
    ...(signal === undefined ? {} : { signal }),
  });
}

/**
 * Adds the subscriptions for the requests of clients.
 *
 * @param unavailableImageHandler told when a client has gone.
 * @throws RegistrationError if the driver refuses a channel.
 */
export function addControlSubscriptions(aeron: Aeron, config: ArchiveConfig): Promise<readonly Subscription[]> {
  const subscriptions = [aeron.addSubscription(config.localControlChannel, config.localControlStreamId)];
  if (config.controlChannelEnabled) {
    const uri = ChannelUri.parse(config.controlChannel);
    uri.put('sparse', String(config.controlTermBufferSparse));
    subscriptions.push(aeron.addSubscription(uri.toString(), config.controlStreamId));
  }
  return Promise.all(subscriptions);
}

/**
 * @returns undefined unless recording events are enabled.
 * @throws RegistrationError if the driver refuses the channel.
 */
export async function addRecordingEvents(aeron: Aeron, config: ArchiveConfig): Promise<RecordingEvents | undefined> {
  const { recordingEventsEnabled, recordingEventsChannel, recordingEventsStreamId } = config;
  if (!recordingEventsEnabled || recordingEventsChannel === undefined) {
    return undefined;
  }
  return new RecordingEvents(await aeron.addExclusivePublication(recordingEventsChannel, recordingEventsStreamId));
}
