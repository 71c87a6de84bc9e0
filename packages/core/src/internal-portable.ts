// SPDX-License-Identifier: Apache-2.0
/** The entry point for this project's packages that also run in browsers. None of its exports needs Node. */

export { AeronError } from '@aeron/base';
export { withFields } from '@aeron/base/internal-message-text';
export { AtomicBuffer } from './buffer/atomic-buffer.ts';
export { toExactNumber } from './buffer/exact-number.ts';
export { encodeUtf8, isAscii, writeLatin1 } from './buffer/text.ts';
