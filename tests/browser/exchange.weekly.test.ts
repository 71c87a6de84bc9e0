// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by browser/ledger, for another sample.
/** The exchange sample with keys: its rules, its live book, and its trades in SQLite. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@aeron/typed';
import Database from 'libsql';
import { CASH, v2 } from '../../samples/src/exchange/exchange.ts';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { until } from '../support/until.ts';
import { Viewer } from './support/viewer.ts';

const ROOT = join(__dirname, '..', '..');
const RECORDER = join(ROOT, 'samples', 'dist', 'exchange-recorder.js');
const LIMIT_MS = 90_000;

const file = (name: string): string => join(nodes.rootDirectory, name);
let nodes: ClusterNodes;
let recorder: Child | undefined;
let viewer: Viewer;

// The drivers of the clients print the keys that they accept.
jest.spyOn(console, 'error').mockImplementation(() => undefined);

beforeAll(async () => {
  nodes = await ClusterNodes.plan({ count: 1, parentDirectory: tmpdir() });
});

afterAll(async () => {
  await viewer?.close();
  await recorder?.kill();
  await nodes.stopAll();
  await nodes.close();
});

function newKeys(...args: string[]): void {
  const program = join(ROOT, 'packages', 'driver', 'dist', 'bin', 'aeron-key.js');
  execFileSync(process.execPath, [program, 'new', ...args, '--peers', 'peers.txt'], { cwd: nodes.rootDirectory });
}

it('has at most 20 lines that are neither rules, nor page, nor SQL', () => {
  const lines = ['exchange-member.ts', 'exchange-recorder.ts']
    .flatMap((name) => readFileSync(join(ROOT, 'samples', 'src', name), 'utf8').split('\n'))
    .filter((line) => !/^(\/[/*]|$)/.test(line));
  expect(lines.length).toBeLessThanOrEqual(20);
});

it(
  'trades by price and time, obeys permissions, shows the book, and records the trades',
  async () => {
    newKeys('node0.key', '--role', 'member');
    newKeys('operator.key', 'recorder.key', 'ann.key', '--role', 'client');
    const self = nodes.addresses[0] as string;
    const keys = [`--security-key-file=${file('node0.key')}`, `--security-peers-file=${file('peers.txt')}`];
    const member = nodes.serveSample(0, 'exchange-member', ['--http', '127.0.0.1:0', ...keys]);
    const as = (name: string) =>
      connect(v2, {
        members: [self],
        securityKeyFile: file(`${name}.key`),
        securityPeersFile: file('peers.txt'),
        connectTimeoutMs: LIMIT_MS,
      });
    viewer = await Viewer.launch();
    const url = await nodes.until(() => /exchange: (\S+)\n/.exec(member.stdout)?.[1], 'a URL', LIMIT_MS);
    await using operator = await as('operator');
    await using ann = await as('ann');
    await operator.open({ account: 'ann', traders: ['ann'] });
    await operator.open({ account: 'house', traders: ['operator'] });
    await operator.deposit({ account: 'ann', asset: CASH, amount: 10_000 });
    await operator.deposit({ account: 'house', asset: 'ACME', amount: 100 });
    const ask = { account: 'house', symbol: 'ACME', side: 'asks', quantity: 10 } as const;
    const bid = { ...ask, account: 'ann', side: 'bids' } as const;
    for (const price of [102, 101, 101]) {
      await operator.place({ ...ask, price });
    }
    await viewer.page.goto(url);
    await viewer.sees(/Asks quantity price 20 1.01 10 1.02/);

    expect(await ann.place({ ...bid, price: 105, quantity: 15 })).toEqual({ id: 4, filled: 15 });
    await ann.place({ ...bid, price: 99 });
    await ann.place({ ...bid, price: 100, ttlMs: 1 });
    await viewer.sees(
      /Bids quantity price 10 0.99 Asks quantity price 5 1.01 10 1.02 Trades quantity price 5 1.01 10 1.01/,
    );
    await until(async () => (await ann.balance({ account: 'ann', asset: CASH })) === 10_000 - 15 * 101 - 990, 'expiry');
    await viewer.screenshot('exchange');
    const rejected = [
      ann.place({ ...ask, price: 1 }),
      ann.cancel({ side: 'asks', id: 1 }),
      ann.deposit({ account: 'ann', asset: CASH, amount: 1 }),
      ann.take({ ...bid, price: 1000 }),
    ];
    const codes = await Promise.all(rejected.map((call) => call.catch(({ code }) => code)));
    expect(codes).toEqual(['FORBIDDEN', 'FORBIDDEN', 'FORBIDDEN', 'NO_FUNDS']);
    expect(await ann.take({ ...bid, price: 101 })).toMatchObject({ filled: 5 });
    expect(await ann.orders({ account: 'ann', side: 'bids' })).toMatchObject([{ id: 5, price: 99 }]);

    recorder = new Child(RECORDER, [file('trades.db'), file('recorder.key'), file('peers.txt'), self]);
    const trades = (): unknown[] => {
      const database = new Database(file('trades.db'));
      try {
        return database.prepare('SELECT askId, quantity FROM trades').raw().all();
      } catch {
        return []; // the recorder is still making the table
      } finally {
        database.close();
      }
    };
    await until(
      () => recorder?.stdout !== '' && trades().length >= 3,
      () => `${recorder?.stderr}`,
      LIMIT_MS,
    );
    expect(trades().join(' ')).toBe('2,10 3,5 3,5');
    await recorder.kill();
    member.signal('SIGTERM');
    await viewer.sees(/no connection/);
    expect(viewer.complaints).toEqual([]);
  },
  3 * LIMIT_MS,
);
