// SPDX-License-Identifier: Apache-2.0
/**
 * The processes of a bank that spans several clusters: a member, the relays and a client. See
 * samples/src/shards/README.md.
 */
import { connect, serve } from '@aeron/typed';
import { program } from 'commander';
import { defineShard, relay, type Shard, shardOf } from './shards/bank.ts';

program.option(
  '--shards <addresses>',
  'members separated by commas, shards by slashes',
  'localhost:9000/localhost:9100',
);
const clusters = (): string[][] =>
  String(program.opts()['shards'])
    .split('/')
    .map((peers) => peers.split(','));

function connectTo(shard: number): Promise<Shard> {
  return connect(defineShard(shard, clusters().length), { members: clusters()[shard] });
}

async function withShardOf(account: string, use: (client: Shard) => Promise<unknown>): Promise<void> {
  await using client = await connectTo(shardOf(account, clusters().length));
  console.log(String((await use(client)) ?? 'done'));
}

program
  .command('member <self> <directory>')
  .description('runs the member with this address')
  .action(async (self: string, directory: string) => {
    const shard = clusters().findIndex((peers) => peers.includes(self));
    const peers = clusters()[shard] ?? program.error(`--shards does not list this member: self=${self}`);
    const member = await serve(defineShard(shard, clusters().length), { self, members: peers, directory });
    process.on('SIGINT', member.close).on('SIGTERM', member.close);
    await member.closed;
  });
program
  .command('relay')
  .description('relays the payments between all shards')
  .action(async () => {
    const shards = await Promise.all(clusters().map((_, shard) => connectTo(shard)));
    const ids = [...shards.keys()];
    await Promise.all(ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => relay(shards, from, to))));
  });
program
  .command('deposit <to> <amount>')
  .action((to: string, amount: string) => withShardOf(to, (client) => client.deposit({ to, amount: BigInt(amount) })));
program
  .command('transfer <from> <to> <amount> <idempotency-key>')
  .action((from: string, to: string, amount: string, idempotencyKey: string) =>
    withShardOf(from, (client) => client.transfer({ from, to, amount: BigInt(amount) }, { idempotencyKey })),
  );
program
  .command('balance <account>')
  .action((account: string) => withShardOf(account, (client) => client.balance(account)));
await program.parseAsync();
