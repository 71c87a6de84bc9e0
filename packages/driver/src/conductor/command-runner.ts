// SPDX-License-Identifier: Apache-2.0
/**
 * Takes client commands out of the ring buffer, one at a time, checks them and runs them to completion. All errors of commands are
 * answered here. Conductor only.
 *
 * A command that waits long for a name server is deferred, and later commands pass it. Only those that refer to what it
 * creates, such as its own removal, wait behind it. See ADR 251.
 */

import { commandById, ErrorCode } from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, type MessageHandler, NS_PER_MS, toError } from '@aeron/core/internal';
import { ControlProtocolError, clientErrorText, errorAnswer } from '../channels/control-protocol-error.ts';
import { COMMAND_DRAIN_LIMIT } from '../shared/agent-commands.ts';
import { logClientMessage } from '../status/driver-events.ts';
import { type CommandHandler, commandHandlers } from './command-table.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { AWAITS_NAME, type Steps } from './steps.ts';

const CORRELATION_ID_OFFSET = 8;
const CORRELATED_LENGTH = 16;
/** For messages that are too short to contain one. */
const UNKNOWN_CORRELATION_ID = 0;

/** A name that takes no longer keeps the order of the ring, as in the reference. */
const NAME_PATIENCE_NS = 100 * NS_PER_MS;
/** After this time, the error log says what a command is waiting for. */
const SLOW_NAME_NS = 2000 * NS_PER_MS;
/** With so many deferred commands, further ones stay in the ring. */
const MAX_DEFERRED_COUNT = 1024;

interface Command extends CommandSubjects {
  readonly correlationId: number;
  readonly startNs: number;
  /** The rest of its work. */
  readonly steps: Steps;
  /** False while it waits behind another command. */
  hasBegun: boolean;
  isReported: boolean;
}

export class CommandRunner {
  readonly #dependencies: ConductorDependencies;
  readonly #handlers: ReturnType<typeof commandHandlers>;
  /** The command in progress. No other one changes anything meanwhile. */
  #current: Command | undefined;
  /** The commands that wait for a name, or behind one that does. Oldest first. */
  #deferred: Command[] = [];

  constructor(dependencies: ConductorDependencies, handlers = commandHandlers()) {
    this.#dependencies = dependencies;
    this.#handlers = handlers;
  }

  /** Whether a command is in progress. */
  get isBusy(): boolean {
    return this.#current !== undefined;
  }

  /** Whether commands wait for a name server. */
  get hasDeferred(): boolean {
    return this.#deferred.length > 0;
  }

  /** @returns the number of commands that have begun or ended. One that waits is no work. */
  doWork(): number {
    let workCount = 0;
    if (this.#current === undefined && !this.#dependencies.isApplyingBackPressure) {
      workCount = this.hasDeferred ? this.#resumeDeferred() : 0;
      if (this.#current === undefined && this.#deferred.length < MAX_DEFERRED_COUNT) {
        workCount += this.#dependencies.resources.toDriver.read(this.#onMessage, COMMAND_DRAIN_LIMIT);
      }
    }
    return this.#current === undefined ? workCount : workCount + this.#stepCurrent(this.#current);
  }

  /** Abandons all commands. */
  close(): void {
    this.#abandon([...(this.#current === undefined ? [] : [this.#current]), ...this.#deferred.splice(0)]);
    this.#current = undefined;
  }

  readonly #onMessage: MessageHandler = (typeId, buffer, offset, length) => {
    const correlationId = correlationIdOf(buffer, offset, length);
    logClientMessage(this.#dependencies.events, typeId, buffer, offset, length);
    try {
      this.#accept(typeId, correlationId, buffer, offset, length);
    } catch (error) {
      this.#refuse(correlationId, error);
    }
  };

  #accept(typeId: number, correlationId: number, buffer: AtomicBuffer, offset: number, length: number): void {
    const row = commandById(typeId);
    if (row === undefined) {
      throw new ControlProtocolError(ErrorCode.UNKNOWN_COMMAND_TYPE_ID, `command typeId=${typeId}`);
    }
    const handler = this.#handlers[row.name];
    const problem = handler.flyweight.wrap(buffer, offset).validate(length);
    if (problem !== undefined) {
      throw new ControlProtocolError(ErrorCode.MALFORMED_COMMAND, `command=${typeId} ${problem}`);
    }
    const subjects = subjectsOf(handler.flyweight);
    if (row.name === 'CLIENT_CLOSE') {
      // They would otherwise give new resources to a client that has gone.
      this.#abandon(this.#deferred.filter(({ clientId }) => clientId === subjects.clientId));
      this.#deferred = this.#deferred.filter(({ clientId }) => clientId !== subjects.clientId);
    }
    const mustWait = this.#deferred.some((earlier) => mustFollow(subjects, earlier));
    const steps = mustWait
      ? this.#runLater(handler, copyOf(buffer, offset, length), length)
      : handler.run(this.#dependencies, length);
    if (steps !== undefined) {
      const startNs = this.#dependencies.clock.nanoTime();
      const command = { ...subjects, correlationId, startNs, steps, hasBegun: !mustWait, isReported: false };
      if (mustWait) {
        this.#deferred.push(command);
      } else {
        this.#current = command;
      }
    }
  }

  *#runLater({ flyweight, run }: CommandHandler, message: AtomicBuffer, length: number): Steps {
    flyweight.wrap(message, 0);
    const steps = run(this.#dependencies, length);
    if (steps !== undefined) {
      yield* steps;
    }
  }

  #stepCurrent(command: Command): number {
    const state = this.#step(command);
    // Deferred commands show that the name server is slow. Then being patient with each command would add up.
    const isSlow = state === AWAITS_NAME && (this.hasDeferred || this.#ageNs(command) > NAME_PATIENCE_NS);
    if (isSlow) {
      this.#deferred.push(command);
    }
    if (isSlow || state === 'done') {
      this.#current = undefined;
    }
    return state === 'done' ? 1 : 0;
  }

  /** Lets the deferred commands go on, until one of them is in progress. @returns how many have ended. */
  #resumeDeferred(): number {
    const waiting: Command[] = [];
    let endedCount = 0;
    for (const command of this.#deferred) {
      const isHeld =
        this.#current !== undefined || (!command.hasBegun && waiting.some((earlier) => mustFollow(command, earlier)));
      const state = isHeld ? 'held' : this.#step(command);
      if (state === 'done') {
        endedCount++;
      } else if (state === 'running') {
        this.#current = command;
      } else {
        waiting.push(command);
      }
    }
    this.#deferred = waiting;
    return endedCount;
  }

  #step(command: Command): 'done' | 'running' | typeof AWAITS_NAME {
    command.hasBegun = true;
    try {
      const { done, value } = command.steps.next();
      if (value === AWAITS_NAME) {
        this.#reportIfSlow(command);
      }
      return done === true ? 'done' : (value ?? 'running');
    } catch (error) {
      this.#refuse(command.correlationId, error);
      return 'done';
    }
  }

  #reportIfSlow(command: Command): void {
    if (!command.isReported && this.#ageNs(command) > SLOW_NAME_NS) {
      command.isReported = true;
      const problem =
        'the name server is slow, so a command waits for the address of its host while other commands go on';
      this.#dependencies.onError(
        new AeronError('AERON', `${problem}: channel=${command.channel}`, { category: 'WARN' }),
      );
    }
  }

  #ageNs({ startNs }: Command): number {
    return this.#dependencies.clock.nanoTime() - startNs;
  }

  #abandon(commands: readonly Command[]): void {
    for (const { steps } of commands) {
      try {
        steps.return();
      } catch (error) {
        this.#dependencies.onError(toError(error));
      }
    }
  }

  #refuse(correlationId: number, error: unknown): void {
    const answer = errorAnswer(error);
    const { errorCode } = answer;
    // The client is expected to retry, which is not worth an entry in the error log.
    if (errorCode !== ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
      this.#dependencies.onError(toError(error));
    }
    this.#dependencies.clientProxy.onError(correlationId, errorCode, clientErrorText(answer));
  }
}

/** The ring reuses the bytes of a message. */
function copyOf(buffer: AtomicBuffer, offset: number, length: number): AtomicBuffer {
  const copy = AtomicBuffer.allocate(Math.ceil(length / 8) * 8);
  copy.putBytes(0, buffer, offset, length);
  return copy;
}

/** Lets the client know about a malformed message if that contains at least its correlation id. */
function correlationIdOf(buffer: AtomicBuffer, offset: number, length: number): number {
  return length >= CORRELATED_LENGTH
    ? buffer.getInt64Unaligned(offset + CORRELATION_ID_OFFSET)
    : UNKNOWN_CORRELATION_ID;
}

// Which commands may pass each other. Pure.

/** The fields that tell what a command is about. Each command has only some. */
interface SubjectFields {
  readonly clientId: number;
  readonly correlationId: number;
  readonly channel: string;
  readonly registrationId: number;
  readonly resourceRegistrationId: number;
  readonly destinationRegistrationId: number;
}

interface CommandSubjects {
  readonly clientId: number | undefined;
  readonly channel: string;
  /** The names of what it creates or changes: registration ids, tags, and destinations. */
  readonly changes: readonly string[];
  /** The names of what it refers to. */
  readonly needs: readonly string[];
}

function subjectsOf(message: object): CommandSubjects {
  const fields: Partial<SubjectFields> = message;
  const { clientId, correlationId, channel = '', registrationId, resourceRegistrationId: ownerId } = fields;
  const parameter = (name: string): string | undefined => new RegExp(`[?|]${name}=([^|]*)`).exec(channel)?.[1];
  const tags = [...(parameter('tags')?.split(',') ?? []), parameter('session-id')?.split('tag:')[1]];
  // The destinations of one publication or subscription are independent, so one dead name does not hold up the others.
  const destination = ownerId === undefined ? [] : [`destination ${ownerId} ${parameter('endpoint') ?? channel}`];
  const shared = [...namesOf('tag', tags), ...destination];
  const ids = [registrationId, ownerId, fields.destinationRegistrationId, parameter('response-correlation-id')];
  return {
    clientId,
    channel,
    changes: [...shared, ...namesOf('id', [correlationId])],
    needs: [...shared, ...namesOf('id', ids)],
  };
}

function namesOf(kind: string, values: readonly (string | number | undefined)[]): string[] {
  return values.flatMap((value) => (value === undefined || value === '' ? [] : [`${kind} ${value}`]));
}

function mustFollow(later: CommandSubjects, earlier: CommandSubjects): boolean {
  return later.needs.some((name) => earlier.changes.includes(name));
}
