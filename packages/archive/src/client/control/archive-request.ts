// SPDX-License-Identifier: Apache-2.0
/** A request to an archive, and its outcome. `ArchiveSession.poll` settles it. */
import { AeronError, Expect, type OptionKinds, withFields } from '@aeron/core/internal';
import type { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveProxy, ArchiveRequestName } from './archive-proxy.ts';
import type { RecordingSignalEvent } from './recording-descriptor.ts';

/** Receives the signals and errors that follow a successful request, until `ArchiveSession.abandon(request)`. */
export interface RequestObserver {
  /** Called when a recording or replication that the request started changes its state. */
  readonly onSignal?: ((signal: RecordingSignalEvent) => void) | undefined;
  /** Called when the archive accepted the request, but the operation failed later. */
  readonly onAsyncError?: ((error: ArchiveError) => void) | undefined;
  /** The control session is lost, so no further signal or error will arrive. */
  readonly onDisconnected?: (() => void) | undefined;
}

export const OBSERVER_OPTIONS: OptionKinds<RequestObserver> = {
  onSignal: Expect.function,
  onAsyncError: Expect.function,
  onDisconnected: Expect.function,
};

/** The options of a request. */
export interface ArchiveRequestOptions extends RequestObserver {
  /** The time to wait for the response. By default it is the message timeout of the client. */
  readonly timeoutNs?: number | undefined;
  /** A proxy that sends this request in place of the session's own proxy. */
  readonly proxy?: ArchiveProxy | undefined;
  /** Called once, when the request is done. It must not throw. */
  readonly onDone?: ((request: ArchiveRequest<unknown>) => void) | undefined;
}

export const SESSION_REQUEST_OPTIONS: OptionKinds<ArchiveRequestOptions> = {
  ...OBSERVER_OPTIONS,
  timeoutNs: Expect.number(0, Number.POSITIVE_INFINITY),
  proxy: Expect.object('an ArchiveProxy', 'offer'),
  onDone: Expect.function,
};

/** A sent request and its result. @typeParam Descriptor the type of each result item, if the request is a listing. */
export class ArchiveRequest<Descriptor = never> {
  readonly name: ArchiveRequestName;
  /** Identifies the request in its responses, and in any signals and errors that the request causes later. */
  readonly correlationId: number;
  /** The descriptors that a listing has received so far. */
  readonly descriptors: Descriptor[] = [];
  #isDone = false;
  #relevantId = 0n;
  #error: AeronError | undefined;
  /** Called once, when the request is done. @internal */
  onDone: ArchiveRequestOptions['onDone'];

  /** @internal */
  constructor(name: ArchiveRequestName, correlationId: number, onDone?: ArchiveRequestOptions['onDone']) {
    this.name = name;
    this.correlationId = correlationId;
    this.onDone = onDone;
  }

  /** The name of the operation in error messages, such as `startRecording`. */
  get operation(): string {
    const name = this.name.replace(/Request2?$/, '');
    return name.charAt(0).toLowerCase() + name.slice(1);
  }

  /** Whether the request has succeeded or failed. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** The reason why the request failed; undefined if it succeeded or is not done. */
  get error(): AeronError | undefined {
    return this.#error;
  }

  /**
   * The id, position or count in the archive's response. 0 if the request is not done.
   *
   * @throws AeronError INVALID_ARGUMENT if a number can't hold the value exactly.
   */
  get relevantId(): number {
    const value = Number(this.#relevantId);
    if (!Number.isSafeInteger(value) && BigInt(value) !== this.#relevantId) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`the value does not fit in a number: relevantId=${this.#relevantId}. Use relevantIdExact`,
      );
    }
    return value;
  }

  /** All 64 bits of `relevantId`. */
  get relevantIdExact(): bigint {
    return this.#relevantId;
  }

  /** @internal Called by the session. */
  succeed(relevantId: bigint): void {
    this.#relevantId = relevantId;
    this.#settle();
  }

  /** @internal Called by the session. */
  fail(error: AeronError): void {
    this.#error = error;
    this.#settle();
  }

  #settle(): void {
    if (!this.#isDone) {
      this.#isDone = true;
      this.onDone?.(this as ArchiveRequest<unknown>);
    }
  }
}
