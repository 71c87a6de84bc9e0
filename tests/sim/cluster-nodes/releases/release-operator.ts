// SPDX-License-Identifier: Apache-2.0
/**
 * An operator deploys a release under traffic, and may roll back. The operator stops at each rejection, and does what
 * its message says. In the end, all members must be ready, and must have all that was acknowledged.
 */
import { deepStrictEqual, ok } from 'node:assert';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { Code, Method, ReleasePlan, Sale, Shop } from './release-plan.ts';

/** Long enough for two comparisons of the members. */
const STABLE_MS = 1200;
const WAIT_MS = 120_000;
/** A fix may lead to another rejection, but not forever. */
const MAX_FIX_COUNT = 4;
const ALARM = /\d diverged|of the service disagree|a different minor app version/;

const NEWER_SNAPSHOT = /Start this member with version \S+ again.* aeron.cluster.accept.snapshot.version/;

/** The words by which the operator recognises each fix. */
const FIXES = [
  ['shutdown', /cluster-tool CLUSTER_DIR shutdown/],
  ['newer snapshot', NEWER_SNAPSHOT],
  ['newer code', /Deploy the newer code/],
  ['restore', /Restore (the messages|these tables|the code|the earlier definitions)/],
  ['undo', /[Rr]oll back the last deployment/],
] as const;

export class ReleaseOperator {
  readonly actions = new Map<string, number>();
  readonly confirmed = new Map<number, Sale>();
  readonly #shop: Shop;
  readonly #cluster: SimulatedCluster;
  readonly #plan: ReleasePlan;
  readonly #random: SeededRandom;
  readonly #codes: Code[];
  /** How many of each node's errors the operator has seen. */
  #seenCounts: number[];
  #isOver = false;

  constructor(shop: Shop, plan: ReleasePlan) {
    this.#shop = shop;
    this.#cluster = shop.cluster;
    this.#plan = plan;
    this.#random = shop.cluster.random.fork();
    this.#codes = shop.cluster.nodes.map(() => 'old');
    this.#seenCounts = shop.cluster.nodes.map(() => 0);
  }

  async run(): Promise<void> {
    await Promise.all([this.#book(), this.#release()]);
    await this.#verify();
    // The members compare their snapshots, and must then be able to start from them.
    await this.#cluster.snapshot();
    deepStrictEqual(await this.#watch(), undefined);
    for (const node of this.#cluster.nodes) {
      node.losePower();
      node.start();
    }
    deepStrictEqual(await this.#watch(), undefined);
    await this.#verify();
  }

  async #release(): Promise<void> {
    const { method, rollbackAfter, rollbackMethod } = this.#plan;
    await this.#cluster.until(() => this.confirmed.size > 3);
    const steps = [
      ...this.#deployment('new', method),
      () => this.#shop.switchOn(),
      () => this.#requestSnapshot(),
    ].slice(0, rollbackAfter);
    const rejection = await this.#take(steps);
    if (rejection !== undefined) {
      await this.#fix(rejection, 'new');
    } else if (rollbackAfter !== undefined) {
      this.#note('rollback');
      const { declaresReader, kind } = this.#plan;
      const mustLoad = kind === 'typed' || (declaresReader && this.#shop.isReadableByOld());
      const rejection = await this.#take(this.#deployment('old', rollbackMethod));
      ok(
        !(mustLoad && NEWER_SNAPSHOT.test(rejection ?? '')),
        `the previous build rejects a readable snapshot: ${rejection}`,
      );
      await this.#fix(rejection, 'old');
    }
    const { version, change, kind } = this.#plan;
    const needsShutdown = kind === 'sbe' && change === 'rule' && method === 'rolling';
    ok(rejection === undefined || version !== 'right' || needsShutdown, `a right release is rejected: ${rejection}`);
    this.#note(`ends with ${[...new Set(this.#codes)].sort().join('+')}`);
    this.#isOver = true;
  }

  /** The steps that give this code to all members that don't have it. */
  #deployment(code: Code, method: Method): (() => Promise<void>)[] {
    const cluster = this.#cluster;
    const nodes = this.#random.shuffle(cluster.nodes.filter(({ id }) => this.#codes[id] !== code));
    if (method === 'at once') {
      return [
        async () => {
          for (const node of nodes) {
            node.losePower();
            this.#deploy(node, code);
          }
        },
      ];
    }
    if (method === 'shutdown') {
      return [
        async () => {
          await cluster.shutdown();
          for (const node of this.#random.shuffle([...cluster.nodes])) {
            this.#deploy(node, code);
            await cluster.advance(this.#random.nextInt(300));
          }
        },
      ];
    }
    return nodes.map((node) => async () => {
      const wasLeader = node === cluster.leader;
      await (this.#random.chance(0.5) ? node.stop() : node.kill());
      // The guide's SIGTERM transfers leadership, so the restarted member always comes back as a follower.
      await (wasLeader ? cluster.awaitLeader() : undefined);
      this.#deploy(node, code);
    });
  }

  /** @returns the rejection that has stopped the steps, if any. */
  async #take(steps: readonly (() => Promise<void>)[]): Promise<string | undefined> {
    for (const step of steps) {
      for (const act of this.#random.chance(0.4) ? [() => this.#requestSnapshot(), step] : [step]) {
        await act();
        const rejection = await this.#watch();
        if (rejection !== undefined) {
          return rejection;
        }
      }
    }
    return undefined;
  }

  /** @param wanted the code whose deployment was rejected. */
  async #fix(firstRejection: string | undefined, wanted: Code): Promise<void> {
    let last = wanted;
    for (let count = 0, rejection = firstRejection; rejection !== undefined; count++) {
      const text = rejection;
      const [fix] = FIXES.find(([, words]) => words.test(text)) ?? [];
      ok(fix !== undefined, `a rejection names no fix: ${text}`);
      ok(count < MAX_FIX_COUNT, `the fixes do not end the rejections: ${text}`);
      // The operator is slow, so that members have the time to do harm.
      await this.#cluster.advance(this.#random.pick([0, 500, 8000]));
      this.#note(`fix: ${fix}`);
      const rejected = last;
      if (fix === 'newer snapshot' && this.#shop.isReadableByOld()) {
        last = 'old-accepting';
      } else {
        last = fix === 'newer snapshot' || fix === 'newer code' || last !== 'new' ? 'new' : 'old';
      }
      // The old code with the setting replaces only the old code. The other members then follow one by one.
      const isReplaced = (code?: Code): boolean => (last === 'old-accepting' ? code === 'old' : code !== last);
      for (const node of this.#cluster.nodes.filter(({ id }) => isReplaced(this.#codes[id]))) {
        this.#deploy(node, last);
      }
      rejection = await this.#watch();
      if (rejection === undefined && (fix === 'shutdown' || last === 'old-accepting')) {
        last = fix === 'shutdown' ? rejected : last;
        rejection = await this.#take(this.#deployment(last, fix === 'shutdown' ? 'shutdown' : 'rolling'));
      }
    }
  }

  /** Waits until all members have been ready for a while. @returns the message of a rejection that comes first. */
  async #watch(): Promise<string | undefined> {
    const cluster = this.#cluster;
    let rejection: string | undefined;
    let calmSinceMs = cluster.nowMs;
    await cluster.poll(async () => {
      const errors = cluster.nodes.flatMap(({ id, errors: all }) => all.slice(this.#seenCounts[id]));
      const failure = cluster.nodes.find((node) => node.failure !== undefined)?.failure;
      rejection = (failure ?? errors.find(({ message }) => ALARM.test(message) && !/no majority/.test(message)))
        ?.message;
      calmSinceMs = cluster.nodes.every(({ isReady }) => isReady) ? calmSinceMs : cluster.nowMs;
      return rejection !== undefined || cluster.nowMs - calmSinceMs >= STABLE_MS;
    }, WAIT_MS);
    return rejection;
  }

  async #requestSnapshot(): Promise<void> {
    await this.#cluster.until(() => this.#cluster.requestSnapshot());
  }

  #deploy(node: SimulatedNode, code: Code): void {
    this.#cluster.note(`node${node.id} gets the ${code} code`);
    this.#codes[node.id] = code;
    this.#shop.deploy(node, code);
    this.#seenCounts = this.#cluster.nodes.map(({ errors }) => errors.length);
  }

  /** Books new seats, and sometimes one that is sold. */
  async #book(): Promise<void> {
    const random = this.#random.fork();
    for (let buyer = 1; !this.#isOver; buyer++) {
      await this.#bookSeat(random.chance(0.2) ? random.nextBetween(1, buyer) : buyer, buyer);
      await this.#cluster.advance(random.nextInt(150));
    }
  }

  async #bookSeat(seat: number, buyer: number): Promise<boolean> {
    const sale = await this.#shop.book(seat, buyer);
    if (sale !== undefined) {
      const earlier = this.confirmed.get(seat) ?? sale;
      const details = `seat=${seat} confirmed=${JSON.stringify(earlier)} found=${JSON.stringify(sale)}`;
      ok(sale.buyer === earlier.buyer && sale.fee === earlier.fee, `a confirmed sale is lost or changed: ${details}`);
      this.confirmed.set(seat, sale);
    }
    return sale !== undefined;
  }

  async #verify(): Promise<void> {
    const completed = await Promise.all(Array.from(this.confirmed.keys(), (seat) => this.#bookSeat(seat, 0)));
    ok(!completed.includes(false), 'the cluster does not respond in the end');
  }

  #note(action: string): void {
    this.#cluster.note(action);
    this.actions.set(action, (this.actions.get(action) ?? 0) + 1);
  }
}
