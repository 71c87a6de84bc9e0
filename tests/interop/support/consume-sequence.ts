// SPDX-License-Identifier: Apache-2.0
/** Takes a sequence of test messages from any pollable source, and checks each of them. */

import { FragmentAssembler, type FragmentHandler } from '@aeron/client';
import { messageLength, messageMatches } from '../../support/messages.ts';
import { pause } from '../../support/until.ts';
import type { MessageSequence } from './interop-client.ts';
import { LIMIT_MS } from './wait.ts';

interface Pollable {
  poll(handler: FragmentHandler, fragmentLimit: number): number;
}

export interface ConsumeOptions {
  /** With 1, no message after the sequence is taken, so that another sequence can follow. Default 10. */
  readonly fragmentLimit?: number;
  /** Keeps polling until this holds, after the last message too. */
  readonly isComplete?: () => boolean;
}

export async function consumeSequence(
  run: MessageSequence,
  source: Pollable,
  options: ConsumeOptions = {},
): Promise<void> {
  const { fragmentLimit = 10, isComplete = () => true } = options;
  const end = run.first + run.count;
  let index = run.first;
  let problem: string | undefined;
  const assembler = new FragmentAssembler((buffer, offset, length) => {
    const isExpected =
      length === messageLength(run.seed, index, run.minLength, run.maxLength) &&
      messageMatches(buffer.bytes, offset, length, run.seed, index);
    problem ??= isExpected ? undefined : `message index=${index} length=${length} differs`;
    index++;
  });
  const deadlineMs = Date.now() + LIMIT_MS;
  let progressMs = Date.now();
  while ((index < end || !isComplete()) && problem === undefined) {
    if (source.poll(assembler.onFragment, fragmentLimit) > 0) {
      progressMs = Date.now();
    } else {
      await pause(progressMs);
      problem = Date.now() > deadlineMs ? `received=${index - run.first} of=${run.count}` : undefined;
    }
  }
  if (problem !== undefined) {
    throw new Error(problem);
  }
}
