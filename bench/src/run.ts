// SPDX-License-Identifier: Apache-2.0
/**
 * Measures one workload after the other, alternating between this implementation and Java Aeron, so that
 * disturbances affect both.
 */
import { execFileSync } from 'node:child_process';
import { freemem } from 'node:os';
import { type Contender, OURS, ours, withOurProgram } from './contenders/contender.ts';
import { missingPeer, type PeerName, runPeer } from './contenders/peers.ts';
import type { Values } from './contenders/program.ts';
import type { Samples } from './report/samples.ts';
import { createFixture } from './workloads/fixture.ts';
import type { Scale } from './workloads/scale.ts';
import type { Variant, Workload } from './workloads/workload.ts';

export interface RunPlan {
  readonly workloads: readonly Workload[];
  readonly scale: Scale;
  readonly java: Contender | undefined;
  readonly withPeers: boolean;
}

const NO_VARIANT: Variant = { name: '', properties: {} };

export function variantsOf({ variants }: Workload): readonly Variant[] {
  return variants === undefined || variants.length === 0 ? [NO_VARIANT] : variants;
}

/** Column of a value: its contender and variant. */
export function columnOf(contender: string, variant: string): string {
  return variant === '' ? contender : `${contender} ${variant}`;
}

/** Records a failed workload and continues with the others. */
export async function runAll({ workloads, scale, java, withPeers }: RunPlan, samples: Samples): Promise<void> {
  const missing = new Set<PeerName>();
  for (let round = 1; round <= scale.rounds; round++) {
    for (const workload of workloads) {
      const note = async (column: string, measure: () => Promise<Values>): Promise<void> => {
        process.stderr.write(`${round} of ${scale.rounds}, ${column}: ${workload.metrics[0]?.id}\n`);
        try {
          touchMemory(scale.touchedBytes);
          samples.add(column, await measure());
        } catch (error) {
          const message = (error as Error).message;
          process.stderr.write(`FAILED: ${message}\n`);
          samples.fail(
            column,
            workload.metrics.map(({ id }) => id),
            message,
          );
        }
      };
      for (const { name, properties, ourProgram } of variantsOf(workload)) {
        const contender = ourProgram === undefined ? ours : java && withOurProgram(java, ourProgram);
        if (contender !== undefined) {
          await note(columnOf(OURS, name), () => workload.run(createFixture(contender, scale, properties)));
        }
      }
      if (java !== undefined && !workload.isOursOnly) {
        await note(java.name, () => workload.run(createFixture(java, scale, {})));
      }
      for (const run of withPeers ? (workload.peers ?? []) : []) {
        const reason = missing.has(run.peer) ? 'known' : missingPeer(run.peer);
        if (reason === undefined) {
          await note(run.peer, () => ('run' in run ? run.run(scale) : runPeer(run, scale)));
        } else if (!missing.has(run.peer)) {
          missing.add(run.peer);
          process.stderr.write(`${run.peer} is not measured: ${reason}\n`);
        }
      }
    }
  }
}

/**
 * Writes and frees memory, so that all contenders start alike. A virtual machine returns unused pages to its host, and
 * the next write to them is about four times as slow. Without this, only the contender that runs first would pay for
 * that.
 */
export function touchMemory(length: number): void {
  if (length > 0) {
    execFileSync(process.execPath, ['--eval', `Buffer.alloc(${Math.floor(Math.min(length, freemem() / 2))}, 1)`]);
  }
}
