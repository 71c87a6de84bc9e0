// SPDX-License-Identifier: Apache-2.0
/** Reads an image of the log entry by entry, never beyond what the cluster has committed. */
import { ControlledAction, type Image, ImageControlledFragmentAssembler } from '@aeron/client';
import { AgentTerminationError, type Clock, toError } from '@aeron/core/internal';
import type { ModuleLink } from '../module-link.ts';
import type { LogEntries } from './log-entries.ts';

/** A slow service must return to its duty cycle between entries, or the media driver takes it for dead. */
const LONGEST_POLL_NS = 10_000_000;

export class LogReader {
  /** One for all images: the commit position, where the next image begins, may lie between the fragments of an entry. */
  readonly #assembler: ImageControlledFragmentAssembler;
  readonly #fragmentLimit: number;
  readonly #clock: Clock;
  #endNs = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(entries: LogEntries, link: ModuleLink, fragmentLimit: number, clock: Clock) {
    this.#clock = clock;
    this.#fragmentLimit = fragmentLimit;
    this.#assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
      try {
        entries.handle(buffer, offset, length, header);
      } catch (error) {
        this.#failure = { error }; // the image would give it to the error handler of the Aeron client
        return ControlledAction.BREAK;
      }
      // Requests of the service must reach the consensus module before the next entry is handled.
      const goesOn = link.isClear && entries.snapshotRequest === undefined && clock.nanoTime() < this.#endNs;
      return goesOn ? ControlledAction.CONTINUE : ControlledAction.BREAK;
    });
  }

  /** @returns how many fragments were read. @throws AgentTerminationError if an entry fails: no later one may be applied. */
  poll(image: Image, limitPosition: number): number {
    this.#endNs = this.#clock.nanoTime() + LONGEST_POLL_NS;
    const fragments = image.boundedControlledPoll(this.#assembler.onFragment, limitPosition, this.#fragmentLimit);
    if (this.#failure !== undefined) {
      const { error: cause } = this.#failure;
      throw cause instanceof AgentTerminationError
        ? cause
        : new AgentTerminationError(toError(cause).message, { cause });
    }
    return fragments;
  }
}
