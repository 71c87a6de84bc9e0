// SPDX-License-Identifier: Apache-2.0
/** Layout tables of the cluster's own files: mark file, node state and recording log. */
import { i32 as int32, i64 as int64, layout, u16 } from '../../layout.ts';
import { ascii, enumeration, i32, i64, message, one, schema } from '../../sbe-rows.ts';

export const clusterMark = schema('ClusterMark', {
  id: 110,
  version: 2,
  doc: 'The mark files of a cluster.',
  source: 'aeron-cluster-mark-codecs.xml',
});

export const clusterComponentType = enumeration(
  'ClusterComponentType',
  { UNKNOWN: 0, CONSENSUS_MODULE: 1, CONTAINER: 2, BACKUP: 3, STANDBY: 4 },
  'Which part of a cluster a mark file belongs to. CONTAINER: a service.',
);

export const markFileHeader = message(
  clusterMark,
  200,
  'MarkFileHeader',
  {
    version: i32
      .at(0)
      .about('Semantic version of the file. Written last, so 0 means that it is not ready. -1: the start failed.'),
    componentType: one(clusterComponentType).at(4),
    activityTimestamp: i64.at(8).about('Epoch, ms. -1 after a clean exit.'),
    startTimestamp: i64.at(16).about('Epoch, ms.'),
    pid: i64.at(24),
    candidateTermId: i64.at(32).about('Old releases stored it here. Now it is in the node state.'),
    archiveStreamId: i32.at(40),
    serviceStreamId: i32.at(44),
    consensusModuleStreamId: i32.at(48),
    ingressStreamId: i32.at(52),
    memberId: i32.at(56),
    serviceId: i32.at(60),
    headerLength: i32.at(64).about('Bytes in front of the error log.'),
    errorBufferLength: i32.at(68).about('Bytes of the error log.'),
    clusterId: i32.at(72),
    aeronDirectory: ascii,
    controlChannel: ascii.about('Channel URI.'),
    ingressChannel: ascii.about('Channel URI.'),
    serviceName: ascii,
    authenticator: ascii,
    servicesClusterDir: ascii.since(1),
  },
  { doc: 'Start of a mark file, after a message header.', blockLength: 128, withOffsets: true },
);

export const nodeState = schema('NodeState', {
  id: 112,
  version: 10,
  headerLength: 16,
  doc: 'The entries of node-state.dat. Their header is a NodeStateFrame: a message header with two more fields.',
  source: 'aeron-cluster-node-state-codecs.xml',
});

export const nodeStateFrame = layout(
  'NodeStateFrame',
  {
    blockLength: u16.at(0),
    templateId: u16.at(2),
    schemaId: u16.at(4),
    version: u16.at(6).about('Schema version.'),
    frameLength: int32
      .at(8)
      .about('Bytes of the entry with this header. The next entry starts at the next multiple of 8.'),
    padding: int32.at(12),
  },
  {
    doc: 'Start of an entry in node-state.dat.',
    source: 'aeron-cluster-node-state-codecs.xml messageHeader',
    alignment: 8,
  },
);

export const nodeStateHeader = message(
  nodeState,
  300,
  'NodeStateHeader',
  { version: i32.at(0).about('Semantic version of the file.'), padding: i32.at(4) },
  { doc: 'Start of node-state.dat. It has no message header.', withOffsets: true },
);

export const candidateTerm = message(
  nodeState,
  301,
  'CandidateTerm',
  {
    candidateTermId: i64.at(0).about('Latest leadership term in which the member was a candidate or voted. -1: none.'),
    timestamp: i64.at(8).about('Epoch, ms.'),
    logPosition: i64.at(16),
  },
  { doc: "The member's vote.", withOffsets: true },
);

export const nodeStateClusterMembers = message(
  nodeState,
  303,
  'NodeStateClusterMembers',
  { leadershipTermId: i64.at(0), memberId: i32.at(8), highMemberId: i32.at(12), clusterMembers: ascii },
  { doc: 'Members of the cluster. Only files of old releases have it; readers skip it.' },
);

export const nodeStateFooter = message(nodeState, 304, 'NodeStateFooter', {}, { doc: 'End of the entries.' });

export const recordingLogEntry = layout(
  'RecordingLogEntry',
  {
    recordingId: int64.at(0).about('Recording of the log or of a snapshot.'),
    leadershipTermId: int64.at(8),
    termBaseLogPosition: int64.at(16).about('Where the term starts.'),
    logPosition: int64
      .at(24)
      .about('Where the term ends, or where the snapshot was taken. -1: the term has not ended.'),
    timestamp: int64.at(32).about('Cluster time, in the time unit of the cluster.'),
    serviceId: int32.at(40).about('-1: the consensus module, or a term.'),
    entryType: int32
      .at(44)
      .about('0: term, 1: snapshot, 2: snapshot of a standby, -1: removed. Bit 31 marks an invalid entry.'),
  },
  {
    doc: 'An entry of recording.log, at a multiple of 64. With type 2 the endpoint of an archive follows: length (i32) and text.',
    source: 'aeron-cluster/RecordingLog',
  },
);
