// SPDX-License-Identifier: Apache-2.0
/**
 * A state machine with a table of allowed transitions. The state changes only through `transition`, so a forbidden
 * transition throws immediately.
 */
import { assert } from '@aeron/base/internal';

/** Maps each state to its allowed next states. */
export type Transitions<S extends string> = Readonly<Record<S, readonly S[]>>;

/** Called after each transition, for example to log it. */
export type TransitionObserver<S extends string> = (from: S, to: S) => void;

export class StateMachine<S extends string> {
  /** The current state. It is a field and not a getter, because it is read in every duty cycle. */
  readonly current: S;
  readonly #name: string;
  readonly #transitions: Transitions<S>;
  readonly #onTransition: TransitionObserver<S> | undefined;

  /** @param name the name of the resource, for error messages. */
  constructor(name: string, allowed: Transitions<S>, initial: S, onTransition?: TransitionObserver<S>) {
    this.#name = name;
    this.#transitions = allowed;
    this.current = initial;
    this.#onTransition = onTransition;
  }

  /** @throws AssertionError, leaving the state unchanged, if the table does not allow the transition. */
  transition(to: S): void {
    const from = this.current;
    assert(
      this.#transitions[from].includes(to),
      `invalid state transition: resource=${this.#name} from=${from} to=${to}`,
    );
    (this as { current: S }).current = to;
    this.#onTransition?.(from, to);
  }
}
