// SPDX-License-Identifier: Apache-2.0
/** Reads an image of the log entry by entry, never beyond what the cluster has committed. */
import { ControlledAction, type Image, ImageControlledFragmentAssembler } from '@aeron/client';
import type { ModuleLink } from '../module-link.ts';
import type { LogEntries } from './log-entries.ts';

export class LogReader {
  /** One for all images: the commit position, where the next image begins, may lie between the fragments of an entry. */
  readonly #assembler: ImageControlledFragmentAssembler;
  readonly #fragmentLimit: number;
  #failure: { readonly error: unknown } | undefined;

  constructor(entries: LogEntries, link: ModuleLink, fragmentLimit: number) {
    this.#fragmentLimit = fragmentLimit;
    this.#assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
      try {
        entries.handle(buffer, offset, length, header);
      } catch (error) {
        this.#failure = { error }; // the image would give it to the error handler of the Aeron client
        return ControlledAction.BREAK;
      }
      // Requests of the service must reach the consensus module before the next entry is handled.
      return link.isClear && entries.snapshotRequest === undefined ? ControlledAction.CONTINUE : ControlledAction.BREAK;
    });
  }

  /** @returns how many fragments were read. @throws what handling an entry has thrown. */
  poll(image: Image, limitPosition: number): number {
    const fragments = image.boundedControlledPoll(this.#assembler.onFragment, limitPosition, this.#fragmentLimit);
    if (this.#failure !== undefined) {
      throw this.#failure.error;
    }
    return fragments;
  }
}
