// SPDX-License-Identifier: Apache-2.0
/**
 * The exchange sample with keys, and an upgrade that the operator activates. The recorder stays down until its events
 * have moved to the disk, and is killed at random. SQLite must have each trade that a trader was notified of, and no
 * other.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SeededRandom } from '@aeron/core/internal-testing';
import { CallError, type ClientOf, connect } from '@aeron/typed';
import Database from 'libsql';
import { CASH, v2 } from '../../samples/src/exchange/exchange.ts';
import { Child } from '../support/child.ts';
import { until } from '../support/until.ts';
import { type ChaosMachine, HEALTH_PORT, timed } from './machine.ts';
import { FAULT_CODES, type Workload } from './workload.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const ACCOUNTS = ['ann', 'bob'];
const DEPOSITS = { [CASH]: 1e12, ACME: 1e9 };
const CONCURRENT_ORDERS = 50;
const CALL_TIMEOUT_MS = 4000;
const FINAL_TIMEOUT_MS = 180_000;
const LONG_TIMEOUT = { timeoutMs: FINAL_TIMEOUT_MS };

type Exchange = ClientOf<typeof v2>;

export class ExchangeWorkload implements Workload {
  responseCount = 0;
  readonly #machines: readonly ChaosMachine[];
  readonly #directory: string;
  readonly #peers: readonly string[];
  readonly #random = new SeededRandom(1);
  readonly #clients = new Map<string, Exchange>();
  /** How much each order has traded when it was placed, by its id. */
  readonly #fills = new Map<number, number>();
  readonly #loops: Promise<void>[] = [];
  #orderCount = 0;
  #absenceCount = 0;
  #isStopping = false;

  constructor(machines: readonly ChaosMachine[], directory: string) {
    this.#machines = machines;
    this.#directory = directory;
    this.#peers = machines.map(({ address }) => `${address}:9000`);
    const newKeys = (names: readonly string[], ...options: string[]) => {
      const args = ['new', ...names.map((name) => `${name}.key`), '--peers', 'peers.txt', ...options];
      execFileSync(join(ROOT, 'node_modules', '.bin', 'aeron-key'), args, { cwd: directory });
    };
    newKeys(
      machines.map(({ name }) => name),
      '--role',
      'member',
    );
    newKeys(['operator', 'recorder', ...ACCOUNTS], '--role', 'client');
  }

  program(machine: ChaosMachine): string[] {
    return [...this.upgradedProgram(machine), '--v1'];
  }

  upgradedProgram({ id, name, dataDirectory }: ChaosMachine): string[] {
    return [
      join(ROOT, 'samples', 'dist', 'exchange-member.js'),
      ...['--members', ...this.#peers],
      `--self=${this.#peers[id]}`,
      `--directory=${dataDirectory}`,
      `--health=0.0.0.0:${HEALTH_PORT}`,
      '--http=localhost:8000',
      `--security-key-file=${this.#directory}/${name}.key`,
      `--security-peers-file=${this.#directory}/peers.txt`,
    ];
  }

  async start(): Promise<void> {
    for (const name of ['operator', ...ACCOUNTS]) {
      const keys = {
        securityKeyFile: `${this.#directory}/${name}.key`,
        securityPeersFile: `${this.#directory}/peers.txt`,
      };
      this.#clients.set(name, await connect(v2, { ...keys, members: this.#peers, connectTimeoutMs: FINAL_TIMEOUT_MS }));
    }
    const operator = this.#as('operator');
    for (const account of ACCOUNTS) {
      await operator.open({ account, traders: [account] });
      for (const [asset, amount] of Object.entries(DEPOSITS)) {
        await operator.deposit({ account, asset, amount });
      }
    }
    const recorder = this.#startRecorder();
    await until(() => this.#metric('consumer_lag_messages').then((lag) => lag >= 0), 'the recorder', FINAL_TIMEOUT_MS);
    await kill(recorder);
    this.#loops.push(...ACCOUNTS.map((account) => this.#trade(account)), this.#record(), this.#activate());
  }

  async verify(): Promise<void> {
    const operator = this.#as('operator');
    await until(() => this.#absenceCount > 0, 'events on the disk', FINAL_TIMEOUT_MS);
    await until(async () => (await operator.status(LONG_TIMEOUT)).version === 2, 'version 2', FINAL_TIMEOUT_MS);
    this.#isStopping = true;
    await Promise.all(this.#loops);
    await until(
      async () => (await operator.book('ACME', LONG_TIMEOUT)).levels.length === 0,
      'expiry',
      FINAL_TIMEOUT_MS,
    );
    for (const [asset, amount] of Object.entries(DEPOSITS)) {
      const balances = await Promise.all(
        ACCOUNTS.map((account) => this.#as(account).balance({ account, asset }, LONG_TIMEOUT)),
      );
      assert.equal(sum(balances), amount * ACCOUNTS.length, `the total of ${asset}`);
    }
    const recorder = this.#startRecorder();
    const database = new Database(join(this.#directory, 'trades.db'), { timeout: FINAL_TIMEOUT_MS });
    // Of the two orders of a trade, the later one has made it.
    const query = database.prepare('SELECT max(bidId, askId) AS id, sum(quantity) FROM trades GROUP BY id').raw();
    const recorded = () => new Map(query.all() as [number, number][]);
    const filled = new Map([...this.#fills].filter(([, quantity]) => quantity > 0));
    await until(() => sum(recorded().values()) >= sum(filled.values()), 'the last trade', FINAL_TIMEOUT_MS);
    await kill(recorder);
    assert.deepEqual(recorded(), filled);
    const ids = [...this.#fills.keys()];
    assert.equal(
      ids.reduce((max, id) => Math.max(max, id)),
      this.#orderCount,
      'each order is placed once',
    );
    const [tradeCount] = database.prepare('SELECT count(*) FROM trades').pluck().all();
    console.log(`exchange: orders=${ids.length} trades=${tradeCount} longAbsences=${this.#absenceCount}`);
  }

  #as(name: string): Exchange {
    return this.#clients.get(name) as Exchange;
  }

  async #trade(account: string): Promise<void> {
    const random = this.#random;
    for (; !this.#isStopping; await delay(random.pick([50, 300]))) {
      const orders = Array.from({ length: CONCURRENT_ORDERS }, async () => {
        const side = random.pick(['bids', 'asks'] as const);
        const price = random.nextBetween(95, 105) + (side === 'asks' ? 3 : 0);
        const order = { account, symbol: 'ACME', side, price, quantity: random.nextBetween(1, 50), ttlMs: 3000 };
        const options = { idempotencyKey: `order ${this.#orderCount++}`, timeoutMs: CALL_TIMEOUT_MS };
        const { id, filled } = await repeatAfter(FAULT_CODES, () => this.#as(account).place(order, options));
        assert(!this.#fills.has(id), `two orders have the same id: id=${id}`);
        this.#fills.set(id, filled);
        this.responseCount++;
      });
      await Promise.all(orders);
    }
  }

  async #activate(): Promise<void> {
    await repeatAfter([...FAULT_CODES, 'NOT_READY'], () => this.#as('operator').activate(2));
    console.log(timed('version 2 is active'));
  }

  async #record(): Promise<void> {
    while (!this.#isStopping) {
      if ((await this.#metric('used{name="eventDiskBytes"}')) > 1024 ** 2) {
        this.#absenceCount++;
        for (let count = 0; count < 3; count++) {
          const recorder = this.#startRecorder();
          await delay(this.#random.nextBetween(2000, 10_000));
          await kill(recorder);
        }
      }
      await delay(1000);
    }
  }

  #startRecorder(): Child {
    const args = ['trades.db', 'recorder.key', 'peers.txt', ...this.#peers];
    return new Child(join(ROOT, 'samples', 'dist', 'exchange-recorder.js'), args, {
      cwd: this.#directory,
      stdio: 'inherit',
    });
  }

  /** @returns NaN if a member does not respond, or has no such metric. */
  async #metric(name: string): Promise<number> {
    const url = `http://${this.#random.pick(this.#machines).address}:${HEALTH_PORT}/metrics`;
    const text = await fetch(url, { signal: AbortSignal.timeout(2000) })
      .then((response) => response.text())
      .catch(() => '');
    const line = text.split('\n').find((each) => each.startsWith(`aeron_service_${name}`));
    return Number(line?.split(' ').at(-1));
  }
}

async function repeatAfter<Result>(codes: readonly string[], call: () => Promise<Result>): Promise<Result> {
  for (; ; await delay(200)) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof CallError && codes.includes(error.code))) {
        throw error;
      }
    }
  }
}

async function kill(child: Child): Promise<void> {
  assert.equal(child.process.exitCode, null, 'the recorder has ended by itself');
  await child.kill();
}

function sum(amounts: Iterable<number>): number {
  return [...amounts].reduce((total, amount) => total + amount, 0);
}
