// SPDX-License-Identifier: Apache-2.0
/**
 * Messages between the reader thread and the thread that installed event logging. They hold only plain data, because
 * they are cloned between threads.
 */
import type { AgentConfig } from '../config/agent-config.ts';

export interface ReaderConfig {
  readonly memory: SharedArrayBuffer;
  readonly config: AgentConfig;
}

/** Requests to the reader thread. */
export type ReaderRequest =
  | { readonly id: number; readonly kind: 'start-collecting'; readonly title: string }
  | { readonly id: number; readonly kind: 'set-collecting'; readonly isCollecting: boolean }
  | { readonly id: number; readonly kind: 'reset' }
  | { readonly id: number; readonly kind: 'write-to-file'; readonly path: string }
  | { readonly id: number; readonly kind: 'lines' }
  | { readonly id: number; readonly kind: 'counts' };

/** Messages from the reader thread. */
export type ReaderResponse =
  | { readonly kind: 'response'; readonly id: number; readonly value?: unknown; readonly problem?: string }
  | { readonly kind: 'warning'; readonly text: string };
