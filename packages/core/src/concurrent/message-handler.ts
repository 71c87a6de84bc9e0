// SPDX-License-Identifier: Apache-2.0
/** The callback of ring buffers and broadcast buffers. */
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';

/**
 * Handles one message.
 *
 * @param offset of the message body in `buffer`, valid during the call only.
 * @param length of the message body in bytes.
 * @source agrona/MessageHandler
 */
export type MessageHandler = (typeId: number, buffer: AtomicBuffer, offset: number, length: number) => void;
