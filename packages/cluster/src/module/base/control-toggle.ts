// SPDX-License-Identifier: Apache-2.0
/**
 * The counter by which operators request an action from the leader. Tools set it with a compare-and-set, so there is
 * one request at a time.
 *
 * @source aeron-cluster/ClusterControl
 */
import type { Counter } from '@aeron/client';
import type { ControlAction } from '../../consensus/inputs.ts';
import { enumNames } from '../../protocol/enum-names.ts';

const INACTIVE = 0;
const NEUTRAL = 1;

const ACTIONS: Readonly<Record<ControlAction, number>> = {
  SUSPEND: 2,
  RESUME: 3,
  SNAPSHOT: 4,
  SHUTDOWN: 5,
  ABORT: 6,
  STANDBY_SNAPSHOT: 7,
};

export const CLUSTER_TOGGLE = { INACTIVE, NEUTRAL, ...ACTIONS };

const actionName = enumNames(ACTIONS);

export class ControlToggle {
  readonly #counter: Pick<Counter, 'get' | 'set' | 'compareAndSet'>;

  #isSnapshotInProgress = false;
  /** The current request, if `takeOperatorRequest` must skip it: it was already returned, or the member made it. */
  #alreadyTakenAction: ControlAction | undefined;

  constructor(counter: Pick<Counter, 'get' | 'set' | 'compareAndSet'>) {
    this.#counter = counter;
  }

  /** The requested action, if any. It remains set until `reset`. */
  get requested(): ControlAction | undefined {
    return this.#isSnapshotInProgress ? undefined : actionName(this.#counter.get());
  }

  get isNeutral(): boolean {
    return this.#counter.get() === NEUTRAL;
  }

  /** Returns the action that a tool has requested. Each request is returned only once. */
  takeOperatorRequest(): ControlAction | undefined {
    const action = this.requested === this.#alreadyTakenAction ? undefined : this.requested;
    this.#alreadyTakenAction = action ?? this.#alreadyTakenAction;
    return action;
  }

  /** Readies the counter for the next request. Call it on becoming the leader, and when a request is done. */
  reset(): void {
    if (!this.#isSnapshotInProgress) {
      this.#alreadyTakenAction = undefined;
      this.#counter.set(NEUTRAL);
    }
  }

  /** Keeps a snapshot request in the counter until `release`, so that tools see when the snapshot completes. */
  hold(): void {
    this.#isSnapshotInProgress = this.#counter.get() === ACTIONS.SNAPSHOT;
  }

  release(): void {
    if (this.#isSnapshotInProgress) {
      this.#isSnapshotInProgress = false;
      this.reset();
    }
  }

  /** Makes the counter reject requests. Call it when the member is no longer the leader. */
  deactivate(): void {
    this.#isSnapshotInProgress = false;
    this.#counter.set(INACTIVE);
  }

  /** Requests an action as a tool would. @returns false if the member is not the leader, or is busy. */
  tryRequest(action: ControlAction): boolean {
    const isAccepted = this.#counter.compareAndSet(NEUTRAL, ACTIONS[action]);
    this.#alreadyTakenAction = isAccepted ? action : this.#alreadyTakenAction;
    return isAccepted;
  }
}
