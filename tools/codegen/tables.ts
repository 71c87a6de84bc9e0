// SPDX-License-Identifier: Apache-2.0
/** All layout tables. To add a table, add one import and one row here. */

import type { TableSource } from './generate.ts';
import * as archiveCommon from './tables/archive/common.layout.ts';
import * as archiveExtensions from './tables/archive/extensions.layout.ts';
import * as archiveReplication from './tables/archive/replication.layout.ts';
import * as archiveRequests from './tables/archive/requests.layout.ts';
import * as archiveResponses from './tables/archive/responses.layout.ts';
import * as archiveStorage from './tables/archive/storage.layout.ts';
import * as clusterBackup from './tables/cluster/backup.layout.ts';
import * as clusterCommon from './tables/cluster/common.layout.ts';
import * as clusterConsensus from './tables/cluster/consensus.layout.ts';
import * as clusterDigest from './tables/cluster/digest.layout.ts';
import * as clusterFiles from './tables/cluster/files.layout.ts';
import * as clusterLog from './tables/cluster/log.layout.ts';
import * as clusterMembers from './tables/cluster/members.layout.ts';
import * as clusterOwn from './tables/cluster/own.layout.ts';
import * as clusterQuery from './tables/cluster/query.layout.ts';
import * as clusterRelay from './tables/cluster/relay.layout.ts';
import * as clusterRetired from './tables/cluster/retired.layout.ts';
import * as clusterService from './tables/cluster/service.layout.ts';
import * as clusterSession from './tables/cluster/session.layout.ts';
import * as clusterSnapshot from './tables/cluster/snapshot.layout.ts';
import * as cnc from './tables/cnc/cnc.layout.ts';
import * as lossReport from './tables/cnc/loss-report.layout.ts';
import * as commands from './tables/command/commands.layout.ts';
import * as events from './tables/command/events.layout.ts';
import * as logbuffer from './tables/logbuffer/log-metadata.layout.ts';
import * as frames from './tables/protocol/frames.layout.ts';
import * as keys from './tables/status/counter-keys.layout.ts';

export const TABLES: readonly TableSource[] = [
  { directory: 'archive', table: 'common.layout.ts', exports: archiveCommon },
  { directory: 'archive', table: 'extensions.layout.ts', exports: archiveExtensions },
  { directory: 'archive', table: 'replication.layout.ts', exports: archiveReplication },
  { directory: 'archive', table: 'requests.layout.ts', exports: archiveRequests },
  { directory: 'archive', table: 'responses.layout.ts', exports: archiveResponses },
  { directory: 'archive', table: 'storage.layout.ts', exports: archiveStorage },
  { directory: 'cluster', table: 'backup.layout.ts', exports: clusterBackup },
  { directory: 'cluster', table: 'common.layout.ts', exports: clusterCommon },
  { directory: 'cluster', table: 'consensus.layout.ts', exports: clusterConsensus },
  { directory: 'cluster', table: 'files.layout.ts', exports: clusterFiles },
  { directory: 'cluster', table: 'log.layout.ts', exports: clusterLog },
  { directory: 'cluster', table: 'own.layout.ts', exports: clusterOwn },
  { directory: 'cluster', table: 'digest.layout.ts', exports: clusterDigest },
  { directory: 'cluster', table: 'members.layout.ts', exports: clusterMembers },
  { directory: 'cluster', table: 'query.layout.ts', exports: clusterQuery },
  { directory: 'cluster', table: 'relay.layout.ts', exports: clusterRelay },
  { directory: 'cluster', table: 'retired.layout.ts', exports: clusterRetired },
  { directory: 'cluster', table: 'service.layout.ts', exports: clusterService },
  { directory: 'cluster', table: 'session.layout.ts', exports: clusterSession },
  { directory: 'cluster', table: 'snapshot.layout.ts', exports: clusterSnapshot },
  { directory: 'cnc', table: 'cnc.layout.ts', exports: cnc },
  { directory: 'cnc', table: 'loss-report.layout.ts', exports: lossReport },
  { directory: 'command', table: 'commands.layout.ts', exports: commands },
  { directory: 'command', table: 'events.layout.ts', exports: events },
  { directory: 'logbuffer', table: 'log-metadata.layout.ts', exports: logbuffer },
  { directory: 'protocol', table: 'frames.layout.ts', exports: frames },
  { directory: 'status', table: 'counter-keys.layout.ts', exports: keys },
];
