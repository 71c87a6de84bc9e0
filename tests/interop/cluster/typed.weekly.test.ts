// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/cluster/consensus-module and sim/cluster-nodes/queries.
/** The ledger sample under a Java consensus module. */
import { join } from 'node:path';
import { connect } from '@aeron/typed';
import { v2 } from '../../../samples/src/ledger/ledger.ts';
import { until } from '../../support/until.ts';
import { ofKind, startMixedNodes, untilCaughtUp } from './support/java-nodes.ts';

const SOURCE = join(__dirname, '..', '..', '..', 'samples', 'src', 'ledger', 'ledger.ts');

it('a typed service runs under a Java module, where queries go through the log, and continues under ours', async () => {
  await using nodes = await startMixedNodes(['Java module, our service'], { service: SOURCE });
  const node = 0;
  // As with `members`, the client opens a path. No member takes it here.
  const open = () =>
    connect(v2, {
      ingressEndpoints: nodes.ingressEndpoints,
      replyEndpoints: '0=localhost:9',
      connectTimeoutMs: 120_000,
    });
  const pay = { from: 'ann', to: 'bob', amount: 100n };
  const position = (): number => nodes.status(node)?.commitPosition ?? 0;
  await untilCaughtUp(nodes);
  {
    await using ledger = await open();
    await ledger.open({ account: 'ann', amount: 1000n });
    await ledger.open({ account: 'bob', amount: 0n });
    await ledger.transfer(pay, { idempotencyKey: 'first' });
    await expect(ledger.transfer({ ...pay, amount: 5000n })).rejects.toMatchObject({ code: 'NO_FUNDS' });
    await ledger.cluster.requestSnapshot({ timeoutMs: 60_000 });
    await until(() => nodes.status(node)?.snapshotCount === 1, 'a snapshot');
    await ledger.hold({ ...pay, id: 'short', ttlMs: 1 });
    const names: string[] = [];
    for await (const { name } of ledger.events.read({ from: { offset: 0 } })) {
      names.push(name);
      if (name === 'expired') {
        break;
      }
    }
    expect(names).toEqual(['opened', 'opened', 'transferred', 'held', 'expired']);
    const before = position();
    expect(await ledger.balance('ann')).toEqual({ balance: 899n, held: 0n });
    expect(position()).toBeGreaterThan(before);
  }

  await nodes.stop(node);
  await nodes.startNode(node, ofKind('ours'));
  await untilCaughtUp(nodes);
  await using ledger = await open();
  expect(await ledger.transfer(pay, { idempotencyKey: 'first' })).toEqual({ fee: 1n });
  expect(await ledger.balance('ann')).toEqual({ balance: 899n, held: 0n });
}, 600_000);

it('our leader puts queries into the log if its quorum needs a Java member', async () => {
  const kinds = ['ours', 'Java module, our service'] as const;
  const properties = { 'aeron.cluster.appointed.leader.id': '0' };
  await using nodes = await startMixedNodes(kinds, { properties, service: SOURCE });
  const leader = await untilCaughtUp(nodes);
  await using ledger = await connect(v2, { ingressEndpoints: nodes.ingressEndpoints, connectTimeoutMs: 120_000 });
  await Promise.all(['ann', 'bob'].map((account) => ledger.open({ account, amount: 7n })));
  const before = nodes.status(leader)?.commitPosition as number;
  expect([kinds[leader], await ledger.balance('bob')]).toEqual(['ours', { balance: 7n, held: 0n }]);
  expect(nodes.status(leader)?.commitPosition).toBeGreaterThan(before);
}, 600_000);
