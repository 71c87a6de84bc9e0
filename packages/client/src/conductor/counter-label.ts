// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the labels of counters that belong to this client. Labels are ASCII: other characters become `?`. Text that
 * does not fit is truncated.
 *
 * @source aeron-client/AeronCounters
 */
import {
  type AtomicBuffer,
  COUNTER_LABEL_LENGTH_OFFSET,
  COUNTER_LABEL_OFFSET,
  CounterState,
  counterMetadataOffset,
  MAX_COUNTER_LABEL_LENGTH,
} from '@aeron/core';
import { checkArgument, Expect } from '@aeron/core/internal';

/** Replaces the label. */
export function setLabel(metadata: AtomicBuffer, counterId: number, label: string): void {
  checkArgument('label', label, Expect.text);
  const offset = counterMetadataOffset(counterId);
  const length = metadata.putAscii(offset + COUNTER_LABEL_OFFSET, label.slice(0, MAX_COUNTER_LABEL_LENGTH));
  metadata.putInt32Release(offset + COUNTER_LABEL_LENGTH_OFFSET, length);
}

/** Appends to a counter's label. Returns the number of characters added, or 0 if the counter is not allocated. */
export function appendToLabel(metadata: AtomicBuffer, counterId: number, suffix: string): number {
  checkArgument('suffix', suffix, Expect.text);
  const offset = counterMetadataOffset(counterId);
  if (metadata.getInt32Volatile(offset) !== CounterState.ALLOCATED) {
    return 0;
  }
  const length = metadata.getInt32Volatile(offset + COUNTER_LABEL_LENGTH_OFFSET);
  const currentLength = Math.min(Math.max(length, 0), MAX_COUNTER_LABEL_LENGTH);
  const appendedText = suffix.slice(0, MAX_COUNTER_LABEL_LENGTH - currentLength);
  metadata.putAscii(offset + COUNTER_LABEL_OFFSET + currentLength, appendedText);
  metadata.putInt32Release(offset + COUNTER_LABEL_LENGTH_OFFSET, currentLength + appendedText.length);
  return appendedText.length;
}
