// SPDX-License-Identifier: Apache-2.0
/** One member of the replicated ledger, with its HTTP API. See docs/guides/cluster-ledger.md. */
import { parseArgs } from 'node:util';
import { serve } from '@aeron/cluster/typed';
import { serve as listen } from '@hono/node-server';
import { createApi } from './ledger/api.ts';
import { v1, v2 } from './ledger/ledger.ts';

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const options = { self: text, peers: text, directory: text, http: text, health: text, v1: flag };
const { peers, directory = 'ledger-data', http = 'localhost:8080', v1: isOld, ...rest } = parseArgs({ options }).values;
const member = await serve(isOld ? v1 : v2, { ...rest, peers: peers?.split(','), directory });
process.once('SIGINT', member.close).once('SIGTERM', member.close);
void member.closed.then(() => process.exit());

const { fetch } = createApi(await member.connect({ connectTimeoutMs: Number.POSITIVE_INFINITY }));
const { hostname, port } = new URL(`tcp://${http}`);
listen({ fetch, hostname, port: Number(port) }, (bound) => console.log(`ledger: http://${hostname}:${bound.port}`));
