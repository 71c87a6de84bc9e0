// SPDX-License-Identifier: Apache-2.0
/**
 * The liveness phase on a network: all faults end, and every node runs. Then every route must deliver all new messages
 * to all of its subscribers, and nothing else.
 */
import { SYSTEM_COUNTERS, SystemCounterId } from '@aeron/codecs';
import { expectThat } from '../model/expect.ts';
import type { DriverNode } from '../nodes/driver-node.ts';
import type { Publisher } from '../nodes/publisher.ts';
import type { PublicationEnd, SubscriptionEnd } from './route-streams.ts';
import { CLAIM_AGE_LIMIT_NS, finishClaims, offer } from './udp-actions.ts';
import type { UdpSimulation } from './udp-simulation.ts';

const NS_PER_MS = 1e6;
const STEP_NS = 5 * NS_PER_MS;
const POLL_LIMIT = 1000;
/** Longer than the sum of all timeouts of clients, images, publications and claims. */
const SETTLE_NS = 9000 * NS_PER_MS;
const DELIVERY_NS = 2000 * NS_PER_MS;
const FINAL_MESSAGES = 12;
const STATIC_OWNER = -1;
const CALM = { lossRate: 0, duplicateRate: 0, reorderRate: 0, delayNs: 50_000, jitterNs: 0, bandwidth: 0 };

export async function quiesce(simulation: UdpSimulation): Promise<void> {
  const { world, drivers, applications } = simulation;
  simulation.note('calm');
  const addresses = applications.map(({ name }) => world.host(name).addresses[0] ?? '');
  world.network.heal();
  world.network.setDefaultLink(CALM);
  world.network.setLoopback(CALM);
  for (const from of addresses) {
    for (const to of addresses.filter((address) => address !== from)) {
      world.network.setLink(from, to, CALM);
    }
  }
  while ([...drivers, ...applications].some(({ state }) => state === 'paused')) {
    serve(simulation);
  }
  await startAll(simulation);
  for (const end of applications.flatMap(({ subscriptions }) => subscriptions)) {
    end.asleepUntilNs = 0;
  }
  finishClaims(simulation, Number.POSITIVE_INFINITY);
  await serveFor(simulation, SETTLE_NS);
  await startAll(simulation); // applications that have just noticed the end of their driver
  await serveFor(simulation, SETTLE_NS / 2);
  for (const { publication, subscription } of pairs(simulation)) {
    checkReceived(publication, subscription);
  }
  await publishMore(simulation);
  for (const { publication, subscription } of pairs(simulation)) {
    checkReceived(publication, subscription);
  }
}

/** Closes everything. No resources may remain. */
export async function endAll(simulation: UdpSimulation): Promise<void> {
  const { world, drivers, applications } = simulation;
  simulation.note('end');
  for (const application of applications) {
    application.close();
  }
  await serveFor(simulation, SETTLE_NS);
  for (const driver of drivers) {
    checkNothingRemains(driver, simulation);
    await driver.stop();
  }
  for (const { options } of drivers) {
    const { disk } = world.host(options.hostName);
    const isGone = disk.find(options.directory) === undefined;
    expectThat(isGone, () => `directory is left: ${disk.list(options.directory)}`);
  }
  expectThat(world.network.sockets.count === 0, () => `sockets are left: ${world.network.sockets.count}`);
}

async function startAll(simulation: UdpSimulation): Promise<void> {
  for (const driver of simulation.drivers) {
    while (driver.state === 'absent' && !(await driver.start())) {
      serve(simulation);
    }
  }
  for (const application of simulation.applications) {
    if (application.state === 'absent') {
      application.start();
    }
  }
}

async function serveFor(simulation: UdpSimulation, durationNs: number): Promise<void> {
  for (const endNs = simulation.world.nowNs + durationNs; simulation.world.nowNs < endNs;) {
    serve(simulation);
    await new Promise((resolve) => setImmediate(resolve)); // lets promises of the clients settle
  }
}

function serve(simulation: UdpSimulation): void {
  simulation.elapse(STEP_NS);
  for (let i = 0; i < 4 && simulation.serveAll() > 0; i++) {
    simulation.world.step(100_000);
    simulation.throwProblem();
  }
  for (const application of simulation.applications) {
    for (const end of application.state === 'live' ? application.subscriptions : []) {
      while (application.poll(end, 'poll', POLL_LIMIT) > 0);
    }
  }
  // A new driver waits until the heartbeat of the old one has expired. Claims must be finished before.
  finishClaims(simulation, simulation.world.nowNs - CLAIM_AGE_LIMIT_NS);
  simulation.checkCounters();
  simulation.throwProblem();
}

/** All pairs of publications and subscriptions that must be connected. */
function pairs({ applications }: UdpSimulation): { publication: PublicationEnd; subscription: SubscriptionEnd }[] {
  const publications = applications.flatMap((application) => application.publications);
  const subscriptions = applications.flatMap((application) => application.subscriptions);
  return publications.flatMap((publication) =>
    subscriptions
      .filter(
        ({ route, wish: requirements }) =>
          route === publication.route && requirements.streamId === publication.wish.streamId,
      )
      .filter((subscription) => publication.route.receives(subscription, publication))
      .map((subscription) => ({ publication, subscription })),
  );
}

function checkReceived(publication: PublicationEnd, { route, wish: requirements, subscriber }: SubscriptionEnd): void {
  const model = open(publication).model;
  const details = (): string => `route=${route.kind} stream=${model.key} by ${requirements.channel}`;
  const follower = [...(subscriber?.followers.values() ?? [])].find((each) => each.model === model);
  expectThat(follower !== undefined, () => `no image: ${details()} ${publication.publisher?.publication}`);
  const missing = follower.missing();
  expectThat(missing === undefined, () => `never received: ${JSON.stringify(missing)} ${details()} ${follower.image}`);
}

async function publishMore(simulation: UdpSimulation): Promise<void> {
  const ends = new Set(pairs(simulation).map(({ publication }) => publication)); // all others must have no subscribers
  const left = new Map([...ends].map((end) => [end, FINAL_MESSAGES]));
  for (const endNs = simulation.world.nowNs + DELIVERY_NS; simulation.world.nowNs < endNs;) {
    for (const [end, count] of left) {
      if (count > 0 && offer(simulation, open(end))) {
        left.set(end, count - 1);
      }
    }
    serve(simulation);
    await new Promise((resolve) => setImmediate(resolve));
  }
  for (const [end, count] of left) {
    expectThat(
      count === 0,
      () => `stuck: ${count} messages not accepted, route=${end.route.kind} ${open(end).publication}`,
    );
  }
}

function open({ publisher, route, wish: requirements }: PublicationEnd): Publisher {
  expectThat(
    publisher !== undefined,
    () => `publication did not open: route=${route.kind} channel=${requirements.channel()}`,
  );
  return publisher;
}

/** Checks that no counters and log files of streams and channels remain, and that system counters are plausible. */
function checkNothingRemains({ counters, options }: DriverNode, { world }: UdpSimulation): void {
  const left: string[] = [];
  counters.forEachMetadata((counterId, _typeId, _key, label) => {
    if (counterId >= SYSTEM_COUNTERS.length && counters.getCounterOwnerId(counterId) !== STATIC_OWNER) {
      left.push(label);
    }
  });
  expectThat(left.length === 0, () => `counters are left: ${left.join(', ')}`);
  const { disk } = world.host(options.hostName);
  const files = ['publications', 'images'].flatMap((directory) => {
    const path = `${options.directory}/${directory}`;
    return disk.find(path) === undefined ? [] : disk.list(path);
  });
  expectThat(files.length === 0, () => `log files are left: ${files.join(' ')}`);
  for (const { id, label } of SYSTEM_COUNTERS) {
    const value = counters.getCounterValue(id);
    expectThat(value >= 0, () => `system counter: label=${label} value=${value}`);
  }
  const mapped = counters.getCounterValue(SystemCounterId.BYTES_CURRENTLY_MAPPED);
  const expected = ['cnc.dat', 'loss-report.dat']
    .map((name) => disk.file('open', `${options.directory}/${name}`).length)
    .reduce((sum, length) => sum + length, 0);
  expectThat(mapped === expected, () => `bytes mapped: counted=${mapped} expected=${expected}`);
}
