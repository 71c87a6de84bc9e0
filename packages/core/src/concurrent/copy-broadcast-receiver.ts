// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a broadcast buffer safely: copies each message and delivers the copy only if the message was not overwritten in
 * the meantime. The buffer passed to the handler is reused by the next call.
 *
 * @source agrona/CopyBroadcastReceiver
 */

import { AeronError, withFields } from '@aeron/base/internal';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import type { BroadcastReceiver } from './broadcast-receiver.ts';
import type { MessageHandler } from './ring-buffer-descriptor.ts';

const INITIAL_SCRATCH_LENGTH = 4096;

export class CopyBroadcastReceiver {
  readonly receiver: BroadcastReceiver;
  private scratch: AtomicBuffer = AtomicBuffer.allocate(INITIAL_SCRATCH_LENGTH);

  constructor(receiver: BroadcastReceiver) {
    this.receiver = receiver;
  }

  /**
   * Delivers at most one message.
   *
   * @returns number of messages delivered.
   * @throws AeronError BROADCAST_LAPPED if messages were lost; BROADCAST_CORRUPT for an invalid record. The next call
   * continues after the lost or invalid records.
   */
  receive(handler: MessageHandler): number {
    const receiver = this.receiver;
    const lappedCount = receiver.lappedCount;
    if (!receiver.receiveNext()) {
      return 0;
    }
    if (receiver.lappedCount !== lappedCount) {
      throwLapped(receiver.lappedCount);
    }
    const { typeId, length } = receiver;
    if (length > this.scratch.capacity) {
      this.scratch = AtomicBuffer.allocate(receiver.capacity);
    }
    const scratch = this.scratch;
    scratch.putBytes(0, receiver.buffer, receiver.offset, length);
    if (!receiver.validate()) {
      receiver.lappedCount++;
      throwLapped(receiver.lappedCount);
    }
    handler(typeId, scratch, 0, length);
    return 1;
  }
}

function throwLapped(lappedCount: number): never {
  throw new AeronError(
    'BROADCAST_LAPPED',
    withFields`unable to keep up with broadcast, so messages were overwritten before they were read: lappedCount=${lappedCount}`,
  );
}
