// SPDX-License-Identifier: Apache-2.0
/** How the replicated part of a typed service reports to the part that only one member runs, such as its metrics. */

import type { HandlerCall, HandlerKind, Outcome } from '@aeron/service-protocol/internal';
import type { Execution } from '../machine/budgets.ts';

/** A command, a query or a timer, as it was received. */
export interface Call {
  readonly kind: HandlerKind;
  readonly name: string;
  readonly caller: string;
  readonly input: unknown;
  readonly idempotencyKey: string | null;
  readonly traceparent: string | undefined;
}

export interface BuiltInCall extends Pick<Call, 'name' | 'caller' | 'input'> {
  /** The time of the cluster. */
  readonly nowMs: number;
}

export interface RequestListener {
  /** Wraps each call. It must call `execute` once and return its result. Duplicate commands bypass it. */
  run(call: Call, execute: () => Execution): Execution;
  /** Wraps each query about topics, as `run` wraps a call. The outcome is undefined while the query waits. */
  runTopicQuery(name: string, respond: () => Outcome | undefined): Outcome | undefined;
  /** A version or feature level was activated, a migration failed, or an operator held or released the level. */
  onSwitch(isUpgrade: boolean): void;
  /**
   * An operator has accepted the loss of messages. Backups and repairs keep requesting the lost messages until the next
   * snapshot, so a snapshot is due.
   */
  onLoss?(): void;
  /** Wraps a built-in command, inside of `run`. */
  runBuiltIn?(call: BuiltInCall, execute: () => Execution): Execution;
  /** A command, a timer or a migration has run. */
  onChange(): void;
  /** An entry of the log has been applied, and its responses are about to be sent. */
  onEntryEnd(): void;
}

export function callOf(
  kind: HandlerKind,
  { name, input, traceparent }: Omit<HandlerCall, 'id'>,
  caller: string,
  idempotencyKey: string | null = null,
): Call {
  return { kind, name, caller, input, idempotencyKey, traceparent };
}
