// SPDX-License-Identifier: Apache-2.0
import type { Image, Subscription } from '@aeron/client';
import type { ArchiveRequest } from '../control/archive-request.ts';
import type { ArchiveSession } from '../control/archive-session.ts';

/** A replay with the image that receives it. */
export class Replay {
  readonly subscription: Subscription;
  readonly image: Image;
  readonly #session: ArchiveSession;
  readonly #request: ArchiveRequest;

  /** @internal */
  constructor(session: ArchiveSession, request: ArchiveRequest, subscription: Subscription, image: Image) {
    this.#session = session;
    this.#request = request;
    this.subscription = subscription;
    this.image = image;
  }

  /** The id for `stopReplay`. Its low 32 bits are the session id of the image. */
  get replaySessionId(): bigint {
    return this.#request.relevantIdExact;
  }

  /** Stops the replay and closes the subscription, without waiting. Idempotent. */
  close(): void {
    if (!this.subscription.isClosed) {
      this.subscription.close();
      stopReplay(this.#session, this.#request);
    }
  }
}

/** Stops a replay without waiting. If the start request is pending, stops the replay once the response arrives. */
export function stopReplay(session: ArchiveSession, request: ArchiveRequest): void {
  if (session.state !== 'CONNECTED' || session.aeron.isClosed || request.error !== undefined) {
    return;
  }
  if (request.isDone) {
    session.abandon(request);
    session.request('StopReplayRequest', { replaySessionId: request.relevantIdExact });
  } else {
    request.onDone = () => stopReplay(session, request);
  }
}
