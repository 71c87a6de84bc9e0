// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the receiver which streams of an endpoint have subscriptions. A response subscription counts from the time when it knows its session.
 * Conductor only.
 *
 * @source aeron-driver/DriverConductor (addNetworkSubscriptionToReceiver, cleanupSubscriptionLink)
 */
import type { ConductorServices } from '../conductor-services.ts';
import type { SubscriptionLink } from '../registry/subscription-link.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';

export function addToReceiver(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  services: ConductorServices,
): void {
  if (isWaitingForResponse(link)) {
    endpoint.addWaitingResponse();
  } else {
    addInterest(link, endpoint, services);
  }
}

/** Gives a response subscription the session of a restarted responder. */
export function rebindResponseSession(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  sessionId: number,
  services: ConductorServices,
): void {
  const { streamId, sessionId: before } = link;
  if (endpoint.removeInterest(streamId, before)) {
    const { endpointId } = endpoint;
    services.receiver.send({ kind: 'remove-interest', endpointId, streamId, sessionId: before });
  }
  link.bindSession(sessionId);
  addInterest(link, endpoint, services);
}

export function bindResponseSession(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  sessionId: number,
  services: ConductorServices,
): void {
  link.bindSession(sessionId);
  addInterest(link, endpoint, services);
  endpoint.removeWaitingResponse();
}

export function removeFromReceiver(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  { receiver, receiveEndpoints }: ConductorServices,
): void {
  const { streamId, sessionId } = link;
  if (isWaitingForResponse(link)) {
    endpoint.removeWaitingResponse();
  } else if (endpoint.removeInterest(streamId, sessionId)) {
    receiver.send({ kind: 'remove-interest', endpointId: endpoint.endpointId, streamId, sessionId });
  }
  receiveEndpoints.closeIfUnused(endpoint);
}

function addInterest(link: SubscriptionLink, endpoint: ReceiveEndpointRecord, { receiver }: ConductorServices): void {
  const { streamId, sessionId } = link;
  if (endpoint.addInterest(streamId, sessionId)) {
    const { endpointId } = endpoint;
    receiver.send({ kind: 'add-interest', endpointId, streamId, sessionId });
  }
}

function isWaitingForResponse({ params, sessionId }: SubscriptionLink): boolean {
  return params.isResponse && sessionId === undefined;
}
