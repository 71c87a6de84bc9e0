// SPDX-License-Identifier: Apache-2.0
/** The episodes in which disks of different sizes fill up. */
import type { SimulatedNode } from '@aeron/cluster/testing';
import { LIVENESS_LIMIT_MS, type StorageClusterFixture, volumeOf } from './fixture.ts';
import type { StorageOperator } from './operator.ts';
import { RESERVE_LENGTH, UNIT_LENGTH } from './plan.ts';
import { VALUE_LENGTH } from './topics-model.ts';

const LARGE_LENGTH = 100 * UNIT_LENGTH;
/** Their events need more than the reserve. */
const TIMER_COUNT = 300;
/** Retention has then freed what it can. */
const SETTLE_MS = 3000;

export async function fillByPublishing(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const ballast = await addBallast(site);
  shrinkDisks(site, 3 * UNIT_LENGTH);
  await fillUp(site, ballast);
  await emptyDisks(site, operator, ballast);
}

export async function fillByDeadLetters(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const ballast = await addBallast(site);
  const topic = await site.open(ballast);
  const options = { maxDeliveries: 1, concurrency: 16, onError: () => undefined };
  // It ends with its client.
  topic.work('failing', options, () => Promise.reject(new Error('it fails'))).catch(() => undefined);
  await site.cluster.poll(async () => (await topic.consumers()).length > 0);
  shrinkDisks(site, UNIT_LENGTH);
  await fillUp(site, ballast);
  await emptyDisks(site, operator, ballast);
}

export async function fillByTimers(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { cluster } = site;
  const ballast = await addBallast(site, 16 * UNIT_LENGTH);
  await site.within('planning', site.client.plan(Array.from({ length: TIMER_COUNT }, (_, index) => 20 * index)));
  shrinkDisks(site, UNIT_LENGTH);
  await fillUp(site, ballast);
  await emptyDisks(site, operator, ballast);
  const { client } = site;
  const plannedCount = await client.count('planned');
  const haveRung = async (): Promise<boolean> => (await client.count('rung')) === plannedCount;
  await site.within('the rest of the timers', cluster.poll(haveRung, LIVENESS_LIMIT_MS));
  const { nextOffset } = await client.events.info();
  if (nextOffset !== plannedCount) {
    throw new Error(`each timer must emit once: timerCount=${plannedCount} eventCount=${nextOffset}`);
  }
}

/** Another process takes most of the reserve immediately, and keeps it. */
export async function addForeignFile(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const ballast = await addBallast(site, 10 * UNIT_LENGTH);
  await site.cluster.advance(SETTLE_MS);
  shrinkDisks(site, -site.cluster.random.pick([0.3, 0.6, 0.85]) * RESERVE_LENGTH);
  await site.cluster.advance(SETTLE_MS);
  await emptyDisks(site, operator, ballast);
}

/** One disk fills up while the majority has space. Later, the majority may need that member. */
export async function fillSmallMember(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { cluster } = site;
  const [small, large] = cluster.random.shuffle([...cluster.nodes]) as [SimulatedNode, SimulatedNode];
  const ballast = await addBallast(site);
  small.fillDisk(RESERVE_LENGTH + UNIT_LENGTH);
  const length = cluster.random.pick([3, 8, 14]) * UNIT_LENGTH;
  await site.publish(ballast, length);
  const isNeeded = length < RESERVE_LENGTH && cluster.random.chance(0.7);
  if (!isNeeded && cluster.random.chance(0.4)) {
    small.fillDisk(); // another process takes the rest
  }
  site.stop(isNeeded ? [large] : []);
  if (isNeeded) {
    await fillUp(site, ballast);
  }
  await operator.deleteTopic(ballast);
  await site.publish('orders', VALUE_LENGTH);
  site.start([large]);
  await operator.awaitService();
}

/** A topic whose deletion makes enough space. */
async function addBallast(site: StorageClusterFixture, length = 7 * UNIT_LENGTH): Promise<string> {
  const { name } = await site.create(`ballast-${site.writeCount}`);
  await site.publish(name, length);
  return name;
}

/** Leaves a majority about this much beyond its reserve. */
function shrinkDisks({ cluster: { nodes, random } }: StorageClusterFixture, roomLength: number): void {
  const large = nodes.length > 1 && random.chance(0.6) ? random.pick(nodes) : undefined;
  for (const node of nodes) {
    const extraLength = node === large ? LARGE_LENGTH : random.nextInt(Math.max(1, roomLength / 2));
    node.fillDisk(Math.round(RESERVE_LENGTH + roomLength + extraLength));
  }
}

/** Publishes until the rejection lasts. */
async function fillUp(site: StorageClusterFixture, name: string): Promise<void> {
  const { cluster } = site;
  let code: string | undefined;
  do {
    await site.tryPublish(name, LARGE_LENGTH);
    await cluster.advance(SETTLE_MS);
    code = await site.tryPublish(name, VALUE_LENGTH);
  } while (code === undefined);
  await cluster.advance(cluster.random.nextInt(2 * SETTLE_MS));
  const freeLengths = cluster.nodes.map(volumeOf).map(({ capacity, used }) => capacity - used);
  if (code !== 'DISK_FULL' || 2 * freeLengths.filter((length) => length < UNIT_LENGTH).length > freeLengths.length) {
    throw new Error(
      `service cannot be restored: growth has not stopped in time: code=${code} freeLengths=${freeLengths}`,
    );
  }
}

/** All that must work at a full disk. */
async function emptyDisks(site: StorageClusterFixture, operator: StorageOperator, ballast: string): Promise<void> {
  if (site.cluster.random.chance(0.5)) {
    site.count('restart at a full disk');
    site.stop();
    site.start();
  }
  await site.reconnect();
  await site.within('reading', (await site.open(ballast)).last());
  await site.within('acknowledging', acknowledgeOrders(site));
  await operator.deleteTopic(ballast);
  await site.publish('orders', VALUE_LENGTH);
  await operator.awaitService();
}

async function acknowledgeOrders(site: StorageClusterFixture): Promise<void> {
  const topic = await site.open('orders');
  const abort = new AbortController();
  const working = topic.work('clerk', { signal: abort.signal, deadline: '2s' }, () => undefined);
  const isDone = async (): Promise<boolean> => (await topic.consumers())[0]?.lagMessages === 0;
  await Promise.race([working, site.cluster.poll(isDone, LIVENESS_LIMIT_MS)]);
  abort.abort();
  await working;
}

/** Gives an empty server the topics that all episodes use. */
export async function setUpTopics(site: StorageClusterFixture): Promise<void> {
  await site.reconnect();
  // Otherwise their quota would stop the dead letters before the disk does.
  await site.client.setLimit('deadLetterDiskBytes', '1g');
  await site.create('orders');
  await site.create('churn', '1m');
  await acknowledgeOrders(site);
}
