// SPDX-License-Identifier: Apache-2.0
/** The episodes with backups. The end of the run restores each point that they have made. */
import { VAULT } from '../backup/backup-fixture.ts';
import { MemberMachine } from '../operator/machine.ts';
import { skewed } from '../swarm/faults.ts';
import type { StorageClusterFixture } from './fixture.ts';
import { setUpTopics } from './full-disks.ts';
import type { StorageOperator } from './operator.ts';
import { RESERVE_LENGTH, UNIT_LENGTH } from './plan.ts';
import { TopicsModel, VALUE_LENGTH } from './topics-model.ts';

/** Retention purges all log that there was before. */
const PURGING_LENGTH = 5 * UNIT_LENGTH;
const SLOW_DELAY_MS = 150;
const HOUR_MS = 3_600_000;
const CLOCK_ERRORS_MS = [-9000 * HOUR_MS, -HOUR_MS, 0, 30_000, HOUR_MS, 9000 * HOUR_MS];
/** Nothing is published this near to the time of a restore, because cluster time may lag behind a true clock. */
const QUIET_MS = 2000;

export async function backUpRarely(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  await operator.backUp();
  await site.publish('churn', PURGING_LENGTH);
  await site.cluster.advance(site.cluster.random.pick([500, 7000]));
  await operator.backUp();
}

/** With little free space, a member does not delay its retention for the copy. */
export async function backUpSlowly(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { cluster } = site;
  await site.publish('churn', PURGING_LENGTH);
  for (const node of cluster.random.chance(0.7) ? cluster.nodes : []) {
    node.fillDisk(2 * RESERVE_LENGTH - UNIT_LENGTH);
  }
  for (const source of cluster.nodes.flatMap(({ host }) => host.addresses)) {
    for (const target of cluster.world.host(VAULT).addresses) {
      cluster.world.network.setLink(source, target, { delayNs: SLOW_DELAY_MS * 1e6 });
    }
  }
  const churn = async (): Promise<void> => {
    await cluster.advance(cluster.random.nextInt(8000));
    await site.publish('churn', cluster.random.pick([3, 5, 8]) * UNIT_LENGTH);
    cluster.heal();
  };
  await Promise.all([operator.backUp(), churn()]);
}

export async function interruptBackups(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { random, world } = site.cluster;
  for (let count = random.nextBetween(2, 4); count > 0; count--) {
    await Promise.all([operator.tryBackUp(1 + skewed(random, 6000)), site.publish('churn', 2 * UNIT_LENGTH)]);
    if (random.chance(0.5)) {
      world.host(VAULT).losePower();
    }
  }
  await operator.backUp();
  await operator.prune(random.pick([1, 2]), random.pick([undefined, 1 + random.nextInt(100)]));
}

/** More passes through the log than the disk of a member holds. */
export async function followWithBackup(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const abort = new AbortController();
  const following = operator.follow(abort.signal);
  await site.cluster.advance(5000);
  for (let count = 0; count < 20; count++) {
    await site.publish('churn', UNIT_LENGTH);
    await site.cluster.advance(500);
  }
  abort.abort();
  await following;
  await operator.backUp();
}

/** The backup runs once more before the mistake is noticed. */
export async function deleteByMistake(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { random } = site.cluster;
  const { name } = await site.create(`precious-${site.writeCount}`);
  await site.publish(name, 20 * VALUE_LENGTH);
  await operator.backUp();
  await site.publish('churn', random.pick([0, PURGING_LENGTH]));
  await site.publish(name, 3 * VALUE_LENGTH);
  await site.cluster.awaitLeader();
  const logPosition = site.commitPosition ?? 0;
  const model = site.model.at(logPosition);
  await site.cluster.advance(2);
  const printed = await operator.deleteTopic(name);
  await site.publish('churn', random.pick([VALUE_LENGTH, UNIT_LENGTH, PURGING_LENGTH]));
  await operator.backUpToRescue({ logPosition, model, to: String(random.pick([logPosition, ...printed])) });
}

/** The clock of the backup's machine is wrong in another way at each run. One member of three may be wrong too. */
export async function backUpWithWrongClocks(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { cluster } = site;
  const { nodes, random, world } = cluster;
  const hosts = [world.host(VAULT), ...(nodes.length > 1 && random.chance(0.5) ? [random.pick(nodes).host] : [])];
  const withWrongClocks = async (run: () => Promise<void>): Promise<void> => {
    const errorMs = random.pick(CLOCK_ERRORS_MS);
    hosts.forEach((host) => void host.setClockBy(errorMs));
    await run();
    hosts.forEach((host) => void host.setClockBy(-errorMs));
  };
  await withWrongClocks(() => operator.backUp({ keepWithinMs: '14d' }));
  const moment = await publishAroundMoment(site);
  await withWrongClocks(() => operator.backUpToRescue(moment, { keepWithinMs: '14d' }));
}

/** All members start once with a skewed clock. The backup may run meanwhile, and may share that clock. */
export async function startWithWrongClock(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { nodes, random, world } = site.cluster;
  const hosts = [...nodes.map(({ host }) => host), ...(random.chance(0.5) ? [world.host(VAULT)] : [])];
  const errorMs = random.pick([-720, 2, 720]) * HOUR_MS;
  const restart = async (stepMs: number): Promise<void> => {
    site.stop();
    hosts.forEach((host) => void host.setClockBy(stepMs));
    await resume(site, operator);
  };
  await operator.backUp();
  await operator.backUp();
  site.hadWrongClock = true;
  await restart(errorMs);
  if (random.chance(0.5)) {
    await operator.backUp({ keepWithinMs: '14d' });
  }
  await restart(-errorMs);
  await operator.backUpToRescue(await publishAroundMoment(site), { keepWithinMs: '14d' });
}

/** All disks are rolled back to images of running or stopped members. The log may be purged before the next backup. */
export async function rollBackAllDisks(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { cluster } = site;
  const { nodes, random } = cluster;
  const restartByChance = async (): Promise<void> => {
    if (random.chance(0.5)) {
      site.stop();
      await resume(site, operator);
    }
  };
  const machines = nodes.map((node) => new MemberMachine(cluster as never, node as never));
  const images = new Map(machines.map((machine) => [machine, structuredClone(machine.image())]));
  const model = site.model.at(Number.MAX_SAFE_INTEGER);
  await restartByChance();
  await site.publish('orders', 3 * VALUE_LENGTH);
  await operator.backUp();
  site.stop();
  cluster.permitLoss();
  images.forEach((image, machine) => void machine.rollBack(image));
  site.model = model;
  site.incarnation++;
  await resume(site, operator);
  await site.publish('churn', random.pick([UNIT_LENGTH, PURGING_LENGTH, PURGING_LENGTH]));
  await restartByChance();
  await operator.tryBackUp(random.pick([undefined, 1 + skewed(random, 6000)]), { keepLast: 1 });
  await operator.backUp({ keepLast: 1 });
}

async function resume(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  site.start();
  await operator.awaitService();
  await site.reconnect();
}

/** Returns a true time between two publishes, with the state at that time. */
async function publishAroundMoment(site: StorageClusterFixture) {
  const { cluster } = site;
  const { random, world } = cluster;
  await site.publish('orders', 3 * VALUE_LENGTH);
  await cluster.awaitLeader();
  const logPosition = site.commitPosition ?? 0;
  const model = site.model.at(logPosition);
  await cluster.advance(QUIET_MS);
  const to = new Date(world.host('clients').epochMs()).toISOString();
  await cluster.advance(QUIET_MS);
  await site.publish('churn', random.pick([VALUE_LENGTH, UNIT_LENGTH]));
  return { logPosition, model, to };
}

/** All members come back with empty disks, and the scheduled backups continue unnoticed. */
export async function backUpEmptiedServer(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { cluster } = site;
  const rules = cluster.random.pick([{ keepLast: 1 }, { keepLast: 2 }, { keepWithinMs: 0 }]);
  await operator.backUp();
  site.stop();
  cluster.permitLoss();
  cluster.nodes.forEach((node) => void node.wipeDisk());
  site.model = new TopicsModel();
  site.incarnation++;
  site.start();
  await operator.awaitService();
  await setUpTopics(site);
  for (let count = cluster.random.nextInt(3); count > 0; count--) {
    await operator.tryBackUp(undefined, rules);
  }
  await operator.backUp(rules);
  await operator.backUp(rules);
}
