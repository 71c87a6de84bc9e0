// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point for those packages of this project whose code also runs in browsers. None of its exports needs Node.
 */

export { AeronError } from '@aeron/base';
export { withFields } from '@aeron/base/internal';
export { AtomicBuffer } from './buffer/atomic-buffer.ts';
