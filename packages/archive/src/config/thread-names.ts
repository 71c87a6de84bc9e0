// SPDX-License-Identifier: Apache-2.0
/** The names of the archive's threads, as shown by tools such as `top`. They are the same as in Java Aeron. */
import type { ArchiveConfig } from './archive-config.ts';

const CONDUCTOR_THREAD_NAMES = { classic: 'archive-conductor', new: 'aeron-ar-cnd' } as const;
const SHARED_THREAD_NAMES = { classic: 'archive-conductor', new: 'aeron-ar-shd' } as const;
const AGENT_THREAD_NAMES = {
  recorder: { classic: 'archive-recorder', new: 'aeron-ar-rec' },
  replayer: { classic: 'archive-replayer', new: 'aeron-ar-rep' },
} as const;

type ThreadConfig = Pick<ArchiveConfig, 'threadingMode' | 'threadNaming'>;

/** Names the conductor's thread, which also runs the other agents except in DEDICATED mode. */
export function conductorThreadName({ threadingMode, threadNaming }: ThreadConfig): string {
  return (threadingMode === 'DEDICATED' ? CONDUCTOR_THREAD_NAMES : SHARED_THREAD_NAMES)[threadNaming];
}

export function agentThreadName(agent: keyof typeof AGENT_THREAD_NAMES, { threadNaming }: ThreadConfig): string {
  return AGENT_THREAD_NAMES[agent][threadNaming];
}
