// SPDX-License-Identifier: Apache-2.0
/**
 * The handlers that an application passes to a poll. Buffer and header are valid during the call only. If a handler
 * throws, the error goes to the subscriber error handler, the fragment counts as read, and the poll ends. A poll
 * rejects an async function with INVALID_ARGUMENT. Use `for await` to wait between messages.
 */
import type { AtomicBuffer } from '@aeron/core';
import type { Header } from './header.ts';

/**
 * Receives one fragment: `length` bytes at `offset` of `buffer`, without the frame header.
 *
 * @source aeron-client/FragmentHandler
 */
export type FragmentHandler = (buffer: AtomicBuffer, offset: number, length: number, header: Header) => void;

/**
 * Receives one fragment and controls the poll. A result that is not a {@link ControlledAction}, such as undefined,
 * means CONTINUE.
 *
 * @source aeron-client/ControlledFragmentHandler
 */
export type ControlledFragmentHandler = (
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  header: Header,
) => ControlledAction;

/**
 * Receives a block of whole frames with their headers. A block can also be a single padding frame: check the type of
 * the first frame.
 *
 * @source aeron-client/BlockHandler
 */
export type BlockHandler = (
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  sessionId: number,
  termId: number,
) => void;

/**
 * Receives a block of whole frames and its location in the log file, so that it can be copied from file to file.
 *
 * @source aeron-client/RawBlockHandler
 */
export type RawBlockHandler = (
  filePath: string,
  fileOffset: number,
  termBuffer: AtomicBuffer,
  termOffset: number,
  length: number,
  sessionId: number,
  termId: number,
) => void;

/**
 * The actions that a controlled handler can return for a fragment.
 *
 * @source aeron-client/ControlledFragmentHandler.Action
 */
export const ControlledAction = {
  /** Stop the poll and do not count this fragment as read. The next poll delivers it again. */
  ABORT: 1,
  /** Stop the poll after this fragment. */
  BREAK: 2,
  /** Mark this fragment as read immediately, so that flow control can advance, and continue the poll. */
  COMMIT: 3,
  /** Continue the poll. The subscriber position is updated when the poll ends. */
  CONTINUE: 4,
} as const;

/** One of the values of {@link ControlledAction}. */
export type ControlledAction = (typeof ControlledAction)[keyof typeof ControlledAction];
