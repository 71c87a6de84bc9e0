// SPDX-License-Identifier: Apache-2.0
/** A cluster grows from 1 to 3 to 5 members by an orderly stop. `SEED=2` gives another run. */
import { SimulatedCluster } from '@aeron/cluster/testing/kit/simulated-cluster';
import { Timeline } from '@aeron/cluster/testing/kit/timeline';
import { count, createCounter, hasReported, TOGGLE } from './counter-service.ts';

const MEMBERS = 'aeron.cluster.members';
const CANVASS_MS = 2000;
const properties = {
  'aeron.cluster.leader.heartbeat.timeout': '1s',
  'aeron.cluster.startup.canvass.timeout': `${CANVASS_MS}ms`,
};

/** Five machines, of which the first ones are members. */
class Site {
  readonly cluster;
  readonly #timeline = new Timeline(Number(process.env['SEED'] ?? 1), 8, undefined);
  readonly #entries: readonly string[];
  #memberCount = 0;
  #count = 0;

  constructor(allowsNodeFailures = false) {
    this.cluster = new SimulatedCluster(this.#timeline, {
      service: createCounter,
      nodes: 5,
      properties,
      allowsNodeFailures,
    });
    this.#entries = this.cluster.nodes[0]?.properties[MEMBERS]?.split('|') ?? [];
  }

  get members() {
    return this.cluster.nodes.slice(0, this.#memberCount);
  }

  run(script: () => Promise<void>): Promise<unknown> {
    return this.#timeline.run(script(), 600_000);
  }

  listMembers(memberCount: number): void {
    this.#memberCount = memberCount;
    for (const node of this.cluster.nodes) {
      node.properties[MEMBERS] = this.#entries.slice(0, memberCount).join('|');
    }
  }

  /** Starts all members, and checks that each has every message so far. */
  async startAndCheck(): Promise<void> {
    for (const node of this.members) {
      node.cancelCrashes();
      node.start();
    }
    await this.cluster.settle();
    await this.write();
    await this.cluster.settle();
    expect(this.members.map(({ service }) => service.count)).toEqual(this.members.map(() => this.#count));
  }

  async write(): Promise<void> {
    await this.cluster.settle();
    await using client = await this.cluster.connect();
    expect(await count(client)).toBe(++this.#count);
  }

  async shutDown(): Promise<void> {
    (await this.cluster.awaitLeader()).counter('CONTROL_TOGGLE')?.set(TOGGLE.SHUTDOWN);
    await this.cluster.until(() => this.members.every(({ isRunning }) => !isRunning));
  }
}

it('new members that start first wait for the data, and then replace the old ones', () => {
  const site = new Site();
  const { cluster } = site;
  return site.run(async () => {
    site.listMembers(1);
    await site.startAndCheck();
    for (const memberCount of [3, 5]) {
      const old = site.members;
      await site.shutDown();
      site.listMembers(memberCount);
      const added = site.members.slice(old.length);
      // With five, they have a majority together with one old member.
      for (const node of [...added, ...old.slice(1, 2)]) {
        node.start();
      }
      await cluster.advance(6 * CANVASS_MS);
      expect(cluster.leader).toBeUndefined();
      await site.startAndCheck();

      const lost = old.slice(0, 2);
      for (const node of lost) {
        node.kill();
      }
      await cluster.until(() => cluster.leader !== undefined);
      await site.write();
      await site.startAndCheck();
    }
  });
});

it('members crash while the cluster grows, and an old one has missed the last messages and the shutdown', () => {
  const site = new Site();
  const { cluster } = site;
  const { random } = cluster;
  return site.run(async () => {
    site.listMembers(1);
    await site.startAndCheck();
    for (const memberCount of [3, 5]) {
      site.members.find(({ role }) => role === 'FOLLOWER')?.kill();
      await site.write();
      await site.shutDown();
      site.listMembers(memberCount);
      for (let round = 0; round < 5; round++) {
        for (const node of site.members.filter(() => random.chance(0.85))) {
          node.start();
        }
        random.pick(site.members).crashAtDiskCall(random.nextBetween(1, 120));
        random.pick(site.members).crashOnElectionState(random.nextBetween(1, 8));
        await cluster.advance(random.nextBetween(200, 2500));
        random.pick(site.members).losePower();
      }
      await site.startAndCheck();
    }
  });
});

it('new members begin at the last snapshot, and an old one refuses its former list', () => {
  const site = new Site(true);
  const { cluster } = site;
  return site.run(async () => {
    site.listMembers(1);
    await site.startAndCheck();
    await site.shutDown();
    site.listMembers(3);
    for (const node of site.members) {
      node.properties['aeron.cluster.app.version'] = String(1 << 8); // it would refuse the old entries
    }
    await site.startAndCheck();
    expect(site.members.filter((node) => hasReported(node, 'refuses'))).toEqual([]);

    await site.shutDown();
    site.listMembers(1);
    const [first] = site.members;
    first?.start();
    await cluster.until(() => first?.isRunning === false);
    expect(first?.failure?.message).toContain('fewer members than at the last start: memberCount=1 lastMemberCount=3');
  });
});
