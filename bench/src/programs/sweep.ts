// SPDX-License-Identifier: Apache-2.0
/** Starts the servers of one group of the sweep, and times the row and size that each line of its input names. */
import { createInterface } from 'node:readline';
import { text } from './arguments.ts';
import { JobEnvironment } from './everyday/job-environment.ts';
import { SWEEP_GROUPS } from './sweep/groups.ts';

const environment = new JobEnvironment();
await environment.closeAfter(serve());

async function serve(): Promise<void> {
  const prepare = await SWEEP_GROUPS[text('group') as keyof typeof SWEEP_GROUPS].open(environment);
  for await (const line of createInterface({ input: process.stdin })) {
    if (line !== '') {
      const { key, size } = JSON.parse(line) as { key: string; size: number };
      const job = await prepare(key, size);
      const children = { cpuMs: 0 };
      const { cpuMs, elapsedMs } = await environment.time(async () => job(children));
      console.log(JSON.stringify({ cpuMs: cpuMs + children.cpuMs, elapsedMs }));
    }
  }
}
