// SPDX-License-Identifier: Apache-2.0
/** `list`: a table of the recordings. It changes nothing, so it also works on a running archive. */

import { deletedBytesBefore, nameOf, skippedBytesOf } from '@aeron/codecs/internal';
import { RecordingState } from '@aeron/codecs/internal-archive';
import { alignColumns, formatBytes, formatDuration } from '@aeron/core/internal';
import { historyOf } from '../directory/directory-catalog.ts';
import { descriptorProblem, NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { findIntactEnd } from '../storage/recording-end.ts';
import { readCatalog } from './catalog-view.ts';
import { descriptorInfo, printCatalogProblems } from './describe.ts';
import { type ArchiveToolContext, checkToolContext, isArchiveRunning, segmentStoreOf } from './tool-context.ts';

/** Prints each recording that is not deleted, with its size and its age. */
export function list(context: ArchiveToolContext): void {
  checkToolContext(context);
  const { recordings, problems } = readCatalog(context);
  const store = segmentStoreOf(context);
  const segments = store.list();
  const isRunning = recordings.some(isActive) && isArchiveRunning(context);
  const nowMs = context.platform.clock.epochMs();
  const formatAge = (timeMs: number): string =>
    timeMs < 0 ? '-' : `${formatDuration(Math.max(0, Math.round(nowMs - timeMs)))} ago`;
  const rows: unknown[][] = [];
  const jsonRows: object[] = [];
  const listed = recordings.filter(({ state }) => state !== RecordingState.DELETED);
  const deleted = deletedBytesBefore(historyOf(recordings), undefined);
  const gapOf = (each: RecordingDescriptor): number => skippedBytesOf(each) + (deleted.get(each.recordingId) ?? 0);
  const gaps = new Map(listed.map((each) => [each, descriptorProblem(each) === undefined ? gapOf(each) : 0]));
  const hasGaps = [...gaps.values()].some((length) => length > 0);
  const hasNames = listed.some(({ originalChannel }) => nameOf(originalChannel) !== undefined);
  for (const [recording, skippedBytes] of gaps) {
    const { recordingId, streamId, startPosition, startTimestamp, stopTimestamp, originalChannel } = recording;
    const status = statusOf(recording, isRunning);
    // An active recording has no stop position, so scan its last segment to find where it ends.
    const endPosition =
      isActive(recording) && status !== 'corrupt'
        ? findIntactEnd(store, recording, segments.get(recordingId)?.at(-1) ?? 0).position
        : recording.stopPosition;
    const bytes = Math.max(0, endPosition - startPosition);
    const name = nameOf(originalChannel);
    jsonRows.push({ ...descriptorInfo(recording), name, status, bytes, ...(skippedBytes > 0 && { skippedBytes }) });
    rows.push([
      recordingId,
      ...(hasNames ? [name ?? '-'] : []),
      streamId,
      status,
      formatBytes(bytes),
      ...(hasGaps ? [['-', 'unknown'][skippedBytes] ?? formatBytes(skippedBytes)] : []),
      formatAge(startTimestamp),
      formatAge(stopTimestamp),
      originalChannel,
    ]);
  }
  const columns = [
    'ID',
    ...(hasNames ? ['NAME'] : []),
    'STREAM',
    'STATE',
    'SIZE',
    ...(hasGaps ? ['GAP BEFORE'] : []),
    'STARTED',
    'STOPPED',
    'CHANNEL',
  ];
  const [heading, ...lines] = alignColumns([columns, ...rows]);
  for (const [index, line] of lines.entries()) {
    context.print(index === 0 ? `${heading}\n${line}` : line, jsonRows[index]);
  }
  if (lines.length === 0) {
    context.print('the archive has no recordings');
  }
  printCatalogProblems(context, problems);
}

function isActive({ stopPosition }: RecordingDescriptor): boolean {
  return stopPosition === NULL_POSITION;
}

function statusOf(recording: RecordingDescriptor, isRunning: boolean): string {
  if (descriptorProblem(recording) !== undefined) {
    return 'corrupt';
  }
  if (recording.state !== RecordingState.VALID) {
    return 'hidden';
  }
  return isActive(recording) ? (isRunning ? 'recording' : 'interrupted') : 'stopped';
}
