// SPDX-License-Identifier: Apache-2.0
/** Copies the trades of the exchange to SQLite: exchange-recorder FILE KEY-FILE PEERS-FILE [MEMBER…]. */
import { connect } from '@aeron/cluster/typed';
import { v2 } from './exchange/exchange.ts';
import { recordTrades } from './exchange/record-trades.ts';

const [path = 'trades.db', securityKeyFile, securityPeersFile, ...members] = process.argv.slice(2);
const peers = members.length > 0 ? members : undefined;
await recordTrades(await connect(v2, { peers, securityKeyFile, securityPeersFile }), path);
