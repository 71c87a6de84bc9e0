// SPDX-License-Identifier: Apache-2.0
/**
 * Creates an image of a stream after the receiver received its SETUP frame. If the stream has no subscription, or the
 * SETUP is invalid, the conductor notifies the receiver, which may retry later. Conductor only.
 */
import {
  computePosition,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  ErrorCode,
  initialiseLog,
  LOG_METADATA_MAX_WINDOW_LENGTH_OFFSET,
  parameterProblem,
  putIdentity,
  SharedReservation,
} from '@aeron/codecs/internal';
import { AeronError, type AtomicCounter, type Clock, isAeronError, toError, withFields } from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import { parseChannel } from '../channels/parse-channel.ts';
import { type SubscriptionParams, subscriptionParams } from '../rules/subscription-params.ts';
import type { ImageSetup, ReceiverImageSpec, SetupRejection } from '../shared/agent-commands.ts';
import { SharedImageState } from '../shared/shared-image-state.ts';
import { stateSlot } from '../shared/state-table.ts';
import { newStreamCounter } from '../status/driver-counters.ts';
import type { LossReport, LossReportEntry, LossSource } from '../status/loss-report.ts';
import { LossDetector } from '../strategies/loss-detector.ts';
import { TwoTermLossDetector } from '../strategies/two-term-loss-detector.ts';
import type { NakSender } from '../strategies/window-loss-detector.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { ImageFlow, MIN_IMAGE_WINDOW_LENGTH } from './image-flow.ts';
import { createCongestionControl, feedbackDelay, hasMulticastSemantics, shouldNakAllGaps } from './image-strategies.ts';
import { linkAtPosition, newPosition } from './link-subscriptions.ts';
import { imageLogParameters } from './log-parameters.ts';
import { type NewImageSpec, PublicationImage } from './publication-image.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import { awaitNativeResult, type Steps } from './steps.ts';
import type { SubscriptionLink } from './subscription-link.ts';
import { type TrackResource, withCleanupOnError } from './with-cleanup-on-error.ts';

/** @source aeron-driver/DriverConductor (CreatePublicationImageCommand) */
export function* createImage(request: ImageSetup, dependencies: ConductorDependencies): Steps {
  let image: PublicationImage | undefined;
  let rejection: SetupRejection | undefined;
  try {
    image = yield* createIfSubscribed(request, dependencies);
  } catch (error) {
    // A temporary lack of resources is not an error: the sender resends the SETUP frame, which retries the creation.
    const isTemporaryFailure =
      error instanceof ControlProtocolError && error.errorCode === ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE;
    if (!isTemporaryFailure && dependencies.budgets.mayWarnOfSetup(request.identity, request.sessionId)) {
      const { transportIndex, controlAddress } = request;
      rejection = isAeronError(error, 'LIMIT_REACHED')
        ? { reason: error.message, transportIndex, controlAddress }
        : undefined;
      dependencies.onError(toError(error));
    }
  } finally {
    if (image === undefined) {
      const { endpointId, streamId, sessionId } = request;
      const command = { kind: 'setup-rejected', endpointId, streamId, sessionId } as const;
      dependencies.receiver.send({ ...command, ...(rejection && { rejection }) });
    }
  }
}

function* createIfSubscribed(
  request: ImageSetup,
  dependencies: ConductorDependencies,
): Steps<PublicationImage | undefined> {
  const { endpointId, termLength, setupFlags } = request;
  const { budgets, config, nativeProxy } = dependencies;
  const endpoint = dependencies.receiveEndpoints.byId(endpointId);
  if (endpoint === undefined) {
    return undefined;
  }
  const params = subscriptionParams(parseChannel(endpoint.channel.uri, 'udp'), config, termLength);
  checkSetupFrame(request, params);
  const initialLinks = matchingSubscriptions(endpoint, request, dependencies);
  if (initialLinks[0] === undefined) {
    return undefined;
  }
  const { isReliable, group } = initialLinks[0].params;
  const isGroup = hasMulticastSemantics(endpoint.channel, group, setupFlags);
  const oldestLink = initialLinks.reduce((found, link) => (link.registrationId < found.registrationId ? link : found));
  const { isSparse } = oldestLink.params;
  const correlationId = dependencies.nextId();
  const logId = { logKind: 'image', registrationId: correlationId } as const;
  const reservation = budgets.admit(request.identity, 'image', {
    termLength,
    isSparse,
    minWindowLength: Math.min(params.receiverWindowLength, MIN_IMAGE_WINDOW_LENGTH),
  });
  let releaseSlot: (() => void) | undefined;
  let image: PublicationImage | undefined;
  try {
    releaseSlot = budgets.acquireImageSlot(request.identity, oldestLink.params, termLength);
    const log = yield* awaitNativeResult(nativeProxy.newLog(logId, termLength, isSparse));
    const links = matchingSubscriptions(endpoint, request, dependencies);
    if (links.length === 0) {
      nativeProxy.free(logId, log);
      return undefined;
    }
    const spec = { setup: request, correlationId, endpoint, params, isReliable, isGroup, isSparse };
    image = newPublicationImage({ ...spec, log, reservation, links, releaseSlot }, dependencies);
    return image;
  } finally {
    if (image === undefined) {
      reservation.close();
      releaseSlot?.();
    }
  }
}

function matchingSubscriptions(
  endpoint: ReceiveEndpointRecord,
  { streamId, sessionId, identity }: ImageSetup,
  { subscriptionLinks }: ConductorDependencies,
): readonly SubscriptionLink[] {
  return endpoint.status.state === 'ACTIVE'
    ? subscriptionLinks.items.filter((link) => link.matchesImage(endpoint, streamId, sessionId, identity))
    : [];
}

/** Validates the MTU and the term length of a SETUP frame, because they come from the network. */
function checkSetupFrame(request: ImageSetup, { receiverWindowLength }: SubscriptionParams): void {
  const { mtuLength, termLength, streamId, sessionId, sourceAddress } = request;
  const windowProblem = withFields`mtu=${mtuLength} must not exceed the receiver window=${receiverWindowLength}`;
  const problem =
    parameterProblem('mtu', mtuLength) ??
    parameterProblem('termLength', termLength) ??
    (mtuLength > receiverWindowLength ? windowProblem : undefined);
  if (problem !== undefined) {
    const source = `${sourceAddress.address}:${sourceAddress.port}`;
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`cannot create image: ${problem}: streamId=${streamId} sessionId=${sessionId} source=${source}`,
    );
  }
}

/** The owner id of counters that belong to no client. */
const NO_CLIENT_ID = -1;
const INT32_RANGE = 2 ** 32;

/**
 * Creates the image, passes it to the receiver, and notifies the subscribers. It takes ownership of the log, and frees
 * the log if the creation fails.
 *
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters or slots of shared state are in use.
 */
function newPublicationImage(spec: NewImageSpec, dependencies: ConductorDependencies): PublicationImage {
  const { images, nativeProxy, receiver, resources, stateSlots } = dependencies;
  const { setup, correlationId, endpoint, log, links } = spec;
  const { sessionId, initialTermId } = setup;
  return withCleanupOnError((track) => {
    track({ close: () => nativeProxy.free({ logKind: 'image', registrationId: correlationId }, log) });
    initialiseLog(log.metadata, imageLogParameters({ ...setup, ...spec }, endpoint.bufferLengths, resources));
    putIdentity(log.metadata, setup.identity);
    const joinPosition = computePosition(setup.activeTermId, setup.termOffset, setup.termLength, initialTermId);
    const positions = links.map((link) => ({
      link,
      position: track(newPosition({ registrationId: correlationId, sessionId }, link, joinPosition, dependencies)),
    }));
    const { counters, naksSent, logMemory, ...parts } = allocateCounters(spec, dependencies, track);
    log.metadata.putInt32(LOG_METADATA_MAX_WINDOW_LENGTH_OFFSET, parts.congestionControl.maxWindowLength);
    const stateIndex = stateSlots.allocate();
    track({ close: () => stateSlots.free(stateIndex) });
    const state = new SharedImageState(stateSlot(resources.stateMemory, stateIndex));
    // Formatted as in Java Aeron, without brackets around IPv6 addresses.
    const sourceIdentity = `${setup.sourceAddress.address}:${setup.sourceAddress.port}`;
    const lossDetector = createLossDetector(spec, state, sourceIdentity, dependencies);
    const stream = { terms: log.terms, termLength: log.termLength, initialTermId, joinPosition };
    const flow = new ImageFlow({ ...parts, ...stream, reservation: spec.reservation, state, lossDetector });
    if (state.reservedPosition > 0) {
      // Write the memory reservation to the log metadata, so that clients do not pre-touch all pages. The receiver
      // ignores this copy, and reads the reservation from the shared image state.
      new SharedReservation(log.metadata).publish(state.reservedPosition, false);
    }
    const fields = { ...spec, sourceIdentity, state, stateIndex, flow, counters, logMemory };
    const image = new PublicationImage(fields, dependencies);
    endpoint.incRef();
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
      linkAtPosition(position, image, link, dependencies);
    }
    return image;
  });
}

/** Allocates the image's counters. The order is the same as in Java Aeron, because users see the counter ids. */
function allocateCounters(spec: NewImageSpec, dependencies: ConductorDependencies, track: TrackResource) {
  const { correlationId, endpoint, links } = spec;
  const { sessionId, streamId, termLength, mtuLength } = spec.setup;
  const [first] = links;
  const counters: AtomicCounter[] = [];
  const newCounter = (
    row: DriverCounterRow,
    ownerId = first?.client.clientId ?? NO_CLIENT_ID,
    channel = first?.channel ?? '',
  ): AtomicCounter => {
    const identity = { registrationId: correlationId, sessionId, streamId, channel };
    const counter = track(newStreamCounter(dependencies.counters, row, ownerId, identity));
    counters.push(counter);
    return counter;
  };
  const { channel } = endpoint;
  const stream = { channel, streamId, sessionId, correlationId, termLength, mtuLength };
  const { defaultReceive, maxReceive } = dependencies.resources.socketBufferLimits;
  const requestedLength = endpoint.bufferLengths.socketReceiveBufferLength || defaultReceive;
  const socketBufferLength = Math.min(requestedLength, maxReceive || requestedLength);
  return {
    congestionControl: createCongestionControl(
      stream,
      { socketBufferLength, isGroup: spec.isGroup },
      dependencies,
      (row) => newCounter(row, NO_CLIENT_ID, channel.uri),
    ),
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
  const record = new ImageLossRecorder(state, resources.lossReport, lossStream, resources.platform.clock);
  const delays = feedbackDelay(spec, channel, config, () => (dependencies.randomInt32() >>> 0) / INT32_RANGE);
  return shouldNakAllGaps(spec, channel, config)
    ? new TwoTermLossDetector(delays, record)
    : new LossDetector(delays, (termId, offset, length) => record.onGap(termId, offset, length));
}

/**
 * Schedules NAKs for an image's gaps, and counts each lost byte once in the loss report, even if a gap is detected
 * repeatedly. @source aeron-driver/PublicationImage (onGapDetected, reportLoss)
 */
class ImageLossRecorder implements NakSender {
  readonly #state: SharedImageState;
  readonly #stream: LossSource;
  readonly #clock: Pick<Clock, 'epochMs'>;
  /** The loss report, or undefined once it is full. */
  #report: LossReport | undefined;
  #entry: LossReportEntry | undefined;
  #termId: number | undefined;
  #termOffset = 0;
  #length = 0;

  constructor(state: SharedImageState, report: LossReport, stream: LossSource, clock: Pick<Clock, 'epochMs'>) {
    this.#state = state;
    this.#report = report;
    this.#stream = stream;
    this.#clock = clock;
  }

  onGap(termId: number, termOffset: number, length: number): void {
    this.#state.scheduleLoss(termId, termOffset, length);
    const reportedEndOffset = this.#termOffset + this.#length;
    const isNewGap = termId !== this.#termId || termOffset >= reportedEndOffset;
    const bytesLost = isNewGap ? length : termOffset + length - reportedEndOffset;
    if (bytesLost > 0) {
      this.#recordLoss(bytesLost);
      this.#termId = termId;
      this.#termOffset = termOffset;
      this.#length = length;
    }
  }

  request(termId: number, termOffset: number, length: number): boolean {
    const isAccepted = this.requestAgain(termId, termOffset, length);
    if (isAccepted) {
      this.#recordLoss(length);
    }
    return isAccepted;
  }

  requestAgain(termId: number, termOffset: number, length: number): boolean {
    return this.#state.offerGap(termId, termOffset, length);
  }

  #recordLoss(bytesLost: number): void {
    const nowMs = this.#clock.epochMs();
    this.#state.lostLength = (this.#state.lostLength + bytesLost) | 0;
    if (this.#entry !== undefined) {
      this.#entry.recordObservation(bytesLost, nowMs);
    } else if (this.#report !== undefined) {
      this.#entry = this.#report.createEntry(bytesLost, nowMs, this.#stream);
      if (this.#entry === undefined) {
        this.#report = undefined;
      }
    }
  }
}
