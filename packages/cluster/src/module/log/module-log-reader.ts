// SPDX-License-Identifier: Apache-2.0
/**
 * Applies the log to the state of a module that does not lead, or that replays its own log.
 *
 * @source aeron-cluster/LogAdapter
 */
import {
  ControlledAction,
  type ControlledFragmentHandler,
  type FragmentHandler,
  type Image,
  ImageControlledFragmentAssembler,
} from '@aeron/client';
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import { DATA_HEADER_END_FLAG } from '@aeron/codecs/internal';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { isForeignMessage } from '../extension/foreign-message.ts';

/** Called for each entry, with the position at which it ends. The reader stops after a handler that returns BREAK. */
export type LogEntryHandlers = SbeHandlers<typeof CLUSTER_SCHEMA.messages, number, ControlledAction | undefined>;

export class ModuleLogReader {
  /** What is read. Its position tells how far the log was applied. */
  image: Image | undefined;
  readonly #fragmentLimit: number;
  readonly #onFragment: ControlledFragmentHandler;

  /**
   * @param onRest gets the end of an entry whose first fragments were not read, because this member was the leader that appended them.
   * @param toExtension gets each fragment, too. Entries of other schemas are left to it.
   */
  constructor(
    handlers: LogEntryHandlers,
    onRest: (logPosition: number) => void,
    fragmentLimit: number,
    toExtension?: FragmentHandler,
  ) {
    const router = new SbeRouter(CLUSTER_SCHEMA, handlers);
    let isWhole = false;
    // One for all images: the commit position, where the next image begins, may lie between the fragments of an entry.
    const { onFragment } = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
      isWhole = true;
      return toExtension !== undefined && isForeignMessage(buffer, offset, length)
        ? ControlledAction.CONTINUE
        : (router.route(buffer, offset, length, header.position) ?? ControlledAction.CONTINUE);
    });
    this.#fragmentLimit = fragmentLimit;
    this.#onFragment = (buffer, offset, length, header) => {
      isWhole = false;
      const action = onFragment(buffer, offset, length, header);
      if (!isWhole && (header.flags & DATA_HEADER_END_FLAG) !== 0) {
        onRest(header.position);
      }
      toExtension?.(buffer, offset, length, header);
      return action;
    };
  }

  /** Reads no entry that begins at `limitPosition` or later. @returns how many fragments were read. */
  poll(limitPosition: number): number {
    return this.image === undefined || this.image.position >= limitPosition
      ? 0
      : this.image.boundedControlledPoll(this.#onFragment, limitPosition, this.#fragmentLimit);
  }
}
