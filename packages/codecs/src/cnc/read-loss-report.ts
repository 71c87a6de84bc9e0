// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a loss report, even while a driver writes to it. All lengths are validated, and reading stops at an entry that
 * extends past the end of the file.
 *
 * @source aeron-driver/LossReportReader
 */

import type { AtomicBuffer } from '@aeron/core/internal';
import {
  LOSS_REPORT_ENTRY_ALIGNMENT,
  LOSS_REPORT_ENTRY_MIN_LENGTH,
  LOSS_REPORT_ENTRY_OBSERVATION_COUNT_OFFSET,
  LossReportEntryFlyweight,
} from './generated/loss-report-entry.ts';

/** The losses of one stream. Times are epoch ms. */
export interface StreamLoss {
  readonly observationCount: number;
  readonly totalBytesLost: number;
  readonly firstObservationMs: number;
  readonly lastObservationMs: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  /** `host:port` of the sender. */
  readonly source: string;
}

/** Returns the losses of all streams, in the order of each stream's first loss. @param report the file's content. */
export function readLossReport(report: AtomicBuffer): StreamLoss[] {
  const losses: StreamLoss[] = [];
  const entry = new LossReportEntryFlyweight();
  let offset = 0;
  while (offset + LOSS_REPORT_ENTRY_MIN_LENGTH <= report.capacity) {
    const observationCount = report.getRoundedInt64Volatile(offset + LOSS_REPORT_ENTRY_OBSERVATION_COUNT_OFFSET);
    if (observationCount <= 0 || entry.wrap(report, offset).validate(report.capacity - offset) !== undefined) {
      break;
    }
    losses.push({
      observationCount,
      totalBytesLost: entry.totalBytesLost,
      firstObservationMs: entry.firstObservationTimestampMs,
      lastObservationMs: entry.lastObservationTimestampMs,
      sessionId: entry.sessionId,
      streamId: entry.streamId,
      channel: entry.channel,
      source: entry.source,
    });
    offset += Math.ceil(entry.encodedLength / LOSS_REPORT_ENTRY_ALIGNMENT) * LOSS_REPORT_ENTRY_ALIGNMENT;
  }
  return losses;
}
