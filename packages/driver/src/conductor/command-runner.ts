// SPDX-License-Identifier: Apache-2.0
/**
 * Takes client commands out of the ring buffer, one at a time, checks them and runs them to completion. All errors of commands are
 * answered here. Conductor only.
 */

import { commandById, ErrorCode } from '@aeron/codecs/internal';
import { type AtomicBuffer, type MessageHandler, toError } from '@aeron/core/internal';
import { ControlProtocolError, clientErrorText, errorAnswer } from '../channels/control-protocol-error.ts';
import { COMMAND_DRAIN_LIMIT } from '../shared/agent-commands.ts';
import { logClientMessage } from '../status/driver-events.ts';
import { commandHandlers } from './command-table.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import type { Steps } from './steps.ts';

const CORRELATION_ID_OFFSET = 8;
const CORRELATED_LENGTH = 16;
/** For messages that are too short to contain one. */
const UNKNOWN_CORRELATION_ID = 0;

export class CommandRunner {
  readonly #dependencies: ConductorDependencies;
  readonly #handlers: ReturnType<typeof commandHandlers>;
  /** The command in progress. */
  #steps: Steps | undefined;
  /** Of the last command. */
  #correlationId = UNKNOWN_CORRELATION_ID;

  constructor(dependencies: ConductorDependencies, handlers = commandHandlers()) {
    this.#dependencies = dependencies;
    this.#handlers = handlers;
  }

  /** Whether a command is in progress. */
  get isBusy(): boolean {
    return this.#steps !== undefined;
  }

  /** @returns the number of commands that have begun or ended. One that waits is no work. */
  doWork(): number {
    let workCount = 0;
    if (this.#steps === undefined && !this.#dependencies.isApplyingBackPressure) {
      workCount = this.#dependencies.resources.toDriver.read(this.#onMessage, COMMAND_DRAIN_LIMIT);
    }
    if (this.#steps !== undefined) {
      this.#step(this.#steps);
      workCount += this.#steps === undefined ? 1 : 0;
    }
    return workCount;
  }

  /** Abandons the command in progress. */
  close(): void {
    const steps = this.#steps;
    this.#steps = undefined;
    try {
      steps?.return();
    } catch (error) {
      this.#dependencies.onError(toError(error));
    }
  }

  readonly #onMessage: MessageHandler = (typeId, buffer, offset, length) => {
    this.#correlationId = correlationIdOf(buffer, offset, length);
    logClientMessage(this.#dependencies.events, typeId, buffer, offset, length);
    try {
      this.#steps = this.#run(typeId, buffer, offset, length);
    } catch (error) {
      this.#refuse(error);
    }
  };

  #run(typeId: number, buffer: AtomicBuffer, offset: number, length: number): Steps | undefined {
    const row = commandById(typeId);
    if (row === undefined) {
      throw new ControlProtocolError(ErrorCode.UNKNOWN_COMMAND_TYPE_ID, `command typeId=${typeId}`);
    }
    const { flyweight, run } = this.#handlers[row.name];
    const problem = flyweight.wrap(buffer, offset).validate(length);
    if (problem !== undefined) {
      throw new ControlProtocolError(ErrorCode.MALFORMED_COMMAND, `command=${typeId} ${problem}`);
    }
    return run(this.#dependencies, length);
  }

  #step(steps: Steps): void {
    try {
      if (steps.next().done === true) {
        this.#steps = undefined;
      }
    } catch (error) {
      this.#steps = undefined;
      this.#refuse(error);
    }
  }

  #refuse(error: unknown): void {
    const answer = errorAnswer(error);
    const { errorCode } = answer;
    // The client is expected to retry, which is not worth an entry in the error log.
    if (errorCode !== ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
      this.#dependencies.onError(toError(error));
    }
    this.#dependencies.clientProxy.onError(this.#correlationId, errorCode, clientErrorText(answer));
  }
}

/** Lets the client know about a malformed message if that contains at least its correlation id. */
function correlationIdOf(buffer: AtomicBuffer, offset: number, length: number): number {
  return length >= CORRELATED_LENGTH
    ? buffer.getInt64Unaligned(offset + CORRELATION_ID_OFFSET)
    : UNKNOWN_CORRELATION_ID;
}
