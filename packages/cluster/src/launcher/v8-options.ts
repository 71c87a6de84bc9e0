// SPDX-License-Identifier: Apache-2.0
/** The V8 options that this project's commands set to shorten JIT warm-up (ADR 267). */
import v8 from 'node:v8';
import { isBunOrDeno } from '@aeron/core/internal';

/**
 * The options that make V8 optimise a function after some hundred calls, instead of many thousand. With less inlining,
 * each compilation is short. They are listed by the major version of Node, because V8 renames them. Node 24 and later
 * need no options, because their V8 has a mid-tier compiler (Maglev).
 *
 * Do not add `--max-inlined-bytecode-size`. V8 compares a function's size with that limit twice, and aborts the process
 * if the results differ. That can happen here, because the options are set while V8 compiles in other threads. The
 * cumulative limit is safe.
 */
const V8_OPTIONS_BY_NODE_MAJOR: Readonly<Record<string, readonly string[]>> = {
  20: ['--interrupt-budget=6000', '--ticks-before-optimization=1', '--max-inlined-bytecode-size-cumulative=30'],
  22: ['--invocation-count-for-turbofan=400', '--max-inlined-bytecode-size-cumulative=30'],
};

/**
 * Makes V8 optimise functions early. Call it only in an application that owns its process, because it changes how all
 * code of the process is compiled. Call it after the member has started. Otherwise V8 also optimises the code that runs
 * only at startup, such as Node's module loader in each thread.
 */
export function enableEarlyOptimisation(): void {
  const options = V8_OPTIONS_BY_NODE_MAJOR[Number.parseInt(process.versions.node, 10)] ?? [];
  for (const option of options.filter(canSetOption)) {
    v8.setFlagsFromString(option);
  }
}

/** Whether the runtime is Node, and the process was started without this option. */
function canSetOption(option: string): boolean {
  const nameOf = (text: string): string | undefined => text.replaceAll('_', '-').split('=')[0];
  return !isBunOrDeno() && !process.execArgv.some((arg) => nameOf(arg) === nameOf(option));
}
