// SPDX-License-Identifier: Apache-2.0
/**
 * Checks of arguments that an application passes. Programs in JavaScript have no compiler that would find these
 * mistakes.
 */
import { AeronError, MAX_COUNTER_KEY_LENGTH, MAX_COUNTER_LABEL_LENGTH, millisecondsOf } from '@aeron/core';
import type { WaitOptions } from './resource-conductor.ts';

/** @throws AeronError INVALID_ARGUMENT. */
export function checkChannel(channel: unknown): asserts channel is string {
  if (typeof channel !== 'string') {
    throw invalid(`channel must be a string: channel=${String(channel)}`);
  }
}

/** @throws AeronError INVALID_ARGUMENT. */
export function checkInt32(value: number, name: string): void {
  if ((value | 0) !== value) {
    throw invalid(`${name} must be a signed 32-bit integer: ${name}=${String(value)}`);
  }
}

/** @throws AeronError INVALID_ARGUMENT. */
export function checkStream(channel: string, streamId: number): void {
  checkChannel(channel);
  checkInt32(streamId, 'streamId');
}

/** @throws AeronError INVALID_ARGUMENT. */
export function checkCounter(typeId: number, key: Uint8Array, label: string): void {
  checkInt32(typeId, 'typeId');
  if (key.length > MAX_COUNTER_KEY_LENGTH) {
    throw invalid(`key of a counter is too long: keyLength=${key.length} max=${MAX_COUNTER_KEY_LENGTH}`);
  }
  if (label.length > MAX_COUNTER_LABEL_LENGTH) {
    throw invalid(`label of a counter is too long: labelLength=${label.length} max=${MAX_COUNTER_LABEL_LENGTH}`);
  }
}

/**
 * Reads and checks the option `timeoutMs`.
 * @returns the timeout in ms, if there is one.
 * @throws AeronError INVALID_ARGUMENT if it is negative or NaN. A timeout of NaN would wait for ever.
 */
export function timeoutOf(options: WaitOptions): number | undefined {
  const timeoutMs = millisecondsOf('timeoutMs', options.timeoutMs);
  if (timeoutMs !== undefined && !(timeoutMs >= 0)) {
    throw invalid(`timeoutMs must be 0 or more: timeoutMs=${String(timeoutMs)}`);
  }
  return timeoutMs;
}

/**
 * Converts a 64-bit value. Numbers are accepted up to 2^53, where they are exact.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function int64Of(value: number | bigint, name: string): bigint {
  const isExact = typeof value === 'bigint' ? BigInt.asIntN(64, value) === value : Number.isSafeInteger(value);
  if (!isExact) {
    const advice = typeof value === 'number' ? ': beyond 2^53 use a bigint' : '';
    throw invalid(`${name} must be a signed 64-bit integer: ${name}=${String(value)}${advice}`);
  }
  return BigInt(value);
}

/**
 * Converts an id that the client or the driver has assigned. Such ids fit into a number.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function idOf(value: number | bigint, name: string): number {
  const id = typeof value === 'bigint' ? Number(value) : value;
  if (!Number.isSafeInteger(id)) {
    throw invalid(`${name} must be an id of this client or its driver: ${name}=${String(value)}`);
  }
  return id;
}

function invalid(message: string): AeronError {
  return new AeronError('INVALID_ARGUMENT', message);
}
