// SPDX-License-Identifier: Apache-2.0
/** The entry point for sister packages whose code also runs in browsers. Nothing behind it needs Node. */

export { AeronError } from '@aeron/base';
export { AtomicBuffer } from './buffer/atomic-buffer.ts';
