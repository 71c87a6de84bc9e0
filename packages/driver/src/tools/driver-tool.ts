// SPDX-License-Identifier: Apache-2.0
/**
 * driver-tool: describes the driver that uses a directory, checks whether it is running, or asks it to terminate.
 *
 * @source aeron-samples/DriverTool, driver_tool.c
 */

import { formatVersion, requestDriverTermination } from '@aeron/codecs/internal';
import { AeronError, formatDateTime, formatTime, withFields } from '@aeron/core/internal';
import { checkDriverAlive, openCncFile } from './driver-files.ts';
import { type DriverFileInfo, driverInfo } from './driver-snapshot.ts';
import { jsonLine } from './text.ts';
import { joinLines, type ToolContext } from './tool-context.ts';

export type DriverToolTask = 'describe' | 'alive' | 'pid' | 'terminate';

/**
 * Runs a task of the tool. @throws AeronError as `openCncFile`; DRIVER_TIMEOUT if the driver must be running for the
 * task but is not; INSUFFICIENT_CAPACITY if the buffer for commands is full.
 */
export async function* driverTool(context: ToolContext, task: DriverToolTask): AsyncGenerator<string> {
  const info = await readInfo(context, task);
  switch (task) {
    case 'pid':
      yield context.json ? jsonLine({ pid: info.pid }) : joinLines([String(info.pid)]);
      break;
    case 'terminate':
      if (!requestDriverTermination(context.platform, context.directory)) {
        throw new AeronError(
          'INSUFFICIENT_CAPACITY',
          withFields`could not send termination request: path=${info.path}`,
        );
      }
      yield context.json ? jsonLine({ pid: info.pid, terminationRequested: true }) : '';
      break;
    default:
      yield context.json
        ? jsonLine({ ...info, cncVersion: formatVersion(info.cncVersion) })
        : joinLines(driverLines(info));
  }
}

/** Formats the driver's path, version, process id and times. */
function driverLines({ path, cncVersion, pid, timestampMs, startTimestampMs, heartbeatMs }: DriverFileInfo): string[] {
  const times = `start: ${formatDateTime(startTimestampMs)}, activity: ${formatDateTime(heartbeatMs)}`;
  return [
    `Command \`n Control file: ${path}`,
    `Version: ${cncVersion}, PID: ${pid}`,
    `${formatTime(timestampMs)} (${times})`,
  ];
}

async function readInfo(context: ToolContext, task: DriverToolTask): Promise<DriverFileInfo> {
  using cnc = await openCncFile(context);
  if (task === 'terminate' || task === 'alive') {
    checkDriverAlive(context.platform, cnc);
  }
  return driverInfo(cnc, context.platform);
}
