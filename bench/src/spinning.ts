// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the spinning workloads of this checkout with those of another one. Both run at once, but one is always
 * stopped by SIGSTOP. They swap every 50 ms, so both meet the same machine. The subscriber positions show the progress.
 *
 *     node bench/dist/spinning.js --before CHECKOUT [--starts 8] [NAME…]
 *
 * CHECKOUT is a built clone of another commit. Name this checkout to see the noise. Processes differ from start to
 * start, so each start gives one ratio: the median of its pairs.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Aeron } from '@aeron/client';
import { type ProgramArguments, type ProgramName, pairs } from './contenders/contender.ts';
import { freePort, newDirectory } from './contenders/places.ts';
import { Program } from './contenders/program.ts';
import { median } from './report/samples.ts';
import { takeTurns } from './side-by-side.ts';
import { namedValue } from './workloads/workload.ts';

const TURN_MS = 50;
const WARM_UP_MS = 900;
const PAIR_COUNT = 12;
const SUBSCRIBER_POSITION_TYPE_ID = 4;
/** The programs are killed before their warm-up ends. */
const ENDLESS = { warmUpMs: 600_000, windowMs: 0, warmUpCount: 30_000_000, count: 1, stream: 1001, length: 32 };
const IPC = { channel: 'aeron:ipc', pingStream: 1002, pongStream: 1003 };

type Programs = Partial<Record<ProgramName, ProgramArguments>>;

const WORKLOADS: Readonly<Record<string, (there: string, back: string) => Programs>> = {
  'ipc-offer': () => ({ subscriber: { ...IPC, reading: 'poll' }, publisher: { ...IPC, kind: 'offer' } }),
  'ipc-exclusive': () => ({ subscriber: { ...IPC, reading: 'poll' }, publisher: { ...IPC, kind: 'exclusive' } }),
  'ipc-round-trip': () => ({ pong: IPC, ping: IPC }),
  'udp-rate': (there) => ({ duplex: { publish: there, subscribe: there, kind: 'offer' } }),
  'udp-round-trip': (there, back) => ({ circuit: { there, back, everyUs: 0 } }),
};

/** The driver and the programs of one checkout. */
class Side {
  readonly name: string;
  readonly #directory = newDirectory('spinning');
  readonly #programs: Program[] = [];
  #observer: Aeron | undefined;

  constructor(root: string) {
    this.name = root;
  }

  /** Warms it up, and leaves it stopped. */
  async start(workload: (there: string, back: string) => Programs): Promise<void> {
    const directory = this.#directory;
    this.#run('packages/driver/dist/bin/aeronmd.js', [`-Daeron.dir=${directory}`]);
    for (const [name, args] of Object.entries(workload(await udpChannel(), await udpChannel()))) {
      this.#run(`bench/dist/${name}.js`, pairs({ directory, ...ENDLESS, ...args }));
    }
    this.#observer = await Aeron.connect({ aeronDirectoryName: directory });
    while (this.#position() === 0) {
      await sleep(TURN_MS);
    }
    await sleep(WARM_UP_MS);
    this.#signal('SIGSTOP');
  }

  readonly measure = async () => {
    const [startPosition, startMs] = [this.#position(), performance.now()];
    this.#signal('SIGCONT');
    await sleep(TURN_MS);
    this.#signal('SIGSTOP');
    return { bytesPerMs: (this.#position() - startPosition) / (performance.now() - startMs) };
  };

  async close(): Promise<void> {
    await this.#observer?.close();
    this.#signal('SIGKILL');
    await Promise.all(this.#programs.map((program) => program.stop()));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #run(script: string, args: readonly string[]): void {
    this.#programs.push(new Program({ command: process.execPath, args: [join(this.name, script), ...args] }));
  }

  #signal(signal: NodeJS.Signals): void {
    for (const { pid } of this.#programs.filter(({ hasEnded }) => !hasEnded)) {
      process.kill(pid, signal);
    }
  }

  /** @throws Error if a program has ended. */
  #position(): number {
    const ended = this.#programs.find(({ hasEnded }) => hasEnded);
    if (ended !== undefined) {
      throw new Error(ended.complaint());
    }
    const counters = (this.#observer as Aeron).countersReader;
    let sum = 0;
    counters.forEachMetadata((counterId, typeId) => {
      sum += typeId === SUBSCRIBER_POSITION_TYPE_ID ? counters.getCounterValue(counterId) : 0;
    });
    return sum;
  }
}

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: { before: { type: 'string' }, starts: { type: 'string', default: '8' } },
});
if (options.before === undefined) {
  throw new Error('missing option: --before CHECKOUT');
}
const roots = [options.before, fileURLToPath(new URL('../..', import.meta.url))];

for (const [name, workload] of Object.entries(WORKLOADS)) {
  if (names.length === 0 || names.includes(name)) {
    const ratios: number[] = [];
    for (let start = 0; start < Number(options.starts); start++) {
      ratios.push(await compare(workload, start % 2 === 1));
    }
    const all = ratios.map((ratio) => ratio.toFixed(2)).join(' ');
    console.log(`${name}: ${median(ratios).toFixed(3)} times as fast as before (${all})`);
  }
}

async function compare(workload: (there: string, back: string) => Programs, isReversed: boolean): Promise<number> {
  const sides = roots.map((root) => new Side(root));
  try {
    for (const side of isReversed ? sides.toReversed() : sides) {
      await side.start(workload);
    }
    const [before = [], now = []] = (await takeTurns(sides, PAIR_COUNT)).map(({ rounds }) =>
      rounds.map((round) => namedValue(round, 'bytesPerMs')),
    );
    return median(now.map((rate, round) => rate / (before[round] as number)));
  } finally {
    await Promise.all(sides.map((side) => side.close()));
  }
}

async function udpChannel(): Promise<string> {
  return `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
}
