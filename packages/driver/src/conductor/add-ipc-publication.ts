// SPDX-License-Identifier: Apache-2.0
/** ADD_PUBLICATION for IPC channels: the client shares an existing publication or gets a new one. Conductor only. */
import { DRIVER_COUNTERS, type DriverCounterRow, initialiseLog, putIdentity } from '@aeron/codecs/internal';
import { parseChannel } from '../channels/parse-channel.ts';
import type { MappedLog } from '../resources/mapped-log.ts';
import { NO_RESPONSE_CORRELATION_ID, type PublicationParams } from '../rules/publication-params.ts';
import { newStreamCounter } from '../status/driver-counters.ts';
import {
  checkSharedPublication,
  isShareable,
  linkPublication,
  type NewSession,
  newSession,
  readPublicationParams,
  reserveLogMemory,
} from './add-publication.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { IPC_CANONICAL_CHANNEL, IpcPublication } from './ipc-publication.ts';
import { linkSubscriptions } from './link-subscriptions.ts';
import { ipcLogParameters } from './log-parameters.ts';
import type { LogReservation } from './log-reservation.ts';
import { type AddPublicationRequest, awaitNativeResult, type Steps } from './steps.ts';
import type { SubscriptionLink } from './subscription-link.ts';
import { withCleanupOnError } from './with-cleanup-on-error.ts';

/** @source aeron-driver/DriverConductor (AddIpcPublicationCommand) */
export function* addIpcPublication(request: AddPublicationRequest, dependencies: ConductorDependencies): Steps {
  const { streamId, channel, isExclusive, correlationId } = request;
  const { ipcPublications, nativeProxy, sessionIds } = dependencies;
  const uri = parseChannel(channel, 'ipc');
  const params = readPublicationParams(uri, streamId, ipcPublications, dependencies);
  const sharedPublication = isExclusive
    ? undefined
    : ipcPublications.find((publication) => isShareable(publication, streamId, params));
  if (sharedPublication !== undefined) {
    checkSharedPublication(uri, params, sharedPublication);
    linkPublication(request, sharedPublication, dependencies);
    return;
  }
  const session = newSession(request, params, IPC_CANONICAL_CHANNEL, dependencies);
  const responseSubscription = responseSubscriptionOf(params, dependencies);
  if (responseSubscription?.excludesSession(session.sessionId)) {
    throw responseSubscription.sessionMismatch(session.sessionId);
  }
  const logId = { logKind: 'publication', registrationId: correlationId } as const;
  const reservation = reserveLogMemory(params, 0, dependencies);
  let publication: IpcPublication | undefined;
  try {
    const log = yield* awaitNativeResult(nativeProxy.newLog(logId, params.termLength, params.isSparse));
    publication = newPublication(request, params, session, { log, reservation }, dependencies);
  } finally {
    if (publication === undefined) {
      reservation.close();
    }
  }
  ipcPublications.add(publication);
  sessionIds.add(publication.sessionId, streamId, IPC_CANONICAL_CHANNEL);
  // From now on, that subscription gets no other session's images.
  responseSubscriptionOf(params, dependencies)?.bindSession(publication.sessionId);
  linkPublication(request, publication, dependencies);
  linkSubscriptions(publication, dependencies);
}

/** Creates the publication, which takes ownership of the log. If the creation fails, the log is freed. */
function newPublication(
  { streamId, correlationId: registrationId, clientId, channel, isExclusive }: AddPublicationRequest,
  params: PublicationParams,
  { sessionId, start }: NewSession,
  { log, reservation }: { readonly log: MappedLog; readonly reservation: LogReservation },
  dependencies: ConductorDependencies,
): IpcPublication {
  const { clients, config, counters, nativeProxy } = dependencies;
  const stream = { registrationId, sessionId, streamId, channel };
  return withCleanupOnError((track) => {
    track({ close: () => nativeProxy.free({ logKind: 'publication', registrationId }, log) });
    // Add the client first. Adding the client may fail, and a publication without a client would never be removed.
    clients.getOrAdd(clientId);
    initialiseLog(log.metadata, ipcLogParameters({ ...stream, isExclusive, params, start }, config.filePageSize));
    putIdentity(log.metadata, `local:${clientId}`);
    const newCounter = (row: DriverCounterRow) => track(newStreamCounter(counters, row, clientId, stream));
    const publisherPosition = newCounter(
      isExclusive ? DRIVER_COUNTERS.PUBLISHER_POSITION_EXCLUSIVE : DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT,
    );
    const publisherLimit = newCounter(DRIVER_COUNTERS.PUBLISHER_LIMIT);
    const streamCounters = { publisherPosition, publisherLimit, logMemory: newCounter(DRIVER_COUNTERS.LOG_MEMORY) };
    const fields = { ...stream, isExclusive, params, start, log, reservation, counters: streamCounters };
    return new IpcPublication(fields, dependencies);
  });
}

/** The requester's response subscription, if this is a response publication. The request publication holds its id. */
function responseSubscriptionOf(
  { responseCorrelationId }: PublicationParams,
  { ipcPublications, subscriptionLinks }: ConductorDependencies,
): SubscriptionLink | undefined {
  if (responseCorrelationId === NO_RESPONSE_CORRELATION_ID) {
    return undefined;
  }
  const subscriptionId = ipcPublications.byId(responseCorrelationId)?.params.responseCorrelationId;
  return subscriptionLinks.find((link) => link.kind === 'ipc' && link.registrationId === subscriptionId);
}
