// SPDX-License-Identifier: Apache-2.0
/** The commands that describe a node: its mark files, its errors, and its latest snapshot. */
import { localTime, sbeText } from '@aeron/archive/internal';
import { CLUSTER_MARK_SCHEMA, CLUSTER_SCHEMA, CloseReason, ClusterComponentType } from '@aeron/codecs/cluster';
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { SbeRouter } from '@aeron/codecs/sbe';
import { formatErrorLog } from '@aeron/core/internal';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/recording-log-entry.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { type HeadReader, openSnapshot } from '../recordings/snapshot-format.ts';
import { withNodeArchive } from './live-node.ts';
import { awaitMark, type Mark, noMarkText, readMark, readServiceMarks } from './mark-files.ts';
import { type ClusterToolCall, fail, fieldsText, runTask, SUCCESS } from './tool-call.ts';

// `describe` and `errors` print the content of the mark files. Both work on running and on stopped nodes.

const HEADER = {
  name: 'MarkFileHeader',
  templateId: 200,
  schemaId: CLUSTER_MARK_SCHEMA.id,
  schemaVersion: CLUSTER_MARK_SCHEMA.version,
  blockLength: 128,
};
const componentName = enumNames(ClusterComponentType);

export function describe(call: ClusterToolCall): Promise<number> {
  return printMarks(call, ({ header }) => {
    const name = componentName(header.componentType);
    call.print(sbeText(HEADER, header).replace(/componentType=\d+/, `componentType=${name}`));
  });
}

export function printErrors(call: ClusterToolCall): Promise<number> {
  return printMarks(call, ({ header, errorLog }) => {
    call.print('Cluster component error log:');
    call.print(formatErrorLog(errorLog).text);
    if (header.componentType !== ClusterComponentType.CONTAINER) {
      call.print('');
      printDriverErrors(call, header.aeronDirectory);
    }
  });
}

async function printMarks(call: ClusterToolCall, printDetails: (mark: Mark) => void): Promise<number> {
  const printMark = (mark: Mark): void => {
    const { componentType, startTimestamp, activityTimestamp } = mark.header;
    const [, now] = localTime(call.platform.clock.epochMs()).split(' ');
    const times = `start: ${localTime(startTimestamp)}, activity: ${localTime(activityTimestamp)}`;
    call.print(`Type: ${componentName(componentType)} ${now} (${times})`);
    printDetails(mark);
  };
  const module = (await awaitMark(call)) ? readMark(call) : undefined;
  if (module === undefined) {
    call.print(noMarkText(call));
  } else {
    printMark(module);
  }
  const services = readServiceMarks(call, module);
  for (const { path } of services) {
    call.print(`INFO: mark file exists: ${path}`);
  }
  services.forEach(printMark);
  return SUCCESS;
}

function printDriverErrors({ platform, print }: ClusterToolCall, aeronDirectory: string): void {
  const path = cncFilePath(aeronDirectory);
  print(`Aeron driver error log (directory: ${aeronDirectory}):`);
  if (platform.files.kind(path) !== 'file') {
    print(`${path} does not exist.`);
    return;
  }
  const file = platform.mapper.map(path, { access: 'read-only' });
  try {
    print(formatErrorLog(new CncFile(file).errorLog).text);
  } finally {
    file.unmap();
  }
}

// `describe-latest-cm-snapshot`: the sessions, timers and pending messages in the newest snapshot of the consensus
// module.
//
// @source aeron-cluster/ConsensusModuleSnapshotPrinter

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
