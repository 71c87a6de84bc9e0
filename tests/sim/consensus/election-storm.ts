// SPDX-License-Identifier: Apache-2.0
/**
 * Elections that seldom end. In each round some members run until the n-th disk write or change of election state, and
 * then some crash. Logs therefore stay different over many terms, which quiet periods between faults would prevent.
 */
import type { SimulatedRun } from '../scenarios.ts';
import type { RunSummary } from '../simulation.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

const ROUNDS = 40;
const ROUND_STEPS_MAX = 80;
const SETTINGS = {
  startupCanvassTimeoutMs: 20,
  electionTimeoutMs: 100,
  leaderHeartbeatTimeoutMs: 200,
  logCopyTimeoutMs: 200,
};

export class ElectionStorm implements SimulatedRun {
  readonly #cluster: ScriptedCluster;

  constructor(seed: number) {
    this.#cluster = new ScriptedCluster(seed % 4 === 0 ? 5 : 3, { settings: SETTINGS }, seed);
  }

  get world(): { readonly nowNs: number } {
    return { nowNs: this.#cluster.nowMs * 1e6 };
  }

  get trace(): readonly string[] {
    return this.#cluster.trace;
  }

  async run(): Promise<RunSummary> {
    const cluster = this.#cluster;
    const crashRate = cluster.random.pick([0.5, 1]);
    for (let round = 0; round < ROUNDS; round++) {
      this.#round();
      for (const { memberId } of cluster.processes.filter(() => cluster.random.chance(crashRate))) {
        cluster.crash(memberId, cluster.random.pick(['kill', 'power'] as const));
      }
    }
    cluster.fuse = undefined;
    cluster.blockedLogSenders.clear();
    cluster.reunite();
    return cluster.summary;
  }

  #round(): void {
    const cluster = this.#cluster;
    const { blockedLogSenders, memberIds, random } = cluster;
    blockedLogSenders.clear();
    for (const memberId of memberIds) {
      if (cluster.processOf(memberId) === undefined) {
        cluster.start(memberId);
      }
      if (random.chance(0.7)) {
        blockedLogSenders.add(memberId);
      }
    }
    const fuse = random.chance(0.7)
      ? { event: 'disk write' as const, count: 1 + random.nextInt(8) }
      : { event: 'state change' as const, count: 1 + random.nextInt(30) };
    cluster.fuse = fuse;
    let leaderCount = -1;
    for (let step = 0; step < ROUND_STEPS_MAX && fuse.count > 0; step++) {
      const count = cluster.processes.filter(({ rules }) => rules.role === 'LEADER').length;
      if (step === 0 || (count !== leaderCount && random.chance(0.4))) {
        const absent = memberIds.slice(0, memberIds.length / 2).map(() => random.pick(memberIds));
        cluster.partition(memberIds.filter((memberId) => !absent.includes(memberId)));
      }
      leaderCount = count;
      for (const { memberId } of cluster.leaders.filter(() => random.chance(0.1))) {
        cluster.write(memberId);
      }
      cluster.step();
      cluster.checks.checkElectable();
    }
  }
}
