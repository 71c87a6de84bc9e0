// SPDX-License-Identifier: Apache-2.0
/** Applies the retention limits that a client has sent, and lists the affected recordings to it. */
import { NULL_VALUE } from '@aeron/client';
import { type RetentionRequestFlyweight, RetentionResultFlyweight } from '@aeron/codecs/archive';
import type { Session } from '../conductor/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { ServerOperations } from '../server-operations.ts';
import { type RetentionOutcome, type RetentionPass, retentionPass } from './retention-pass.ts';

const result = new RetentionResultFlyweight();

/** Answers a request without limits at once. @throws ArchiveError ACTIVE_LISTING. */
export function startRetention(
  message: RetentionRequestFlyweight,
  archive: ServerOperations,
  request: ControlRequest,
): void {
  const limits = [message.maxAgeMs, message.maxBytes, message.maxCount].map((limit) => (limit < 0 ? undefined : limit));
  if (limits.every((limit) => limit === undefined)) {
    request.ok();
    return;
  }
  request.session.checkNotListing();
  const [maxAgeMs, maxBytes, maxCount] = limits;
  const streamIds = message.applyStreamId ? [message.streamId] : undefined;
  const pass = retentionPass(archive, { maxAgeMs, maxBytes, maxCount, streamIds, isDryRun: message.isDryRun });
  archive.dependencies.sessions.add(new RequestedRetention(request, pass));
}

/** Deletes nothing further while a result is not sent, or once the client has gone. */
class RequestedRetention implements Session {
  readonly #request: ControlRequest;
  readonly #pass: RetentionPass;
  #unsent: RetentionOutcome | undefined;
  #isComplete = false;

  constructor(request: ControlRequest, pass: RetentionPass) {
    this.#request = request;
    this.#pass = pass;
    request.session.isListing = true;
  }

  get isDone(): boolean {
    return this.#isComplete || this.#request.session.isDone;
  }

  doWork(): number {
    if (this.isDone || (this.#unsent !== undefined && !this.#trySend(this.#unsent))) {
      return 0;
    }
    const { value, done } = this.#pass.next();
    this.#unsent = value;
    if (done === true) {
      this.#isComplete = true;
      this.#request.ok();
    }
    return 1;
  }

  fail(error: Error): void {
    this.#request.fail(error);
  }

  close(): void {
    this.#request.session.isListing = false;
  }

  #trySend({ recordingId, newStartPosition = NULL_VALUE, deletedBytes, isDeleted }: RetentionOutcome): boolean {
    const { session, correlationId } = this.#request;
    const fields = { correlationId, recordingId, newStartPosition, length: deletedBytes, isDeleted };
    return session.responses.tryDescriptor(
      (buffer, controlSessionId) =>
        result.wrapAndApplyHeader(buffer, 0).set({ controlSessionId, ...fields }).encodedLength,
    );
  }
}
