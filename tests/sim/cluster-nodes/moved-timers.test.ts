// SPDX-License-Identifier: Apache-2.0
/** A timer fires once, at the deadline that its service set last, however close to the old deadline it is changed. */
import type { Cluster, ClusteredService } from '@aeron/cluster';
import { MemberChanges } from '@aeron/cluster/module/operating/member-changes';
import { simulate, simulateWork } from '@aeron/cluster/testing';

const DELAY_MS = 30;
const TIMER_COUNT = 8;

interface TimerService extends ClusteredService {
  readonly deadlines: Map<number, number>;
  readonly wrong: object[];
  firedCount: number;
}

/** The message `ID` schedules or moves that timer, and `-ID` cancels it. `deadlines` is the model. */
function createService(workMs: number, timerDelayMs = DELAY_MS): TimerService {
  let cluster: Cluster;
  return {
    deadlines: new Map(),
    firedCount: 0,
    wrong: [],
    onStart(started) {
      cluster = started;
    },
    onSessionMessage(_session, time, buffer, offset, length) {
      const id = Number(buffer.getAscii(offset, length));
      simulateWork(workMs);
      if (id < 0) {
        this.deadlines.delete(-id);
        cluster.cancelTimer(-id);
      } else {
        this.deadlines.set(id, time + timerDelayMs);
        cluster.scheduleTimer(id, time + timerDelayMs);
      }
    },
    onTimerEvent(id, time) {
      const deadline = this.deadlines.get(Number(id));
      this.deadlines.delete(Number(id));
      this.firedCount++;
      // Each callback cancels another timer, or moves it by at most a few milliseconds.
      const other = (Number(id) % TIMER_COUNT) + 1;
      if (this.firedCount % 3 === 0) {
        this.deadlines.delete(other);
        cluster.cancelTimer(other);
      } else if (this.deadlines.has(other)) {
        this.deadlines.set(other, time + (this.firedCount % 5));
        cluster.scheduleTimer(other, time + (this.firedCount % 5));
      }
      if (deadline === undefined || time < deadline) {
        this.wrong.push({ id, time, deadline });
      }
    },
  };
}

it.each([
  { nodes: 1, workMs: 0, delayMs: 0 },
  { nodes: 3, workMs: 3, delayMs: 0 },
  { nodes: 3, workMs: 0, delayMs: 15 },
])('moves and cancellations hold, also over a leader change: %o', ({ nodes, workMs, delayMs }) =>
  simulate({ service: () => createService(workMs), nodes }, async (cluster) => {
    const { random } = cluster;
    for (let term = 0; term < 2; term++) {
      await using client = await cluster.connect();
      cluster.delay(delayMs);
      for (let i = 0; i < 150; i++) {
        await client.offerAsync(String(random.nextBetween(1, TIMER_COUNT) * (random.chance(0.2) ? -1 : 1)));
        await cluster.advance(random.nextInt(8));
      }
      cluster.leader?.kill();
      await cluster.recover();
    }
    await cluster.until(() => cluster.nodes.every(({ service }) => service.deadlines.size === 0));
    for (const { service } of cluster.nodes) {
      expect(service.wrong).toEqual([]);
      expect(service.firedCount).toBeGreaterThan(20);
    }
  }),
);

describe('timers that become due together during an outage', () => {
  /** @returns the events of cancelled or moved timers, for each member. */
  async function wrongEventsOf(nodes: number): Promise<number[]> {
    let counts: number[] = [];
    await simulate({ service: () => createService(0, 2000), nodes, stepMs: 4 }, async (cluster) => {
      await using client = await cluster.connect();
      for (let id = 1; id <= TIMER_COUNT; id++) {
        await client.offerAsync(String(id));
      }
      await cluster.until(() => cluster.nodes.every(({ service }) => service.deadlines.size === TIMER_COUNT));
      for (const node of cluster.nodes) {
        node.kill();
      }
      await cluster.advance(5000);
      await cluster.recover();
      await cluster.until(() => cluster.nodes.every(({ service }) => service.deadlines.size === 0));
      // A replay must skip the same events.
      cluster.nodes[0]?.kill();
      await cluster.recover();
      await cluster.settle();
      counts = cluster.nodes.map(({ service }) => service.wrong.length);
    });
    return counts;
  }

  const withCommonLevel = (level: number | undefined) =>
    jest.spyOn(MemberChanges.prototype, 'commonLevel', 'get').mockReturnValue(level);
  afterEach(() => jest.restoreAllMocks());

  it.each([1, 3])('can cancel and move each other: nodes=%i', async (nodes) => {
    expect(await wrongEventsOf(nodes)).toEqual(Array(nodes).fill(0));
  });

  it("can do so before the members' releases are known", async () => {
    withCommonLevel(undefined);
    expect(await wrongEventsOf(1)).toEqual([0]);
  });

  it('all fire while a member runs an older release, which would skip none', async () => {
    withCommonLevel(3);
    expect(await wrongEventsOf(1)).not.toEqual([0]);
  });
});
