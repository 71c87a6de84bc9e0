// SPDX-License-Identifier: Apache-2.0
/**
 * Applies the log to the state of a module that does not lead, or that replays its own log.
 *
 * @source aeron-cluster/LogAdapter
 */
import { ControlledAction, type Image, ImageControlledFragmentAssembler } from '@aeron/client';
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';

/** Called for each entry, with the position at which it ends. The reader stops after a handler that returns BREAK. */
export type LogEntryHandlers = SbeHandlers<typeof CLUSTER_SCHEMA.messages, number, ControlledAction | undefined>;

export class LogReader {
  /** What is read. Its position tells how far the log was applied. */
  image: Image | undefined;
  readonly #fragmentLimit: number;
  /** One for all images: the commit position, where the next image begins, may lie between the fragments of an entry. */
  readonly #assembler: ImageControlledFragmentAssembler;

  constructor(handlers: LogEntryHandlers, fragmentLimit: number) {
    const router = new SbeRouter(CLUSTER_SCHEMA, handlers);
    this.#fragmentLimit = fragmentLimit;
    this.#assembler = new ImageControlledFragmentAssembler(
      (buffer, offset, length, header) =>
        router.route(buffer, offset, length, header.position) ?? ControlledAction.CONTINUE,
    );
  }

  /** Reads no entry that begins at `limitPosition` or later. @returns how many fragments were read. */
  poll(limitPosition: number): number {
    return this.image === undefined || this.image.position >= limitPosition
      ? 0
      : this.image.boundedControlledPoll(this.#assembler.onFragment, limitPosition, this.#fragmentLimit);
  }
}
