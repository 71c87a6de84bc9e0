// SPDX-License-Identifier: Apache-2.0
/** The callbacks from the replicated part of a typed service to its member-local part, such as metrics. */

import type { HandlerCall, HandlerKind, Outcome, TraceContext } from '@aeron/service-protocol/internal';
import type { Execution } from '../machine/budgets.ts';

/** A command, a query or a timer, as it was received. */
export interface Call {
  readonly kind: HandlerKind;
  readonly name: string;
  readonly caller: string;
  readonly input: unknown;
  readonly idempotencyKey: string | null;
  readonly trace: TraceContext | undefined;
}

export interface BuiltInCall extends Pick<Call, 'name' | 'caller' | 'input'> {
  readonly nowMs: number;
}

export interface RequestListener {
  /** Wraps each call. It must call `execute` once and return its result. Duplicate commands bypass it. */
  run(call: Call, execute: () => Execution): Execution;
  /** Wraps each topic query, as `run` wraps a call. The outcome is undefined while a long poll is pending. */
  runTopicQuery(name: string, respond: () => Outcome | undefined): Outcome | undefined;
  /** Called when a version or feature level is activated, a migration fails, or a feature level hold changes. */
  onSwitch(isUpgrade: boolean): void;
  /** Called when an operator accepts a loss of messages. A snapshot must follow, so repairs stop requesting them. */
  onLossAccepted?(): void;
  /** Wraps a built-in command, inside of `run`. */
  runBuiltIn?(call: BuiltInCall, execute: () => Execution): Execution;
  /** Called after a command, a timer or a migration has run. */
  onChange(): void;
  /** Called after a log entry has been applied, just before its responses are sent. */
  onEntryEnd(): void;
}

export function callOf(
  kind: HandlerKind,
  { name, input, trace }: Omit<HandlerCall, 'id'>,
  caller: string,
  idempotencyKey: string | null = null,
): Call {
  return { kind, name, caller, input, idempotencyKey, trace };
}
