// SPDX-License-Identifier: Apache-2.0
/**
 * Connects to an archive step by step: each `poll` does what can be done without waiting.
 *
 * ```text
 *   add streams → await connection → connect request ─┬──────────────────────────→ response → archive id → done
 *                                                     └→ challenge ⇄ its response ─┘
 * ```
 */
import type { Aeron, ExclusivePublication, Subscription } from '@aeron/client';
import { addPublication, addSubscription, type PendingResource, RETRY_SOON } from '@aeron/client/internal';
import { ControlledAction, NULL_VALUE } from '@aeron/client/low-level';
import { ChannelUri, connectionAdvice } from '@aeron/codecs/internal';
import {
  type ChallengeFlyweight,
  ControlResponseCode,
  type ControlResponseFlyweight,
} from '@aeron/codecs/internal-archive';
import {
  AeronError,
  COMMIT,
  checkArgument,
  Expect,
  ExpectObject,
  joinMessages,
  NS_PER_MS,
  VERSION,
  widenStrings,
  withFields,
} from '@aeron/core/internal';
import { ArchiveError, archiveErrorCode } from '../../common/archive-error.ts';
import { PROTOCOL_VERSION } from '../../common/protocol-version.ts';
import type { ArchiveClientConfig } from './archive-client-options.ts';
import { ArchiveProxy, ControlStream } from './archive-proxy.ts';
import type { ArchiveRequest } from './archive-request.ts';
import { ArchiveSession } from './archive-session.ts';
import { requiredVersion } from './legacy-archives.ts';

/** Opens a control session in steps that never block. Call `poll` until it returns the session. */
export class AsyncConnect {
  readonly #aeron: Aeron;
  readonly #config: ArchiveClientConfig;
  readonly #connectResponseTimeoutNs: number;
  #streams: ControlStreams;
  #deadlineNs: number;
  /** The steps reached so far. Only a new step restarts the timeout, so repeated challenges can't prolong the wait. */
  readonly #reachedSteps = new Set<ConnectStep>(['ADD_STREAMS']);
  #handshake: Handshake | undefined;
  #session: ArchiveSession | undefined;
  #archiveIdRequest: ArchiveRequest | undefined;
  #isDone = false;

  /** @param connectResponseTimeoutNs the timeout for the connect response, if shorter than `messageTimeoutNs`. */
  constructor(aeron: Aeron, config: ArchiveClientConfig, connectResponseTimeoutNs = Number.POSITIVE_INFINITY) {
    checkArgument('aeron', aeron, ExpectObject.aeron);
    checkArgument('config', config, ExpectObject.clientConfig);
    checkArgument('connectResponseTimeoutNs', connectResponseTimeoutNs, Expect.number(0, Number.POSITIVE_INFINITY));
    this.#connectResponseTimeoutNs = connectResponseTimeoutNs;
    this.#aeron = aeron;
    this.#config = config;
    this.#deadlineNs = config.platform.clock.nanoTime() + config.settings.messageTimeoutNs;
    this.#streams = new ControlStreams(aeron, config);
  }

  /** The current step. */
  get step(): ConnectStep {
    if (this.#session !== undefined) {
      return this.#isDone ? 'DONE' : 'AWAIT_ARCHIVE_ID_RESPONSE';
    }
    return this.#handshake?.step ?? 'ADD_STREAMS';
  }

  /** @internal The deadline for the next `poll`. The AWAIT_ steps need no polling, because events wake the thread. */
  get nextPollNs(): number {
    const nextNs = this.#session?.nextPollNs ?? Number.POSITIVE_INFINITY;
    return this.step.startsWith('AWAIT_') ? Math.min(nextNs, this.#deadlineNs) : RETRY_SOON;
  }

  /**
   * Performs the next step.
   *
   * @returns the session once it is open; undefined until then.
   * @throws ArchiveError if the archive rejects the connection; RegistrationError if the media driver rejects a stream;
   *   AeronError TIMEOUT if one step takes longer than the message timeout. After any of these errors, the streams are
   *   closed.
   */
  poll(): ArchiveSession | undefined {
    try {
      this.#advance();
      const nowNs = this.#config.platform.clock.nanoTime();
      if (!this.#reachedSteps.has(this.step)) {
        this.#reachedSteps.add(this.step);
        this.#deadlineNs = nowNs + this.#stepTimeoutNs;
      }
      if (!this.#isDone && nowNs >= this.#deadlineNs) {
        throw this.#timeoutError();
      }
    } catch (error) {
      this.close();
      throw error;
    }
    return this.#isDone ? this.#session : undefined;
  }

  /** Aborts the connection attempt. If the session has already been opened, it stays open. */
  close(): void {
    if (!this.#isDone) {
      this.#session?.close();
      this.#streams.close();
    }
  }

  get #stepTimeoutNs(): number {
    const { messageTimeoutNs } = this.#config.settings;
    return this.step === 'AWAIT_CONNECT_RESPONSE'
      ? Math.min(messageTimeoutNs, this.#connectResponseTimeoutNs)
      : messageTimeoutNs;
  }

  #advance(): void {
    if (this.#archiveIdRequest !== undefined) {
      this.#session?.poll();
      this.#checkArchiveIdResponse(this.#archiveIdRequest);
      return;
    }
    this.#streams.poll();
    const { publication, subscription } = this.#streams;
    if (publication !== undefined && subscription !== undefined) {
      this.#handshake ??= new Handshake(this.#config, new ArchiveProxy(publication), subscription);
      if (this.#handshake.poll(() => this.#aeron.nextCorrelationId())) {
        this.#openSession(this.#handshake, subscription);
      } else if (this.#handshake.hasLocalArchiveGone) {
        // The stopped archive's response publication may linger, so the next archive needs a new session id.
        this.#streams.close();
        this.#streams = new ControlStreams(this.#aeron, this.#config);
        this.#handshake = undefined;
      }
    }
  }

  /** Creates the session and sends a first request, which the archive needs to activate the session. */
  #openSession({ proxy, archiveVersion }: Handshake, subscription: Subscription): void {
    this.#session = new ArchiveSession(this.#aeron, this.#config, { proxy, subscription });
    this.#session.archiveVersion = archiveVersion;
    if (archiveVersion >= requiredVersion('ArchiveIdRequest', {})) {
      this.#archiveIdRequest = this.#session.request('ArchiveIdRequest', {});
    } else {
      proxy.offer('KeepAliveRequest', { correlationId: NULL_VALUE });
      this.#isDone = true;
    }
  }

  #checkArchiveIdResponse({ isDone, error, relevantIdExact }: ArchiveRequest): void {
    if (error !== undefined) {
      throw error;
    }
    if (isDone && this.#session !== undefined) {
      this.#session.archiveId = relevantIdExact;
      this.#isDone = true;
    }
  }

  #timeoutError(): AeronError {
    const { settings, channels } = this.#config;
    const { step } = this;
    const details = joinMessages([
      withFields`step=${step} messageTimeoutMs=${this.#stepTimeoutNs / NS_PER_MS}`,
      withFields`controlRequestChannel=${channels.request} controlRequestStreamId=${settings.controlRequestStreamId}`,
      withFields`controlResponseChannel=${channels.response} controlResponseStreamId=${settings.controlResponseStreamId}`,
    ]);
    // Add the NAT advice to a rejection too: an archive that cannot reach the client times out before the client does,
    // and rejects it.
    const hasResponseEndpoint = ChannelUri.parse(channels.response).containsKey('endpoint');
    const natAdvice = step === 'AWAIT_CONNECT_RESPONSE' && hasResponseEndpoint ? NAT_ADVICE : '';
    const rejection = this.#streams.publication?.rejection;
    if (rejection !== undefined) {
      return new AeronError(
        'TIMEOUT',
        withFields`Archive connect timeout: the archive rejected this client: ${rejection}: ${details}${natAdvice}`,
      );
    }
    const channelByStep: Partial<Record<ConnectStep, string>> = {
      AWAIT_PUBLICATION_CONNECTED: channels.request,
      AWAIT_CONNECT_RESPONSE: channels.response,
    };
    const connectionHints = channelByStep[step] === undefined ? '' : connectionAdvice(channelByStep[step]);
    return new AeronError(
      'TIMEOUT',
      withFields`Archive connect timeout: ${CONNECT_STEPS[step]}: ${details}${connectionHints}${natAdvice}`,
    );
  }
}

// The steps of connecting to an archive. Each has the message to report if that step times out.

/**
 * The steps to a control session, with the numbers that Java Aeron gives them.
 *
 * @source aeron-archive/AeronArchive.AsyncConnect
 */
export const CONNECT_STEPS = /* @__PURE__ */ widenStrings({
  ADD_STREAMS: 'the media driver did not add the control streams, which carry archive requests and responses',
  AWAIT_PUBLICATION_CONNECTED:
    'the request publication is not connected to the archive: is the archive running, and does controlRequestChannel match the channel on which it listens?',
  SEND_CONNECT_REQUEST: 'cannot send the connect request: the archive is overloaded',
  AWAIT_CONNECT_RESPONSE:
    'the connect request was sent, but no response arrived: the archive may be hung, overloaded or restarting. If the archive serves other clients, check that it can reach controlResponseChannel',
  SEND_CHALLENGE_RESPONSE: 'cannot send the challenge response: the archive is overloaded',
  AWAIT_CHALLENGE_RESPONSE: "the challenge response was sent, but the archive's authenticator did not respond",
  AWAIT_ARCHIVE_ID_RESPONSE: 'the archive did not send its id: the archive is overloaded',
  DONE: '',
} as const);

const NAT_ADVICE =
  ". An archive in a container or behind NAT may be unable to reach this client. If so, expose a second UDP port of the archive, and set controlResponseChannel to aeron:udp?control-mode=response|control=<archive's host name>:<that port>";

/** Name of a step. */
export type ConnectStep = keyof typeof CONNECT_STEPS;

// Adds the two streams of a control session without waiting for the media driver.
//
// Normally the request publication is added first. The driver gives it a session id that is unique on its stream. The
// response channel carries the same id, so clients that share a response channel get only their own responses.
//
// With `control-mode=response`, the archive responds to the address that the requests come from. In that mode the
// subscription is added first, because the request channel refers to it.

class ControlStreams {
  readonly #aeron: Aeron;
  readonly #config: ArchiveClientConfig;
  readonly #isResponseMode: boolean;
  #pendingPublication: PendingResource<ExclusivePublication> | undefined;
  #pendingSubscription: PendingResource<Subscription> | undefined;
  publication: ExclusivePublication | undefined;
  subscription: Subscription | undefined;

  constructor(aeron: Aeron, config: ArchiveClientConfig) {
    this.#aeron = aeron;
    this.#config = config;
    this.#isResponseMode = ChannelUri.isControlModeResponse(config.channels.response);
  }

  /** Requests the second stream as soon as the first is added. @throws RegistrationError if the driver rejects one. */
  poll(): void {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (this.#isResponseMode) {
      this.#pollSubscription(nowNs);
    }
    if (this.publication === undefined && (!this.#isResponseMode || this.subscription !== undefined)) {
      this.#pendingPublication ??= this.#addPublication();
      this.publication = this.#pendingPublication.poll(nowNs);
    }
    if (this.publication !== undefined) {
      this.#pollSubscription(nowNs);
    }
  }

  /** Closes both streams, or cancels the requests for them. */
  close(): void {
    this.#pendingPublication?.cancel();
    this.#pendingSubscription?.cancel();
  }

  #pollSubscription(nowNs: number): void {
    this.#pendingSubscription ??= this.#addSubscription();
    this.subscription ??= this.#pendingSubscription.poll(nowNs);
  }

  #addPublication(): PendingResource<ExclusivePublication> {
    const { channels, settings } = this.#config;
    const uri = ChannelUri.parse(channels.request);
    if (this.subscription !== undefined) {
      uri.put('response-correlation-id', String(this.subscription.registrationId));
    }
    return addPublication(this.#aeron, uri.toString(), settings.controlRequestStreamId);
  }

  #addSubscription(): PendingResource<Subscription> {
    const { channels, settings } = this.#config;
    const uri = ChannelUri.parse(channels.response);
    if (this.publication !== undefined) {
      uri.put('session-id', String(this.publication.sessionId));
    }
    return addSubscription(this.#aeron, uri.toString(), settings.controlResponseStreamId);
  }
}

// Asks an archive for a control session, and responds to its challenges.

class Handshake {
  step: ConnectStep = 'AWAIT_PUBLICATION_CONNECTED';
  /** Protocol version of the archive; 0 until the session is open, and if the archive is too old to report it. */
  archiveVersion = 0;
  readonly proxy: ArchiveProxy;
  readonly #config: ArchiveClientConfig;
  readonly #responses: ControlStream;
  /** Correlation id of the connect request, or of the last response to a challenge. */
  #correlationId = 0;
  #encodedCredentials: Uint8Array | undefined;
  #rejection: ArchiveError | undefined;

  constructor(config: ArchiveClientConfig, proxy: ArchiveProxy, subscription: Subscription) {
    this.#config = config;
    this.proxy = proxy;
    this.#responses = new ControlStream(subscription, {
      ControlResponse: (message) => (this.#isExpected(message) ? this.#onResponse(message) : undefined),
      Challenge: (message) => (this.#isExpected(message) ? this.#onChallenge(message) : undefined),
    });
  }

  /** Advances the handshake. @returns whether the session is open. @throws ArchiveError if it is rejected. */
  poll(nextCorrelationId: () => number): boolean {
    switch (this.step) {
      case 'AWAIT_PUBLICATION_CONNECTED':
        this.step = this.proxy.publication.isConnected ? 'SEND_CONNECT_REQUEST' : this.step;
        return false;
      case 'SEND_CONNECT_REQUEST':
        this.#sendConnectRequest(nextCorrelationId());
        return false;
      case 'SEND_CHALLENGE_RESPONSE':
        this.#sendChallengeResponse(nextCorrelationId());
        return false;
      default:
        this.#responses.poll();
        if (this.#rejection !== undefined) {
          throw this.#rejection;
        }
        return this.step === 'DONE';
    }
  }

  /** Over a network, a publication is also unconnected while an archive that will still respond is paused. */
  get hasLocalArchiveGone(): boolean {
    const { isConnected, rejection, channel } = this.proxy.publication;
    const hasAsked = this.step !== 'AWAIT_PUBLICATION_CONNECTED';
    return hasAsked && !isConnected && rejection === undefined && ChannelUri.parse(channel).isIpc;
  }

  #sendConnectRequest(correlationId: number): void {
    const { settings, credentialsSupplier } = this.#config;
    const responseChannel = this.#responses.subscription.tryResolveChannelEndpointPort();
    if (responseChannel === undefined) {
      return;
    }
    const result = this.proxy.offer('AuthConnectRequest', {
      correlationId,
      responseStreamId: settings.controlResponseStreamId,
      version: PROTOCOL_VERSION,
      responseChannel,
      encodedCredentials: credentialsSupplier.encodedCredentials(),
      clientInfo: `name=${settings.clientName} version=${VERSION} commit=${COMMIT}`,
    });
    this.#onSent(result, correlationId, 'AWAIT_CONNECT_RESPONSE');
  }

  #sendChallengeResponse(correlationId: number): void {
    const encodedCredentials = this.#encodedCredentials ?? new Uint8Array(0);
    const result = this.proxy.offer('ChallengeResponse', { correlationId, encodedCredentials });
    this.#onSent(result, correlationId, 'AWAIT_CHALLENGE_RESPONSE');
  }

  #onSent(result: number, correlationId: number, nextStep: ConnectStep): void {
    if (result > 0) {
      this.#correlationId = correlationId;
      this.step = nextStep;
    }
  }

  #isExpected({ correlationId }: ChallengeFlyweight | ControlResponseFlyweight): boolean {
    const isWaiting = this.step === 'AWAIT_CONNECT_RESPONSE' || this.step === 'AWAIT_CHALLENGE_RESPONSE';
    return isWaiting && correlationId === this.#correlationId;
  }

  #onChallenge(message: ChallengeFlyweight): ControlledAction {
    this.proxy.controlSessionId = message.controlSessionId;
    this.#encodedCredentials = this.#config.credentialsSupplier.onChallenge(message.encodedChallenge.slice());
    this.step = 'SEND_CHALLENGE_RESPONSE';
    return ControlledAction.BREAK;
  }

  #onResponse(message: ControlResponseFlyweight): ControlledAction {
    const { code, relevantId, errorMessage, correlationId } = message;
    this.proxy.controlSessionId = message.controlSessionId;
    if (code === ControlResponseCode.OK) {
      this.archiveVersion = message.version;
      this.step = 'DONE';
    } else {
      this.#rejection = new ArchiveError(archiveErrorCode(relevantId), `connect: ${errorMessage}`, { correlationId });
    }
    return ControlledAction.BREAK;
  }
}
