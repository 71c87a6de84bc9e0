// SPDX-License-Identifier: Apache-2.0
/** Checks what `onTakeSnapshot` returns. A snapshot that lacks the state would lose it at the next start. */
import type { MessageBytes, MessageParts } from '@aeron/client';
import { AeronError, AtomicBuffer } from '@aeron/core/internal';
import type { BackgroundSnapshot, SnapshotContents } from '../clustered-service.ts';

export type SnapshotSequence = Iterable<MessageBytes | MessageParts> | AsyncIterable<MessageBytes | MessageParts>;

export function isBackgroundSnapshot(snapshot: unknown): snapshot is BackgroundSnapshot {
  return typeof snapshot === 'object' && snapshot !== null && 'inBackground' in snapshot;
}

/** @throws AeronError INVALID_ARGUMENT, which does not show the state. */
export function sequenceOf(contents: SnapshotContents | undefined): SnapshotSequence {
  if (typeof contents === 'string' || ArrayBuffer.isView(contents) || contents instanceof AtomicBuffer) {
    return [contents as MessageBytes];
  }
  // The entries of a Map would pass for messages in two parts, which nobody could split again.
  if (!(contents instanceof Map) && (Symbol.iterator in Object(contents) || Symbol.asyncIterator in Object(contents))) {
    return contents as SnapshotSequence;
  }
  throw new AeronError(
    'INVALID_ARGUMENT',
    'onTakeSnapshot must return a string or bytes, or an array, generator or async generator of those: ' +
      `returned=${Object.prototype.toString.call(contents)}`,
  );
}
