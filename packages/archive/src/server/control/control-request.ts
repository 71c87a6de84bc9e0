// SPDX-License-Identifier: Apache-2.0
/** One request from a client, with methods to respond to it. */

import type { Image } from '@aeron/client';
import type { Identity } from '@aeron/codecs/internal';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { Permissions } from '../rules/permissions.ts';
import type { RecordingSignalInfo } from './control-responses.ts';
import type { Completion, ControlSession } from './control-session.ts';

export class ControlRequest {
  readonly session: ControlSession;
  readonly correlationId: number | bigint;
  /** The image on which the request arrived. */
  readonly image: Image;
  /** The source recording's stop position and time. Set only for a replication that copies the source's timestamps. */
  timeSource: Pick<RecordingDescriptor, 'stopPosition' | 'stopTimestamp'> | undefined;
  #hasResponded = false;

  constructor(session: ControlSession, correlationId: number | bigint, image: Image = session.info.image) {
    this.session = session;
    this.correlationId = correlationId;
    this.image = image;
  }

  /** The identity of the client. The request counts towards the quotas of this identity. */
  get identity(): Identity {
    return this.session.info.image.identity;
  }

  get permissions(): Permissions {
    return this.session.info.permissions;
  }

  get hasResponded(): boolean {
    return this.#hasResponded;
  }

  /** Sends a success response. @param relevantId the result, such as an id or a position. */
  ok(relevantId: number | bigint = 0): void {
    this.#hasResponded = true;
    this.session.responses.ok(this.correlationId, relevantId);
  }

  /** Like `ok`, but responds only once `isComplete` returns true. Recording signals wait until after the response. */
  okWhen(isComplete: Completion, relevantId = 0): void {
    this.session.order.waitFor(isComplete);
    this.session.order.runWhenComplete(() => this.ok(relevantId));
  }

  /** Sends the client an error for this request. This is allowed even after a success response. */
  fail(error: unknown): void {
    this.#hasResponded = true;
    this.session.order.runWhenComplete(() => this.session.responses.error(this.correlationId, error));
  }

  /** Sends a recording signal that results from the request. */
  signal(
    signal: RecordingSignalInfo['signal'],
    recordingId: number,
    { subscriptionId = -1, position = -1 } = {},
  ): void {
    const { correlationId, session } = this;
    session.order.runWhenComplete(() =>
      session.responses.signal({ correlationId, recordingId, subscriptionId, position, signal }),
    );
  }
}
