// SPDX-License-Identifier: Apache-2.0
/**
 * The counter by which operators request an action from this member alone, whether it leads or not.
 *
 * @source aeron-cluster/NodeControl
 */
import type { ArchiveSession } from '@aeron/archive/low-level';
import { type Task, toError } from '@aeron/core/internal';
import { fetchStandbySnapshots } from './backup/fetch-standby-snapshots.ts';
import type { ModuleDependencies } from './module-dependencies.ts';
import { validateSnapshots } from './snapshots/validate-snapshots.ts';

const NEUTRAL = 1;
const REPLICATE_STANDBY_SNAPSHOT = 2;
const VALIDATE_RECORDING_LOG = 3;

/** All values of the counter. */
export const NODE_TOGGLE = { INACTIVE: 0, NEUTRAL, REPLICATE_STANDBY_SNAPSHOT, VALIDATE_RECORDING_LOG };

export class NodeControl {
  readonly #dependencies: ModuleDependencies;
  readonly #archive: ArchiveSession;
  #task: Task<void> | undefined;

  constructor(dependencies: ModuleDependencies, archive: ArchiveSession) {
    this.#dependencies = dependencies;
    this.#archive = archive;
  }

  /** An election has ended: requests are taken from now on. */
  activate(): void {
    this.#dependencies.counters.nodeControlToggle.set(NEUTRAL);
  }

  /** Call it every few milliseconds while the module is active. */
  poll(): void {
    const { counters, onError } = this.#dependencies;
    try {
      if (this.#task?.next().done === true) {
        this.#task = undefined;
      }
    } catch (error) {
      this.#task = undefined;
      onError(toError(error));
    }
    const requested = counters.nodeControlToggle.get();
    // A request stays in the counter until the one before it is done.
    if (requested <= NEUTRAL || this.#task !== undefined) {
      return;
    }
    counters.nodeControlToggle.set(NEUTRAL);
    if (requested === VALIDATE_RECORDING_LOG) {
      this.#task = validateSnapshots(this.#dependencies, this.#archive);
    } else if (requested === REPLICATE_STANDBY_SNAPSHOT) {
      this.#task = fetchStandbySnapshots(this.#dependencies, this.#archive);
    }
  }
}
