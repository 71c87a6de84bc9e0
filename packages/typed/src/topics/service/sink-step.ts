// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a command from a sink, together with its step. The step is an `aeron.commit` that moves the sink's consumer past
 * one message. Both take effect atomically, and the commit's permission and fencing checks apply to both. See
 * docs/internals/typed-services.md#consumers.
 */

import type { ClientSession } from '@aeron/cluster';
import {
  type CallInput,
  type Command,
  type Failure,
  isRejectionByService,
  type SinkStep,
} from '@aeron/service-protocol/internal';
import { type Execution, reject } from '../../machine/budgets.ts';
import { consumerOf } from '../store/topic.ts';
import { checkBuiltIn, PASSED, prepare } from './built-in-commands.ts';
import type { TopicDependencies } from './topic-host.ts';

const COMMIT = 'aeron.commit';

/** Runs the command if its message is the consumer's next. The consumer advances on success or a service rejection. */
export function applySinkStep(
  dependencies: TopicDependencies,
  session: ClientSession,
  step: SinkStep,
  runCommand: () => Execution,
): Execution {
  let advance = undefined as (() => void) | undefined;
  const stepCheck = dependencies.executor.runBuiltIn(true, () => {
    const commit = prepare(dependencies, session, COMMIT, commitOf(step), true);
    const { offset } = consumerOf(dependencies.state.topics.get(step.topic), step.consumer);
    if (offset !== step.from) {
      reject('OUT_OF_ORDER', `the message is not the next one for its consumer: offset=${offset} from=${step.from}`);
    }
    advance = commit;
    return PASSED;
  });
  if (advance === undefined) {
    return stepCheck;
  }
  const execution = runCommand();
  const { code } = execution.outcome;
  if (code === null || isRejectionByService(code)) {
    advance();
  }
  return execution;
}

/** Validates the commit that comes with a sink's command, except its order: earlier commits may not be logged yet. */
export function rejectionOfStep(
  dependencies: TopicDependencies,
  session: ClientSession,
  { step }: Command,
): Failure | undefined {
  const outcome = step && checkBuiltIn(dependencies, session, COMMIT, commitOf(step));
  return outcome?.code === null ? undefined : outcome;
}

function commitOf({ topic, consumer, epoch, to }: SinkStep) {
  const input: CallInput<typeof COMMIT> = { topic, consumer, epoch, offset: to, isLast: false, error: null };
  return { input, idempotencyKey: null };
}
