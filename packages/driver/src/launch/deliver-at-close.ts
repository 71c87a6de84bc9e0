// SPDX-License-Identifier: Apache-2.0
/**
 * Before a graceful shutdown, a driver waits until all published data has reached the remote receivers and has been
 * read by the local subscribers. This code reads only the driver's files, not its agents, so it works in every
 * threading mode. See docs/internals/transport.md#delivery-at-close.
 */
import {
  cncFilePath,
  DRIVER_COUNTERS,
  initialTermId,
  isPublicationRevoked,
  LOG_METADATA_CORRELATION_ID_OFFSET,
  LogBuffers,
  logWaitQueue,
  mapCncFile,
  PUBLICATIONS_DIRECTORY,
  producerPosition,
  putEndOfStreamPosition,
  Receipts,
} from '@aeron/codecs/internal';
import {
  AeronError,
  CountersReader,
  counterOffset,
  NS_PER_MS,
  type Platform,
  readCounters,
  WakeFile,
  withFields,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';

const POLL_INTERVAL_MS = 2;

interface StreamToDeliver {
  readonly log: LogBuffers;
  readonly receipts: Receipts;
  readonly registrationId: number;
  readonly position: number;
}

/**
 * Waits until all published data is delivered.
 *
 * @param hasDriverStopped whether the driver has stopped in the meantime.
 * @returns an error for each stream that was not delivered in time.
 */
export async function deliverAtClose(
  platform: Platform,
  config: DriverConfig,
  hasDriverStopped: () => boolean,
): Promise<Error[]> {
  const { clock, scheduler, files } = platform;
  if (files.kind(cncFilePath(config.aeronDirectoryName)) === 'none') {
    return []; // without its directory, the driver has no clients
  }
  const deadlineNs = clock.nanoTime() + config.closeTimeoutNs;
  const cnc = mapCncFile(platform, cncFilePath(config.aeronDirectoryName));
  const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
  const wakeFile = WakeFile.open(platform, config.aeronDirectoryName);
  const streams = openStreams(platform, `${config.aeronDirectoryName}/${PUBLICATIONS_DIRECTORY}`);
  try {
    for (const { log, receipts } of streams) {
      receipts.request();
      logWaitQueue(wakeFile, log.metadata, 'data').signal();
    }
    let undelivered = undeliveredStreams(streams, counters);
    while (undelivered.size > 0 && clock.nanoTime() < deadlineNs && !hasDriverStopped()) {
      await new Promise<void>((resolve) => scheduler.after(POLL_INTERVAL_MS, resolve, true));
      undelivered = undeliveredStreams(streams, counters);
    }
    for (const { log, position, registrationId } of streams.filter((stream) => !undelivered.has(stream))) {
      if (position === producerPositionOf(log)) {
        putEndOfStreamPosition(log.metadata, position);
        // The publisher may still be open. An offer after the end would succeed, and be lost.
        const limitId = counters.findByTypeIdAndRegistrationId(DRIVER_COUNTERS.PUBLISHER_LIMIT.typeId, registrationId);
        if (limitId >= 0) {
          counters.valuesBuffer.putInt64Volatile(counterOffset(limitId), position);
        }
        logWaitQueue(wakeFile, log.metadata, 'data').signal();
      }
    }
    return Array.from(undelivered, ([{ registrationId, position }, problem]) => {
      const details = withFields`registrationId=${registrationId} position=${position} closeTimeoutMs=${config.closeTimeoutNs / NS_PER_MS}`;
      return new AeronError(
        'NOT_DELIVERED',
        withFields`closing the driver although ${problem}: ${details}. Raise closeTimeoutNs to wait longer`,
      );
    });
  } finally {
    for (const { log } of streams) {
      log.close();
    }
    wakeFile?.close();
    cnc.close();
  }
}

function openStreams({ files, mapper }: Platform, directory: string): StreamToDeliver[] {
  const streams: StreamToDeliver[] = [];
  for (const name of files.list(directory)) {
    let log: LogBuffers;
    try {
      log = LogBuffers.map(mapper, `${directory}/${name}`);
    } catch {
      continue; // the driver is creating or deleting this log, so there is nothing to deliver
    }
    const receipts = new Receipts(log.metadata);
    if (receipts.isDeliveredAtClose && !isPublicationRevoked(log.metadata)) {
      const registrationId = log.metadata.getRoundedInt64(LOG_METADATA_CORRELATION_ID_OFFSET);
      streams.push({ log, receipts, registrationId, position: producerPositionOf(log) });
    } else {
      log.close();
    }
  }
  return streams;
}

function producerPositionOf({ metadata, termLength }: LogBuffers): number {
  return producerPosition(metadata, termLength, initialTermId(metadata));
}

/** @returns the streams that are not delivered yet, each with the reason. */
function undeliveredStreams(
  streams: readonly StreamToDeliver[],
  counters: CountersReader,
): Map<StreamToDeliver, string> {
  const minSubscriberPositions = new Map<number, number>();
  const subscribers = readCounters(counters, DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId, (id) => ({
    registrationId: counters.getRoundedReferenceId(id),
    position: counters.getRoundedCounterValue(id),
  }));
  for (const { registrationId, position } of subscribers) {
    const slowest = minSubscriberPositions.get(registrationId) ?? position;
    minSubscriberPositions.set(registrationId, Math.min(position, slowest));
  }
  const undelivered = new Map<StreamToDeliver, string>();
  for (const stream of streams) {
    const { receipts, registrationId, position } = stream;
    const unreadLength = position - (minSubscriberPositions.get(registrationId) ?? position);
    if (unreadLength > 0) {
      undelivered.set(stream, `a subscriber has not read the last ${unreadLength} bytes of a stream`);
    } else if (receipts.isSupported && receipts.isDeliveredAtClose && receipts.stateAt(position) !== 'delivered') {
      // `isDeliveredAtClose` is checked again, because a stream can end during the wait. The sender then clears that
      // flag, and no longer responds to receipt requests.
      undelivered.set(stream, 'a receiver has not acknowledged the end of a stream');
    }
  }
  return undelivered;
}
