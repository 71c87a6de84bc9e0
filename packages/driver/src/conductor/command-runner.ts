// SPDX-License-Identifier: Apache-2.0
/**
 * Takes client commands out of the ring buffer, one at a time, checks them and runs them to completion. If a command
 * fails, this class sends the error to the client. Conductor only.
 *
 * A command that waits too long for a name server is deferred, and later commands overtake it. Only commands that touch
 * the same resources wait behind it. See docs/internals/transport.md#the-conductor.
 */

import { commandById, ErrorCode } from '@aeron/codecs/internal';
import {
  AeronError,
  AtomicBuffer,
  assert,
  type MessageHandler,
  NS_PER_MS,
  toError,
  withFields,
} from '@aeron/core/internal';
import { ControlProtocolError, clientErrorText, errorResponse } from '../channels/control-protocol-error.ts';
import { COMMAND_DRAIN_LIMIT } from '../shared/agent-commands.ts';
import { logClientMessage } from '../status/driver-events.ts';
import {
  type CommandTarget,
  type Footprint,
  footprintOf,
  mustKeepOrder,
  outlivesClient,
  readCommandTarget,
  startsWithLookup,
} from './command-order.ts';
import { type CommandHandler, commandHandlers } from './command-table.ts';
import type { ConductorDependencies } from './conductor-dependencies.ts';
import { AWAITS_LOOKUP, abandon, type Steps } from './steps.ts';

const CORRELATION_ID_OFFSET = 8;
const CORRELATION_ID_END_OFFSET = 16;
/** The id used to respond to a message that is too short to contain a correlation id. */
const UNKNOWN_CORRELATION_ID = 0;

/**
 * How long a name lookup may block later commands. If it is faster, they run in ring buffer order, as in Java Aeron.
 */
const LOOKUP_DEFER_AFTER_NS = 100 * NS_PER_MS;
/** If a command waits longer than this for a name lookup, the wait is reported in the error log. */
const SLOW_LOOKUP_NS = 2000 * NS_PER_MS;
/**
 * The maximum number of deferred commands. At this limit, further commands stay in the ring buffer. Requests from
 * remote peers can use at most half of this limit: see `PENDING_LOOKUPS`.
 */
const MAX_DEFERRED_COUNT = 4096;
/**
 * A duty cycle normally runs one command, so as not to delay data. If duty cycles are at least this far apart, as under
 * CPU throttling, each cycle runs several commands. Otherwise a cluster member, which adds about a hundred counters,
 * would take many seconds to start.
 */
const SLOW_CYCLE_NS = 100 * NS_PER_MS;
const COMMANDS_PER_SLOW_CYCLE = 4;
/** A client cancels an add only until it reads the rejection, so only recent rejections matter. */
const MAX_REMEMBERED_REJECTIONS = 256;

interface Command extends CommandTarget {
  readonly startNs: number;
  /** The command's remaining steps. */
  readonly steps: Steps;
  isReported: boolean;
}

interface DeferredCommand extends Command {
  readonly footprint: Footprint;
  /** The earlier commands that must finish before this one. The list is emptied once this command may continue. */
  predecessors: readonly DeferredCommand[];
}

export class CommandRunner {
  readonly #dependencies: ConductorDependencies;
  readonly #handlers: ReturnType<typeof commandHandlers>;
  /** The command in progress. No other command changes anything until this command is done. */
  #currentCommand: Command | undefined;
  /** The commands that wait for a name lookup, or for an earlier deferred command. Oldest first. */
  readonly #deferredCommands = new Set<DeferredCommand>();
  /** The correlation ids of the latest commands that were rejected temporarily. Oldest first. */
  readonly #temporarilyRejectedIds = new Set<number | undefined>();
  /** When the last duty cycle ended; undefined if that cycle neither started nor completed a command. */
  #lastWorkNs: number | undefined;

  constructor(dependencies: ConductorDependencies, handlers = commandHandlers()) {
    this.#dependencies = dependencies;
    this.#handlers = handlers;
  }

  /** Whether a command is in progress. */
  get isBusy(): boolean {
    return this.#currentCommand !== undefined;
  }

  /** Whether any command is deferred because of a slow name lookup. */
  get hasDeferredCommands(): boolean {
    return this.#deferredCommands.size > 0;
  }

  /** Runs client commands, and returns how many started or completed. */
  doWork(): number {
    const { clock } = this.#dependencies;
    const isSlow = this.#lastWorkNs !== undefined && clock.nanoTime() - this.#lastWorkNs >= SLOW_CYCLE_NS;
    let workCount = this.#runNext();
    for (let count = 1; isSlow && count < COMMANDS_PER_SLOW_CYCLE && !this.isBusy; count++) {
      workCount += this.#runNext();
    }
    this.#lastWorkNs = workCount > 0 ? clock.nanoTime() : undefined;
    return workCount;
  }

  #runNext(): number {
    let workCount = 0;
    if (this.#currentCommand === undefined && !this.#dependencies.isApplyingBackPressure) {
      workCount = this.hasDeferredCommands ? this.#resumeDeferred() : 0;
      if (this.#currentCommand === undefined && this.#deferredCommands.size < MAX_DEFERRED_COUNT) {
        workCount += this.#dependencies.resources.toDriver.read(this.#onMessage, COMMAND_DRAIN_LIMIT);
      }
    }
    return this.#currentCommand === undefined ? workCount : workCount + this.#stepCurrent(this.#currentCommand);
  }

  /** Abandons all commands. */
  close(): void {
    for (const { steps } of [this.#currentCommand ?? [], ...this.#deferredCommands].flat()) {
      abandon(steps, this.#dependencies.onError);
    }
    this.#deferredCommands.clear();
    this.#currentCommand = undefined;
  }

  readonly #onMessage: MessageHandler = (typeId, buffer, offset, length) => {
    const correlationId = correlationIdOf(buffer, offset, length);
    logClientMessage(this.#dependencies.events, typeId, buffer, offset, length);
    let target: CommandTarget | undefined;
    try {
      target = this.#validate(typeId, correlationId, buffer, offset, length);
      this.#start(target, buffer, offset, length);
    } catch (error) {
      this.#reject(correlationId, target, error);
    }
  };

  #validate(
    typeId: number,
    correlationId: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): CommandTarget {
    const commandInfo = commandById(typeId);
    if (commandInfo === undefined) {
      throw new ControlProtocolError(ErrorCode.UNKNOWN_COMMAND_TYPE_ID, withFields`command typeId=${typeId}`);
    }
    const { flyweight } = this.#handlers[commandInfo.name];
    const problem = flyweight.wrap(buffer, offset).validate(length);
    if (problem !== undefined) {
      throw new ControlProtocolError(ErrorCode.MALFORMED_COMMAND, withFields`command=${typeId} ${problem}`);
    }
    return readCommandTarget(commandInfo.name, correlationId, flyweight);
  }

  #start(target: CommandTarget, buffer: AtomicBuffer, offset: number, length: number): void {
    const handler = this.#handlers[target.name];
    if (target.name === 'CLIENT_CLOSE') {
      this.#abandonCommandsOf(target.clientId);
    }
    const baseCommand = { ...target, startNs: this.#dependencies.clock.nanoTime(), isReported: false };
    const order = this.hasDeferredCommands ? this.#orderingConstraintsOf(target) : undefined;
    if (order === undefined || order.predecessors.length === 0) {
      const steps = handler.run(this.#dependencies, length);
      this.#currentCommand = steps && { ...baseCommand, steps };
      return;
    }
    const steps = this.#runLater(handler, copyCommand(buffer, offset, length), length);
    // Start the deferred command's name lookup now, so that the lookups of all deferred commands run concurrently.
    if (startsWithLookup(target)) {
      assert(steps.next().value === AWAITS_LOOKUP, 'a command must resolve its host names before it changes anything');
    }
    this.#deferredCommands.add({ ...baseCommand, ...order, steps });
  }

  #orderingConstraintsOf(target: CommandTarget): Pick<DeferredCommand, 'footprint' | 'predecessors'> {
    const earlier = [...this.#deferredCommands];
    const footprints = earlier.map((command) => command.footprint);
    const footprint = footprintOf(target, footprints, this.#dependencies);
    return { footprint, predecessors: earlier.filter((command) => mustKeepOrder(footprint, command.footprint)) };
  }

  /**
   * Drops the deferred commands of a client that is closing, except those whose effect outlives the client. The close
   * would undo those commands anyway, so there is no need to wait for their name lookups.
   */
  #abandonCommandsOf(clientId: number | undefined): void {
    for (const command of this.#deferredCommands) {
      if (command.clientId === clientId && !outlivesClient(command, this.#dependencies)) {
        this.#deferredCommands.delete(command);
        abandon(command.steps, this.#dependencies.onError);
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
    // If commands are already deferred, DNS is slow, so defer this one immediately.
    const isSlow =
      state === AWAITS_LOOKUP && (this.hasDeferredCommands || this.#ageNs(command) > LOOKUP_DEFER_AFTER_NS);
    if (isSlow) {
      this.#deferredCommands.add({ ...command, ...this.#orderingConstraintsOf(command) });
    }
    if (isSlow || state === 'done') {
      this.#currentCommand = undefined;
    }
    return state === 'done' ? 1 : 0;
  }

  /** Resumes deferred commands until one becomes the current command. Returns how many completed. */
  #resumeDeferred(): number {
    let doneCount = 0;
    for (const command of this.#deferredCommands) {
      if (this.#isBlocked(command)) {
        continue;
      }
      command.predecessors = [];
      const state = this.#step(command);
      if (state === AWAITS_LOOKUP) {
        continue;
      }
      this.#deferredCommands.delete(command);
      if (state === 'running') {
        this.#currentCommand = command;
        break;
      }
      doneCount++;
    }
    return doneCount;
  }

  /**
   * Whether a deferred command must still wait for its predecessors. A command with predecessors also waits while any
   * receive endpoint is closing. A predecessor may have removed that endpoint, and a new use of its channel is rejected
   * until the receiver has closed the sockets.
   */
  #isBlocked({ predecessors }: DeferredCommand): boolean {
    return (
      predecessors.length > 0 &&
      (predecessors.findLast((earlier) => this.#deferredCommands.has(earlier)) !== undefined ||
        this.#dependencies.receiveEndpoints.isAnyClosing)
    );
  }

  #step(command: Command): 'done' | 'running' | typeof AWAITS_LOOKUP {
    try {
      const { done, value } = command.steps.next();
      if (value === AWAITS_LOOKUP) {
        this.#reportIfSlow(command);
      }
      return done === true ? 'done' : (value ?? 'running');
    } catch (error) {
      this.#reject(command.correlationId, command, error);
      return 'done';
    }
  }

  #reportIfSlow(command: Command): void {
    if (!command.isReported && this.#ageNs(command) > SLOW_LOOKUP_NS) {
      command.isReported = true;
      const problem =
        'slow DNS lookup: a command is still waiting for its host name to resolve, and other commands continue meanwhile';
      this.#dependencies.onError(
        new AeronError('NAME_SERVER_SLOW', withFields`${problem}: channel=${command.channel}`),
      );
    }
  }

  #ageNs({ startNs }: Command): number {
    return this.#dependencies.clock.nanoTime() - startNs;
  }

  #reject(correlationId: number, target: CommandTarget | undefined, error: unknown): void {
    const response = errorResponse(error);
    const { errorCode } = response;
    const rejectedIds = this.#temporarilyRejectedIds;
    const isRemoval = target?.name === 'REMOVE_PUBLICATION' || target?.name === 'REMOVE_SUBSCRIPTION';
    // The client is expected to retry after a temporary rejection, so such a rejection is not logged. Neither is the
    // removal with which a client cancels that command before it has read the rejection.
    if (errorCode === ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
      if (rejectedIds.add(correlationId).size > MAX_REMEMBERED_REJECTIONS) {
        rejectedIds.delete(rejectedIds.values().next().value);
      }
    } else if (!(isRemoval && rejectedIds.delete(target.resourceId))) {
      this.#dependencies.onError(toError(error));
    }
    this.#dependencies.clientProxy.onError(correlationId, errorCode, clientErrorText(response));
  }
}

/** Copies a message out of the ring buffer, which will reuse the message's bytes. */
function copyCommand(buffer: AtomicBuffer, offset: number, length: number): AtomicBuffer {
  const copy = AtomicBuffer.allocate(Math.ceil(length / 8) * 8);
  copy.putBytes(0, buffer, offset, length);
  return copy;
}

/** Reads the correlation id of a message that may be malformed, so that an error can be sent to its client. */
function correlationIdOf(buffer: AtomicBuffer, offset: number, length: number): number {
  return length >= CORRELATION_ID_END_OFFSET
    ? buffer.getRoundedInt64Unaligned(offset + CORRELATION_ID_OFFSET)
    : UNKNOWN_CORRELATION_ID;
}
