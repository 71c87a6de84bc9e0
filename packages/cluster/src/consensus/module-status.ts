// SPDX-License-Identifier: Apache-2.0
/** The state of the consensus module. The leader rolls back a change if the entry that caused it is never committed. */
import { Queue } from '@aeron/core/internal';
import type { Effect } from './effects.ts';
import type { ControlAction } from './inputs.ts';
import { NULL_VALUE } from './messages.ts';
import type { ModuleState } from './states.ts';

interface UncommittedChange {
  readonly logPosition: number;
  readonly previousState: ModuleState;
}

export class ModuleStatus {
  state: ModuleState = 'INIT';
  /** The last action that an operator requested from the leader. */
  requestedAction: ControlAction | undefined;
  /** Term of the snapshot that is being taken. */
  snapshotTermId = NULL_VALUE;
  /** The member terminates when it has applied the log up to this position; -1 if no termination was requested. */
  terminationPosition = NULL_VALUE;
  terminationDeadlineMs = 0;
  haveServicesTerminated = false;
  readonly #effects: Effect[];
  readonly #uncommittedChanges = new Queue<UncommittedChange>();

  constructor(effects: Effect[]) {
    this.#effects = effects;
  }

  /** Whether the module applies the log. It pauses during a snapshot, to stay at the services' log position. */
  get isReading(): boolean {
    return this.state === 'ACTIVE' || this.state === 'SUSPENDED';
  }

  get isTerminatingOrClosed(): boolean {
    return this.state === 'TERMINATING' || this.state === 'CLOSED';
  }

  change(to: ModuleState, reason: string): void {
    if (to !== this.state) {
      this.#effects.push({ type: 'moduleStateChanged', from: this.state, to, reason });
      this.state = to;
    }
  }

  /** Like `change`, for an entry that the leader appended. The change can be rolled back until the entry commits. */
  changeUncommitted(to: ModuleState, logPosition: number, reason: string): void {
    this.#uncommittedChanges.push({ logPosition, previousState: this.state });
    this.change(to, reason);
  }

  onCommit(commitPosition: number): void {
    while ((this.#uncommittedChanges.at(0)?.logPosition ?? Number.POSITIVE_INFINITY) <= commitPosition) {
      this.#uncommittedChanges.shift();
    }
  }

  /** Rolls back all uncommitted state changes when an election starts, because their log entries may be lost. */
  onElection(commitPosition: number): void {
    this.onCommit(commitPosition);
    const [first] = this.#uncommittedChanges.take();
    if (first !== undefined) {
      this.change(first.previousState, 'its entry was not committed');
    }
    this.terminationPosition = NULL_VALUE;
    this.requestedAction = undefined;
  }
}
