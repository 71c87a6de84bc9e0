// SPDX-License-Identifier: Apache-2.0
/**
 * A whole cluster under a seed: 3, 5 or 7 members with the real consensus rules, and clients that write and read a
 * register. Members crash, lose power or stall; the network loses, delays and duplicates messages, and breaks in one or
 * both directions; disks and services are slow; operators suspend, take snapshots and shut down. After each period of
 * faults everything heals, and the cluster must soon serve its clients again.
 */
import type { ControlAction } from '@aeron/cluster/consensus/inputs';
import type { SimulatedRun } from '../scenarios.ts';
import type { RunSummary } from '../simulation.ts';
import { ConsensusFixture, type FixtureOptions } from './consensus-fixture.ts';

/** From an SSD to a disk that is slower than the heartbeat timeout. */
const SYNCS_MS = [1, 30, 30, 100, 250, 700];
const PHASES = 2;
const STEPS_PER_PHASE = 250;
const RESTART_MAX_MS = 1500;
/** With the timeouts of the simulation; see SETTINGS. */
const RECOVERY_MAX_MS = 15_000;
const LOST_DISK_RATE = 0.3;
/** Chances per step. */
const LEADERSHIP_TRANSFER_RATE = 0.004;
const NEW_DISK_RATE = 0.002;
const CONTROLS: readonly ControlAction[] = ['SUSPEND', 'SNAPSHOT', 'SNAPSHOT', 'STANDBY_SNAPSHOT', 'SHUTDOWN', 'ABORT'];

/** Chances per step. */
interface FaultRates {
  readonly crashRate: number;
  readonly cutRate: number;
  readonly healRate: number;
  readonly stallRate: number;
  readonly controlRate: number;
}

export class ClusterSimulation implements SimulatedRun {
  readonly fixture: ConsensusFixture;
  readonly #restartMs = new Map<number, number>();
  readonly #hasSlowDisks: boolean;
  #operationCount = 0;

  constructor(seed: number, options: Partial<FixtureOptions> = {}) {
    const memberCount = options.memberCount ?? [3, 5, 3, 7, 3][seed % 5] ?? 3;
    const settings = seed % 2 === 0 ? {} : { minLeaderTimeoutMs: 300 };
    this.#hasSlowDisks = seed % 3 === 0;
    this.fixture = new ConsensusFixture(seed, { settings, ...options, memberCount });
  }

  get world(): { readonly nowNs: number } {
    return { nowNs: this.fixture.nowMs * 1e6 };
  }

  get trace(): readonly string[] {
    return this.fixture.trace;
  }

  async run(): Promise<RunSummary> {
    const { memberIds } = this.fixture;
    for (const memberId of memberIds) {
      this.fixture.start(memberId);
    }
    for (let phase = 0; phase < PHASES; phase++) {
      this.#disturb();
      this.#recover();
    }
    return this.fixture.summary;
  }

  #disturb(): void {
    const { network, random } = this.fixture;
    const faultRates: FaultRates = {
      crashRate: random.pick([0, 0.002, 0.01]),
      cutRate: random.pick([0, 0.005, 0.02]),
      healRate: random.pick([0.01, 0.05]),
      stallRate: random.pick([0, 0.005]),
      controlRate: this.fixture.javaMemberIds.length > 0 ? 0 : random.pick([0, 0.005]),
    };
    this.fixture.isStormy = random.chance(0.3);
    this.fixture.operationFailureRate = random.pick([0, 0, 0.1, 0.5]);
    network.lossRate = random.pick([0, 0.02, 0.2]);
    network.duplicateRate = random.pick([0, 0.05]);
    network.staleMaxMs = random.pick([10, 2000]);
    network.delayMaxMs = random.pick([1, 20, 100]);
    this.fixture.strikeRate = random.pick([0, 0.0002, 0.002]);
    for (const memberId of this.fixture.memberIds) {
      this.fixture.clockRates[memberId] = random.pick([1, 1, 0.9, 1.1]);
      if (this.#hasSlowDisks) {
        this.fixture.count('slow disk');
        this.fixture.syncsMs[memberId] = random.pick(SYNCS_MS);
      }
      if (random.chance(0.1)) {
        this.fixture.blockedLogSenders.add(memberId);
      }
    }
    for (const disk of this.fixture.disks) {
      disk.isLow = random.chance(0.1);
    }
    for (let step = 0; step < STEPS_PER_PHASE; step++) {
      this.#act(faultRates);
      this.#maintain();
      this.#restart();
      this.#request();
      this.fixture.step();
    }
  }

  #act({ controlRate, crashRate, cutRate, healRate, stallRate }: FaultRates): void {
    const { network, processes, random } = this.fixture;
    const process = processes.length > 0 ? random.pick(processes) : undefined;
    if (process !== undefined && random.chance(crashRate)) {
      const kind = random.pick(['kill', 'power'] as const);
      this.fixture.count(`crash by ${kind}`);
      this.fixture.crash(process.memberId, kind);
    }
    if (process !== undefined && random.chance(stallRate)) {
      this.fixture.count('stall');
      process.stalledUntilMs = this.fixture.nowMs + random.nextInt(1500);
      process.slownessMaxMs = random.pick([5, 100, 800]);
      process.service.speed = random.pick([1, 1000]);
    }
    if (random.chance(controlRate)) {
      this.#control();
    }
    if (random.chance(cutRate)) {
      this.#cut();
    }
    if (random.chance(healRate)) {
      network.heal();
    }
  }

  /**
   * Leadership transfers and new disks in the middle of other faults. A cluster can lose one disk at a time, once all
   * members have joined it.
   */
  #maintain(): void {
    const { disks, memberIds, random, javaMemberIds } = this.fixture;
    if (javaMemberIds.length > 0) {
      return;
    }
    for (const leader of random.chance(LEADERSHIP_TRANSFER_RATE) ? this.fixture.leaders : []) {
      this.fixture.count('leadership transfer');
      leader.transferLeadership(random.pick([-1, ...memberIds]));
    }
    if (
      random.chance(NEW_DISK_RATE) &&
      disks.every(({ isRejoining, syncedPosition }) => !isRejoining && syncedPosition > 0)
    ) {
      this.fixture.count('disk replaced');
      this.fixture.replaceDisk(random.pick(memberIds));
    }
  }

  #control(): void {
    const { random } = this.fixture;
    for (const leader of this.fixture.leaders) {
      leader.control = random.pick(CONTROLS);
      this.fixture.count(leader.control);
    }
    for (const { control, rules } of this.fixture.processes) {
      if (rules.moduleState === 'SUSPENDED' && control === undefined) {
        this.#resume();
      }
    }
  }

  #resume(): void {
    for (const process of this.fixture.processes) {
      if (process.rules.role === 'LEADER' && process.rules.moduleState === 'SUSPENDED') {
        process.control = 'RESUME';
      }
    }
  }

  /** One direction, one member, or two sides. */
  #cut(): void {
    const { memberIds, network, random } = this.fixture;
    const kind = random.pick(['link', 'deaf', 'mute', 'sides'] as const);
    this.fixture.count(`cut: ${kind}`);
    const chosen = random.pick(memberIds);
    const sides = memberIds.map(() => random.chance(0.5));
    for (const from of memberIds) {
      for (const to of memberIds) {
        const isCut = {
          link: from === chosen && to === (chosen + 1) % memberIds.length,
          deaf: to === chosen,
          mute: from === chosen,
          sides: sides[from] !== sides[to],
        }[kind];
        if (isCut) {
          network.cut(from, to);
        }
      }
    }
  }

  #restart(): void {
    const { memberIds, nowMs, random } = this.fixture;
    for (const memberId of memberIds) {
      if (this.fixture.processOf(memberId) !== undefined) {
        continue;
      }
      const dueMs = this.#restartMs.get(memberId);
      if (dueMs === undefined) {
        this.#restartMs.set(memberId, nowMs + random.nextInt(random.pick([50, RESTART_MAX_MS])));
      } else if (nowMs >= dueMs) {
        this.#restartMs.delete(memberId);
        this.fixture.start(memberId);
      }
    }
  }

  #request(): void {
    const { checks, random } = this.fixture;
    for (const leader of this.fixture.leaders) {
      if (random.chance(0.3)) {
        const operationId = ++this.#operationCount;
        const value = random.chance(0.5) ? operationId : undefined;
        leader.offer({ operationId, value, acknowledgedPosition: checks.acknowledgedPosition });
      }
    }
  }

  /** (e): the faults end, and soon clients are served and all members are in sync. */
  #recover(): void {
    const { checks, memberIds, network } = this.fixture;
    network.heal();
    network.lossRate = 0;
    network.duplicateRate = 0;
    network.delayMaxMs = 1;
    this.fixture.syncsMs.fill(0);
    this.fixture.strikeRate = 0;
    this.fixture.isStormy = false;
    this.fixture.blockedLogSenders.clear();
    this.fixture.operationFailureRate = 0;
    for (const process of this.fixture.processes) {
      process.stalledUntilMs = 0;
      process.slownessMaxMs = 5;
      process.service.speed = 1000;
    }
    const acknowledgedCount = checks.acknowledgedCount;
    const isServing = (): boolean => {
      this.#restart();
      this.#resume();
      this.#request();
      return checks.acknowledgedCount > acknowledgedCount + 5;
    };
    this.fixture.runUntil(isServing, RECOVERY_MAX_MS, 'a leader that serves clients');
    this.fixture.runUntil(() => this.#areCaughtUp(), RECOVERY_MAX_MS, 'the same log on all members');
    if (this.fixture.random.chance(LOST_DISK_RATE)) {
      const memberId = this.fixture.random.pick(memberIds);
      this.fixture.count('disk lost');
      this.fixture.crash(memberId, 'power');
      this.fixture.disks[memberId]?.loseEverything();
      this.fixture.runUntil(() => this.#areCaughtUp(), RECOVERY_MAX_MS, 'the same log on a member with a new disk');
    }
  }

  #areCaughtUp(): boolean {
    this.#restart();
    const { memberIds, processes } = this.fixture;
    const { endPosition } = this.fixture.checks.applied;
    const isQuiet = this.fixture.leaders.every(({ publication }) => publication?.log.endPosition === endPosition);
    return (
      isQuiet &&
      processes.length === memberIds.length &&
      processes.every(({ rules, service }) => rules.electionState === 'CLOSED' && service.position === endPosition)
    );
  }
}
