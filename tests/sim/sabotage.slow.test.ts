// SPDX-License-Identifier: Apache-2.0
/** Checks that the simulation detects errors: each kind of corruption must make runs fail. */
import type { LogBuffers } from '@aeron/codecs/internal';
import { AtomicCounter } from '@aeron/core/internal';
import { SendEndpointRegistry } from '@aeron/driver/conductor/send-endpoint-registry';
import { InvariantViolation } from './model/expect.ts';
import { ipcPlan } from './scenarios/ipc-scenario.ts';
import { Simulation } from './simulation.ts';
import { UDP_ACTIONS } from './udp/udp-actions.ts';
import { UdpSimulation } from './udp/udp-simulation.ts';

const SEEDS = 10;
const WEIGHT = 5;
const HEADER_LENGTH = 32;
const TYPE_OFFSET = 6;
const SUBSCRIBER_POSITION_TYPE_ID = 4;

type Corruption = (simulation: Simulation) => string | undefined;

interface Frame {
  readonly log: LogBuffers;
  readonly term: number;
  readonly offset: number;
  readonly length: number;
}

/** A committed frame that a subscriber has not read yet. */
function unreadFrame({ clients }: Simulation): Frame | undefined {
  const live = clients.filter(({ state }) => state === 'live');
  for (const { image } of live.flatMap(({ subscribers }) =>
    subscribers.flatMap(({ followers }) => [...followers.values()]),
  )) {
    const log = image.logBuffers;
    const term = Math.floor(image.position / log.termLength) % 3;
    const offset = image.position % log.termLength;
    const length = log.terms[term]?.getInt32(offset) ?? 0;
    if (length > HEADER_LENGTH && log.terms[term]?.getUint16(offset + TYPE_OFFSET) === 1) {
      return { log, term, offset, length };
    }
  }
  return undefined;
}

const CORRUPTIONS: Readonly<Record<string, Corruption>> = {
  'a byte that changes': (simulation) => {
    const frame = unreadFrame(simulation);
    const bytes = frame?.log.terms[frame.term]?.bytes;
    if (frame === undefined || bytes === undefined) {
      return undefined;
    }
    const index = frame.offset + frame.length - 1;
    bytes[index] = (bytes[index] ?? 0) ^ 0x10;
    return `at ${index}`;
  },
  'a message that is lost': (simulation) => {
    const frame = unreadFrame(simulation);
    frame?.log.terms[frame.term]?.putUint16(frame.offset + TYPE_OFFSET, 0);
    return frame === undefined ? undefined : `at ${frame.offset}`;
  },
  'a position that jumps back': ({ drivers: [driver] }) => {
    if (driver?.state !== 'live') {
      return undefined;
    }
    const { counters } = driver;
    let moved: string | undefined;
    counters.forEachMetadata((counterId, typeId) => {
      const value = counters.getCounterValue(counterId);
      if (typeId === SUBSCRIBER_POSITION_TYPE_ID && value > 1024) {
        new AtomicCounter(counters.valuesBuffer, counterId).set(0);
        moved = `counter=${counterId}`;
      }
    });
    return moved;
  },
  'a log that nobody frees': ({ drivers: [driver], world }) => {
    if (driver?.state !== 'live') {
      return undefined;
    }
    const { files } = world.platform(driver.options.hostName);
    files.createDirectories(`${driver.directory}/publications`);
    files.write(`${driver.directory}/publications/999.logbuffer`, new Uint8Array(4096));
    return '';
  },
};

describe('the simulation detects', () => {
  it.each(Object.entries(CORRUPTIONS))('%s', async (name, run) => {
    let done = 0;
    let noticed = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      let isDone = false;
      const corruption = {
        name,
        weight: WEIGHT,
        run: (simulation: Simulation) => {
          const what = isDone ? undefined : run(simulation);
          isDone ||= what !== undefined;
          return what;
        },
      };
      const simulation = new Simulation(seed, (world) => {
        const plan = ipcPlan(world);
        return { ...plan, phases: 1, actions: [...plan.actions, corruption] };
      });
      await simulation.run().catch((error: unknown) => {
        expect([error instanceof InvariantViolation, String(error)]).toEqual([true, expect.anything()]);
        noticed++;
      });
      done += isDone ? 1 : 0;
    }
    expect(done).toBeGreaterThan(SEEDS / 2);
    expect(noticed).toBeGreaterThan(0.7 * done); // no subscriber has read the rest
  });
});

/**
 * Takes out the fix of commit 27e1d526: the conductor tells the sender of a change of destinations, and does not wait
 * for it.
 */
function confirmDestinationsEarly(): void {
  const { changeDestinations } = SendEndpointRegistry.prototype;
  jest.spyOn(SendEndpointRegistry.prototype, 'changeDestinations').mockImplementation(function (
    this: SendEndpointRegistry,
    command,
  ) {
    const steps = changeDestinations.call(this, command);
    steps.next();
    steps.return(undefined);
    return steps;
  });
}

describe('a race between conductor and sender', () => {
  /**
   * These seeds have a publication with manual destinations. The first one hits the race. The others stand in for it if
   * a change of the driver's timing moves its lags.
   */
  const RACE_SEEDS = [39, 1, 13, 31, 22, 29, 33, 47];
  /** A run without faults removes more destinations while messages flow. */
  const actions = UDP_ACTIONS.filter(({ name }) => /^(traffic|time passes|start |remove destination)/.test(name)).map(
    (action) => ({ ...action, weight: 1 }),
  );
  const run = (seed: number): Promise<string> =>
    new UdpSimulation(seed, false, actions).run().then(() => 'passed', String);

  async function firstFailure(): Promise<{ seed: number; failure: string }> {
    for (const seed of RACE_SEEDS) {
      const failure = await run(seed);
      if (failure !== 'passed') {
        return { seed, failure };
      }
    }
    throw new Error(`no seed has met the race: seeds=${RACE_SEEDS}`);
  }

  afterEach(() => jest.restoreAllMocks());

  it('fails a fixed seed each time, and that seed passes with the fix', async () => {
    confirmDestinationsEarly();
    const { seed, failure } = await firstFailure();
    expect(failure).toContain('sent to a removed destination');
    expect(await run(seed)).toBe(failure);
    jest.restoreAllMocks();
    expect(await run(seed)).toBe('passed');
  });
});
