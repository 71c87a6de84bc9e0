// SPDX-License-Identifier: Apache-2.0
/**
 * Sends commands to the driver and tracks the pending ones by correlation id. There are two ways to send a command:
 *
 * - `request` returns a promise that settles with the response, the timeout or the abort signal.
 * - `send` returns the correlation id immediately, and the application polls for the result later.
 *
 * The conductor's duty cycle checks the deadlines, so there are no timers.
 */

import {
  COMMANDS,
  ErrorCode,
  type EventName,
  misspeltParameterProblem,
  NULL_VALUE,
  rejectMisspeltParameter,
} from '@aeron/codecs/internal';
import { checkOptions, delay, NS_PER_MS, onAbort, WAIT_OPTIONS, withFields } from '@aeron/core/internal';
import type { ConcurrentPublication } from '../publication/concurrent-publication.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { timeoutOptionMs } from '../waiting/arguments.ts';
import { DriverTimeoutError, RegistrationError } from '../waiting/client-errors.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import type { Callbacks } from './callbacks.ts';
import type { ClientConfig } from './client-options.ts';
import type { Counter } from './counter.ts';
import type { ClientCommandName, CommandFields, DriverProxy } from './driver-proxy.ts';

/** Retry delay after a temporary rejection. */
const RETRY_DELAY_MS = 20;

/** The result types of the add and lookup commands. The result of any other command is its correlation id. */
interface CommandResults {
  ADD_PUBLICATION: ConcurrentPublication;
  ADD_EXCLUSIVE_PUBLICATION: ExclusivePublication;
  ADD_SUBSCRIPTION: Subscription;
  ADD_COUNTER: Counter;
  ADD_STATIC_COUNTER: Counter;
  GET_NEXT_AVAILABLE_SESSION_ID: number;
}

type CommandResult<Name extends ClientCommandName> = Name extends keyof CommandResults ? CommandResults[Name] : number;

/** A command that is awaiting the driver's response. */
export interface PendingCommand {
  readonly correlationId: number;
  readonly name: ClientCommandName;
  /** Channel in the command; empty for commands without one. */
  readonly channel: string;
  /** Settles the promise that `request` returned. Undefined if the command was sent with `send`. */
  readonly waiter: CommandWaiter | undefined;
  /** Whether the command cancels an add that the driver has not confirmed. If so, a rejection is not an error. */
  readonly isCancellation: boolean;
}

interface CommandWaiter {
  readonly deadlineNs: number;
  /**
   * Extends the deadline while the driver is busy with earlier commands: the command expires no sooner than this long
   * after the latest response. 0 if the caller set an explicit timeout.
   */
  readonly timeoutNs: number;
  resolve(result: unknown): void;
  reject(reason: unknown): void;
  /** Removes the listener from the abort signal. */
  dispose(): void;
}

interface CommandDependencies {
  readonly config: ClientConfig;
  readonly proxy: DriverProxy;
  readonly callbacks: Callbacks;
  readonly registrations: { withdraw(command: PendingCommand): void };
}

export class DriverCommands {
  readonly #conductor: CommandDependencies;
  readonly #wake: () => void;
  readonly #pending = new Map<number, PendingCommand>();
  #waiterCount = 0;
  /** No pending request expires before this time. */
  #nextDeadlineNs = Number.POSITIVE_INFINITY;
  #lastCompletedCorrelationId = Number.POSITIVE_INFINITY;
  #lastResponseNs = 0;

  constructor(conductor: CommandDependencies, wake: () => void) {
    this.#conductor = conductor;
    this.#wake = wake;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Whether any `request` call is still waiting for the driver's response. */
  get isAwaited(): boolean {
    return this.#waiterCount > 0;
  }

  /** The earliest time at which a request may expire. `rejectExpired` must be called at that time. */
  get nextDeadlineNs(): number {
    return this.#waiterCount === 0 ? Number.POSITIVE_INFINITY : this.#nextDeadlineNs;
  }

  find(correlationId: number): PendingCommand | undefined {
    return this.#pending.get(correlationId);
  }

  /**
   * Sends a command without waiting for the response. Allowed in every state of the client.
   *
   * @returns the correlation id; -1 when the client is already closed.
   * @throws AeronError INSUFFICIENT_CAPACITY when the driver's command buffer is full.
   */
  send<Name extends ClientCommandName>(name: Name, fields: CommandFields<Name>, isCancellation = false): number {
    if (this.#conductor.callbacks.guard.state === 'closed') {
      return NULL_VALUE; // an application handler closed the client during this call
    }
    const correlationId = this.#conductor.proxy.send(name, fields);
    // Servers add their peers' channels in this way, and Java Aeron accepts any parameter from a peer.
    const problem = misspeltParameterProblem(channelOf(fields));
    if (problem !== undefined) {
      this.#conductor.callbacks.warn(problem);
    }
    this.#pending.set(correlationId, {
      correlationId,
      name,
      channel: channelOf(fields),
      waiter: undefined,
      isCancellation,
    });
    this.#wake();
    return correlationId;
  }

  /**
   * Sends a command and waits for the response. If the driver rejects it because a resource is temporarily unavailable,
   * the command is retried until the timeout. The default timeout restarts each time the driver responds to an earlier
   * command.
   *
   * @param onSent called with the correlation id of each attempt, before the driver can respond.
   * @returns the result. Rejects with AeronError CLOSED, REENTRANT_CALL or INSUFFICIENT_CAPACITY, RegistrationError
   *   when the driver rejects the command, DriverTimeoutError, the signal's reason, or the error that closed the
   *   client.
   */
  async request<Name extends ClientCommandName>(
    name: Name,
    fields: CommandFields<Name>,
    options: WaitOptions = {},
    onSent?: (correlationId: number) => void,
  ): Promise<CommandResult<Name>> {
    checkOptions('options', options, WAIT_OPTIONS);
    rejectMisspeltParameter(channelOf(fields));
    const { signal } = options;
    const { clock, scheduler } = this.#conductor.config.platform;
    const timeoutMs = timeoutOptionMs(options) ?? this.#conductor.config.settings.driverTimeoutMs;
    const deadlineNs = clock.nanoTime() + timeoutMs * NS_PER_MS;
    const timeoutNs = options.timeoutMs === undefined ? timeoutMs * NS_PER_MS : 0;
    for (;;) {
      signal?.throwIfAborted();
      this.#conductor.callbacks.guard.ensureUsable();
      try {
        const correlationId = this.#conductor.proxy.send(name, fields);
        onSent?.(correlationId);
        const command = { correlationId, name, channel: channelOf(fields) };
        const response = this.#awaitResponse(command, { deadlineNs, timeoutNs }, signal);
        this.#wake();
        return (await response) as CommandResult<Name>;
      } catch (error) {
        if (!isTemporaryRejection(error) || clock.nanoTime() + RETRY_DELAY_MS * NS_PER_MS >= deadlineNs) {
          throw error;
        }
      }
      await delay(scheduler, RETRY_DELAY_MS, signal);
    }
  }

  /**
   * Removes and returns a pending command. If `event` is given, it must be the reply that the command expects, or
   * nothing is removed. The caller must settle the command's waiter.
   */
  take(correlationId: number, event?: EventName): PendingCommand | undefined {
    const command = this.#pending.get(correlationId);
    if (command === undefined || (event !== undefined && expectedReplyEvent(command) !== event)) {
      return undefined;
    }
    this.#pending.delete(correlationId);
    if (event !== undefined) {
      this.#lastCompletedCorrelationId = correlationId;
      this.#lastResponseNs = this.#conductor.config.platform.clock.nanoTime();
    }
    if (command.waiter !== undefined) {
      this.#waiterCount--;
      command.waiter.dispose();
    }
    return command;
  }

  /** Rejects the requests whose deadline has passed, and returns their number. */
  rejectExpired(nowNs: number): number {
    if (nowNs <= this.nextDeadlineNs) {
      return 0;
    }
    let count = 0;
    this.#nextDeadlineNs = Number.POSITIVE_INFINITY;
    for (const command of [...this.#pending.values()]) {
      const deadlineNs = this.#deadlineOf(command);
      if (nowNs > deadlineNs) {
        this.#abandon(command.correlationId, noResponseError(command));
        count++;
      } else {
        this.#nextDeadlineNs = Math.min(this.#nextDeadlineNs, deadlineNs);
      }
    }
    return count;
  }

  /** Rejects every request and discards all pending commands. */
  rejectAll(reason: Error): void {
    for (const correlationId of [...this.#pending.keys()]) {
      this.take(correlationId)?.waiter?.reject(reason);
    }
  }

  #deadlineOf({ correlationId, waiter }: PendingCommand): number {
    if (waiter === undefined) {
      return Number.POSITIVE_INFINITY;
    }
    const isQueuedAtDriver = waiter.timeoutNs > 0 && this.#lastCompletedCorrelationId < correlationId;
    return Math.max(waiter.deadlineNs, isQueuedAtDriver ? this.#lastResponseNs + waiter.timeoutNs : 0);
  }

  #awaitResponse(
    command: Pick<PendingCommand, 'correlationId' | 'name' | 'channel'>,
    timing: Pick<CommandWaiter, 'deadlineNs' | 'timeoutNs'>,
    signal: AbortSignal | undefined,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const dispose = onAbort(signal, () => this.#abandon(command.correlationId, signal?.reason));
      const waiter = { ...timing, resolve, reject, dispose };
      this.#pending.set(command.correlationId, { ...command, waiter, isCancellation: false });
      this.#nextDeadlineNs = Math.min(this.nextDeadlineNs, timing.deadlineNs);
      this.#waiterCount++;
    });
  }

  #abandon(correlationId: number, reason: unknown): void {
    const command = this.take(correlationId);
    if (command?.waiter !== undefined) {
      this.#conductor.registrations.withdraw(command);
      command.waiter.reject(reason);
    }
  }
}

/** Whether the result of a command is a resource, which the application can ask for by correlation id. */
export function addsResource(command: PendingCommand): boolean {
  return expectedReplyEvent(command) !== 'ON_OPERATION_SUCCESS';
}

function expectedReplyEvent({ name }: PendingCommand): EventName | 'none' | undefined {
  return COMMANDS.find((row) => row.name === name)?.reply;
}

function channelOf(fields: object): string {
  return 'channel' in fields ? String(fields.channel) : '';
}

export function isTemporaryRejection(error: unknown): boolean {
  return error instanceof RegistrationError && error.errorCodeValue === ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE;
}

function noResponseError({ name, correlationId, channel }: PendingCommand): Error {
  const details = withFields`command=${name} correlationId=${correlationId}${channel === '' ? '' : withFields` channel=${channel}`}`;
  return new DriverTimeoutError(withFields`no response from MediaDriver within the timeout: ${details}`, {
    category: 'ERROR',
  });
}
