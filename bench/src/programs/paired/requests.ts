// SPDX-License-Identifier: Apache-2.0
/** The other end of `Program.ask`: each line of the input is a request, and gets one line of JSON as its response. */
import { createInterface } from 'node:readline';
import type { Measures, Slice } from '../../paired/workloads.ts';

export type RunSlice<Result = Measures> = (slice: Slice) => Promise<Result>;

/** The first request starts the program, and each further one is a slice. Resolves when the input ends. */
export async function serveSlices(start: () => Promise<RunSlice<object>>): Promise<void> {
  let runSlice: RunSlice<object> | undefined;
  for await (const line of createInterface({ input: process.stdin })) {
    if (line === '') {
      return;
    }
    const result = await runSlice?.(JSON.parse(line));
    runSlice ??= await start();
    console.log(JSON.stringify(result ?? {}));
  }
}
