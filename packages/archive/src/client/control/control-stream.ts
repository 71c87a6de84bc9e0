// SPDX-License-Identifier: Apache-2.0
/**
 * Reads whole messages of an archive and gives each to the handler for its kind. It serves control responses and
 * recording events.
 *
 * @source aeron-archive/ControlResponseAdapter, aeron-archive/RecordingSignalAdapter
 */
import { ControlledAction, ControlledFragmentAssembler, type Subscription } from '@aeron/client';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/archive';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';

const FRAGMENT_LIMIT = 10;

/** Called with each message of its kind. The poll ends after a handler that returns `ControlledAction.BREAK`. */
export type ControlHandlers = SbeHandlers<typeof ARCHIVE_SCHEMA.messages, void, unknown>;

/** Reads messages of an archive from a subscription, and calls a handler for each. */
export class ControlStream {
  readonly subscription: Subscription;
  readonly #assembler: ControlledFragmentAssembler;
  readonly #fragmentLimit: number;

  constructor(subscription: Subscription, handlers: ControlHandlers, fragmentLimit = FRAGMENT_LIMIT) {
    const router = new SbeRouter(ARCHIVE_SCHEMA, handlers);
    this.subscription = subscription;
    this.#fragmentLimit = fragmentLimit;
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length) => {
      const isLast = router.route(buffer, offset, length, undefined) === ControlledAction.BREAK;
      return isLast ? ControlledAction.BREAK : ControlledAction.CONTINUE;
    });
  }

  /** @returns the number of fragments read. */
  poll(): number {
    return this.subscription.controlledPoll(this.#assembler.onFragment, this.#fragmentLimit);
  }
}
