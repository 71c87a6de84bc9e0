// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the requests of all clients, finds the control session of each request, and calls its handler in
 * request-table.ts. An invalid request affects only the client that sent it.
 *
 * @source aeron-archive/ControlSessionAdapter
 */
import type { Image, Subscription } from '@aeron/client';
import { PeerReader } from '@aeron/client/internal';
import { ALLOW_ALL, ControlledAction } from '@aeron/client/low-level';
import {
  archiveEvents,
  ChannelUri,
  hasTransportSecurity,
  MAX_CLIENT_INFO_LENGTH,
  newerMessageError,
  PeerQuotas,
  uriParameter,
} from '@aeron/codecs/internal';
import {
  ARCHIVE_SCHEMA,
  type AuthConnectRequestFlyweight,
  type ChallengeResponseFlyweight,
  type CloseSessionRequestFlyweight,
  type ConnectRequestFlyweight,
} from '@aeron/codecs/internal-archive';
import { type SbeFlyweight, type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type AtomicBuffer } from '@aeron/core';
import { type Job, type MessageText, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveEvents } from '../../common/archive-events.ts';
import { versionProblem } from '../../common/protocol-version.ts';
import type { StorageSpace } from '../../common/storage-space.ts';
import { ControlRequest } from '../control/control-request.ts';
import { ControlSession } from '../control/control-session.ts';
import { tokenOf } from '../replay/replay-tokens.ts';
import { publicationChannel, requestedSparse } from '../rules/channels.ts';
import { Permissions } from '../rules/permissions.ts';
import {
  actionIdsOf,
  authorisationSubjectsOf,
  checkPermissions,
  REQUIREMENTS,
  type TargetFields,
} from './request-permissions.ts';
import { DEFERRED, REQUESTS, type RequestName } from './request-table.ts';
import type { ServerOperations } from './server-operations.ts';

type Messages = (typeof ARCHIVE_SCHEMA)['messages'];
type RequestHandler = (message: SbeFlyweight, archive: ServerOperations, request: ControlRequest) => unknown;

const FRAGMENTS_PER_POLL = 10;
/** The result value in the response to a request that returns nothing. */
const NO_RESULT = 0;
/** Maximum control sessions per client publication. A client needs several only if it retries its connect request. */
const MAX_SESSIONS_PER_IMAGE = 10;
/** Matches the names of the requests that delete, move or copy recorded data. These requests are logged. */
const LOGGED_REQUEST_PATTERN = /Truncate|Purge|Segments|Replicate|Retention/;
/** Maximum sessions per peer that exist only to deliver a "too many sessions" rejection. */
const MAX_REJECTED_SESSIONS = 16;

/**
 * Maximum request length, enough for four channels and credentials. A limit is needed because listings and replications
 * keep their requests in memory.
 */
const MAX_REQUEST_LENGTH = 32 * 1024;

/** Stop requests are served even after the response channel closes, because clients send them just before closing. */
const STOP_REQUEST_TEMPLATE_IDS: ReadonlySet<number> = new Set(
  Object.entries(ARCHIVE_SCHEMA.messages)
    .filter(([name]) => /^Stop(Recording|Replay|AllReplays|Replication)/.test(name))
    .map(([, { templateId }]) => templateId),
);

/** Fields that requests have in common. */
interface SessionMessage extends SbeFlyweight, TargetFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  /** Only replay requests have this field. */
  readonly replayToken?: bigint;
}

export class ControlSessions {
  readonly #archive: ServerOperations;
  readonly #hasTransportSecurity: boolean;
  readonly #sessions = new Map<number, ControlSession>();
  readonly #lastClosedSessionByImage = new WeakMap<Image, ControlSession>();
  #lastAnnouncedStorageSpace: StorageSpace | undefined;
  #nextAnnouncementNs = 0;
  readonly #router: SbeRouter<Messages, Image, ControlledAction>;
  readonly #inputs: readonly { readonly subscription: Subscription; readonly reader: PeerReader }[];
  readonly #quotas: PeerQuotas;
  /** A separate quota for sessions that only deliver a rejection, so that a retrying client can't lock itself out. */
  readonly #rejectionQuotas: PeerQuotas;

  /** @param subscriptions the subscriptions to which clients send their requests. */
  constructor(archive: ServerOperations, subscriptions: readonly Subscription[]) {
    this.#archive = archive;
    this.#hasTransportSecurity = hasTransportSecurity(archive.dependencies.aeron.countersReader);
    this.#router = new SbeRouter(ARCHIVE_SCHEMA, this.#createHandlers());
    const { config, counters, onError } = archive.dependencies;
    const bounds = { perPeer: config.peerMaxSessions, allPeers: config.allPeersMaxSessions };
    this.#quotas = new PeerQuotas('CONTROL_SESSIONS', counters.limits.CONTROL_SESSIONS, bounds);
    const rejectedBounds = { perPeer: MAX_REJECTED_SESSIONS, allPeers: config.allPeersMaxSessions };
    this.#rejectionQuotas = new PeerQuotas('CONTROL_SESSIONS', counters.limits.CONTROL_SESSIONS, rejectedBounds);
    const reassemblyQuotas = new PeerQuotas('ARCHIVE_ASSEMBLY', counters.limits.ARCHIVE_ASSEMBLY);
    this.#inputs = subscriptions.map((subscription) => ({
      subscription,
      reader: new PeerReader(
        (buffer, offset, length, header) => this.#onMessage(buffer, offset, length, header.context as Image),
        reassemblyQuotas,
        onError,
      ),
    }));
  }

  get count(): number {
    return this.#sessions.size;
  }

  /** Registers the polling job, so that incoming requests wake it. */
  registerJob(job: Job): void {
    for (const { subscription, reader } of this.#inputs) {
      reader.registerJob(job, subscription);
    }
  }

  /** Serves a limited number of requests from each client. */
  poll(): number {
    let fragmentCount = 0;
    for (const { subscription, reader } of this.#inputs) {
      fragmentCount += reader.poll(subscription, FRAGMENTS_PER_POLL);
    }
    return fragmentCount;
  }

  /** Broadcasts the disk space state on each change, and periodically for new or back pressured clients. */
  announceStorageSpace(nowNs: number): void {
    const { recordings, dependencies } = this.#archive;
    const space = recordings.storageSpace;
    if (space === undefined || (space === this.#lastAnnouncedStorageSpace && nowNs < this.#nextAnnouncementNs)) {
      return;
    }
    this.#lastAnnouncedStorageSpace = space;
    this.#nextAnnouncementNs = nowNs + dependencies.config.sessionLivenessCheckIntervalNs;
    for (const session of this.#sessions.values()) {
      if (session.isAuthenticated) {
        session.responses.storageSpace(space);
      }
    }
  }

  #createHandlers(): SbeHandlers<Messages, Image, ControlledAction> {
    const requests = Object.entries(REQUESTS).map(([name, handle]) => {
      const serve = (message: SessionMessage, image: Image): ControlledAction =>
        this.#serve(message, image, name as RequestName, handle as RequestHandler);
      return [name, serve];
    });
    return {
      ...Object.fromEntries(requests),
      ConnectRequest: (message, image) => this.#onConnect(message, image),
      AuthConnectRequest: (message, image) => this.#onConnect(message, image),
      ChallengeResponse: (message, image) => this.#onChallengeResponse(message, image),
      CloseSessionRequest: (message, image) => this.#onClose(message, image),
    };
  }

  #onMessage(buffer: AtomicBuffer, offset: number, length: number, image: Image): ControlledAction {
    try {
      return this.#router.route(buffer, offset, length, image) ?? this.#onUnknownMessage(buffer, offset, length, image);
    } catch (error) {
      this.#warn(`invalid request: ${toError(error).message}`, image);
      return ControlledAction.CONTINUE;
    }
  }

  /**
   * Sends an error response to an unknown request from a newer release. The request is decoded as a `KeepAliveRequest`,
   * because both start with the same fields.
   */
  #onUnknownMessage(buffer: AtomicBuffer, offset: number, length: number, image: Image): ControlledAction {
    const error = newerMessageError(ARCHIVE_SCHEMA, buffer, offset, length);
    if (error === undefined) {
      return ControlledAction.CONTINUE;
    }
    const { Flyweight, templateId } = ARCHIVE_SCHEMA.messages.KeepAliveRequest;
    const message = new Flyweight().wrap(buffer, offset);
    const session = message.validate(length) === undefined ? this.#sessionOf(message, image, templateId) : undefined;
    if (session === undefined) {
      throw error;
    }
    if (!session.isDone && session.isBlocked) {
      return ControlledAction.ABORT;
    }
    session.responses.error(message.correlationId, new ArchiveError('GENERIC', error.message));
    return ControlledAction.CONTINUE;
  }

  #serve(message: SessionMessage, image: Image, name: RequestName, handle: RequestHandler): ControlledAction {
    const { templateId } = ARCHIVE_SCHEMA.messages[name];
    const token = tokenOf(message);
    const session =
      token === undefined
        ? this.#sessionOf(message, image, templateId)
        : this.#archive.replayTokens.sessionOf(token, message.recordingId ?? -1);
    if (session?.isDone === false && (session.isBlocked || session.order.isWaiting)) {
      return ControlledAction.ABORT; // the request is redelivered
    }
    logRequest(this.#archive.dependencies.events, message);
    if (session === undefined) {
      this.#rejectUnknownSession(message, image, templateId);
      return ControlledAction.CONTINUE;
    }
    if (name !== 'KeepAliveRequest') {
      this.#archive.dependencies.counters.requests.incrementRelease();
    }
    const request = new ControlRequest(session, message.correlationId, image);
    try {
      if (message.encodedLength > MAX_REQUEST_LENGTH) {
        throw new ArchiveError(
          'GENERIC',
          withFields`the request is too large: length=${message.encodedLength} max=${MAX_REQUEST_LENGTH}`,
        );
      }
      this.#authorise(session, message, name);
      session.activate();
      checkPermissions(REQUIREMENTS[name], message, request.permissions, this.#archive.dependencies.catalog);
      const result = handle(message, this.#archive, request);
      // Don't log the requests of a cluster member, which logs its own retention and repair actions.
      if (!session.shouldProtectRecordings && LOGGED_REQUEST_PATTERN.test(name)) {
        this.#logChange(name, message, image);
      }
      if (result !== DEFERRED) {
        request.ok((result as number | bigint | undefined) ?? NO_RESULT);
      }
    } catch (error) {
      request.fail(error);
      if (!(error instanceof ArchiveError) || error.cause !== undefined) {
        // Log the error, because it is a real failure of the archive and not just a rejection of the request.
        this.#archive.dependencies.warn(image.identity, () => toError(error));
      } else if (error.errorCode === 'UNAUTHORISED_ACTION') {
        const details = withFields`action=${templateId} controlSessionId=${session.sessionId}: ${error.message}`;
        const warning = () => new AeronError('REQUEST_REJECTED', withFields`unauthorised archive ${details}`);
        this.#archive.dependencies.warn(image.identity, warning);
      }
    }
    return ControlledAction.CONTINUE;
  }

  #logChange(name: RequestName, { recordingId }: SessionMessage, { sourceIdentity }: Image): void {
    const details = withFields`request=${name}${recordingId === undefined ? '' : withFields` recordingId=${recordingId}`} source=${sourceIdentity}`;
    this.#archive.dependencies.logger.log(
      'RECORDING_CHANGED',
      withFields`client requested to delete, move or copy recorded data: ${details}`,
    );
  }

  /** Finds the session of a request, which must arrive on the image that opened the session. */
  #sessionOf({ controlSessionId }: SessionMessage, image: Image, templateId: number): ControlSession | undefined {
    const session = this.#sessions.get(controlSessionId) ?? this.#lastClosedSessionByImage.get(image);
    const isSessionOfImage = session?.sessionId === controlSessionId && session.info.image === image;
    return isSessionOfImage &&
      (session.isAuthenticated || (session.isClosedByClient && STOP_REQUEST_TEMPLATE_IDS.has(templateId)))
      ? session
      : undefined;
  }

  #rejectUnknownSession(message: SessionMessage, image: Image, templateId: number): void {
    const { controlSessionId, correlationId } = message;
    const token = tokenOf(message);
    if (token === undefined) {
      const details = withFields`controlSessionId=${controlSessionId} templateId=${templateId}`;
      this.#warn(withFields`control request for unknown session: ${details}`, image);
      return;
    }
    const error = new ArchiveError('GENERIC', withFields`Unknown session or token timeout for replayToken=${token}`);
    this.#archive.dependencies.warn(image.identity, () => error);
    this.#sessionOf(message, image, templateId)?.responses.error(correlationId, error);
  }

  #authorise(session: ControlSession, message: SessionMessage, name: RequestName): void {
    const { authorisationService, catalog } = this.#archive.dependencies;
    if (authorisationService === ALLOW_ALL) {
      return;
    }
    const subjects = authorisationSubjectsOf(message, catalog);
    for (const actionId of actionIdsOf(name)) {
      if (!subjects.every((subject) => session.isAuthorised(actionId, subject))) {
        throw new ArchiveError('UNAUTHORISED_ACTION', 'unauthorised action');
      }
    }
  }

  #onConnect(message: AuthConnectRequestFlyweight | ConnectRequestFlyweight, image: Image): ControlledAction {
    const { dependencies } = this.#archive;
    logRequest(dependencies.events, message);
    const sessionCount = [...this.#sessions.values()].filter(({ info }) => info.image === image).length;
    if (sessionCount >= MAX_SESSIONS_PER_IMAGE) {
      this.#warn(
        withFields`ignored a connect request, because the client has too many sessions: count=${sessionCount}`,
        image,
      );
      return ControlledAction.CONTINUE;
    }
    const { identity } = image;
    const quotaRejectionOf = (each: PeerQuotas) => each.rejection(identity, each.usedBy(identity) + 1, each.total + 1);
    const rejection = quotaRejectionOf(this.#quotas);
    const quotas = rejection === undefined ? this.#quotas : this.#rejectionQuotas;
    if (rejection !== undefined && quotaRejectionOf(quotas) !== undefined) {
      return ControlledAction.CONTINUE;
    }
    const fields = { encodedCredentials: new Uint8Array(0), clientInfo: '', ...message.toObject() };
    const { correlationId, responseStreamId, version, encodedCredentials, clientInfo } = fields;
    if (clientInfo.length > MAX_CLIENT_INFO_LENGTH) {
      this.#warn(
        `the clientInfo of a connect request exceeds ${MAX_CLIENT_INFO_LENGTH} characters, so the request was ignored`,
        image,
      );
      return ControlledAction.CONTINUE;
    }
    const permissions = new Permissions(identity, this.#hasTransportSecurity, dependencies.config.grants);
    const controlSessionId = dependencies.nextSessionId();
    const session = new ControlSession(
      dependencies,
      {
        controlSessionId,
        correlationId,
        image,
        permissions,
        responseChannel: this.#responseChannel(message.responseChannel, image, permissions),
        responseStreamId,
        clientInfo,
        problem: versionProblem(version) ?? rejection,
      },
      (closed) => {
        this.#sessions.delete(closed.sessionId);
        this.#lastClosedSessionByImage.set(image, closed);
        quotas.release(identity);
      },
    );
    this.#sessions.set(controlSessionId, session);
    quotas.forceAcquire(identity);
    dependencies.sessions.add(session);
    session.authentication.onConnectRequest(encodedCredentials);
    return ControlledAction.CONTINUE;
  }

  /** @throws AeronError INVALID_URI. @throws ArchiveError UNAUTHORISED_ACTION. */
  #responseChannel(channel: string, image: Image, permissions: Permissions): string {
    const { controlTermBufferLength, controlTermBufferSparse, controlMtuLength } = this.#archive.dependencies.config;
    const uri = ChannelUri.parse(channel);
    permissions.restrictChannel(uri);
    return publicationChannel(uri, image.identity, {
      termLength: uriParameter(uri, 'termLength') ?? controlTermBufferLength,
      sparse: requestedSparse(uri, image.identity) ?? controlTermBufferSparse,
      mtu: uriParameter(uri, 'mtu') ?? controlMtuLength,
      responseCorrelationId: uri.hasControlModeResponse ? image.correlationId : undefined,
    });
  }

  #onChallengeResponse(message: ChallengeResponseFlyweight, image: Image): ControlledAction {
    const session = this.#sessions.get(message.controlSessionId);
    if (session?.info.image === image) {
      session.onChallengeResponse(message.correlationId, message.encodedCredentials.slice());
    }
    return ControlledAction.CONTINUE;
  }

  #onClose(message: CloseSessionRequestFlyweight, image: Image): ControlledAction {
    logRequest(this.#archive.dependencies.events, message);
    const session = this.#sessions.get(message.controlSessionId);
    if (session?.info.image === image) {
      session.end('session closed');
    }
    return ControlledAction.CONTINUE;
  }

  #warn(text: MessageText, { sourceIdentity, sessionId, identity }: Image): void {
    const message = withFields`${text}: sourceIdentity=${sourceIdentity} sessionId=${sessionId}`;
    this.#archive.dependencies.warn(identity, () => new AeronError('REQUEST_REJECTED', message));
  }
}

// Maps requests to events of the event log. Requests that are not listed have no event.

type Events = (typeof archiveEvents)['rows'];

/** @source aeron-archive/ArchiveEventCode */
const IRREGULAR_EVENTS: { readonly [Name in keyof Messages]?: keyof Events } = {
  FindLastMatchingRecordingRequest: 'CMD_IN_FIND_LAST_MATCHING_RECORD',
  BoundedReplayRequest: 'CMD_IN_START_BOUNDED_REPLAY',
  ReplayTokenRequest: 'CMD_IN_REQUEST_REPLAY_TOKEN',
};

/** An event is named after its request: `StopReplayRequest` has `CMD_IN_STOP_REPLAY`. Some requests have no event. */
const EVENTS_BY_TEMPLATE: ReadonlyMap<number, keyof Events> = new Map(
  Object.entries(ARCHIVE_SCHEMA.messages).flatMap(([name, { templateId }]) => {
    const words = name.replace('Request', '').replace(/[A-Z]/g, '_$&').toUpperCase();
    const event = IRREGULAR_EVENTS[name as keyof Messages] ?? `CMD_IN${words}`;
    return event in archiveEvents.rows ? [[templateId, event as keyof Events] as const] : [];
  }),
);

const TEMPLATE_ID_OFFSET = 2;

/** Writes the raw request to the event log, if its event type is enabled. Credentials are redacted. */
function logRequest(events: ArchiveEvents, message: SbeFlyweight): void {
  if (events.isAnyOn) {
    const { buffer, messageStart, encodedLength } = message;
    const event = EVENTS_BY_TEMPLATE.get(buffer.getUint16(messageStart + TEMPLATE_ID_OFFSET));
    if (event !== undefined && events.isOn[event]) {
      events.logMessage(event, buffer, messageStart, encodedLength);
    }
  }
}
