// SPDX-License-Identifier: Apache-2.0
/** All rows of the sweep. The id of a row is `group.row`. */
import { archive } from './archive.ts';
import { cluster } from './cluster.ts';
import { sbe } from './sbe.ts';
import { http, topics, typed, websocket } from './services.ts';
import { ipc, udp } from './streams.ts';

export const SWEEP_GROUPS = { ipc, udp, archive, cluster, typed, topics, http, websocket, sbe };
