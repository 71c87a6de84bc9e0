// SPDX-License-Identifier: Apache-2.0
/** Client commands on existing publications, subscriptions and images of any medium. */

import {
  ErrorCode,
  type RejectImageFlyweight,
  type RemovePublicationFlyweight,
  type RemoveSubscriptionFlyweight,
} from '@aeron/codecs/internal';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { ControlProtocolError } from '../control-protocol-error.ts';
import { notifyUnavailable } from '../streams/link-subscriptions.ts';
import type { DestinationRequest } from './requests.ts';

const REASON_MAX_LENGTH = 1023;
const NOTHING_TO_REMOVE =
  'a client removes a publication with this registration id, which was refused or is already removed. ' +
  'That is normal if it has given up waiting, as when a connect times out, and needs no action';

/** @source aeron-driver/DriverConductor (onRemovePublication) */
export function removePublication(
  message: RemovePublicationFlyweight,
  { clientProxy, publicationLinks }: ConductorDependencies,
  length: number,
): void {
  const { correlationId, registrationId } = message;
  const link = publicationLinks.take((candidate) => candidate.registrationId === registrationId);
  if (link === undefined) {
    throw new ControlProtocolError(
      ErrorCode.UNKNOWN_PUBLICATION,
      `unknown publication: ${registrationId}: ${NOTHING_TO_REMOVE}`,
    );
  }
  if (message.hasFlags(length) && message.revokeFlag) {
    link.publication.revoke();
  }
  link.close();
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/** Removes all its destinations, too. The client closes the images by itself. @source aeron-driver/DriverConductor (onRemoveSubscription) */
export function removeSubscription(
  { correlationId, registrationId }: RemoveSubscriptionFlyweight,
  { clientProxy, subscriptionLinks }: ConductorDependencies,
): void {
  const next = () => subscriptionLinks.take((candidate) => candidate.registrationId === registrationId);
  let link = next();
  if (link === undefined) {
    throw unknownSubscription(registrationId);
  }
  for (; link !== undefined; link = next()) {
    link.close();
  }
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

/**
 * Removes an IPC or spy destination of a subscription, which loses the images of that destination.
 *
 * @source aeron-driver/DriverConductor (onRemoveRcvIpcOrSpyDestination)
 */
export function removeLocalDestination(
  { correlationId, registrationId, channel }: DestinationRequest,
  dependencies: ConductorDependencies,
): undefined {
  const { clientProxy, subscriptionLinks } = dependencies;
  const link = subscriptionLinks.take(
    (candidate) => candidate.registrationId === registrationId && candidate.channel === channel,
  );
  if (link === undefined) {
    throw unknownSubscription(registrationId);
  }
  const streams = link.linked;
  link.close();
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  for (const stream of streams) {
    notifyUnavailable(stream, link, dependencies);
  }
}

/** Ends the stream for this image. The position is ignored. @source aeron-driver/DriverConductor (onRejectImage) */
export function rejectImage(
  { correlationId, imageCorrelationId, reason }: RejectImageFlyweight,
  dependencies: ConductorDependencies,
): void {
  if (reason.length > REASON_MAX_LENGTH) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      `Invalidation reason must be ${REASON_MAX_LENGTH} bytes or less: length=${reason.length}`,
    );
  }
  const ipcPublication = dependencies.ipcPublications.byId(imageCorrelationId);
  if (ipcPublication !== undefined) {
    ipcPublication.reject(reason, dependencies.clock.nanoTime());
  } else if (dependencies.images.byId(imageCorrelationId) !== undefined) {
    dependencies.receiver.send({ kind: 'reject-image', correlationId: imageCorrelationId, reason });
  } else {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      `Unable to resolve image for correlationId=${imageCorrelationId}`,
    );
  }
  dependencies.increment('IMAGES_REJECTED');
  dependencies.clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
}

function unknownSubscription(registrationId: number): ControlProtocolError {
  return new ControlProtocolError(ErrorCode.UNKNOWN_SUBSCRIPTION, `unknown subscription: ${registrationId}`);
}
