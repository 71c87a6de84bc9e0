// SPDX-License-Identifier: Apache-2.0
/**
 * The long-running effects of the consensus rules, one task each. At most one runs; beginning another ends it.
 *
 * | operation | ends with |
 * | --- | --- |
 * | closeLog | logClosed |
 * | openLogPublication | logPublicationOpened |
 * | replicateLog | replicationEnded |
 * | replayLog | replayEnded |
 * | joinLogAsLeader, joinLogAsFollower | logJoined |
 * | appendTermEvent | termEventAppended |
 */
import { AgentTerminationError, type Task, toError } from '@aeron/core/internal';
import type { Effect } from '../../consensus/effects.ts';
import type { Input } from '../../consensus/inputs.ts';
import { closeLog } from './close-log.ts';
import { joinLogAsFollower, replicateLog } from './follower-log.ts';
import { appendTermEvent, joinLogAsLeader, openLogPublication } from './leader-log.ts';
import type { LogDependencies } from './log-dependencies.ts';
import { replayLog } from './replay-log.ts';

const OPERATIONS = {
  closeLog,
  openLogPublication,
  replicateLog,
  replayLog,
  joinLogAsLeader,
  joinLogAsFollower,
  appendTermEvent,
} as const satisfies {
  readonly [Type in Effect['type']]?: (dependencies: LogDependencies, effect: never) => Task<Input>;
};

export type LogOperation = Extract<Effect, { readonly type: keyof typeof OPERATIONS }>;

export class LogOperations {
  readonly #dependencies: LogDependencies;
  #task: Task<Input> | undefined;
  #type: LogOperation['type'] | undefined;

  constructor(dependencies: LogDependencies) {
    this.#dependencies = dependencies;
  }

  begin(effect: LogOperation): void {
    this.cancel();
    const operation = OPERATIONS[effect.type] as (dependencies: LogDependencies, effect: LogOperation) => Task<Input>;
    this.#type = effect.type;
    this.#task = operation(this.#dependencies, effect);
  }

  /** Ends the running operation without a result. */
  cancel(): void {
    const task = this.#task;
    this.#task = undefined;
    task?.return(undefined as never);
  }

  /**
   * One step.
   *
   * @returns the end of the operation; undefined until then.
   * @throws AgentTerminationError if the log can't be closed: then it is unknown what is on disk, and the member must
   * end.
   */
  poll(): Input | undefined {
    const task = this.#task;
    if (task === undefined) {
      return undefined;
    }
    try {
      const { done, value } = task.next();
      if (done !== true) {
        return undefined;
      }
      this.#task = undefined;
      return value;
    } catch (error) {
      this.#task = undefined;
      if (this.#type === 'closeLog') {
        throw new AgentTerminationError(`the log can't be closed: ${toError(error).message}`, { cause: error });
      }
      this.#dependencies.onError(toError(error));
      return { type: 'logFailed', reason: toError(error).message, isEndOfStream: false };
    }
  }
}
