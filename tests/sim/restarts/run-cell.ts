// SPDX-License-Identifier: Apache-2.0
/** Runs one cell: starts the programs of its row, lets its event happen to its peer, and asks the oracle. */
import { MemoryPool, Timeline } from '@aeron/core/internal-testing';
import { SEED } from '../../support/seed.ts';
import { CONTINUE_MS, Oracle, type Promises, type Run, type Verdict } from './oracle.ts';
import { type Peer, Stage } from './program.ts';
import { type Cell, cellsOf, changesOwnAddress, type EventName, type RowName } from './table.ts';

/** Long steps make a run cheap, and the contract counts in seconds. */
const STEP_MS = 10;
const IDLE_STEP_MS = 50;
/** Longer than the liveness timeouts of 10 s. */
const LONG_MS = 15_000;
/** Whatever has not happened after this time never does. */
const NEVER_MS = 40_000;
const DRAIN_MS = 1500;
const AUDIT_INTERVAL_MS = 500;
const TIME_LIMIT_MS = 600_000;

const memory = new MemoryPool();

/** The programs of a row. */
export interface Setup {
  /** The peers by their names in the table. */
  readonly peers: Readonly<Record<string, Peer>>;
  /** The programs that hold the row's object, or that its contract tells of a gap. */
  readonly watched: readonly { readonly name: string }[];
  /** Servers that are no `Program`. They start first. */
  readonly servers?: Peer;
  /** Reads what was stored, for a row without a reader. */
  readonly audit?: () => Promise<readonly string[]>;
}

export interface Row extends Promises {
  setUp(stage: Stage): Setup;
}

interface Scene {
  readonly stage: Stage;
  readonly peer: Peer;
  /** A short outage, whose length depends on the seed. */
  readonly pause: () => Promise<void>;
  readonly awaitReady: (peer: Peer) => Promise<void>;
}

/** These events happen while the other programs start. The others happen while messages flow. */
const AT_START: readonly EventName[] = ['startsLate', 'resolvesLate'];

const EVENTS: Readonly<Record<EventName, (scene: Scene) => Promise<void>>> = {
  async startsLate({ stage, peer }) {
    await stage.advance(LONG_MS);
    peer.start();
  },
  // The name of a container exists only once the container does.
  async resolvesLate({ stage, peer }) {
    const { world } = stage.timeline;
    await stage.advance(LONG_MS);
    for (const name of peer.hostNames) {
      world.names.set(name, world.host(name).addresses);
    }
    peer.start();
  },
  async restarts({ peer, pause }) {
    await peer.stop();
    await pause();
    peer.start();
  },
  async isKilled({ peer, pause }) {
    peer.kill();
    await pause();
    peer.start();
  },
  async livesBriefly(scene) {
    await EVENTS.restarts(scene);
    await scene.awaitReady(scene.peer);
    await EVENTS.restarts(scene);
  },
  async overlaps({ peer, pause }) {
    peer.start();
    await pause();
    await peer.stop();
  },
  async isSuspended({ stage, peer }) {
    const resume = peer.suspend();
    await stage.advance(LONG_MS);
    resume();
  },
  async moves({ stage, peer, pause }) {
    const { world } = stage.timeline;
    const [hostName] = peer.hostNames;
    const neighbours = stage.programs.filter((each) => each !== peer && each.hostNames[0] === hostName);
    // A driver stays while its machine gets a new address, as after a change of network. Anything else is rescheduled.
    const isDriver = changesOwnAddress(stage.cell);
    const moved = isDriver ? [] : [...neighbours, peer];
    for (const each of moved) {
      each.kill();
    }
    for (const name of peer.hostNames) {
      world.moveHost(name);
    }
    await (isDriver ? undefined : pause());
    for (const each of moved) {
      each.start();
    }
  },
  upgrades: ({ peer }) => (peer.upgrade as () => Promise<void>)(),
  async fillsDisk({ stage, peer, pause }) {
    const volumes = peer.hostNames.map((name) => stage.timeline.world.host(name).disk.volumeOf('/data'));
    const capacities = volumes.map(({ capacity }) => capacity);
    for (const volume of volumes) {
      volume.capacity = volume.used;
    }
    // Small messages need seconds to fill the last block of a file.
    await stage.advance(LONG_MS);
    await pause();
    volumes.forEach((volume, index) => {
      volume.capacity = capacities[index] as number;
    });
  },
};

async function play(stage: Stage, row: Row): Promise<void> {
  const { oracle, timeline } = stage;
  const { peer: peerName, event } = stage.cell;
  const { peers, watched, servers, audit } = row.setUp(stage);
  const peer = peers[peerName] as Peer;
  const pause = (): Promise<void> => stage.advance(timeline.world.random.nextBetween(2000, 3000));
  const awaitReady = async (each: Peer): Promise<void> => {
    if (!(await stage.until(() => each.isReady, NEVER_MS))) {
      oracle.violate('fails', `${peerName} is not ready`);
    }
  };
  let auditor: Run | undefined;
  const readStored = async (): Promise<void> => {
    const texts = await audit?.();
    if (texts !== undefined) {
      Object.assign(auditor ?? {}, { endMs: stage.nowMs });
      const reader = { program: 'auditor', startMs: stage.nowMs };
      auditor = reader;
      oracle.addReader(reader);
      texts.forEach((text) => void oracle.read(reader, text));
    }
  };
  const awaitFlow = async (): Promise<number> => {
    const sinceMs = stage.nowMs;
    const isFlowing = (): boolean =>
      stage.senders.size > 0 && Number.isFinite(oracle.flowsAgainMs([...stage.senders], sinceMs));
    // Each hop between two agents takes a step, so only short steps show how long a reconnection takes.
    timeline.idleStepMs = STEP_MS;
    while (!isFlowing() && stage.nowMs < sinceMs + NEVER_MS) {
      await stage.advance(AUDIT_INTERVAL_MS);
      await (row.isConfirmed ? undefined : readStored());
    }
    timeline.idleStepMs = IDLE_STEP_MS;
    return sinceMs;
  };

  watched.forEach(({ name }) => void stage.watched.add(name));
  const isAtStart = AT_START.includes(event);
  if (event === 'resolvesLate') {
    peer.hostNames.forEach((name) => void timeline.world.names.remove(name));
  }
  for (const each of [...(servers ? [servers] : []), ...stage.programs]) {
    if (!isAtStart) {
      each.start();
      await awaitReady(each);
    } else if (each !== peer) {
      each.start();
      await stage.until(() => each.isReady, CONTINUE_MS / 5);
    }
  }
  if (!isAtStart) {
    const startMs = await awaitFlow();
    oracle.checkProgress([...stage.senders], startMs);
    await stage.advance(timeline.world.random.nextBetween(1000, 2000));
  }
  timeline.note(`EVENT: ${peerName} ${event}`);
  const eventMs = stage.nowMs;
  await EVENTS[event]({ stage, peer, pause, awaitReady });
  await awaitReady(peer);
  timeline.note('EVENT: the peer is back');
  const backMs = await awaitFlow();
  oracle.checkProgress([...stage.senders], backMs);

  if (stage.nowMs < backMs + NEVER_MS) {
    // The timeouts of an earlier instance must not harm the new one.
    await stage.advance(eventMs + LONG_MS - stage.nowMs);
    oracle.checkProgress([...stage.senders], await awaitFlow());
  }
  stage.isSending = false;
  await stage.advance(DRAIN_MS);
  await readStored();
  // A message may come back only after a deadline, such as that of a worker.
  while (oracle.isMissingMessages() && audit === undefined && stage.nowMs < eventMs + NEVER_MS) {
    await stage.advance(DRAIN_MS);
  }
}

async function runCell(row: Row, cell: Cell): Promise<Verdict> {
  const log = process.env['TRACE'] ? (line: string) => void process.stderr.write(`${line}\n`) : undefined;
  memory.reclaim();
  const timeline = new Timeline(SEED, STEP_MS, log, { memory });
  timeline.idleStepMs = IDLE_STEP_MS;
  const stage = new Stage(cell, timeline, new Oracle(row, () => timeline.nowMs));
  await timeline.run(play(stage, row), TIME_LIMIT_MS);
  return stage.oracle.verdict();
}

/** What breaks the contract, and the reports that the cell does not state. */
function problemsOf({ violations, reports }: Verdict, stated: readonly string[]): string[] {
  // Each pending call fails with CLOSED when its client has closed for the stated reason.
  const hasClosed = reports.has('DRIVER_TIMEOUT') || reports.has('CONDUCTOR_SERVICE_TIMEOUT');
  const unstated = [...reports].filter((code) => !stated.includes(code) && !(hasClosed && code === 'CLOSED'));
  return [...[...violations].map((each) => each.join(': ')), ...unstated.map((code) => `gets ${code}`)];
}

/** Declares a test for each cell of these rows. `TRACE=1` shows what happens. */
export function testRows(rows: Partial<Record<RowName, Row>>): void {
  for (const [name, row] of Object.entries(rows)) {
    for (const cell of cellsOf(name as RowName)) {
      const { peer, event, outcome } = cell;
      if ('why' in outcome) {
        continue;
      }
      const problems = async (): Promise<string[]> => problemsOf(await runCell(row, cell), outcome.reports);
      it(`${name}: ${peer} ${event}`, async () => expect(await problems()).toEqual([]));
    }
  }
}
