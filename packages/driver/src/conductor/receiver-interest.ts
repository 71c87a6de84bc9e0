// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the receiver which streams of an endpoint have subscriptions. A response subscription is reported only once its
 * session id is known. Conductor only.
 *
 * @source aeron-driver/DriverConductor (addNetworkSubscriptionToReceiver, cleanupSubscriptionLink)
 */
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { SubscriptionLink } from './subscription-link.ts';

export function addToReceiver(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  dependencies: ConductorDependencies,
): void {
  const { streamId, sessionId } = link;
  if (isAwaitingResponseSession(link)) {
    endpoint.addWaitingResponse();
  } else if (endpoint.addInterest(streamId, sessionId)) {
    dependencies.receiver.send({ kind: 'add-interest', endpointId: endpoint.endpointId, streamId, sessionId });
  }
}

/** Binds a response subscription to a session: either its first session, or the session of a restarted responder. */
export function bindResponseSession(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  sessionId: number,
  dependencies: ConductorDependencies,
): void {
  removeFromReceiver(link, endpoint, dependencies);
  link.bindSession(sessionId);
  addToReceiver(link, endpoint, dependencies);
}

export function removeFromReceiver(
  link: SubscriptionLink,
  endpoint: ReceiveEndpointRecord,
  { receiver }: ConductorDependencies,
): void {
  const { streamId, sessionId } = link;
  if (isAwaitingResponseSession(link)) {
    endpoint.removeWaitingResponse();
  } else if (endpoint.removeInterest(streamId, sessionId)) {
    receiver.send({ kind: 'remove-interest', endpointId: endpoint.endpointId, streamId, sessionId });
  }
}

function isAwaitingResponseSession({ params, sessionId }: SubscriptionLink): boolean {
  return params.isResponse && sessionId === undefined;
}
