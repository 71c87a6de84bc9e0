// SPDX-License-Identifier: Apache-2.0
/** `npm run bench`: see `--help`. bench/README.md explains what is measured and how. */

import { fileURLToPath } from 'node:url';
import { count } from './counts/count.ts';
import { measureHeadlines } from './headlines/measure.ts';
import { writeDocs } from './headlines/publish.ts';
import { runMicro } from './micro-runner.ts';
import { HELP, type Options, parseOptions } from './options.ts';
import { comparePaired } from './paired/compare.ts';
import { sweep } from './sweep.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const COMMANDS = {
  help: () => say(HELP),
  docs: async () => say(`wrote ${(await writeDocs(ROOT)).join(', ')}`),
  headlines: (options: Options) => measureHeadlines(ROOT, options),
  micro: ({ micro }: Options) => runMicro(ROOT, micro ?? ''),
  paired: (options: Options) => comparePaired(ROOT, options),
  sweep,
  count: (options: Options) => count(ROOT, options),
} as const satisfies Record<Options['command'], (options: Options) => number | Promise<number>>;

process.exitCode = await main();

async function main(): Promise<number> {
  try {
    const options = parseOptions(process.argv.slice(2));
    return await COMMANDS[options.command](options);
  } catch (error) {
    console.error((error as Error).message);
    return 2;
  }
}

function say(text: string): number {
  console.log(text);
  return 0;
}
