// SPDX-License-Identifier: Apache-2.0
/** A typed service on simulated members, with the hooks that only our own tests have. */
import { type SimulatedCluster, type SimulationOptions, simulate } from '@aeron/cluster/testing';
import type { Definition, Shape } from '@aeron/thin-client';
import { openClient } from '@aeron/typed/client/open-client';
import { serviceOfRules, type TypedServiceOptions } from '@aeron/typed/service/typed-service';
import { TypedTool } from '@aeron/typed/tool';
import { runTool } from '../cluster-nodes/operator/machine.ts';

export const BATCH_LENGTH = 4096;

export function runService(
  service: TypedServiceOptions,
  options: Omit<SimulationOptions, 'service'>,
  script: (cluster: SimulatedCluster) => Promise<void>,
) {
  return simulate({ stepMs: 8, ...options, service: () => serviceOfRules(service) }, script);
}

export function connect<S extends Shape>(cluster: SimulatedCluster, { rules }: Definition<S>) {
  return openClient<S>(rules, {
    open: (attempt) => cluster.connect(attempt),
    nowMs: () => cluster.nowMs,
    timeoutMs: 60_000,
    signal: undefined,
    batchLength: BATCH_LENGTH,
  });
}

/** Runs `aeron-typed` on a host. @returns its output. */
export async function tool(cluster: SimulatedCluster, host: string, ...words: string[]): Promise<string> {
  const { isDone, text } = await runTool(cluster as never, host, words, undefined, undefined, {}, TypedTool);
  if (!isDone) {
    throw new Error(`the tool has failed: words=${words}: ${text}`);
  }
  return text;
}
