// SPDX-License-Identifier: Apache-2.0
/**
 * Creates an image after its log: allocates the counters and the slot of shared state, passes it to the receiver, and tells the subscribers.
 * Conductor only.
 */
import {
  computePosition,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  initialiseLog,
  putIdentity,
} from '@aeron/codecs/internal';
import type { AtomicCounter } from '@aeron/core/internal';
import type { ReceiverImageSpec } from '../../agents/agent-commands.ts';
import { LossDetector } from '../../loss/loss-detector.ts';
import { WindowLossDetector } from '../../loss/window-loss-detector.ts';
import { SharedImageState } from '../../shared-state/shared-image-state.ts';
import { stateSlot } from '../../shared-state/state-table.ts';
import { newStreamCounter } from '../../status/driver-counters.ts';
import { allOrNothing, type Keep } from '../all-or-nothing.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { linkAt, newPosition } from '../streams/link-subscriptions.ts';
import { imageLogParameters } from '../streams/log-parameters.ts';
import { ImageFlow } from './image-flow.ts';
import { ImageLossRecord } from './image-loss-record.ts';
import { createCongestionControl, feedbackDelay, requestsAllGaps } from './image-strategies.ts';
import { type NewImageSpec, PublicationImage } from './publication-image.ts';

/** Owner of counters without client. */
const NO_CLIENT = -1;
const INT32_RANGE = 2 ** 32;

/**
 * Owns the log from now on.
 *
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters or slots of shared state are in use.
 */
export function newPublicationImage(spec: NewImageSpec, dependencies: ConductorDependencies): PublicationImage {
  const { images, natives, receiver, resources, stateSlots } = dependencies;
  const { setup, correlationId, endpoint, log, links } = spec;
  const { sessionId, initialTermId } = setup;
  return allOrNothing((keep) => {
    keep({ close: () => natives.free({ logKind: 'image', registrationId: correlationId }, log) });
    initialiseLog(log.metadata, imageLogParameters({ ...setup, ...spec }, endpoint.bufferLengths, resources));
    putIdentity(log.metadata, setup.identity);
    const joinPosition = computePosition(setup.activeTermId, setup.termOffset, setup.termLength, initialTermId);
    const positions = links.map((link) => ({
      link,
      position: keep(newPosition({ registrationId: correlationId, sessionId }, link, joinPosition, dependencies)),
    }));
    const { counters, naksSent, logMemory, ...parts } = allocateCounters(spec, dependencies, keep);
    const stateIndex = stateSlots.allocate();
    keep({ close: () => stateSlots.free(stateIndex) });
    const state = new SharedImageState(stateSlot(resources.stateMemory, stateIndex));
    // As in the reference, without brackets around IPv6 addresses.
    const sourceIdentity = `${setup.sourceAddress.address}:${setup.sourceAddress.port}`;
    const lossDetector = createLossDetector(spec, state, sourceIdentity, dependencies);
    const { terms, termLength } = log;
    const flow = new ImageFlow({
      ...parts,
      grant: spec.grant,
      terms,
      termLength,
      initialTermId,
      joinPosition,
      state,
      lossDetector,
    });
    const fields = { ...spec, sourceIdentity, state, stateIndex, flow, counters, logMemory };
    const image = new PublicationImage(fields, dependencies);
    endpoint.addImage();
    images.add(image);
    const receiverSpec: ReceiverImageSpec = {
      ...setup,
      correlationId,
      logPath: log.path,
      stateIndex,
      hwmCounterId: parts.hwmPosition.id,
      rebuildPositionCounterId: parts.rebuildPosition.id,
      naksSentCounterId: naksSent.id,
      isReliable: spec.isReliable,
      initialWindowLength: flow.windowLength,
      maxWindowLength: parts.congestionControl.maxWindowLength,
    };
    receiver.send({ kind: 'add-image', image: receiverSpec });
    for (const { link, position } of positions) {
      linkAt(position, image, link, dependencies);
    }
    return image;
  });
}

/** In the order of the reference, because users see the counter ids. Congestion control may add its own counters. */
function allocateCounters(spec: NewImageSpec, dependencies: ConductorDependencies, keep: Keep) {
  const { correlationId, endpoint, links } = spec;
  const { sessionId, streamId, termLength, mtuLength } = spec.setup;
  const [first] = links;
  const counters: AtomicCounter[] = [];
  const newCounter = (
    row: DriverCounterRow,
    ownerId = first?.client.clientId ?? NO_CLIENT,
    channel = first?.channel ?? '',
  ): AtomicCounter => {
    const identity = { registrationId: correlationId, sessionId, streamId, channel };
    const counter = keep(newStreamCounter(dependencies.counters, row, ownerId, identity));
    counters.push(counter);
    return counter;
  };
  const { channel } = endpoint;
  const stream = { channel, streamId, sessionId, correlationId, termLength, mtuLength };
  return {
    congestionControl: createCongestionControl(stream, dependencies, (row) => newCounter(row, NO_CLIENT, channel.uri)),
    hwmPosition: newCounter(DRIVER_COUNTERS.RECEIVER_HWM),
    rebuildPosition: newCounter(DRIVER_COUNTERS.RECEIVER_POSITION),
    naksSent: newCounter(DRIVER_COUNTERS.RECEIVER_NAKS_SENT),
    logMemory: newCounter(DRIVER_COUNTERS.LOG_MEMORY),
    counters,
  };
}

function createLossDetector(
  spec: NewImageSpec,
  state: SharedImageState,
  source: string,
  dependencies: ConductorDependencies,
) {
  const { config, resources } = dependencies;
  const { sessionId, streamId } = spec.setup;
  const { channel } = spec.endpoint;
  const lossStream = { sessionId, streamId, channel: channel.uri, source };
  const record = new ImageLossRecord(state, resources.lossReport, lossStream, resources.platform.clock);
  const delays = feedbackDelay(spec, channel, config, () => (dependencies.randomInt32() >>> 0) / INT32_RANGE);
  return requestsAllGaps(spec, config)
    ? new WindowLossDetector(delays, record)
    : new LossDetector(delays, (termId, offset, length) => record.onGap(termId, offset, length));
}
