// SPDX-License-Identifier: Apache-2.0
/**
 * Creates a network publication after its log and its endpoint: allocates the counters and the slot of shared state, and passes it to the
 * sender. Conductor only.
 */

import { computePosition, DRIVER_COUNTERS, type DriverCounterRow } from '@aeron/codecs/internal';
import type { SenderPublicationSpec } from '../../agents/agent-commands.ts';
import { NO_COUNTER } from '../../agents/agent-commands.ts';
import { multicastFlowControlStrategy } from '../../config/network-rules.ts';
import { flowControlName } from '../../flow-control/create-flow-control.ts';
import { hasGroupSemantics } from '../../media/udp-channel.ts';
import { SharedPublicationState } from '../../shared-state/shared-publication-state.ts';
import { stateSlot } from '../../shared-state/state-table.ts';
import { newStreamCounter } from '../../status/driver-counters.ts';
import { allOrNothing, type Keep } from '../all-or-nothing.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import type { PublicationFields } from '../streams/publication.ts';
import { NetworkPublication, type NetworkPublicationCounters } from './network-publication.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';

export interface NetworkPublicationSpec extends Omit<PublicationFields, 'counters'> {
  readonly clientId: number;
  readonly canonicalChannel: string;
  /** The `fc` parameter. */
  readonly flowControl: string | undefined;
  readonly endpoint: SendEndpointRecord;
}

/** Owner of counters without client. */
const NO_CLIENT = -1;

/** @throws AeronError INSUFFICIENT_CAPACITY if all counters or slots of shared state are in use. */
export function createNetworkPublication(
  spec: NetworkPublicationSpec,
  dependencies: ConductorDependencies,
): NetworkPublication {
  const { clients, networkPublications, resources, sender, sessionIds, stateSlots } = dependencies;
  return allOrNothing((keep) => {
    clients.getOrAdd(spec.clientId); // first, because it may fail, and nobody would remove a publication without a client
    const counters = allocateCounters(spec, dependencies, keep);
    const { termId, termOffset, initialTermId } = spec.start;
    const startPosition = computePosition(termId, termOffset, spec.params.termLength, initialTermId);
    counters.senderPosition.set(startPosition);
    counters.senderLimit.set(startPosition);
    const stateIndex = stateSlots.allocate();
    keep({ close: () => stateSlots.free(stateIndex) });
    const state = new SharedPublicationState(stateSlot(resources.stateMemory, stateIndex));
    const publication = new NetworkPublication({ ...spec, counters, stateIndex, state }, dependencies);
    spec.endpoint.incRef();
    networkPublications.add(publication);
    sessionIds.add(spec.sessionId, spec.streamId, spec.canonicalChannel);
    sender.send({ kind: 'add-publication', publication: senderSpec(spec, counters, stateIndex) });
    return publication;
  });
}

/** In the order of the reference, because users see the counter ids. */
function allocateCounters(
  spec: NetworkPublicationSpec,
  { counters, config }: ConductorDependencies,
  keep: Keep,
): NetworkPublicationCounters {
  const { clientId, isExclusive } = spec;
  const newCounter = (row: DriverCounterRow, ownerId = clientId) =>
    keep(newStreamCounter(counters, row, ownerId, spec));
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
    isMulticastSemantics: hasGroupSemantics(endpoint.channel),
  };
}
