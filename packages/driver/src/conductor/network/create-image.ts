// SPDX-License-Identifier: Apache-2.0
/**
 * Creates an image of a stream after the receiver got its SETUP frame. If nobody subscribes to the stream or it is invalid the receiver is
 * told so, and may ask again. Conductor only.
 */

import { parameterProblem } from '@aeron/codecs/internal';
import { AeronError, isAeronError, toError } from '@aeron/core/internal';
import type { ImageRefusal, ImageSetup } from '../../agents/agent-commands.ts';
import { resultOf, type Steps } from '../commands/steps.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import type { SubscriptionLink } from '../registry/subscription-link.ts';
import { parseChannel } from '../rules/parse-channel.ts';
import { type SubscriptionParams, subscriptionParams } from '../rules/subscription-params.ts';
import { hasMulticastSemantics } from './image-strategies.ts';
import { newPublicationImage } from './new-publication-image.ts';
import type { PublicationImage } from './publication-image.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';

/** @source aeron-driver/DriverConductor (CreatePublicationImageCommand) */
export function* createImage(request: ImageSetup, dependencies: ConductorDependencies): Steps {
  let image: PublicationImage | undefined;
  let refusal: ImageRefusal | undefined;
  try {
    image = yield* createIfWanted(request, dependencies);
  } catch (error) {
    if (dependencies.budgets.mayWarn(request.identity)) {
      const { transportIndex, controlAddress } = request;
      refusal = isAeronError(error, 'LIMIT_REACHED')
        ? { reason: error.message, transportIndex, controlAddress }
        : undefined;
      dependencies.onError(toError(error));
    }
  } finally {
    if (image === undefined) {
      const { endpointId, streamId, sessionId } = request;
      dependencies.receiver.send({
        kind: 'image-refused',
        endpointId,
        streamId,
        sessionId,
        ...(refusal && { refusal }),
      });
    }
  }
}

function* createIfWanted(
  request: ImageSetup,
  dependencies: ConductorDependencies,
): Steps<PublicationImage | undefined> {
  const { endpointId, termLength, setupFlags } = request;
  const { budgets, config, natives } = dependencies;
  const endpoint = dependencies.receiveEndpoints.byId(endpointId);
  if (endpoint === undefined) {
    return undefined;
  }
  const params = subscriptionParams(parseChannel(endpoint.channel.uri, 'udp'), config, termLength);
  checkRequest(request, params);
  const firstLinks = matchingSubscriptions(endpoint, request, dependencies);
  if (firstLinks[0] === undefined) {
    return undefined;
  }
  const { isReliable, group } = firstLinks[0].params;
  const isGroup = hasMulticastSemantics(endpoint.channel, group, setupFlags);
  const oldest = firstLinks.reduce((found, link) => (link.registrationId < found.registrationId ? link : found));
  const { isSparse } = oldest.params;
  const correlationId = dependencies.nextId();
  const logId = { logKind: 'image', registrationId: correlationId } as const;
  const grant = budgets.admit(request.identity, { termLength, isSparse, windowLength: params.receiverWindowLength });
  let freePlace: (() => void) | undefined;
  let image: PublicationImage | undefined;
  try {
    freePlace = budgets.takePlace(request.identity, oldest.params, termLength);
    const log = yield* resultOf(natives.newLog(logId, termLength, isSparse, isSparse));
    const links = matchingSubscriptions(endpoint, request, dependencies);
    if (links.length === 0) {
      natives.free(logId, log);
      return undefined;
    }
    const spec = { setup: request, correlationId, endpoint, params, isReliable, isGroup, isSparse, log, grant, links };
    image = newPublicationImage({ ...spec, freePlace }, dependencies);
    return image;
  } finally {
    if (image === undefined) {
      grant.close();
      freePlace?.();
    }
  }
}

function matchingSubscriptions(
  endpoint: ReceiveEndpointRecord,
  { streamId, sessionId }: ImageSetup,
  { subscriptionLinks }: ConductorDependencies,
): readonly SubscriptionLink[] {
  return endpoint.status.state === 'ACTIVE'
    ? subscriptionLinks.items.filter((link) => link.matchesImage(endpoint, streamId, sessionId))
    : [];
}

/** The values come from the network, so they are validated. */
function checkRequest(request: ImageSetup, { receiverWindowLength }: SubscriptionParams): void {
  const { mtuLength, termLength } = request;
  const mtuProblem = parameterProblem('mtu', mtuLength);
  const problem = mtuProblem ?? parameterProblem('termLength', termLength);
  if (problem !== undefined) {
    refuse(request, problem);
  }
  if (mtuLength > receiverWindowLength) {
    refuse(request, `mtu=${mtuLength} must not exceed the receiver window=${receiverWindowLength}`);
  }
}

function refuse({ streamId, sessionId, sourceAddress }: ImageSetup, problem: string): never {
  const source = `${sourceAddress.address}:${sourceAddress.port}`;
  throw new AeronError(
    'INVALID_ARGUMENT',
    `can't create image: ${problem}: streamId=${streamId} sessionId=${sessionId} source=${source}`,
  );
}
