// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the function calls of our packages in this thread, by V8's precise coverage. The counts do not depend on the
 * machine.
 */
import { type Profiler, Session } from 'node:inspector';

/** Calls by `name file:offset`. */
export type CallCounts = Record<string, number>;

/** Call it before the code runs. @returns a function that returns the calls since it was last called. */
export function countFunctionCalls(isCounted: (url: string) => boolean): () => CallCounts {
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: true });
  return () => {
    let scripts: Profiler.ScriptCoverage[] = [];
    // A session of this thread responds before `post` returns.
    session.post('Profiler.takePreciseCoverage', (_error, { result }) => {
      scripts = result;
    });
    const entries = scripts
      .filter(({ url }) => isCounted(url))
      .flatMap(({ url, functions }) =>
        functions.map(({ functionName, ranges: [range] }) => [
          `${functionName} ${url}:${range?.startOffset}`,
          range?.count ?? 0,
        ]),
      );
    return Object.fromEntries(entries.filter(([, count]) => count !== 0));
  };
}
