// SPDX-License-Identifier: Apache-2.0
/**
 * The fleet in a few seconds: three members, three taxis, a journal, two billing workers and a live page. It kills the
 * leader half-way. `npm start -- topics` runs it. The exit code is 1 if a trip is missing, duplicated, or out of order.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { connect } from '@aeron/topics';
import { findBasePort } from './cluster-demo/free-ports.ts';
import { bill, drive, keepJournal, openDatabase, openTrips } from './fleet/fleet.ts';
import { serveSite } from './fleet/site.ts';
import { runProgram } from './support/program.ts';

const PROGRAM = fileURLToPath(new URL('./bin/aeron-topics.js', import.meta.resolve('@aeron/topics')));
const VEHICLES = ['taxi-1', 'taxi-2', 'taxi-3'];
const TRIPS_EACH = 200;
const TOTAL = VEHICLES.length * TRIPS_EACH;
const PAUSE_MS = 20;
const GATEWAY_PORT_OFFSET = 80;
const HELP = `Usage: topics-demo [options]

Publishes trips to a topic server of three members on this machine, bills them, and kills the leader.

Options:
  -h, --help  Prints this help.`;

await runProgram('topics-demo', async (interruption) => {
  if (parseArgs({ options: { help: { type: 'boolean', short: 'h' } } }).values.help) {
    console.log(HELP);
    return;
  }
  const directory = await mkdtemp(join(tmpdir(), 'aeron-topics-demo-'));
  const basePort = await findBasePort(3);
  const peers = [0, 1, 2].map((id) => `localhost:${basePort + 100 * id}`);
  console.log(`Starting three members: aeron-topics serve --self … --members ${peers}`);
  const failure = new AbortController();
  const gateways = peers.map((_, id) => `http://localhost:${basePort + 100 * id + GATEWAY_PORT_OFFSET}`);
  const { server, url } = await serveSite(gateways, 'localhost:0');
  const [token, tokenFile] = [randomUUID(), join(directory, 'gateway.token')];
  await writeFile(tokenFile, token, { mode: 0o600 });
  const shared = ['--members', peers.join(), '--gateway-origins', url, '--gateway-token-file', tokenFile];
  const members = peers.map((self, id) => startMember(self, shared, join(directory, `member-${id}`), failure));
  try {
    await runFleet(
      peers,
      `${url}/#${token}`,
      members,
      join(directory, 'fleet.db'),
      AbortSignal.any([interruption, failure.signal]),
    );
  } finally {
    server.close();
    const running = members.filter((member) => member.exitCode === null && member.signalCode === null);
    // Their data is about to be deleted, so nothing is gained by a leadership transfer.
    await Promise.all(running.map((member) => member.kill('SIGKILL') && once(member, 'exit')));
    await rm(directory, { recursive: true, force: true });
  }
});

function startMember(self: string, shared: string[], directory: string, failure: AbortController): ChildProcess {
  const options = ['--self', self, ...shared, '--directory', directory, `-Daeron.dir=${directory}-driver`];
  const member = spawn(process.execPath, [PROGRAM, 'serve', ...options], {
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: true, // Ctrl-C stops only this process
    windowsHide: true,
    env: { ...process.env, npm_command: 'exec' }, // such a server also exits when its parent is killed
  });
  let output = '';
  member.stderr?.on('data', (text) => (output += text));
  member.once('close', () => member.killed || failure.abort(new Error(`member ${self} exited:\n${output}`)));
  return member;
}

async function runFleet(
  peers: string[],
  url: string,
  members: ChildProcess[],
  databasePath: string,
  signal: AbortSignal,
) {
  const errorHandler = ({ message }: Error): void => console.log(`  ${message}`);
  await using taxis = await connect({ members: peers, signal, errorHandler });
  await using office = await connect({ members: peers, signal, errorHandler });
  const [sent, trips] = [await openTrips(taxis), await openTrips(office)];
  const database = openDatabase(databasePath);
  const countOf = (table: string) => database.prepare(`SELECT COUNT(*) FROM ${table}`).pluck().all()[0] as number;
  console.log(
    `${VEHICLES.length} taxis publish ${TOTAL} trips. A journal stores them, and two workers bill them: ${url}`,
  );
  const done = new AbortController();
  const stopping = AbortSignal.any([signal, done.signal]);
  const until = async (isReached: () => boolean | Promise<boolean>): Promise<void> => {
    while (!(await isReached())) {
      await setTimeout(PAUSE_MS, undefined, { signal: stopping });
    }
  };
  const story = async (): Promise<void> => {
    const driving = Promise.all(VEHICLES.map((vehicle) => drive(sent, vehicle, TRIPS_EACH, PAUSE_MS)));
    await Promise.race([driving, until(() => countOf('journal') >= TOTAL / 2)]);
    const leader = members[office.cluster.session?.leaderMemberId ?? 0] as ChildProcess;
    console.log(`Half of the trips are in the journal. Killing the leader: kill -9 ${leader.pid}`);
    leader.kill('SIGKILL');
    await driving;
    console.log('All trips are acknowledged. Taxi 2 restarts and resends its trips.');
    await drive(sent, 'taxi-2', TRIPS_EACH, 0);
    await until(async () => (await trips.consumers()).every(({ lagMessages }) => lagMessages === 0));
  };
  const consumers = [keepJournal, bill, bill].map((run) => run(trips, database, stopping));
  try {
    await Promise.race([story(), ...consumers]);
  } finally {
    done.abort();
    await Promise.allSettled(consumers);
  }
  signal.throwIfAborted();

  const ids = database.prepare('SELECT id FROM journal ORDER BY offset').pluck().all() as string[];
  const isInOrder = (vehicle: string) =>
    ids.filter((id) => id.startsWith(vehicle)).every((id, at) => id === `${vehicle}/${at}`);
  const letter = await trips.deadLetters('billing').last();
  const isIntact = ids.length === TOTAL && VEHICLES.every(isInOrder) && countOf('invoices') === TOTAL - 1;
  console.log(
    isIntact
      ? `The journal contains each of the ${TOTAL} trips once, in order for each taxi.`
      : `FAILED: the journal has ${ids.length} of ${TOTAL} trips, or they are out of order.`,
  );
  console.log(
    `${countOf('invoices')} trips are billed. Dead letter for ${letter?.value?.id}: ${letter?.headers['aeron-error']}.`,
  );
  process.exitCode = isIntact ? 0 : 1;
}
