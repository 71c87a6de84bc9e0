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
  const { streamId, sessionId } = link;
  if (isWaitingForResponse(link)) {
    endpoint.addWaitingResponse();
  } else if (endpoint.addInterest(streamId, sessionId)) {
    services.receiver.send({ kind: 'add-interest', endpointId: endpoint.endpointId, streamId, sessionId });
  }
}

/** Gives a response subscription its first session, or that of a restarted responder. */
export function bindResponseSession(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  sessionId: number,
  services: ConductorServices,
): void {
  removeFromReceiver(link, endpoint, services);
  link.bindSession(sessionId);
  addToReceiver(link, endpoint, services);
}

export function removeFromReceiver(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  { receiver }: ConductorServices,
): void {
  const { streamId, sessionId } = link;
  if (isWaitingForResponse(link)) {
    endpoint.removeWaitingResponse();
  } else if (endpoint.removeInterest(streamId, sessionId)) {
    receiver.send({ kind: 'remove-interest', endpointId: endpoint.endpointId, streamId, sessionId });
  }
}

function isWaitingForResponse({ params, sessionId }: SubscriptionLink): boolean {
  return params.isResponse && sessionId === undefined;
}
