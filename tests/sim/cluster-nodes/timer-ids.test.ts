// SPDX-License-Identifier: Apache-2.0
/** A service chooses the ids of its timers from all 64 bits. */
import type { Cluster } from '@aeron/cluster';
import { simulate } from '@aeron/cluster/testing';

/** Each kept id has a cancelled neighbour that rounds to the same number. */
const KEPT = [2n ** 53n + 1n, 2n ** 63n - 1n, 1n - 2n ** 63n];
const DELAY_MS = 2000;

function service() {
  let cluster: Cluster;
  return {
    expired: [] as (number | bigint)[],
    isScheduled: false,
    onStart(started: Cluster) {
      cluster = started;
    },
    onSessionMessage(_session: unknown, time: number) {
      this.isScheduled = true;
      for (const [index, id] of KEPT.entries()) {
        cluster.scheduleTimer(id, time + DELAY_MS + index);
        cluster.scheduleTimer(id - 1n, time + DELAY_MS);
        cluster.cancelTimer(id - 1n);
      }
    },
    onTimerEvent(id: number | bigint) {
      this.expired.push(id);
    },
    onTakeSnapshot: () => [],
  };
}

it('timers keep all 64 bits of their ids in requests, snapshot and log', () =>
  simulate({ service, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await (await cluster.connect()).offerAsync('schedule');
    await cluster.until(() => node.service.isScheduled);
    await cluster.snapshot();
    await node.stop();
    node.start();
    await cluster.awaitLeader();
    await cluster.until(() => node.service.expired.length >= KEPT.length);
    expect(node.service.expired).toEqual(KEPT);
  }));
