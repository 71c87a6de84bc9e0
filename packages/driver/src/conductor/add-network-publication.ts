// SPDX-License-Identifier: Apache-2.0
/** ADD_PUBLICATION for UDP channels: the client shares an existing publication or gets a new one. Conductor only. */
import {
  computePosition,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  initialiseLog,
  putIdentity,
} from '@aeron/codecs/internal';
import { parseChannel } from '../channels/parse-channel.ts';
import { hasGroupSemantics, type UdpChannel } from '../channels/udp-channel.ts';
import { multicastFlowControlStrategy } from '../config/network-rules.ts';
import type { MappedLog } from '../resources/mapped-log.ts';
import { checkSecuredMtu, securedMtuLength, securityOf, sessionScopeOf } from '../rules/channel-security.ts';
import {
  checkPublicationChannel,
  checkResponseSubscription,
  checkSendTimestampOffset,
  checkSpiesSimulateConnection,
  flowControlParameter,
  mayExceedMtu,
  newPublicationParams,
  responseImage,
} from '../rules/network-publication-rules.ts';
import type { PublicationParams } from '../rules/publication-params.ts';
import { NO_COUNTER, type SenderPublicationSpec } from '../shared/agent-commands.ts';
import { GROUP_RESEND_MARGIN_BYTES, SharedPublicationState } from '../shared/shared-publication-state.ts';
import { stateSlot } from '../shared/state-table.ts';
import { newStreamCounter } from '../status/driver-counters.ts';
import { flowControlName } from '../strategies/create-flow-control.ts';
import {
  checkSharedPublication,
  isShareable,
  linkPublication,
  newSession,
  readPublicationParams,
  reserveLogMemory,
} from './add-publication.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { bufferLengthsOf } from './endpoint-record.ts';
import { linkSubscriptions } from './link-subscriptions.ts';
import { networkLogParameters } from './log-parameters.ts';
import { NetworkPublication, type NetworkPublicationCounters } from './network-publication.ts';
import type { PublicationFields } from './publication.ts';
import type { PublicationImage } from './publication-image.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';
import { checkMtuFitsSendBuffer, checkSameSocketOptions } from './socket-buffers.ts';
import {
  type AddPublicationRequest,
  awaitAddresses,
  awaitNativeResult,
  awaitOpen,
  hasHostName,
  type Steps,
} from './steps.ts';
import { type TrackResource, withCleanupOnError } from './with-cleanup-on-error.ts';

const OWNER_PATTERN = /[?|]owner=([^|]+)/;

/** @source aeron-driver/DriverConductor (AddNetworkPublicationCommand) */
export function* addNetworkPublication(request: AddPublicationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId: registrationId, streamId, isExclusive } = request;
  const { config, nativeProxy, networkPublications, resources, sendEndpoints, subscriptionLinks } = dependencies;
  const channel = yield* resolveChannel(request.channel, dependencies);
  const uri = parseChannel(request.channel, 'udp');
  const mtuLength = securityOf(channel, config) === 'off' ? config.mtuLength : securedMtuLength(config.mtuLength);
  const uriParams = readPublicationParams(uri, streamId, networkPublications, dependencies, { ...config, mtuLength });
  checkPublicationChannel(channel);
  checkResponseSubscription(uriParams, (id) => subscriptionLinks.find((link) => link.registrationId === id));
  const flowControl = flowControlParameter(uri, channel);
  const sharedPublication = findShareablePublication(request, channel, uriParams, dependencies);
  if (sharedPublication !== undefined) {
    checkSharedPublication(uri, uriParams, sharedPublication);
    checkSpiesSimulateConnection(channel.uri, uriParams, sharedPublication);
    linkAndRespond(request, sharedPublication, findResponseImage(uriParams, dependencies), dependencies);
    return;
  }

  const params = newPublicationParams(uriParams);
  const canonicalChannel = sessionScopeOf(channel);
  const session = newSession(request, params, canonicalChannel, dependencies);
  const logId = { logKind: 'publication', registrationId } as const;
  const resendLength = hasGroupSemantics(channel) ? GROUP_RESEND_MARGIN_BYTES : 0;
  const reservation = reserveLogMemory(params, resendLength, dependencies);
  let log: MappedLog | undefined;
  let publication: NetworkPublication | undefined;
  let endpoint: SendEndpointRecord | undefined;
  try {
    log = yield* awaitNativeResult(nativeProxy.newLog(logId, params.termLength, params.isSparse));
    findResponseImage(params, dependencies);
    endpoint = sendEndpoints.find(channel);
    checkMtu(channel, params, endpoint, dependencies);
    const stream = { registrationId, streamId, isExclusive, params, ...session };
    const bufferLengths = bufferLengthsOf(endpoint?.channel ?? channel, dependencies);
    const parameters = networkLogParameters(stream, hasGroupSemantics(channel), bufferLengths, resources);
    initialiseLog(log.metadata, parameters);
    putIdentity(log.metadata, `local:${request.clientId}`);
    endpoint ??= sendEndpoints.open(channel, registrationId);
    yield* awaitOpen(endpoint.status);
    const image = findResponseImage(params, dependencies);
    const followsPath = mayExceedMtu(uri, endpoint.channel, config);
    const spec = { ...request, ...stream, canonicalChannel, flowControl, endpoint, log, reservation, followsPath };
    publication = createNetworkPublication(spec, dependencies);
    linkAndRespond(request, publication, image, dependencies);
    linkSubscriptions(publication, dependencies);
  } finally {
    if (publication === undefined) {
      reservation.close();
      if (log !== undefined) {
        nativeProxy.free(logId, log);
      }
    }
    if (endpoint !== undefined) {
      sendEndpoints.closeIfUnused(endpoint);
    }
  }
}

/**
 * Resolves the host names of a channel. If a peer requested the publication, the lookup counts against that peer's
 * quota.
 *
 * @throws ControlProtocolError if too many publications of that peer are already waiting for a name lookup.
 */
function* resolveChannel(channel: string, { nativeProxy, budgets }: ConductorDependencies): Steps<UdpChannel> {
  const owner = OWNER_PATTERN.exec(channel)?.[1];
  const endLookup = owner !== undefined && hasHostName(channel) ? budgets.startLookup(owner) : undefined;
  try {
    return yield* awaitAddresses(channel, nativeProxy.resolveChannel(channel, false));
  } finally {
    endLookup?.();
  }
}

/**
 * Finds a publication that the client can share.
 * @throws AeronError if the channel's parameters conflict with those of an existing send endpoint.
 */
function findShareablePublication(
  { streamId, isExclusive }: AddPublicationRequest,
  channel: UdpChannel,
  params: PublicationParams,
  dependencies: ConductorDependencies,
): NetworkPublication | undefined {
  const endpoint = dependencies.sendEndpoints.find(channel);
  if (endpoint === undefined) {
    return undefined;
  }
  checkSendTimestampOffset(channel, endpoint.channel);
  checkMtu(channel, params, endpoint, dependencies);
  checkSameSocketOptions(channel, endpoint.channel, endpoint.bufferLengths);
  return isExclusive
    ? undefined
    : dependencies.networkPublications.find(
        (publication) => publication.endpoint === endpoint && isShareable(publication, streamId, params),
      );
}

function checkMtu(
  channel: UdpChannel,
  { mtuLength }: PublicationParams,
  endpoint: SendEndpointRecord | undefined,
  dependencies: ConductorDependencies,
): void {
  const lengths = bufferLengthsOf(endpoint?.channel ?? channel, dependencies);
  const channels = { channel, existing: endpoint?.channel };
  checkSecuredMtu(endpoint?.channel ?? channel, mtuLength, dependencies.config);
  checkMtuFitsSendBuffer(mtuLength, lengths, dependencies.resources.socketBufferLimits, channels);
}

/** For a publication that sends responses, finds the image that contains the requests. */
function findResponseImage(params: PublicationParams, { images }: ConductorDependencies): PublicationImage | undefined {
  return responseImage(params, (correlationId) => images.byId(correlationId));
}

function linkAndRespond(
  request: AddPublicationRequest,
  publication: NetworkPublication,
  requestImage: PublicationImage | undefined,
  dependencies: ConductorDependencies,
): void {
  linkPublication(request, publication, dependencies);
  if (requestImage !== undefined) {
    dependencies.receiver.send({
      kind: 'response-session',
      correlationId: requestImage.registrationId,
      responseSessionId: publication.sessionId,
    });
  }
}

export interface NetworkPublicationSpec extends Omit<PublicationFields, 'counters'> {
  readonly clientId: number;
  readonly canonicalChannel: string;
  /** The flow control strategy: the value of the channel's `fc` parameter. */
  readonly flowControl: string | undefined;
  readonly endpoint: SendEndpointRecord;
  readonly followsPath: boolean;
}

/** The owner id of counters that belong to no client. */
const NO_CLIENT = -1;

/**
 * Creates a network publication with its counters and shared state slot, and passes it to the sender.
 *
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters or slots are in use.
 */
function createNetworkPublication(
  spec: NetworkPublicationSpec,
  dependencies: ConductorDependencies,
): NetworkPublication {
  const { clients, networkPublications, resources, sender, sessionIds, stateSlots } = dependencies;
  return withCleanupOnError((track) => {
    // Add the client first. Adding the client may fail, and a publication without a client would never be removed.
    clients.getOrAdd(spec.clientId);
    const counters = allocateCounters(spec, dependencies, track);
    const { termId, termOffset, initialTermId } = spec.start;
    const startPosition = computePosition(termId, termOffset, spec.params.termLength, initialTermId);
    counters.senderPosition.set(startPosition);
    counters.senderLimit.set(startPosition);
    const stateIndex = stateSlots.allocate();
    track({ close: () => stateSlots.free(stateIndex) });
    const state = new SharedPublicationState(stateSlot(resources.stateMemory, stateIndex));
    const publication = new NetworkPublication({ ...spec, counters, stateIndex, state }, dependencies);
    spec.endpoint.incRef();
    networkPublications.add(publication);
    sessionIds.add(spec.sessionId, spec.streamId, spec.canonicalChannel);
    sender.send({ kind: 'add-publication', publication: senderSpec(spec, counters, stateIndex) });
    return publication;
  });
}

/** Allocates the publication's counters in the same order as Java Aeron, because users can see the counter ids. */
function allocateCounters(
  spec: NetworkPublicationSpec,
  { counters, config }: ConductorDependencies,
  track: TrackResource,
): NetworkPublicationCounters {
  const { clientId, isExclusive } = spec;
  const newCounter = (row: DriverCounterRow, ownerId = clientId) =>
    track(newStreamCounter(counters, row, ownerId, spec));
  const request = { isMulticastSemantics: hasGroupSemantics(spec.endpoint.channel), flowControl: spec.flowControl };
  const strategy = flowControlName(request, { multicastStrategy: multicastFlowControlStrategy(config) });
  const tracksReceivers = strategy === 'min' || strategy === 'tagged';
  return {
    flowControlReceivers: tracksReceivers ? newCounter(DRIVER_COUNTERS.FLOW_CONTROL_RECEIVERS, NO_CLIENT) : undefined,
    publisherPosition: newCounter(
      isExclusive ? DRIVER_COUNTERS.PUBLISHER_POSITION_EXCLUSIVE : DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT,
    ),
    publisherLimit: newCounter(DRIVER_COUNTERS.PUBLISHER_LIMIT),
    senderPosition: newCounter(DRIVER_COUNTERS.SENDER_POSITION),
    senderLimit: newCounter(DRIVER_COUNTERS.SENDER_LIMIT),
    senderBackPressure: newCounter(DRIVER_COUNTERS.SENDER_BACK_PRESSURE_EVENTS),
    senderNaksReceived: newCounter(DRIVER_COUNTERS.SENDER_NAKS_RECEIVED),
    logMemory: newCounter(DRIVER_COUNTERS.LOG_MEMORY),
  };
}

function senderSpec(
  spec: NetworkPublicationSpec,
  counters: NetworkPublicationCounters,
  stateIndex: number,
): SenderPublicationSpec {
  const { endpoint, params, start, log } = spec;
  return {
    ...params,
    registrationId: spec.registrationId,
    endpointId: endpoint.endpointId,
    channel: spec.channel,
    streamId: spec.streamId,
    sessionId: spec.sessionId,
    initialTermId: start.initialTermId,
    logPath: log.path,
    stateIndex,
    senderPositionCounterId: counters.senderPosition.id,
    senderLimitCounterId: counters.senderLimit.id,
    senderBackPressureCounterId: counters.senderBackPressure.id,
    senderNaksReceivedCounterId: counters.senderNaksReceived.id,
    flowControlReceiversCounterId: counters.flowControlReceivers?.id ?? NO_COUNTER,
    flowControl: spec.flowControl,
    followsPath: spec.followsPath,
    isMulticastSemantics: hasGroupSemantics(endpoint.channel),
  };
}
