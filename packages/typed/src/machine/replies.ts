// SPDX-License-Identifier: Apache-2.0
/**
 * Collects the responses, requests and failures that a log entry produces, and sends them when the entry ends.
 *
 * This has two effects. First, a failure is reported before any response, so the responses wait until the members have
 * voted on that failure. Second, if a handler hangs, its entry has sent no response, so an operator can safely skip it.
 */

import type { ClientSession, Cluster } from '@aeron/cluster';
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { encode, failureMessage, type Outcome, PackedWriter, responseFields } from '@aeron/service-protocol/internal';
import type { Execution, PackedOutcome } from './budgets.ts';

/** One message to a client. */
export interface Reply {
  readonly session: ClientSession;
  /** The fields of one response. If undefined, the message is already encoded, from `start` to `end` in `#writer`. */
  readonly fields: unknown[] | undefined;
  readonly start: number;
  end: number;
  /** The number of responses in a list message; undefined for a single response. */
  count: number | undefined;
  hasError: boolean;
}

export class Replies {
  readonly #cluster: Cluster;
  #messages: Reply[] = [];
  readonly #writer = new PackedWriter();
  #requests: (() => void)[] = [];
  /** The first unexpected failure in the current log entry. `flush` reports it to the cluster. */
  #handlerFailure: AeronError | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  respond(session: ClientSession, id: number | null, outcome: Outcome | undefined): void {
    if (outcome !== undefined) {
      const fields = responseFields(id, outcome);
      this.#messages.push({ session, fields, start: 0, end: 0, count: undefined, hasError: outcome.code !== null });
    }
  }

  respondToCommand(session: ClientSession, id: number | null, outcome: PackedOutcome | undefined): void {
    if (outcome !== undefined) {
      const start = this.#writer.length;
      this.#writer.addWithId(id, outcome.bytes);
      const end = this.#writer.length;
      this.#messages.push({
        session,
        fields: undefined,
        start,
        end,
        count: undefined,
        hasError: outcome.code !== null,
      });
    }
  }

  /** Starts a message with several responses. Fill it with `addToList`, before responding to any other command. */
  beginList(session: ClientSession): Reply {
    const start = this.#writer.beginList();
    const list = { session, fields: undefined, start, end: start, count: 0, hasError: false };
    this.#messages.push(list);
    return list;
  }

  addToList(list: Reply, id: number | null, { code, bytes }: PackedOutcome): void {
    this.#writer.addWithId(id, bytes);
    list.end = this.#writer.length;
    list.count = (list.count ?? 0) + 1;
    list.hasError ||= code !== null;
  }

  /** Queues a request to the consensus module until `flush`. */
  request(send: () => void): void {
    this.#requests.push(send);
  }

  /** Records a failure if the call's handler threw an undeclared error. @returns `execution`. */
  recordUndeclaredError(execution: Execution, name: string): Execution {
    if (execution.handlerFailure !== undefined) {
      this.recordAnyError(execution, `the call ${name} failed`);
    }
    return execution;
  }

  /** Records any error outcome as a failure, for handlers without a caller such as timers. @returns true on success. */
  recordAnyError({ outcome, handlerFailure }: Execution, failureDescription: string): boolean {
    if (outcome.code !== null) {
      const text = withFields`${failureDescription}, and its changes were rolled back: ${failureMessage(outcome)}: code=${outcome.code}`;
      this.#handlerFailure ??= new AeronError('CLUSTER', text, { cause: handlerFailure?.thrown });
    }
    return outcome.code === null;
  }

  flush(): void {
    if (this.#handlerFailure !== undefined) {
      this.#cluster.reportFailure(this.#handlerFailure);
      this.#handlerFailure = undefined;
    }
    const requests = this.#requests;
    this.#requests = [];
    for (const send of requests) {
      send();
    }
    const messages = this.#messages;
    this.#messages = [];
    for (const { session, fields, start, end, count, hasError } of messages) {
      const message = fields === undefined ? this.#writer.message(start, end, count) : encode(fields);
      if (hasError) {
        // `asQuery` excludes this message from the divergence check between members, because error texts can differ.
        // Error codes are still compared through the result hash.
        this.#cluster.asQuery(() => session.send(message));
      } else {
        session.send(message);
      }
    }
    this.#writer.clear();
  }
}
