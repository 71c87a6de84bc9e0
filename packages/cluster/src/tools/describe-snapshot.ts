// SPDX-License-Identifier: Apache-2.0
/**
 * `describe-latest-cm-snapshot`: the sessions, timers and pending messages in the newest snapshot of the consensus
 * module.
 *
 * @source aeron-cluster/ConsensusModuleSnapshotPrinter
 */
import { CLUSTER_SCHEMA, CloseReason } from '@aeron/codecs/cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { enumNames } from '../enum-names.ts';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/snapshot-sets.ts';
import { type HeadReader, openSnapshot } from '../recordings/snapshot-format.ts';
import { fieldsText } from './fields-text.ts';
import { withNodeArchive } from './live-node.ts';
import { readMark } from './mark-files.ts';
import { type ClusterToolCall, fail, runTask, SUCCESS } from './tool-call.ts';

const TIME_UNITS = ['MILLISECONDS', 'MICROSECONDS', 'NANOSECONDS'];
const ROW_LENGTH = 16;

export async function describeSnapshot(call: ClusterToolCall): Promise<number> {
  const recordingId = latestSnapshots(readRecordingLog(call.platform.files, call.directory))?.[0].recordingId;
  if (recordingId === undefined) {
    return fail(call, 'Snapshot not found');
  }
  const router = textRouter();
  const reader: HeadReader = {
    onBegin: ({ appVersion, timeUnit }) =>
      call.print(line('Snapshot', { appVersion, timeUnit: TIME_UNITS[timeUnit] ?? TIME_UNITS[0] })),
    onEntry: (buffer, offset, length) => {
      const text = router.route(buffer, offset, length, buffer.subarray(offset, length));
      if (text !== undefined) {
        call.print(text);
      }
    },
    onEnd: (buffer, offset, length) =>
      call.print(`End Snapshot, offset=${offset}, length=${length}\n${hexDump(buffer.subarray(offset, length))}`),
  };
  const endPosition = await withNodeArchive(call, async (archive) => {
    const place = { ...call.settings, recordingId, owner: 'module' } as const;
    const { replay } = await runTask(call, archive, openSnapshot(archive.session, place, reader));
    const { position } = replay.image;
    replay.close();
    return position;
  });
  call.print(
    line('Consensus Module Snapshot End', {
      memberId: readMark(call).header.memberId,
      recordingId,
      length: endPosition,
    }),
  );
  return SUCCESS;
}

function textRouter(): SbeRouter<typeof CLUSTER_SCHEMA.messages, Uint8Array, string> {
  return new SbeRouter(CLUSTER_SCHEMA, {
    ConsensusModule: (message, bytes) => `${line('Consensus Module State', message.toObject())}\n${hexDump(bytes)}`,
    ClusterSession: (message) =>
      line('Cluster Session', {
        ...message.toObject(),
        closeReason: enumNames(CloseReason)(message.closeReason) ?? 'NULL_VAL',
      }),
    Timer: (timer) => line('Timer', { correlationId: timer.correlationIdExact, deadline: timer.deadlineExact }),
    PendingMessageTracker: (message) => line('Pending Message Tracker', message.toObject()),
    SessionMessageHeader: (header, { length }) =>
      line('Pending Message', { length, clusterSessionId: header.clusterSessionIdExact }),
  });
}

function line(title: string, fields: object): string {
  return `${title}: ${fieldsText(fields, ' ')}`;
}

function hexDump(bytes: Uint8Array): string {
  let dump = '';
  for (let offset = 0; offset < bytes.length; offset += ROW_LENGTH) {
    const row = bytes.slice(offset, offset + ROW_LENGTH);
    const hex = Array.from(row, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    dump += `${String(offset).padStart(6, '0')}:  ${hex.padEnd(3 * ROW_LENGTH)}  |  ${text}\n`;
  }
  return dump;
}
