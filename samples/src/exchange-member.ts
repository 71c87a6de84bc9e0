// SPDX-License-Identifier: Apache-2.0
/** One member of the exchange, with its page. See samples/src/exchange/README.md. */
import { serve } from '@aeron/typed';
import { program } from 'commander';
import { v1, v2 } from './exchange/exchange.ts';
import { serveSite } from './exchange/site.ts';

program.option('--self <host:port>', 'this member').option('--members <addresses...>', 'all members');
program.option('--security-key-file <path>', 'its key').option('--security-peers-file <path>', 'keys', 'peers.txt');
program.option('--http <host:port>', 'the page', 'localhost:8080').option('--health <host:port>', 'probes, metrics');
program.option('--directory <path>', 'log and snapshots', 'exchange-data').option('--v1', 'run version 1');
const { http, v1: isOld, directory, ...options } = program.parse().opts();
const member = await serve(isOld ? v1 : v2, { ...options, directory });
process.on('SIGINT', member.close).on('SIGTERM', member.close);
void member.closed.then(() => process.exit());
serveSite(await member.connect({ connectTimeoutMs: Number.POSITIVE_INFINITY }), http);
