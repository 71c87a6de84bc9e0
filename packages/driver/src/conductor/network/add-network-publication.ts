// SPDX-License-Identifier: Apache-2.0
/** ADD_PUBLICATION for UDP channels: the client shares an existing publication or gets a new one. Conductor only. */

import { initialiseLog, putIdentity } from '@aeron/codecs/internal';
import { hasGroupSemantics, type UdpChannel } from '../../media/udp-channel.ts';
import type { MappedLog } from '../../resources/mapped-log.ts';
import {
  checkSharedPublication,
  grantFor,
  isShareable,
  linkPublication,
  newSession,
  readPublicationParams,
} from '../add-publication.ts';
import type { AddPublicationRequest } from '../commands/requests.ts';
import { resultOf, type Steps, whenOpen } from '../commands/steps.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { checkSecuredMtu, securedMtuLength, securityOf, sessionScopeOf } from '../rules/channel-security.ts';
import {
  checkPublicationChannel,
  checkResponseSubscription,
  checkSendTimestampOffset,
  checkSpiesSimulateConnection,
  flowControlParameter,
  newPublicationParams,
  responseImage,
} from '../rules/network-publication-rules.ts';
import { parseChannel } from '../rules/parse-channel.ts';
import type { PublicationParams } from '../rules/publication-params.ts';
import { checkMtuFitsSendBuffer, checkSameSocketBuffers } from '../rules/socket-buffers.ts';
import { linkSubscriptions } from '../streams/link-subscriptions.ts';
import { networkLogParameters } from '../streams/log-parameters.ts';
import { bufferLengthsOf } from './endpoint-record.ts';
import type { NetworkPublication } from './network-publication.ts';
import { createNetworkPublication } from './new-network-publication.ts';
import type { PublicationImage } from './publication-image.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';

const OWNER = /[?|]owner=([^|]+)/;
/** A parameter with a host that is no IP address. */
const HOST_NAME = /[?|](endpoint|control|interface)=(?!\[[\da-f:.]+\]|\d+\.\d+\.\d+\.\d+([:/|]|$))/i;

/** @source aeron-driver/DriverConductor (AddNetworkPublicationCommand) */
export function* addNetworkPublication(request: AddPublicationRequest, dependencies: ConductorDependencies): Steps {
  const { correlationId: registrationId, streamId, isExclusive } = request;
  const { natives, networkPublications, resources, sendEndpoints } = dependencies;
  const channel = yield* resolveChannel(request.channel, dependencies);
  const uri = parseChannel(request.channel, 'udp');
  const { config } = dependencies;
  const mtuLength = securityOf(channel, config) === 'off' ? config.mtuLength : securedMtuLength(config.mtuLength);
  const stated = readPublicationParams(uri, streamId, networkPublications, dependencies, { ...config, mtuLength });
  checkPublicationChannel(channel);
  checkResponseSubscription(stated, (id) => dependencies.subscriptionLinks.find((link) => link.registrationId === id));
  const flowControl = flowControlParameter(uri, channel);
  const shared = findShared(request, channel, stated, dependencies);
  if (shared !== undefined) {
    checkSharedPublication(uri, stated, shared);
    checkSpiesSimulateConnection(channel.uri, stated, shared);
    answer(request, shared, findResponseImage(stated, dependencies), dependencies);
    return;
  }

  const params = newPublicationParams(stated);
  const canonicalChannel = sessionScopeOf(channel);
  const session = newSession(request, params, canonicalChannel, dependencies);
  const logId = { logKind: 'publication', registrationId } as const;
  const grant = grantFor(params, dependencies);
  let log: MappedLog | undefined;
  let publication: NetworkPublication | undefined;
  let endpoint: SendEndpointRecord | undefined;
  try {
    const isBooked = grant !== undefined && params.isSparse;
    log = yield* resultOf(natives.newLog(logId, params.termLength, params.isSparse, isBooked));
    findResponseImage(params, dependencies);
    endpoint = sendEndpoints.find(channel);
    checkMtu(channel, params, endpoint, dependencies);
    const stream = { registrationId, streamId, isExclusive, params, ...session };
    const bufferLengths = bufferLengthsOf(endpoint?.channel ?? channel, dependencies);
    const parameters = networkLogParameters(stream, hasGroupSemantics(channel), bufferLengths, resources);
    initialiseLog(log.metadata, parameters);
    putIdentity(log.metadata, `local:${request.clientId}`);
    endpoint ??= sendEndpoints.open(channel, registrationId);
    yield* whenOpen(endpoint.status);
    const image = findResponseImage(params, dependencies);
    const spec = { ...request, ...stream, canonicalChannel, flowControl, endpoint, log, grant };
    publication = createNetworkPublication(spec, dependencies);
    answer(request, publication, image, dependencies);
    linkSubscriptions(publication, dependencies);
  } finally {
    if (publication === undefined) {
      grant?.close();
      if (log !== undefined) {
        natives.free(logId, log);
      }
    }
    if (endpoint !== undefined) {
      sendEndpoints.closeIfUnused(endpoint);
    }
  }
}

/** @throws AeronError LIMIT_REACHED if the peer that has named the hosts has kept the driver waiting too often. */
function* resolveChannel(channel: string, { natives, budgets }: ConductorDependencies): Steps<UdpChannel> {
  const owner = OWNER.exec(channel)?.[1];
  const onEnd = owner !== undefined && HOST_NAME.test(channel) ? budgets.beginLookup(owner) : undefined;
  try {
    return yield* resultOf(natives.resolveChannel(channel, false));
  } finally {
    onEnd?.();
  }
}

/** @throws AeronError if the channel contradicts its existing endpoint. */
function findShared(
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
  checkSameSocketBuffers(channel, endpoint.channel, endpoint.bufferLengths);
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

/** If the publication sends responses: the image that contains the requests. */
function findResponseImage(params: PublicationParams, { images }: ConductorDependencies): PublicationImage | undefined {
  return responseImage(params, (correlationId) => images.byId(correlationId));
}

function answer(
  request: AddPublicationRequest,
  publication: NetworkPublication,
  responseTo: PublicationImage | undefined,
  dependencies: ConductorDependencies,
): void {
  linkPublication(request, publication, dependencies);
  if (responseTo !== undefined) {
    dependencies.receiver.send({
      kind: 'response-session',
      correlationId: responseTo.registrationId,
      responseSessionId: publication.sessionId,
    });
  }
}
