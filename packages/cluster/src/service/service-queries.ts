// SPDX-License-Identifier: Apache-2.0
/**
 * Passes queries and validation requests to the service. They are not log entries, so the service can't change
 * replicated state while it handles them, and their responses are not compared between members.
 */
import {
  type SessionQueryFlyweight,
  type ValidationRequestFlyweight,
  ValidationResultFlyweight,
} from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core/internal';
import { NULL_VALUE } from '../consensus/messages.ts';
import { BoundedBuffers } from '../protocol/bounded-buffers.ts';
import type { SharedDependencies } from './shared-dependencies.ts';

/**
 * Handles the queries and validation requests that the consensus module sends.
 *
 * Each of them carries a log position that the service must reach first. On the leader, a method returns false until
 * then. The wait always ends, because the position is already committed. On any other member the query is dropped, and
 * the client retries it with the next leader.
 */
export class ServiceQueries {
  readonly #dependencies: SharedDependencies;
  readonly #buffers = new BoundedBuffers();
  readonly #chunks: Uint8Array[] = [];

  constructor(dependencies: SharedDependencies) {
    this.#dependencies = dependencies;
  }

  respond(query: SessionQueryFlyweight): boolean {
    const { service, callbacks, meter, sessions, state } = this.#dependencies;
    if (state.role !== 'LEADER') {
      return true;
    }
    if (state.logPosition < query.logPosition || callbacks.isWithinEntry) {
      return false;
    }
    const { buffer, payloadOffset, payloadLength } = query;
    const session = sessions.get(query.clusterSessionId);
    callbacks.sender = session;
    meter.onQuery(session, query.queryId, payloadLength);
    if (session !== undefined) {
      callbacks.attempt('onQuery', () =>
        service.onQuery?.(session, this.#buffers.copyRange(buffer, payloadOffset, payloadLength), 0, payloadLength),
      );
    }
    return true;
  }

  validate({
    clusterSessionId,
    logPosition,
    queryId,
    isLast,
    isDiskFull,
    payload,
  }: ValidationRequestFlyweight): boolean {
    const { service, callbacks, link, meter, sessions, state } = this.#dependencies;
    const isLeader = state.role === 'LEADER';
    if (isLeader && (state.logPosition < logPosition || callbacks.isWithinEntry)) {
      return false;
    }
    this.#chunks.push(payload.slice());
    if (!isLast) {
      return true;
    }
    const chunks = this.#chunks.splice(0);
    if (isLeader) {
      const session = sessions.get(clusterSessionId);
      callbacks.sender = session;
      const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
      const buffer = AtomicBuffer.allocate(length);
      let offset = 0;
      for (const chunk of chunks) {
        buffer.bytes.set(chunk, offset);
        offset += chunk.length;
      }
      meter.onQuery(session, queryId, length);
      // A pre-check (no log position) admits the message only if `onValidateEarly` returns true, and otherwise a full
      // validation follows. A full validation also admits the message if `onValidate` throws.
      const isAdmitted =
        logPosition === NULL_VALUE
          ? session !== undefined &&
            callbacks.attempt('onValidate', () => service.onValidateEarly?.(session, buffer, 0, length)) === true
          : session === undefined ||
            callbacks.attempt('onValidate', () => service.onValidate?.(session, buffer, 0, length, isDiskFull)) !==
              false;
      link.post(new ValidationResultFlyweight(), { clusterSessionId, queryId, isAdmitted });
    }
    return true;
  }
}
