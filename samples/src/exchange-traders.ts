// SPDX-License-Identifier: Apache-2.0
/** Generates demo traffic: the operator opens two accounts, and trades between them at random. */
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '@aeron/typed';
import { program } from 'commander';
import { CASH, v2 } from './exchange/exchange.ts';

program.arguments('[key] [keys] [members...]').parse();
const [securityKeyFile = 'operator.key', securityPeersFile = 'peers.txt', ...members] = program.args;
const peers = members.length > 0 ? members : undefined;
const exchange = await connect(v2, { members: peers, securityKeyFile, securityPeersFile });
const upTo = (max: number): number => Math.ceil(Math.random() * max) || 1;

for (const account of ['ann', 'bob']) {
  await exchange.open({ account, traders: ['operator'] });
  await exchange.deposit({ account, asset: CASH, amount: 1e11 });
  await exchange.deposit({ account, asset: 'ACME', amount: 1e7 });
}
console.log('trading');
for (let middle = 10_000; ; await delay(20)) {
  middle += upTo(3) - 2;
  const [side, price] =
    upTo(2) === 1 ? (['bids', middle + 4 - upTo(20)] as const) : (['asks', middle - 4 + upTo(20)] as const);
  await exchange.place({
    account: upTo(2) === 1 ? 'ann' : 'bob',
    symbol: 'ACME',
    side,
    price,
    quantity: upTo(100),
    ttlMs: 10_000,
  });
}
