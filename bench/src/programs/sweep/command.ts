// SPDX-License-Identifier: Apache-2.0
/** Runs the command-line tools of the packages. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Child } from '../../../../tests/support/child.ts';
import type { Job } from './row.ts';

const REPORT_CPU_TIME = `data:text/javascript,import{writeSync}from"node:fs";import{isMainThread}from"node:worker_threads";if(isMainThread)process.on("exit",()=>writeSync(2,"CPU="+JSON.stringify(process.cpuUsage())))`;

interface CommandOptions {
  readonly input?: string | Buffer;
  /** Closes the pipe after the first output, as `head` does. */
  readonly readsOnlyStart?: boolean;
}

/** @param tool the package and the command, such as `archive/archive-tool`. */
export function command(tool: string, args: readonly string[], { input, readsOnlyStart }: CommandOptions = {}): Job {
  const [packageName, name] = tool.split('/');
  const path = join(dirname(createRequire(import.meta.url).resolve(`@aeron/${packageName}`)), 'bin', `${name}.js`);
  return async (children) => {
    const child = new Child(path, args, { execArgv: ['--import', REPORT_CPU_TIME], input: input ?? '' });
    if (readsOnlyStart) {
      child.process.stdout?.once('data', () => child.process.stdout?.destroy());
    }
    const { code: status, stderr: errors } = await child.ended;
    if (status !== 0) {
      throw new Error(`${name} ${args.join(' ')} exited with ${status}: ${errors}`);
    }
    const { user, system } = JSON.parse(/CPU=(\{.*?\})/.exec(errors)?.[1] ?? '') as NodeJS.CpuUsage;
    children.cpuMs += (user + system) / 1000;
  };
}
