// SPDX-License-Identifier: Apache-2.0
/** Changes of state that a fault can wait for. The moments after them are short, so a random time seldom hits them. */
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { skewed } from './faults.ts';

const MAX_WAIT_MS = 2000;

/** Each returns a condition that holds once the change has happened. */
const TRIGGERS = {
  'election state': (node) => {
    const before = node.electionState;
    return () => node.electionState !== before;
  },
  'stored snapshot': (node) => {
    const count = (): number => node.counter('SNAPSHOT_COUNT')?.get() ?? 0;
    const before = count();
    return () => count() > before;
  },
  'new file': (node) => {
    const before = new Set(node.disk.files());
    return () => node.disk.files().some((path) => !before.has(path));
  },
  'deleted file': (node) => {
    const before = node.disk.files();
    return () => before.some((path) => !node.host.disk.find(path));
  },
} satisfies Record<string, (node: SimulatedNode) => () => boolean>;

export type Trigger = keyof typeof TRIGGERS;

/** Waits for the change, and then for a few duty cycles. @returns false if it has not come. */
export async function awaitTrigger(
  cluster: SimulatedCluster,
  trigger: Trigger,
  node: SimulatedNode,
  stepMs: number,
): Promise<boolean> {
  const hasChanged = TRIGGERS[trigger](node);
  const endMs = cluster.nowMs + MAX_WAIT_MS;
  await cluster.until(() => hasChanged() || cluster.nowMs > endMs);
  if (!hasChanged()) {
    return false;
  }
  cluster.note(`${node.host.name} has changed: ${trigger}`);
  await cluster.advance(skewed(cluster.random, 40) * stepMs);
  return true;
}
