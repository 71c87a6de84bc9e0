// SPDX-License-Identifier: Apache-2.0
/** Locates the modules of the archive's threads. */
import { threadModule } from '@aeron/core/internal';

/** URL of the module for the thread that runs the archive. */
export function archiveThreadModule(): string {
  return threadModule('archive-thread', '../../bin', import.meta.url);
}

/** URL of the module for a thread that runs the recorder or the replayer. */
export function agentThreadModule(): string {
  return threadModule('archive-agent-thread', '../../bin', import.meta.url);
}
