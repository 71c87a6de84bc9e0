// SPDX-License-Identifier: Apache-2.0
/**
 * `aeron-topics serve` with the programs and the checker of the simulation, and with one restore. See
 * docs/internals/testing.md#random-runs.
 */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { SeededRandom } from '@aeron/core/internal-testing';
import { connect } from '@aeron/topics';
import { requireCorrect } from '../support/topics/checker.ts';
import type { WorkloadClient } from '../support/topics/program.ts';
import { crash } from '../support/topics/thin-clients.ts';
import { TopicWorkload, type WorkloadPlan } from '../support/topics/workload.ts';
import { CLUSTER_PROGRAMS } from './faults.ts';
import { type ChaosMachine, CLIENT_ADDRESS, HEALTH_PORT, timed } from './machine.ts';
import type { Workload } from './workload.ts';

const PROGRAM = join(import.meta.dirname, '..', '..', 'packages', 'topics', 'dist', 'bin', 'aeron-topics.js');
const FINAL_TIMEOUT_MS = 120_000;
/** The restore loses the messages of this time. */
const BACKUP_AGE_MS = 2000;
/** The responses of the old members have arrived by then. */
const RESTORE_PAUSE_MS = 2000;
const PLAN: WorkloadPlan = {
  topics: [
    { name: 'endless' },
    { name: 'aged', maxAge: 10_000 },
    { name: 'small', maxBytes: 1024 ** 2 },
    { name: 'patient', maxAge: 5000, keepUnread: true },
  ],
  programCount: 3,
  maxLifeMs: 30_000,
  maxPauseMs: 300,
  deadlineMs: 4000,
};

export class TopicsWorkload implements Workload {
  readonly #machines: readonly ChaosMachine[];
  readonly #directory: string;
  protected readonly peers: readonly string[];
  #workload: TopicWorkload | undefined;

  constructor(machines: readonly ChaosMachine[], directory: string) {
    this.#machines = machines;
    this.#directory = directory;
    this.peers = machines.map(({ address }) => `${address}:9000`);
  }

  get responseCount(): number {
    return this.#workload?.confirmedCount ?? 0;
  }

  /** A start depends on the files of the topics only after a snapshot, so those are frequent. */
  program({ id, dataDirectory }: ChaosMachine): string[] {
    return [
      PROGRAM,
      'serve',
      `--self=${this.peers[id]}`,
      `--members=${this.peers.join()}`,
      `--directory=${dataDirectory}`,
      `--health=0.0.0.0:${HEALTH_PORT}`,
      '-Daeron.cluster.snapshot.log.bytes=2m',
    ];
  }

  async start(): Promise<void> {
    const note = (text: string): void =>
      writeFileSync(join(this.#directory, 'programs.log'), timed(`${text}\n`), { flag: 'a' });
    const errorHandler = ({ message }: Error): void => note(message);
    this.#workload = new TopicWorkload(
      {
        random: new SeededRandom(1),
        nowMs: Date.now,
        sleep: (durationMs) => delay(durationMs),
        note,
        connect: () => this.connect(errorHandler),
        crash,
      },
      PLAN,
    );
    await this.#workload.start();
  }

  protected connect(errorHandler: (error: Error) => void): Promise<WorkloadClient> {
    return connect({ members: this.peers, errorHandler });
  }

  async restore(): Promise<void> {
    const workload = this.#workload as TopicWorkload;
    const backup = join(this.#directory, 'backup');
    const tool = (...args: string[]) =>
      promisify(execFile)(process.execPath, [join(CLUSTER_PROGRAMS, 'cluster-tool.js'), backup, ...args]);
    const backupBegan = workload.now();
    await tool(
      'backup',
      this.#machines.map(({ address }) => `${address}:9003`).join(),
      `--endpoint=${CLIENT_ADDRESS}:0`,
    );
    await delay(BACKUP_AGE_MS);
    await Promise.all(this.#machines.map((machine) => machine.stop()));
    await delay(RESTORE_PAUSE_MS);
    workload.history.restores.push({ backupBegan, at: workload.now() });
    for (const { dataDirectory } of this.#machines) {
      rmSync(dataDirectory, { recursive: true });
      await tool('restore', `${dataDirectory}/cluster`, `${dataDirectory}/archive`);
    }
    // A bare majority can bootstrap only one incarnation (docs/internals/recovery.md#incarnations). The others start
    // later, and must copy the topics.
    const majority = this.#machines.slice(0, Math.floor(this.#machines.length / 2) + 1);
    for (const machine of majority) {
      machine.start();
    }
    const hasLeader = async (): Promise<boolean> =>
      (await Promise.all(majority.map((machine) => machine.health()))).some(({ role }) => role === 'LEADER');
    for (const endMs = performance.now() + FINAL_TIMEOUT_MS; !(await hasLeader()); await delay(250)) {
      if (performance.now() > endMs) {
        throw new Error(`the restored members have no leader: limitMs=${FINAL_TIMEOUT_MS}`);
      }
    }
  }

  async verify(): Promise<void> {
    const workload = this.#workload as TopicWorkload;
    const { history } = workload;
    await workload.finish(FINAL_TIMEOUT_MS);
    writeFileSync(join(this.#directory, 'history.json'), JSON.stringify(history));
    requireCorrect(history);
    const readCount = history.loops.reduce((sum, { messages }) => sum + messages.length, 0);
    const handledCount = history.consumers.reduce((sum, { handlings }) => sum + handlings.length, 0);
    const counts = `publishes=${history.publishes.length} read=${readCount} handled=${handledCount}`;
    console.log(`topics: ${counts} announcedGaps=${history.errors.length} restores=${history.restores.length}`);
  }
}
