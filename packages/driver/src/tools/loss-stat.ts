// SPDX-License-Identifier: Apache-2.0
/** loss-stat: shows the losses of each stream as comma-separated values. @source aeron-samples/LossStat, loss_stat.c */
import { cncFilePath, lossReportPath, readLossReport, type StreamLoss } from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, formatTimestamp, printable } from '@aeron/core/internal';
import { openCncFile } from './driver-files.ts';
import { jsonLine } from './text.ts';
import { joinLines, type ToolContext } from './tool-context.ts';

const HEADER =
  '#OBSERVATION_COUNT,TOTAL_BYTES_LOST,FIRST_OBSERVATION,LAST_OBSERVATION,SESSION_ID,STREAM_ID,CHANNEL,SOURCE';

/** Prints the loss report. @throws AeronError FILE_ACCESS if unreadable; CNC_NOT_READY without a driver; MAPPING. */
export async function* lossStat(context: ToolContext): AsyncGenerator<string> {
  const { platform, directory, json } = context;
  const path = lossReportPath(directory);
  if (platform.files.kind(path) === 'none') {
    // Wait for a driver that may be starting. A failure is ignored here, because the check below reports the missing
    // file.
    (await openCncFile(context).catch(() => undefined))?.close();
  }
  if (platform.files.kind(path) === 'none') {
    const hasDriver = platform.files.kind(cncFilePath(directory)) !== 'none';
    throw new AeronError(hasDriver ? 'FILE_ACCESS' : 'CNC_NOT_READY', `Loss report does not exist: ${path}`);
  }
  const mapped = platform.mapper.map(path, { access: 'read-only' });
  try {
    const losses = readLossReport(new AtomicBuffer(mapped.memory, mapped.memoryOffset, mapped.length));
    yield json
      ? jsonLine({ path, losses })
      : joinLines([HEADER, ...losses.map(lossLine), `${losses.length} loss entries`]);
  } finally {
    mapped.unmap();
  }
}

function lossLine(loss: StreamLoss): string {
  const first = formatTimestamp(loss.firstObservationMs);
  const last = formatTimestamp(loss.lastObservationMs);
  const { observationCount, totalBytesLost, sessionId, streamId, channel, source } = loss;
  return printable([observationCount, totalBytesLost, first, last, sessionId, streamId, channel, source].join(','));
}
