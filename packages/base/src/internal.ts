// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export * from './values/aeron-error.ts';
export * from './values/arguments.ts';
export * from './values/batch-framing.ts';
export * from './values/bytes.ts';
export * from './values/callback-results.ts';
export * from './values/info-codes.ts';
export * from './values/log-record.ts';
export * from './values/loopback.ts';
export * from './values/message-text.ts';
export * from './values/names.ts';
export * from './values/nearest-name.ts';
export * from './values/node-module.ts';
export * from './values/printable.ts';
export * from './values/quantities.ts';
export * from './values/replicated-hashes.ts';
export * from './values/second-copy.ts';
export * from './values/warning-codes.ts';
export * from './values/widen-texts.ts';
export * from './waiting/async-context.ts';
export * from './waiting/deadline-timer.ts';
export * from './waiting/on-abort.ts';
export * from './waiting/pending-calls.ts';
export * from './waiting/pending-requests.ts';
export * from './waiting/real-time.ts';
export * from './waiting/time.ts';
export * from './waiting/turns.ts';
