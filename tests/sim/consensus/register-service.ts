// SPDX-License-Identifier: Apache-2.0
/** The simulated service: one register that clients write and read. */
import type { LogEntry } from './log-entry.ts';

export interface RegisterState {
  readonly value: number;
  readonly operationCount: number;
}

/** @returns the next state, and what the client gets: the value before a write, or the value that is read. */
export function applyToRegister(state: RegisterState, { content }: LogEntry): { state: RegisterState; result: number } {
  const result = state.value;
  if (content.type !== 'operation') {
    return { state, result };
  }
  const value = content.operation.value ?? state.value;
  return { state: { value, operationCount: state.operationCount + 1 }, result };
}

export const EMPTY_REGISTER: RegisterState = { value: 0, operationCount: 0 };
