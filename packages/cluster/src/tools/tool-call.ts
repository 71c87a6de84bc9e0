// SPDX-License-Identifier: Apache-2.0
/** The context of a cluster-tool command. */
import type { AeronArchive } from '@aeron/archive/low-level';
import { delay } from '@aeron/client/internal';
import { NS_PER_MS, type Platform, polling, type SettingsConfig, type Task } from '@aeron/core/internal';
import type { clusterToolSettings } from './tool-settings.ts';

export const SUCCESS = 0;
/** The reference exits with -1. */
export const FAILURE = 255;

const POLL_INTERVAL_MS = 2;

export interface ClusterToolCall {
  readonly platform: Platform;
  /** The cluster directory, as an absolute path. */
  readonly directory: string;
  readonly settings: SettingsConfig<typeof clusterToolSettings>;
  /** The properties of the components that a command launches or connects. */
  readonly properties: Readonly<Record<string, string | undefined>>;
  /** Takes the output, line by line. */
  readonly print: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Prints why a command has failed. @returns its exit code. */
export function fail(call: ClusterToolCall, line: string): number {
  call.print(line);
  return FAILURE;
}

/** A time limit, which the setting `timeoutNs` can extend. */
export function limitMs({ settings }: ClusterToolCall, minMs: number): number {
  return Math.max(minMs, settings.timeoutNs / NS_PER_MS);
}

/** Calls `probe` until it returns something. @returns undefined if the time is up. */
export async function waitFor<Result>(
  { platform, signal }: ClusterToolCall,
  timeoutMs: number,
  probe: () => Result | undefined,
): Promise<Result | undefined> {
  const deadlineNs = platform.clock.nanoTime() + timeoutMs * NS_PER_MS;
  for (;;) {
    const result = probe();
    if (result !== undefined || platform.clock.nanoTime() >= deadlineNs) {
      return result;
    }
    signal.throwIfAborted(); // `delay` only ends early
    await delay(platform.scheduler, POLL_INTERVAL_MS, signal);
  }
}

/** Runs a task that uses the archive, until it ends or the command is aborted. */
export async function runTask<Result>(
  call: ClusterToolCall,
  archive: AeronArchive,
  task: Task<Result>,
): Promise<Result> {
  const steps = polling(archive.session, task);
  try {
    const end = await waitFor(call, Number.POSITIVE_INFINITY, () => {
      const step = steps.next();
      return step.done === true ? step : undefined;
    });
    return end?.value as Result;
  } finally {
    steps.return(undefined as never);
  }
}
