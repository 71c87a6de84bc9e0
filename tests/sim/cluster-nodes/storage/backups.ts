// SPDX-License-Identifier: Apache-2.0
/** The episodes with backups. The end of the run restores each point that they have made. */
import { VAULT } from '../backup/backup-stage.ts';
import { skewed } from '../swarm/faults.ts';
import type { Operator } from './operator.ts';
import { RESERVE_LENGTH, UNIT_LENGTH } from './plan.ts';
import type { Site } from './site.ts';
import { VALUE_LENGTH } from './topics-model.ts';

/** Retention purges all log that there was before. */
const PURGING_LENGTH = 5 * UNIT_LENGTH;
const SLOW_DELAY_MS = 150;

export async function backUpRarely(site: Site, operator: Operator): Promise<void> {
  await operator.backUp();
  await site.publish('churn', PURGING_LENGTH);
  await site.cluster.advance(site.cluster.random.pick([500, 7000]));
  await operator.backUp();
}

/** With little room, a member does not hold back its retention for the copy. */
export async function backUpSlowly(site: Site, operator: Operator): Promise<void> {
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

export async function interruptBackups(site: Site, operator: Operator): Promise<void> {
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
export async function followWithBackup(site: Site, operator: Operator): Promise<void> {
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

/** The backup runs once more before anybody notices. */
export async function deleteByMistake(site: Site, operator: Operator): Promise<void> {
  const { name } = await site.create(`precious-${site.writeCount}`);
  await site.publish(name, 20 * VALUE_LENGTH);
  await operator.backUp();
  await site.publish(name, 3 * VALUE_LENGTH);
  await site.cluster.awaitLeader();
  const logPosition = site.commitPosition ?? 0;
  const model = site.model.at(logPosition);
  await operator.deleteTopic(name);
  await site.publish('churn', site.cluster.random.pick([VALUE_LENGTH, UNIT_LENGTH, PURGING_LENGTH]));
  await operator.backUp();
  const last = operator.points.at(-1);
  if (last !== undefined && last.snapshotPosition <= logPosition) {
    operator.points.splice(-1, 0, { ...last, logPosition, model, isEarly: true });
  }
}
