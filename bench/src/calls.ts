// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the forms of publishing and reading between two processes. All clients take turns on one driver of this
 * checkout.
 *
 *     node bench/dist/calls.js [--before CHECKOUT] [--java] [--c PROGRAM] [--rounds N] KIND,READING,LENGTH[,MTU]…
 *
 * KIND and READING: see programs/publishing.ts and programs/subscriber.ts. CHECKOUT is another commit, built; this
 * checkout's programs are copied into its bench/dist. PROGRAM is bench/c/rate.c, compiled against Aeron's C
 * client.
 */
import { parseArgs } from 'node:util';
import { type Contender, javaContender, otherCheckout, ours, pairs } from './contenders/contender.ts';
import { Program } from './contenders/program.ts';
import { prepareJavaPrograms } from './java/maven.ts';
import { describeTurns, takeTurns } from './side-by-side.ts';
import { QUICK } from './workloads/scale.ts';
import { createStage } from './workloads/stage.ts';
import { megaRate } from './workloads/workload.ts';

interface Client extends Pick<Contender, 'name' | 'program'> {
  /** The rows that its programs can run. */
  readonly rows: RegExp;
}

const TIMES = { warmUpMs: 1000, windowMs: 500 };
const MIN_TERM_LENGTH = 16 * 1024 * 1024;
const NS_PER_US = 1000;

const { values: options, positionals: rows } = parseArgs({
  allowPositionals: true,
  options: {
    before: { type: 'string' },
    java: { type: 'boolean' },
    c: { type: 'string' },
    rounds: { type: 'string', default: '3' },
  },
});
const clients = chosenClients();
let stream = 0;

await createStage(ours, QUICK, {}).withDriver({}, async ({ directory }) => {
  for (const row of rows) {
    const players = clients
      .filter((client) => client.rows.test(row))
      .map((client) => ({ name: client.name, measure: async () => ({ [row]: await timeNs(client, directory, row) }) }));
    console.table(describeTurns(await takeTurns(players, Number(options.rounds))));
  }
});

function chosenClients(): Client[] {
  const { c } = options;
  const chosen: Client[] = [{ ...ours, rows: /./ }];
  const before = otherCheckout(options.before);
  if (before !== undefined) {
    chosen.unshift({ ...before, rows: /./ });
  }
  const java = options.java ? javaContender(prepareJavaPrograms()) : undefined;
  if (java !== undefined) {
    chosen.unshift({ ...java, rows: /^(offer|exclusive|claim),poll,/ });
  }
  if (c !== undefined) {
    chosen.unshift({
      name: 'C',
      rows: /^(offer|exclusive|packed),poll,\d{1,3}$/,
      program: (name, args) => ({ command: c, args: [name, ...pairs(args)] }),
    });
  }
  return chosen;
}

/** @returns the time for each message. */
async function timeNs({ program }: Client, directory: string, row: string): Promise<number> {
  const [kind = '', reading = 'poll', bytes = '32', mtu = '1408'] = row.split(',');
  const length = Number(bytes);
  const channel = `aeron:ipc?term-length=${Math.max(MIN_TERM_LENGTH, 8 * length)}|mtu=${mtu}`;
  const place = { directory, channel, stream: ++stream, length };
  const [received] = await Promise.all([
    new Program(program('subscriber', { ...place, reading, ...TIMES }, {})).result(),
    new Program(program('publisher', { ...place, kind }, {})).result(),
  ]);
  return NS_PER_US / megaRate(received);
}
