// SPDX-License-Identifier: Apache-2.0
/** The commands that describe a node: its mark files, its errors, and its latest snapshot. */
import { sbeText } from '@aeron/archive/internal';
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { CLUSTER_MARK_SCHEMA, CLUSTER_SCHEMA, CloseReason, ClusterComponentType } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  distinctErrors,
  EXIT_SUCCESS,
  formatDateTime,
  formatErrorLog,
  formatTime,
  type Print,
  withPolling,
} from '@aeron/core/internal';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/recording-log-entry.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { openSnapshot, type SnapshotHeadHandlers } from '../recordings/snapshot-format.ts';
import { withNodeArchive } from './live-node.ts';
import { awaitMarkFile, type MarkInfo, NO_MARK_FILE_MESSAGE, readMark, readServiceMarkFiles } from './mark-files.ts';
import { runPointTask } from './point-commands.ts';
import { type ClusterToolContext, fail, fieldsText } from './tool-context.ts';

const MARK_HEADER_INFO = {
  name: 'MarkFileHeader',
  templateId: 200,
  schemaId: CLUSTER_MARK_SCHEMA.id,
  schemaVersion: CLUSTER_MARK_SCHEMA.version,
  blockLength: 128,
};
const componentName = enumNames(ClusterComponentType);

export function describe(context: ClusterToolContext): Promise<number> {
  return printMarkFiles(context, (title, { header }) => {
    const componentType = componentName(header.componentType);
    const text = sbeText(MARK_HEADER_INFO, header).replace(/componentType=\d+/, `componentType=${componentType}`);
    context.print(`${title}\n${text}`, { ...header, componentType });
  });
}

export function printErrors(context: ClusterToolContext): Promise<number> {
  return printMarkFiles(context, (title, { header, errorLog }) => {
    const info = { component: componentName(header.componentType), errors: distinctErrors(errorLog) };
    context.print(`${title}\nCluster component error log:\n${formatErrorLog(errorLog).text}`, info);
    if (header.componentType !== ClusterComponentType.CONTAINER) {
      printDriverErrors(context, header.aeronDirectory);
    }
  });
}

async function printMarkFiles(
  context: ClusterToolContext,
  printDetails: (title: string, mark: MarkInfo) => void,
): Promise<number> {
  const printMarkFile = (mark: MarkInfo): void => {
    const { componentType, startTimestamp, activityTimestamp } = mark.header;
    const now = formatTime(context.platform.clock.epochMs());
    const times = `start: ${formatDateTime(startTimestamp)}, activity: ${formatDateTime(activityTimestamp)}`;
    printDetails(`Type: ${componentName(componentType)} ${now} (${times})`, mark);
  };
  const module = (await awaitMarkFile(context)) ? readMark(context) : undefined;
  const services = readServiceMarkFiles(context, module);
  if (module !== undefined) {
    printMarkFile(module);
  } else if (services.length > 0) {
    context.print(NO_MARK_FILE_MESSAGE);
  } else {
    return fail(context, NO_MARK_FILE_MESSAGE);
  }
  for (const { path } of services) {
    context.print(`INFO: mark file exists: ${path}`, { markFile: path });
  }
  services.forEach(printMarkFile);
  return EXIT_SUCCESS;
}

function printDriverErrors({ platform, print }: ClusterToolContext, aeronDirectory: string): void {
  const path = cncFilePath(aeronDirectory);
  const title = `\nAeron driver error log (directory: ${aeronDirectory}):`;
  if (platform.files.kind(path) !== 'file') {
    print(`${title}\n${path} does not exist.`, { component: 'DRIVER', errors: null });
    return;
  }
  const file = platform.mapper.map(path, { access: 'read-only' });
  try {
    const { errorLog } = new CncFile(file);
    print(`${title}\n${formatErrorLog(errorLog).text}`, { component: 'DRIVER', errors: distinctErrors(errorLog) });
  } finally {
    file.unmap();
  }
}

// `describe-latest-cm-snapshot`: the sessions, timers and pending messages in the newest snapshot of the consensus
// module.
//
// @source aeron-cluster/ConsensusModuleSnapshotPrinter

const TIME_UNITS = ['MILLISECONDS', 'MICROSECONDS', 'NANOSECONDS'];
const HEX_DUMP_ROW_LENGTH = 16;

export async function describeSnapshot(context: ClusterToolContext): Promise<number> {
  const recordingId = latestSnapshots(readRecordingLog(context.platform.files, context.directory))?.[0].recordingId;
  if (recordingId === undefined) {
    return fail(context, 'Snapshot not found');
  }
  const router = createFormattingRouter();
  const reader: SnapshotHeadHandlers = {
    onBegin: ({ appVersion, timeUnit }) =>
      context.print(...entry('Snapshot', { appVersion, timeUnit: TIME_UNITS[timeUnit] ?? TIME_UNITS[0] })),
    onEntry: (buffer, offset, length) => {
      const output = router.route(buffer, offset, length, buffer.subarray(offset, length));
      if (output !== undefined) {
        context.print(...output);
      }
    },
    onEnd: (buffer, offset, length) =>
      context.print(`End Snapshot, offset=${offset}, length=${length}\n${hexDump(buffer.subarray(offset, length))}`, {
        entry: 'End Snapshot',
        offset,
        length,
      }),
  };
  const endPosition = await withNodeArchive(context, async (archive) => {
    const location = { ...context.settings, recordingId, owner: 'module' } as const;
    const opening = withPolling(archive.session, openSnapshot(archive.session, location, reader));
    const { replay } = await runPointTask(context, opening);
    const { position } = replay.image;
    replay.close();
    return position;
  });
  const { memberId } = readMark(context).header;
  context.print(...entry('Consensus Module Snapshot End', { memberId, recordingId, length: endPosition }));
  return EXIT_SUCCESS;
}

function createFormattingRouter(): SbeRouter<typeof CLUSTER_SCHEMA.messages, Uint8Array, Parameters<Print>> {
  return new SbeRouter(CLUSTER_SCHEMA, {
    ConsensusModule: (message, bytes) => entry('Consensus Module State', message.toObject(), `\n${hexDump(bytes)}`),
    ClusterSession: (message) =>
      entry('Cluster Session', {
        ...message.toObject(),
        closeReason: enumNames(CloseReason)(message.closeReason) ?? 'NULL_VAL',
      }),
    Timer: (timer) => entry('Timer', { correlationId: timer.correlationIdExact, deadline: timer.deadlineExact }),
    PendingMessageTracker: (message) => entry('Pending Message Tracker', message.toObject()),
    SessionMessageHeader: (header, { length }) =>
      entry('Pending Message', { length, clusterSessionId: header.clusterSessionIdExact }),
  });
}

function entry(title: string, fields: object, suffix = ''): Parameters<Print> {
  return [`${title}: ${fieldsText(fields, ' ')}${suffix}`, { entry: title, ...fields }];
}

function hexDump(bytes: Uint8Array): string {
  let dump = '';
  for (let offset = 0; offset < bytes.length; offset += HEX_DUMP_ROW_LENGTH) {
    const row = bytes.slice(offset, offset + HEX_DUMP_ROW_LENGTH);
    const hex = Array.from(row, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    dump += `${String(offset).padStart(6, '0')}:  ${hex.padEnd(3 * HEX_DUMP_ROW_LENGTH)}  |  ${text}\n`;
  }
  return dump;
}
