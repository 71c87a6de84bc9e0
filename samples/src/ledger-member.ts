// SPDX-License-Identifier: Apache-2.0
/** One member of the replicated ledger, with its HTTP API. See samples/src/ledger/README.md. */
import { serve } from '@aeron/typed';
import { serve as listen } from '@hono/node-server';
import { program } from 'commander';
import { createApi } from './ledger/api.ts';
import { v1, v2 } from './ledger/ledger.ts';

program.option('--self <host:port>', 'this member').option('--members <addresses>', 'all members, comma-separated');
program.option('--join <host:port>', 'a member of a running cluster');
program.option('--http <host:port>', 'API and page', 'localhost:8080').option('--health <host:port>', 'probes');
program.option('--directory <path>', 'log and snapshots', 'ledger-data').option('--v1', 'run version 1');
const { self, members, join, http, health, directory, v1: isOld } = program.parse().opts();
const member = await serve(isOld ? v1 : v2, { self, members: members?.split(','), join, directory, health });
process.on('SIGINT', member.close).on('SIGTERM', member.close);
void member.closed.then(() => process.exit());

const { fetch } = createApi(await member.connect({ connectTimeoutMs: Number.POSITIVE_INFINITY }));
const { hostname, port } = new URL(`tcp://${http}`);
listen({ fetch, hostname, port: Number(port) }, (bound) => console.log(`ledger: http://${hostname}:${bound.port}`));
