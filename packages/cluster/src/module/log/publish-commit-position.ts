// SPDX-License-Identifier: Apache-2.0

import type { Topic } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { LogContext } from './log-context.ts';

/** Releases committed entries to the services. They apply the log up to this counter, so it never falls. */
export function publishCommitPosition({ counters }: LogContext, view: ConsensusView, topic: Topic): void {
  if (view.commitPosition > counters.commitPosition.get()) {
    counters.commitPosition.set(view.commitPosition);
    topic.signal();
  }
}
