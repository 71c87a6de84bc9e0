// SPDX-License-Identifier: Apache-2.0
/**
 * The liveness phase: no more faults, and every node runs. After a while the state must match the model exactly: every
 * message read, every stream linked, every counter and log file explained.
 */
import { SYSTEM_COUNTERS, SystemCounterId } from '@aeron/codecs';
import { CounterState } from '@aeron/core';
import type { SimulatedHost } from '@aeron/core/internal-testing';
import { freeDisk } from './actions/lifecycle-actions.ts';
import { describeCounter } from './model/counter-text.ts';
import { expectThat } from './model/expect.ts';
import type { ClientNode } from './nodes/client-node.ts';
import type { DriverNode } from './nodes/driver-node.ts';
import type { Subscriber } from './nodes/subscriber.ts';
import type { Simulation } from './simulation.ts';

const NS_PER_MS = 1e6;
const STEP_NS = 20 * NS_PER_MS;
const POLL_LIMIT = 1000;
const HEARTBEAT_TYPE_ID = 11;
const STATIC_OWNER = -1;

/** Runs all nodes until all pending work is complete, then compares the state with the model. */
export async function quiesce(simulation: Simulation): Promise<void> {
  const { drivers, clients } = simulation;
  simulation.note('calm');
  freeDisk(simulation);
  const isHeldUp = (): boolean => [...drivers, ...clients].some(({ state }) => state === 'paused');
  while (isHeldUp()) {
    serve(simulation);
  }
  await startAll(simulation);
  finishClaims(clients);
  await settle(simulation);
  checkClients(simulation);
  checkImages(simulation);
  for (const driver of drivers) {
    checkDriver(simulation, driver);
  }
}

/** Closes everything. No resources may remain. */
export async function endAll(simulation: Simulation): Promise<void> {
  const { world, drivers, clients } = simulation;
  simulation.note('end');
  for (const client of clients.filter(({ state }) => state === 'live')) {
    client.close();
  }
  await settle(simulation);
  for (const driver of drivers) {
    checkDriver(simulation, driver);
    await driver.stop();
  }
  for (const { options } of drivers) {
    const { disk } = world.host(options.hostName);
    const isGone = disk.find(options.directory) === undefined;
    expectThat(isGone, () => `directory is left: ${disk.list(options.directory)}`);
    expectThat(
      spaceLeft(disk, options.directory) === 0,
      () => `space is left in use: bytes=${spaceLeft(disk, options.directory)}`,
    );
  }
}

/** Used bytes on the volume of the driver's directory, without saved error logs of killed drivers. */
function spaceLeft(disk: SimulatedHost['disk'], directory: string): number {
  const parent = directory.slice(0, directory.lastIndexOf('/'));
  const saved = disk.list(parent).filter((name) => name.endsWith('-error.log'));
  const savedLength = saved.reduce((sum, name) => sum + disk.file('open', `${parent}/${name}`).length, 0);
  return disk.volumeOf(directory).used - savedLength;
}

/** Runs all nodes for longer than all timeouts of the drivers. */
async function settle(simulation: Simulation): Promise<void> {
  const { world, plan, drivers } = simulation;
  let unblocked = 0;
  for (let endNs = world.nowNs + plan.settleNs; world.nowNs < endNs;) {
    serve(simulation);
    await turn(); // lets promises of the clients settle
    const nowUnblocked = drivers.reduce((sum, driver) => sum + unblockedCount(driver), 0);
    if (nowUnblocked !== unblocked) {
      unblocked = nowUnblocked; // the driver unblocks one claim per timeout
      endNs = world.nowNs + plan.settleNs;
    }
  }
}

function unblockedCount({ counters }: DriverNode): number {
  return (
    counters.getCounterValue(SystemCounterId.UNBLOCKED_PUBLICATIONS) +
    counters.getCounterValue(SystemCounterId.UNBLOCKED_COMMANDS)
  );
}

function serve(simulation: Simulation): void {
  simulation.elapse(STEP_NS);
  while (simulation.serveAll() > 0) {
    simulation.throwProblem();
  }
  for (const client of simulation.clients) {
    for (const subscriber of client.state === 'live' ? client.subscribers : []) {
      while (subscriber.poll('poll', POLL_LIMIT) > 0);
    }
  }
  simulation.throwProblem();
}

async function startAll(simulation: Simulation): Promise<void> {
  for (const driver of simulation.drivers) {
    while (driver.state === 'absent' && !(await driver.start())) {
      serve(simulation);
    }
  }
}

function finishClaims(clients: readonly ClientNode[]): void {
  for (const client of clients) {
    for (const publisher of client.publishers) {
      publisher.finishOlderThan(Number.POSITIVE_INFINITY);
    }
  }
}

function checkClients({ clients }: Simulation): void {
  for (const client of clients.filter(({ state }) => state === 'live')) {
    expectThat(client.isServed, () => `${client.name} still has the driver of before`);
    expectThat(client.pending.length === 0, () => `${client.name} waits for ${JSON.stringify(client.pending[0])}`);
    expectThat(!client.aeron.hasActiveCommands(), () => `${client.name} has commands that never got a response`);
  }
}

function checkImages(simulation: Simulation): void {
  for (const client of simulation.clients) {
    for (const subscriber of client.subscribers) {
      checkRead(subscriber);
      checkLinked(simulation, client, subscriber);
    }
  }
}

function checkRead(subscriber: Subscriber): void {
  for (const follower of subscriber.followers.values()) {
    const missing = follower.missing();
    expectThat(missing === undefined, () => `never read: ${JSON.stringify(missing)} by ${follower.image}`);
    const { model, image } = follower;
    expectThat(model.isOpen, () => `image of a stream that ended: ${image} openPublishers=${model.openPublishers}`);
  }
}

/** Checks that each subscription has images of exactly the streams that match it. */
function checkLinked({ plan, models }: Simulation, client: ClientNode, subscriber: Subscriber): void {
  const linked = new Set([...subscriber.followers.values()].map(({ model }) => model));
  for (const model of models.values()) {
    const mayBeLeftOut = !subscriber.requirements.isRejoin;
    if (model.isOpen && subscriber.wants(model) && plan.medium.reaches(model, client, subscriber) && !mayBeLeftOut) {
      const details = (): string => `stream=${model.key} subscription=${subscriber.subscription}`;
      expectThat(linked.has(model), () => `no image: ${details()}`);
    }
  }
}

function checkDriver(simulation: Simulation, driver: DriverNode): void {
  const clients = simulation.clients.filter((client) => client.driver === driver && client.state === 'live');
  const { counters } = driver;
  const expected = [
    ...simulation.plan.medium.streamCounters(driver, clients),
    ...clients
      .filter(({ isKnown }) => isKnown)
      .map(({ aeron }) => describeCounter(HEARTBEAT_TYPE_ID, aeron.clientId, aeron.clientId)),
    ...clients.flatMap(({ aeron, counters: held }) =>
      held
        .filter(({ counter }) => counter.isClientOwned)
        .map(({ counter }) =>
          describeCounter(counters.getCounterTypeId(counter.id), counter.registrationId, aeron.clientId),
        ),
    ),
  ].sort();
  const found: string[] = [];
  counters.forEachMetadata((counterId, typeId) => {
    const ownerId = counters.getCounterOwnerId(counterId);
    if (counterId >= SYSTEM_COUNTERS.length && ownerId !== STATIC_OWNER) {
      found.push(describeCounter(typeId, counters.getCounterRegistrationId(counterId), ownerId));
    }
  });
  found.sort();
  expectThat(
    found.join('\n') === expected.join('\n'),
    () => `counters: found\n${found.join('\n')}\nexpected\n${expected.join('\n')}`,
  );
  checkSystemCounters(driver);
  checkClientTimeouts(simulation, driver);
  checkFiles(simulation, driver, clients);
}

function checkSystemCounters({ counters }: DriverNode): void {
  for (const { id, label } of SYSTEM_COUNTERS) {
    const isThere = counters.getCounterState(id) === CounterState.ALLOCATED;
    expectThat(isThere, () => `system counter is gone: id=${id} label=${label}`);
    const value = counters.getCounterValue(id);
    expectThat(value >= 0, () => `system counter: label=${label} value=${value}`);
  }
}

function checkClientTimeouts(simulation: Simulation, driver: DriverNode): void {
  const { counters, wasHeldUp, isCountUncertain, clientTimeouts } = driver;
  const { min, max } = clientTimeouts.range((timeNs) => simulation.wasDiskFullSince(timeNs));
  const counted = counters.getCounterValue(SystemCounterId.CLIENT_TIMEOUTS);
  const isRight = (counted >= min && counted <= max) || wasHeldUp || isCountUncertain;
  expectThat(isRight, () => `client timeouts: counted=${counted} min=${min} max=${max}`);
}

function checkFiles({ world }: Simulation, { options, counters }: DriverNode, clients: readonly ClientNode[]): void {
  const { disk } = world.host(options.hostName);
  const inUse = new Set(
    clients.flatMap(({ publishers }) => publishers.map(({ publication }) => publication.logBuffers.path)),
  );
  const found = ['publications', 'images'].flatMap((directory) => {
    const path = `${options.directory}/${directory}`;
    return disk.find(path) === undefined ? [] : disk.list(path).map((name) => `${path}/${name}`);
  });
  const isSame = found.length === inUse.size && found.every((path) => inUse.has(path));
  expectThat(isSame, () => `log files: found=${found.join(' ')} inUse=${[...inUse].join(' ')}`);
  const lengths = [...found, `${options.directory}/cnc.dat`, `${options.directory}/loss-report.dat`].map(
    (path) => disk.file('open', path).length,
  );
  const mapped = counters.getCounterValue(SystemCounterId.BYTES_CURRENTLY_MAPPED);
  const expected = lengths.reduce((sum, length) => sum + length, 0);
  expectThat(mapped === expected, () => `bytes mapped: counted=${mapped} expected=${expected}`);
}

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
