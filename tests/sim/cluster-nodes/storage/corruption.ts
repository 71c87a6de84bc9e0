// SPDX-License-Identifier: Apache-2.0
/** The episodes that corruption files. They find a message by its content, and know no format. */
import type { SimulatedNode } from '@aeron/cluster/testing';
import { FileCorrupter } from '../swarm/file-corrupter.ts';
import type { StorageClusterFixture } from './fixture.ts';
import type { StorageOperator } from './operator.ts';
import { UNIT_LENGTH } from './plan.ts';
import { contentOf, VALUE_LENGTH } from './topics-model.ts';

type Corruption = (node: SimulatedNode, path: string, offset: number) => void;

/** Corruption on different members is this many messages apart, and in one file. */
const DISTANCE_COUNT = 50;
/** A bit or a block hits at most this many messages with their batches. */
const NEARBY_COUNT = 6;

const flip: Corruption = ({ disk }, path, offset) => disk.flipBit(path, offset + 100, 2);
/** A write that was meant for the start of the file. */
const misplace: Corruption = ({ disk }, path, offset) =>
  disk.overwrite(path, offset, disk.copy(path).data.subarray(0, 8192));
const cut: Corruption = ({ disk }, path, offset) => disk.truncate(path, offset);
const lose: Corruption = ({ disk }, path) => disk.delete(path);

export function corruptOne(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { leader, nodes, random } = site.cluster;
  const node = (random.chance(0.6) && leader) || random.pick(nodes);
  return corruptTopic(site, operator, { nodes: [node], corruptions: [flip, misplace, cut, lose], distanceCount: 0 });
}

/** No member has an intact file, but each message has intact copies. */
export function corruptOtherPositions(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { nodes } = site.cluster;
  return corruptTopic(site, operator, { nodes, corruptions: [flip, misplace], distanceCount: DISTANCE_COUNT });
}

export function corruptAll(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { nodes } = site.cluster;
  return corruptTopic(site, operator, { nodes, corruptions: [flip, flip, misplace, cut, lose], distanceCount: 0 });
}

/** The log or a snapshot of a single server. */
export async function corruptRecording(site: StorageClusterFixture, operator: StorageOperator): Promise<void> {
  const { nodes, random } = site.cluster;
  const corrupter = new FileCorrupter(random.fork(), ['.rec']);
  await operator.backUp(); // the corruption may leave nothing else
  await site.publish('churn', 3 * UNIT_LENGTH + random.nextInt(UNIT_LENGTH));
  site.stop();
  for (let count = random.nextBetween(1, 5); count > 0; count--) {
    corrupter[random.pick(['flip', 'flip', 'overwrite', 'cut', 'delete'] as const)](nodes[0] as SimulatedNode);
  }
  site.start();
  await operator.awaitService();
}

interface CorruptionPlan {
  readonly nodes: readonly SimulatedNode[];
  readonly corruptions: readonly Corruption[];
  readonly distanceCount: number;
}

async function corruptTopic(
  site: StorageClusterFixture,
  operator: StorageOperator,
  { nodes, corruptions, distanceCount }: CorruptionPlan,
): Promise<void> {
  const { cluster } = site;
  const { random } = cluster;
  const topic = await site.create(`clicks-${site.writeCount}`, '4m');
  await site.publish(topic.name, random.pick([160, 250]) * VALUE_LENGTH);
  // Mostly the log can no longer write these messages again.
  await site.publish('churn', random.pick([1, 4, 4]) * UNIT_LENGTH);
  await cluster.advance(2500);
  await operator.awaitService();
  const hasBackup = random.chance(0.4);
  if (hasBackup) {
    await operator.backUp();
  }
  const writes = [...(site.model.topics.get(topic.name)?.values() ?? [])].filter(({ stored }) => stored);
  const [corruption, index] = [random.pick(corruptions), random.nextBetween(5, 40)];
  const stopped = corruption !== flip || random.chance(0.3) ? nodes : [];
  site.stop(stopped);
  for (const node of nodes) {
    corruptMessage(node, writes[index + node.id * distanceCount]?.serial ?? 0, corruption);
  }
  site.start(stopped);
  if (random.chance(0.6)) {
    topic.work('statistics', { onError: () => undefined }, () => undefined).catch(() => undefined);
  }
  await cluster.advance(random.pick([100, 3000, 8000]));
  await operator.awaitService();
  await site.publish('orders', VALUE_LENGTH);
  const hasOtherCopy = nodes.length < cluster.nodes.length || distanceCount > 0;
  // The members need no operator to use each other's copies.
  const lostCount = hasOtherCopy && random.chance(0.5) ? 0 : await operator.repair(topic.name);
  const hitCount = corruption === cut || corruption === lose ? writes.length : NEARBY_COUNT;
  if (lostCount > (hasOtherCopy || hasBackup ? 0 : hitCount)) {
    throw new Error(
      `the corruption costs too much: lostCount=${lostCount} hasOtherCopy=${hasOtherCopy} hasBackup=${hasBackup}`,
    );
  }
}

function corruptMessage(node: SimulatedNode, serial: number, corruption: Corruption): void {
  for (const path of node.disk.files().filter((each) => each.includes('/service-files/'))) {
    const offset = Buffer.from(node.disk.copy(path).data).indexOf(contentOf(serial));
    if (offset >= 0) {
      corruption(node, path, offset);
    }
  }
}
