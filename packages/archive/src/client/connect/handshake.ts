// SPDX-License-Identifier: Apache-2.0
/** Asks an archive for a control session, and answers its challenges. */
import { ControlledAction, type Subscription } from '@aeron/client';
import { type ChallengeFlyweight, ControlResponseCode, type ControlResponseFlyweight } from '@aeron/codecs/archive';
import { COMMIT, VERSION } from '@aeron/core/internal';
import { ArchiveError, archiveErrorCode } from '../../errors/archive-error.ts';
import { PROTOCOL_VERSION } from '../../server/control/protocol-version.ts';
import type { ArchiveClientConfig } from '../config/archive-client-options.ts';
import type { ArchiveProxy } from '../control/archive-proxy.ts';
import { ControlStream } from '../control/control-stream.ts';
import type { ConnectStep } from './connect-steps.ts';

export class Handshake {
  step: ConnectStep = 'AWAIT_PUBLICATION_CONNECTED';
  /** Protocol version of the archive; 0 until the session is open, and if the archive is too old to report it. */
  archiveVersion = 0;
  readonly proxy: ArchiveProxy;
  readonly #config: ArchiveClientConfig;
  readonly #responses: ControlStream;
  /** Correlation id of the connect request, or of the last response to a challenge. */
  #correlationId = 0;
  #encodedCredentials: Uint8Array | undefined;
  #refusal: ArchiveError | undefined;

  constructor(config: ArchiveClientConfig, proxy: ArchiveProxy, subscription: Subscription) {
    this.#config = config;
    this.proxy = proxy;
    this.#responses = new ControlStream(subscription, {
      ControlResponse: (message) => (this.#isExpected(message) ? this.#onResponse(message) : undefined),
      Challenge: (message) => (this.#isExpected(message) ? this.#onChallenge(message) : undefined),
    });
  }

  /**
   * One step.
   *
   * @param nextCorrelationId gives an id for a request.
   * @returns whether the session is open. Its id is that of the proxy then.
   * @throws ArchiveError if the archive refuses.
   */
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
        if (this.#refusal !== undefined) {
          throw this.#refusal;
        }
        return this.step === 'DONE';
    }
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

  #onSent(result: number, correlationId: number, next: ConnectStep): void {
    if (result > 0) {
      this.#correlationId = correlationId;
      this.step = next;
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
      this.#refusal = new ArchiveError(archiveErrorCode(relevantId), `connect: ${errorMessage}`, { correlationId });
    }
    return ControlledAction.BREAK;
  }
}
