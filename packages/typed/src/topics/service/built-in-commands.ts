// SPDX-License-Identifier: Apache-2.0
/** Runs the built-in commands that `BUILT_IN_CALLS` defines. `applyBuiltIn` is deterministic across members. */

import type { ClientSession } from '@aeron/cluster';
import {
  BUILT_IN_CALLS,
  type BuiltInCommand,
  type BuiltInName,
  type CallResult,
  type Command,
  type Outcome,
  resultCodecOf,
} from '@aeron/service-protocol/internal';
import { type Execution, reject } from '../../machine/budgets.ts';
import { requireCapacity } from '../../machine/caller-quotas.ts';
import { ADMIN_COMMANDS } from './admin-commands.ts';
import type { CommandHandlers } from './command-handler.ts';
import { CONSUMER_COMMANDS } from './consumer-commands.ts';
import { Guard } from './guard.ts';
import { TOPIC_COMMANDS } from './topic-commands.ts';
import type { TopicDependencies } from './topic-host.ts';
import { UNBLOCK_COMMANDS } from './unblock-commands.ts';

const HANDLERS: CommandHandlers<BuiltInCommand> = {
  ...TOPIC_COMMANDS,
  ...CONSUMER_COMMANDS,
  ...ADMIN_COMMANDS,
  ...UNBLOCK_COMMANDS,
};
export const PASSED: Execution = { outcome: { code: null, result: undefined }, length: 0 };

type CommandFields = Pick<Command, 'input' | 'idempotencyKey' | 'step'>;

export function applyBuiltIn(
  dependencies: TopicDependencies,
  session: ClientSession,
  name: BuiltInCommand,
  command: Command,
): Execution {
  let hasRun = false;
  const execution = dependencies.executor.runBuiltIn(true, () => {
    const applyChange = prepare(dependencies, session, name, command, true);
    hasRun = true;
    return { outcome: { code: null, result: resultCodecOf(name).pack(applyChange()) }, length: 0, hasRun };
  });
  // A failure from `runBuiltIn` lacks `hasRun`, so add it here.
  return execution.outcome.code === null ? execution : { hasRun, ...execution };
}

/** Runs only the checks of a command, on the leader, before the command enters the log. */
export function checkBuiltIn(
  dependencies: TopicDependencies,
  session: ClientSession,
  name: BuiltInCommand,
  command: CommandFields,
): Outcome {
  return dependencies.executor.runBuiltIn(false, () => {
    prepare(dependencies, session, name, command, false);
    return PASSED;
  }).outcome;
}

/** Checks the caller's permission for a request that is not a command but a separate message type, like `setLimit`. */
export function checkRequest(
  dependencies: TopicDependencies,
  session: ClientSession,
  name: BuiltInName,
  isInLog: boolean,
): Execution {
  return dependencies.executor.runBuiltIn(isInLog, () => {
    new Guard(dependencies, session, isInLog).requirePermission(name);
    return PASSED;
  });
}

/** Runs the checks of a built-in command, and returns the function that applies its change. */
export function prepare<Name extends BuiltInCommand>(
  dependencies: TopicDependencies,
  session: ClientSession,
  name: Name,
  { input, idempotencyKey, step }: CommandFields,
  isInLog: boolean,
): () => CallResult<Name> {
  const { executor, state } = dependencies;
  const { rules, entryContext } = executor;
  if (idempotencyKey !== null || step !== undefined) {
    reject('INVALID_INPUT', `a built-in command accepts no idempotency key, and cannot be run by a sink: name=${name}`);
  }
  const guard = new Guard(dependencies, session, isInLog);
  const validInput = guard.admit(name, input);
  state.work.total += BUILT_IN_CALLS[name].work;
  return HANDLERS[name](
    {
      guard,
      sessionId: session.id,
      state,
      topics: state.topics,
      rules,
      entryContext,
      requireCapacity,
    },
    validInput,
  );
}
