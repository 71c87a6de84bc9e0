// SPDX-License-Identifier: Apache-2.0
/** `describe` and `errors` print the content of the mark files. Both work on running and on stopped nodes. */
import { localTime, sbeText } from '@aeron/archive/internal';
import { CLUSTER_MARK_SCHEMA, ClusterComponentType } from '@aeron/codecs/cluster';
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { formatErrorLog } from '@aeron/core/internal';
import { enumNames } from '../enum-names.ts';
import { awaitMark, type Mark, noMarkText, readMark, readServiceMarks } from './mark-files.ts';
import { type ClusterToolCall, SUCCESS } from './tool-call.ts';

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
