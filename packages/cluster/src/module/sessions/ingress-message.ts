// SPDX-License-Identifier: Apache-2.0
/** A client's message on its way from the ingress to the log. */
import type { Image } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core/internal';
import type { SessionDependencies } from '../base/session-dependencies.ts';

export interface Payload {
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  readonly length: number;
}

/** A message that arrived from a client. Its bytes are valid only during the call that receives it. */
export interface IngressMessage extends Payload {
  readonly clusterSessionId: number;
  readonly image: Image;
  /** The identity of the original caller, if a gateway relayed the message. */
  readonly relayedFor?: string;
}

/** Appends a message. @returns the log position after it, or undefined on back pressure. */
export function appendToLog(
  { clusterClock, publisher, view }: SessionDependencies,
  clusterSessionId: number,
  { buffer, offset, length }: Payload,
): number | undefined {
  const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
  return publisher.appendMessage(ids, buffer, offset, length);
}
