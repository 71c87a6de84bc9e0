// SPDX-License-Identifier: Apache-2.0
/**
 * Compares archives side by side. They run at the same time on one driver, and one client measures them in short turns.
 * So each ratio comes from two measurements that met the same machine.
 *
 *     node bench/dist/archives.js [--before CHECKOUT] [--directory PARENT] [--only NAME,…] [--java-driver] LENGTH…
 *
 * CHECKOUT is a built clone of another commit, whose archive is measured too. PARENT is the folder for the recordings,
 * by default in shared memory. Each archive needs up to 2 GB there.
 */
import { rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { AeronArchive } from '@aeron/archive/low-level';
import { Aeron } from '@aeron/client';
import { javaContender, otherCheckout, ours } from './contenders/contender.ts';
import { newDirectory } from './contenders/places.ts';
import { Program, type Values } from './contenders/program.ts';
import { prepareJavaPrograms } from './java/maven.ts';
import { ArchiveProbe } from './programs/archive-probe.ts';
import { describeTurns, takeTurns } from './side-by-side.ts';
import { QUICK } from './workloads/scale.ts';
import { createStage } from './workloads/stage.ts';
import { namedValue } from './workloads/workload.ts';

/** Four terms, so that the publisher has touched its whole log. This is also what is replayed. */
const WARM_UP_BYTES = 256 * 1024 * 1024;
/** The default. */
const SEGMENT_LENGTH = 128 * 1024 * 1024;
const DELAYS_PER_TURN = 2000;
const FIRST_CONTROL_STREAM_ID = 100;

interface Measurement {
  readonly name: string;
  readonly rounds: number;
  measure(probe: ArchiveProbe, warmUpEnd: number): Promise<Values>;
}

const MEASUREMENTS: readonly Measurement[] = [
  {
    name: 'delay',
    rounds: 151,
    async measure(probe) {
      const delays = await probe.measureDelays(DELAYS_PER_TURN);
      return { delayP50Ns: namedValue(delays, 'p50'), delayP99Ns: namedValue(delays, 'p99') };
    },
  },
  {
    name: 'slow-down',
    rounds: 7,
    async measure(probe) {
      const { recordedBurstNs, plainBurstNs } = await probe.measureBursts();
      return { slowDown: recordedBurstNs / plainBurstNs };
    },
  },
  {
    name: 'replay',
    rounds: 21,
    async measure(probe, length) {
      return { replayNs: await probe.replay(length, probe.countOf(WARM_UP_BYTES)) };
    },
  },
  {
    name: 'record',
    rounds: 31,
    async measure(probe) {
      // Purge first, so that the recording reuses the freed memory. On a virtual machine, other free memory is much
      // slower at first.
      await probe.purge(SEGMENT_LENGTH);
      return { recordNs: await probe.record(probe.countOf(SEGMENT_LENGTH)) };
    },
  },
];

const { values: options, positionals: lengths } = parseArgs({
  allowPositionals: true,
  options: {
    before: { type: 'string' },
    directory: { type: 'string' },
    only: { type: 'string' },
    'java-driver': { type: 'boolean' },
  },
});
const java = javaContender(prepareJavaPrograms());
const contenders = [java, otherCheckout(options.before), ours].filter((contender) => contender !== undefined);

const driver = options['java-driver'] ? java : ours;
if (driver === undefined) {
  throw new Error('--java-driver needs Java 17 and Maven');
}

for (const length of lengths) {
  await createStage(driver, QUICK, {}).withDriver({}, ({ directory }) => compare(directory, Number(length)));
}

async function compare(directory: string, length: number): Promise<void> {
  const servers = contenders.map(({ name, program }, index) => {
    const inMemory = newDirectory(name);
    const archive = options.directory === undefined ? inMemory : join(options.directory, basename(inMemory));
    const controlStream = FIRST_CONTROL_STREAM_ID + index;
    return {
      name,
      archive,
      controlStream,
      program: new Program(program('archive', { directory, archive, controlStream }, {})),
    };
  });
  try {
    await using aeron = await Aeron.connect({ aeronDirectoryName: directory });
    const probes = [];
    for (const { name, controlStream } of servers) {
      const archive = await AeronArchive.connect({ aeron, controlRequestStreamId: controlStream });
      const probe = await ArchiveProbe.start(aeron, archive, length);
      await probe.record(probe.countOf(WARM_UP_BYTES));
      probes.push({ name, probe, warmUpEnd: probe.publication.position });
    }
    const table = {};
    for (const { rounds, measure } of MEASUREMENTS.filter(({ name }) => options.only?.includes(name) ?? true)) {
      const players = probes.map(({ name, probe, warmUpEnd }) => ({ name, measure: () => measure(probe, warmUpEnd) }));
      await takeTurns(players, Math.ceil(rounds / 10)); // so that the code is compiled
      Object.assign(table, describeTurns(await takeTurns(players, rounds)));
    }
    console.log(`${length} bytes`);
    console.table(table);
  } finally {
    for (const { program, archive } of servers) {
      await program.stop();
      rmSync(archive, { recursive: true, force: true });
    }
  }
}
