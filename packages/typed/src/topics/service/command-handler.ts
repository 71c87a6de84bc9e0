// SPDX-License-Identifier: Apache-2.0
/** The signature of the handlers of built-in commands. */

import type { EntryTime } from '@aeron/cluster/internal';
import type {
  BUILT_IN_CALLS,
  BuiltInCommand,
  CallInput,
  CallResult,
  EffectiveRules,
} from '@aeron/service-protocol/internal';
import type { Usage } from '../../machine/caller-quotas.ts';
import type { Topics } from '../store/topics.ts';
import type { Guard } from './guard.ts';
import type { TopicState } from './topic-host.ts';

/** One built-in command that the guard has admitted. */
export interface CommandCall<Name extends BuiltInCommand> {
  readonly guard: Guard;
  readonly sessionId: number;
  readonly state: TopicState;
  readonly topics: Topics;
  readonly rules: EffectiveRules;
  readonly entryContext: EntryTime;
  /**
   * Checks that a resource has capacity. It accepts only the resources that the command's row lists in `grows`.
   *
   * @throws Rejection LIMIT_REACHED.
   */
  readonly requireCapacity: (resource: (typeof BUILT_IN_CALLS)[Name]['grows'][number], usage: Usage) => void;
}

/**
 * The handlers of built-in commands. A handler runs its checks without changing anything, and returns a function that
 * makes the change. Validation runs only the checks. So it can reject a command before the log, exactly as the checks
 * would in the log.
 */
export type CommandHandlers<Names extends BuiltInCommand> = {
  readonly [Name in Names]: (call: CommandCall<Name>, input: CallInput<Name>) => () => CallResult<Name>;
};
