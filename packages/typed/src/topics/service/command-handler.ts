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

/** The context of one built-in command that has passed input validation and the permission check. */
export interface CommandCall<Name extends BuiltInCommand> {
  readonly guard: Guard;
  readonly sessionId: number;
  readonly state: TopicState;
  readonly topics: Topics;
  readonly rules: EffectiveRules;
  readonly entryContext: EntryTime;
  /** Checks the quota of a resource that the command's `grows` field lists. @throws Rejection LIMIT_REACHED. */
  readonly requireCapacity: (resource: (typeof BUILT_IN_CALLS)[Name]['grows'][number], usage: Usage) => void;
}

/**
 * The handlers of built-in commands. Each runs its checks without side effects, and returns a function that applies the
 * change. So the leader can run exactly the same checks before the command enters the log.
 */
export type CommandHandlers<Names extends BuiltInCommand> = {
  readonly [Name in Names]: (call: CommandCall<Name>, input: CallInput<Name>) => () => CallResult<Name>;
};
