// SPDX-License-Identifier: Apache-2.0
/** The workload `bottleneck` of `--paired`. Each slice has new processes, so that no side remembers another link. */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { processFootprint } from '../../../../tests/support/proc.ts';
import { SlowLink, TCP_ADDRESSES } from '../../../../tests/support/slow-link.ts';
import { ours } from '../../contenders/contender.ts';
import type { Command, Program } from '../../contenders/program.ts';
import { namedValue } from '../../contenders/program.ts';
import type { Link, Measures, Slice, System } from '../../paired/workloads.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import type { RunSlice } from './requests.ts';
import { contenderOf, type Host, onHost } from './streams.ts';

/** A stream runs this long before it is measured. */
const START_MS = 2000;
const PORT = 20_000;

export function bottleneck(environment: JobEnvironment, system: System): Promise<RunSlice> {
  let sliceCount = 0;
  return Promise.resolve(async (slice) => {
    const run = new BottleneckRun(environment, slice, `${environment.memory}/${sliceCount++}`);
    try {
      return await run.measure(system);
    } finally {
      await run.close();
    }
  });
}

class BottleneckRun {
  readonly #environment: JobEnvironment;
  readonly #slice: Slice;
  readonly #directory: string;
  readonly #network = new SlowLink();
  readonly #programs: Program[] = [];

  constructor(environment: JobEnvironment, slice: Slice, directory: string) {
    this.#environment = environment;
    this.#slice = slice;
    this.#directory = directory;
  }

  async measure(system: System): Promise<Measures> {
    const { megabits, rttMs, queueMs, lossPercent, isShared } = this.#slice.link as Link;
    await this.#network.connect((devices) => {
      const args = { devices: devices.join(), delayMs: rttMs / 2, lossRate: lossPercent / 100 };
      const { command, args: words } = ours.program('delay-line', args, {});
      // A real link does not wait for a core.
      return this.#start(this.#network.router, { command: 'nice', args: ['-n', '-10', command, ...words] }).ask('');
    });
    this.#network.shape(megabits, queueMs);
    const flow = await this.#startFlow(system, PORT);
    const competitor = isShared ? await this.#startFlow('tcp', PORT + 2) : undefined;
    await sleep(START_MS);
    const [start, competitorStart] = await Promise.all([flow(), competitor?.()]);
    await sleep(this.#slice.durationMs);
    const [end, competitorEnd] = await Promise.all([flow(), competitor?.()]);
    const growth = (name: string, from = start, to = end): number => namedValue(to, name) - namedValue(from, name);
    const bytes = growth('bytes');
    return {
      megabitsPerSecond: (8 * bytes) / growth('timeMs') / 1000,
      cpuPercent: (100 * growth('cpuMs')) / growth('timeMs'),
      queueMs: namedValue(end, 'p95Ms') - rttMs / 2,
      ...('resentBytes' in end && { resentPercent: (100 * growth('resentBytes')) / bytes }),
      ...(isShared && { sharePercent: (100 * bytes) / (bytes + growth('bytes', competitorStart, competitorEnd)) }),
    };
  }

  async close(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.kill('SIGKILL')));
    this.#network.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** @returns a function that reads the flow's totals. */
  async #startFlow(system: System, port: number): Promise<() => Promise<Readonly<Record<string, number>>>> {
    const host = system === 'bbr' ? TCP_ADDRESSES.bbr : TCP_ADDRESSES.cubic;
    const { size } = this.#slice;
    const channel = `aeron:udp?endpoint=${host}:${port}`;
    const args = { system, host, port, probePort: port + 1, size, channel, copy: 'true' };
    const firstIndex = this.#programs.length;
    const startEnd = async (on: Host, role: string): Promise<Program> => {
      const directory = `${this.#directory}/${role}`;
      if (system === 'ours' || system === 'java') {
        this.#start(on, contenderOf(system).driver(directory, {}));
      }
      const end = this.#start(on, ours.program('bulk-end', { ...args, role, directory }, {}));
      await end.ask('start');
      return end;
    };
    const reader = await startEnd(this.#network.receiver, 'reader');
    const writer = await startEnd(this.#network.sender, 'writer');
    const programs = this.#programs.slice(firstIndex);
    return async () => ({
      ...(await reader.ask({})),
      ...(await writer.ask({})),
      cpuMs: programs.reduce((sum, { pid }) => sum + processFootprint(pid).cpuMs, 0),
    });
  }

  #start(host: Host, command: Command): Program {
    const program = this.#environment.start(onHost(host, command));
    this.#programs.push(program);
    return program;
  }
}
