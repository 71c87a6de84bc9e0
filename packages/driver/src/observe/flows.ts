// SPDX-License-Identifier: Apache-2.0
/** Matches each publication to its images in all observed drivers, and finds the subscriber that back pressures it. */
import type { DriverState, ImageState, PublicationState, StreamState, SubscriberState } from './driver-state.ts';
import { channelParameter, formatCount } from './format.ts';

export interface FlowReader {
  readonly driver: DriverState;
  readonly subscriber: SubscriberState;
  /** The image that the subscriber reads. Undefined if it reads the publication's own log, over IPC or as a spy. */
  readonly image?: ImageState;
}

/** One session of a stream, from its publisher to all its subscribers. */
export interface Flow {
  /** Identifies the stream. A stream of a restarted driver has another key, even if it has the same registration id. */
  readonly key: string;
  /** The driver in which `source` was observed. */
  readonly driver: DriverState;
  /** The publication, or the image if the publisher's driver is not observed. */
  readonly source: StreamState;
  readonly publication: PublicationState | undefined;
  readonly images: ImageState[];
  readonly readers: FlowReader[];
  /** A driver that had the other end of the stream, and has stopped. */
  readonly stoppedPeer: DriverState | undefined;
}

/** Builds the flows of all running drivers. Stopped drivers are left out, because their positions are out of date. */
export function buildFlows(drivers: readonly DriverState[]): Flow[] {
  const runningDrivers = drivers.filter(({ status }) => status === 'running');
  const flows: Flow[] = [];
  const flowsByMatchKey = new Map<string, Flow>();
  const stoppedPeers = new Map(
    drivers
      .filter(({ status }) => status === 'stopped')
      .flatMap((driver) =>
        [...driver.publications, ...driver.images].map((stream) => [matchKeysOf(stream)[1], driver] as const),
      ),
  );
  const add = (driver: DriverState, source: StreamState, publication?: PublicationState): Flow => {
    const readers = publication?.subscribers.map((subscriber) => ({ driver, subscriber })) ?? [];
    const key = [driver.id, driver.startMs || [], source.id].flat().join('/');
    const stoppedPeer = publication?.sender === null ? undefined : stoppedPeers.get(matchKeysOf(source)[1]);
    const flow = { key, driver, source, publication, images: [], readers, stoppedPeer };
    flows.push(flow);
    return flow;
  };
  for (const driver of runningDrivers) {
    for (const publication of driver.publications) {
      const flow = add(driver, publication, publication);
      for (const name of publication.sender === null ? [] : matchKeysOf(publication)) {
        flowsByMatchKey.set(name, flowsByMatchKey.get(name) ?? flow);
      }
    }
  }
  for (const driver of runningDrivers) {
    for (const image of driver.images) {
      const [exact, loose] = matchKeysOf(image);
      const flow = flowsByMatchKey.get(exact) ?? flowsByMatchKey.get(loose) ?? add(driver, image);
      flow.images.push(image);
      for (const subscriber of image.subscribers) {
        flow.readers.push({ driver, subscriber, image });
      }
    }
  }
  return flows;
}

/**
 * Returns two keys for matching an image with its publication. The exact key includes the endpoint, because two streams
 * can have the same session id if users chose the ids. The loose key omits the endpoint, because the two sides can
 * spell the endpoint differently.
 */
function matchKeysOf({ streamId, sessionId, channel }: StreamState): [exact: string, loose: string] {
  const loose = `${streamId} ${sessionId}`;
  return [`${loose} ${channelParameter(channel, 'endpoint')}`, loose];
}

/**
 * Returns the number of bytes queued for the sender or for the slowest subscriber. The function adds up the backlogs
 * within each driver, and ignores data in transit. It never compares positions across drivers, because the drivers are
 * sampled at different times.
 */
export function backlogOf({ source, publication, readers }: Flow): number {
  const unsentBytes = publication?.sender ? source.position.value - publication.sender.sent.value : 0;
  return readers.reduce((most, { subscriber, image }) => {
    const waitingBytes =
      image === undefined ? subscriber.backlogBytes : unsentBytes + image.highWaterMark - subscriber.consumed.value;
    return Math.max(most, waitingBytes);
  }, unsentBytes);
}

/** The subscriber that a publisher waits for. Undefined if the network or an unobserved driver back pressures it. */
export function bottleneckOf({ driver: senderDriver, publication, readers }: Flow): FlowReader | undefined {
  if (publication === undefined || publication.backPressuredMs === 0) {
    return undefined;
  }
  const { sender } = publication;
  const slowReaders = readers.filter(({ subscriber: { consumed, backlogBytes, windowFullMs }, image, driver }) => {
    if (sender === null || backlogBytes === 0) {
      return backlogBytes > 0;
    }
    if (image === undefined) {
      return consumed.value < sender.sent.value;
    }
    const arePositionsComparable = driver === senderDriver || sender.sent.rate === 0;
    return arePositionsComparable ? backlogBytes >= (sender.limit - consumed.value) / 2 : windowFullMs > 0;
  });
  // Prefer tethered subscribers. An untethered subscriber that fell behind has the lowest position, but blocks nothing.
  return slowReaders.sort(
    ({ subscriber: a }, { subscriber: b }) =>
      Number(b.isTethered) - Number(a.isTethered) || a.consumed.value - b.consumed.value,
  )[0];
}

/** Describes how many streams have their publisher or receivers on an unobserved driver. Undefined if none do. */
export function describeUnobservedEnds(allFlows: readonly Flow[]): string | undefined {
  const flows = allFlows.filter(({ stoppedPeer }) => stoppedPeer === undefined);
  const unobserved = {
    publishers: flows.filter(({ publication }) => publication === undefined),
    receivers: flows.filter(({ publication, images }) => publication?.sender?.limit && images.length === 0),
  };
  const parts = Object.entries(unobserved).flatMap(([end, { length }]) =>
    length === 0 ? [] : `the ${end} of ${formatCount(length, 'stream')}`,
  );
  return parts.length === 0 ? undefined : `Not shown, because they are on other drivers: ${parts.join(', and ')}.`;
}
