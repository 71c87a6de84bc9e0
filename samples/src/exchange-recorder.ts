// SPDX-License-Identifier: Apache-2.0
/** Copies the trades of the exchange to SQLite: exchange-recorder FILE KEY-FILE PEERS-FILE [MEMBER…]. */
import { connect } from '@aeron/typed';
import { program } from 'commander';
import { v2 } from './exchange/exchange.ts';
import { recordTrades } from './exchange/record-trades.ts';

const [path, securityKeyFile, securityPeersFile, ...rest] = program.arguments('<db> <key> <keys> [at...]').parse().args;
const members = rest.length > 0 ? rest : undefined;
await recordTrades(await connect(v2, { members, securityKeyFile, securityPeersFile }), path);
