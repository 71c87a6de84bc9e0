// SPDX-License-Identifier: Apache-2.0
/** The entry point for sister packages whose code also runs in browsers. Nothing behind it needs Node. */

export { AeronError, assert, ConfigurationError, fail, isAeronError } from './base/aeron-error.ts';
export {
  bytesOf,
  DURATION_FORMS,
  type Duration,
  millisecondsOf,
  parseDurationMs,
  parseSize,
  SIZE_FORMS,
  type Size,
} from './base/quantities.ts';
export { fnv1a, hashOfKey, mix, mixText } from './base/replicated-hashes.ts';
export { AtomicBuffer } from './buffer/atomic-buffer.ts';
