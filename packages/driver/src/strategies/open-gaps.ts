// SPDX-License-Identifier: Apache-2.0
/**
 * The unrepaired gaps of one term, in stream order, each with the count and times of its NAKs. A partly repaired gap is
 * split into its remaining parts, which inherit the NAK count. The tables are allocated when the first gap occurs, and
 * then reused. Runs in the conductor.
 *
 * @hot
 */
import type { AtomicBuffer, CycleTime } from '@aeron/core/internal';
import { FrameGapScanner } from './frame-gap-scanner.ts';
import type { RepairTimeEstimator } from './repair-time.ts';

/** Maximum number of tracked gaps. Further gaps wait until one of these is repaired. */
export const MAX_OPEN_GAPS = 64;
/**
 * A gap is normally requested again as soon as its retransmission is known to be lost. After this many NAKs, the gap is
 * requested again only after its timeout, because the sender may be unable to resend the data.
 */
export const MAX_FAST_NAKS = 16;

/** Stores the gaps as one typed array per field, so that a duty cycle allocates nothing. */
export class GapTable {
  count = 0;
  readonly starts = new Int32Array(MAX_OPEN_GAPS);
  readonly ends = new Int32Array(MAX_OPEN_GAPS);
  /** Number of NAKs sent for the gap. */
  readonly nakCounts = new Int32Array(MAX_OPEN_GAPS);
  /** 1 if the gap's repair time has been measured, else 0. */
  readonly repairMeasuredFlags = new Uint8Array(MAX_OPEN_GAPS);
  /**
   * The sequence number of the gap's last NAK, modulo 2^32. NAKs get even numbers, so that `split` can use the odd
   * number below to rank a part of a gap before the rest.
   */
  readonly nakSequenceNumbers = new Int32Array(MAX_OPEN_GAPS);
  /** 1 if data for a later NAK has arrived, which proves that this gap's retransmission was lost. Otherwise 0. */
  readonly resendLostFlags = new Uint8Array(MAX_OPEN_GAPS);
  /** Number of NAKs that were repeated after a timeout. */
  readonly timeoutCounts = new Int32Array(MAX_OPEN_GAPS);
  /** The earliest time for the first NAK, which is about when the gap opened. */
  readonly openedNs = new Float64Array(MAX_OPEN_GAPS);
  readonly firstNakNs = new Float64Array(MAX_OPEN_GAPS);
  readonly lastNakNs = new Float64Array(MAX_OPEN_GAPS);
  /** The time at which to send the gap's next NAK. */
  readonly dueNs = new Float64Array(MAX_OPEN_GAPS);
  /** When to resend the last NAK in case it was lost, and the delay before the resend after that. */
  readonly retryAtNs = new Float64Array(MAX_OPEN_GAPS);
  readonly retryDelaysNs = new Float64Array(MAX_OPEN_GAPS);

  append(start: number, end: number): number {
    const index = this.count++;
    this.starts[index] = start;
    this.ends[index] = end;
    return index;
  }

  /** Appends a part of the gap at `index` of `source`. The part inherits that gap's NAK state. */
  appendPart(start: number, end: number, source: GapTable, index: number): number {
    const newIndex = this.append(start, end);
    this.nakCounts[newIndex] = source.nakCounts[index] as number;
    this.repairMeasuredFlags[newIndex] = source.repairMeasuredFlags[index] as number;
    this.nakSequenceNumbers[newIndex] = source.nakSequenceNumbers[index] as number;
    this.resendLostFlags[newIndex] = source.resendLostFlags[index] as number;
    this.timeoutCounts[newIndex] = source.timeoutCounts[index] as number;
    this.openedNs[newIndex] = source.openedNs[index] as number;
    this.firstNakNs[newIndex] = source.firstNakNs[index] as number;
    this.lastNakNs[newIndex] = source.lastNakNs[index] as number;
    this.dueNs[newIndex] = source.dueNs[index] as number;
    this.retryAtNs[newIndex] = source.retryAtNs[index] as number;
    this.retryDelaysNs[newIndex] = source.retryDelaysNs[index] as number;
    return newIndex;
  }
}

export class OpenGaps {
  /** Undefined until the first gap. */
  table: GapTable | undefined = undefined;
  private spareTable: GapTable | undefined = undefined;
  private readonly repairTime: RepairTimeEstimator;
  private readonly scanner = new FrameGapScanner();
  /** The sequence numbers of the last NAK sent, and of the last NAK that the sender is known to have served. */
  private nakNumber = 0;
  private lastServedNakNumber = 0;

  constructor(repairTime: RepairTimeEstimator) {
    this.repairTime = repairTime;
  }

  get count(): number {
    return this.table === undefined ? 0 : this.table.count;
  }

  /** Term offset of the first gap. Valid only if there is a gap. */
  get firstOffset(): number {
    return (this.table as GapTable).starts[0] as number;
  }

  /** Adds a gap. @returns false if the table is full. */
  add(start: number, end: number, dueNs: number): boolean {
    this.table ??= createTable();
    this.spareTable ??= createTable();
    const { table } = this;
    if (table.count === MAX_OPEN_GAPS) {
      return false;
    }
    const index = table.append(start, end);
    table.nakCounts[index] = 0;
    table.repairMeasuredFlags[index] = 0;
    table.resendLostFlags[index] = 0;
    table.timeoutCounts[index] = 0;
    table.dueNs[index] = dueNs;
    table.openedNs[index] = dueNs;
    return true;
  }

  /** Removes all gaps. */
  clear(): void {
    if (this.table !== undefined) {
      this.table.count = 0;
    }
  }

  /** Removes all gaps and records their repair times. Call this when they are repaired or their term is complete. */
  close(now: CycleTime): void {
    const { table } = this;
    if (table !== undefined) {
      for (let i = 0; i < table.count; i++) {
        this.measure(table, i, now);
      }
      table.count = 0;
    }
  }

  /**
   * Removes or splits the gaps into which data has arrived. @param completeOffset the term has no gap below this
   * offset.
   */
  update(term: AtomicBuffer, termId: number, completeOffset: number, now: CycleTime): void {
    const { table, spareTable, scanner } = this;
    if (table === undefined || spareTable === undefined || table.count === 0) {
      return;
    }
    const previousServedNakNumber = this.lastServedNakNumber;
    spareTable.count = 0;
    let hasChanged = false;
    for (let i = 0; i < table.count; i++) {
      const start = table.starts[i] as number;
      const end = table.ends[i] as number;
      const gapOffset = scanner.scan(term, termId, Math.max(start, completeOffset), end);
      if (gapOffset === start && scanner.gapLength === end - start) {
        spareTable.appendPart(start, end, table, i);
      } else {
        hasChanged = true;
        this.measure(table, i, now);
        this.split(term, termId, i, gapOffset, now);
      }
    }
    if (hasChanged) {
      this.table = spareTable;
      this.spareTable = table;
    }
    if (this.lastServedNakNumber !== previousServedNakNumber) {
      this.findLostResends(now);
    }
  }

  onNak(index: number, now: CycleTime): void {
    const table = this.table as GapTable;
    const nakCount = table.nakCounts[index] as number;
    const isTimeout = nakCount > 0 && table.resendLostFlags[index] === 0;
    this.nakNumber = (this.nakNumber + 2) | 0;
    if (nakCount === 0) {
      table.firstNakNs[index] = now.ns;
    }
    table.nakCounts[index] = nakCount + 1;
    table.timeoutCounts[index] = (table.timeoutCounts[index] as number) + (isTimeout ? 1 : 0);
    table.nakSequenceNumbers[index] = this.nakNumber;
    table.resendLostFlags[index] = 0;
    table.lastNakNs[index] = now.ns;
  }

  /**
   * Finds the gaps whose retransmission was lost, and schedules their next NAK sooner. A sender serves NAKs in order.
   * So if data for a later NAK has arrived, the retransmissions for earlier NAKs are lost.
   */
  private findLostResends(now: CycleTime): void {
    const table = this.table as GapTable;
    const dueNs = now.ns + this.repairTime.reorderingDelayNs;
    for (let i = 0; i < table.count; i++) {
      const nakCount = table.nakCounts[i] as number;
      const isEarlierThanServed = (((table.nakSequenceNumbers[i] as number) - this.lastServedNakNumber) | 0) < 0;
      if (nakCount > 0 && nakCount < MAX_FAST_NAKS && isEarlierThanServed) {
        table.resendLostFlags[i] = 1;
        table.dueNs[i] = Math.min(table.dueNs[i] as number, dueNs);
      }
    }
  }

  /** Splits a partly repaired gap into its remaining parts. */
  private split(term: AtomicBuffer, termId: number, index: number, firstOffset: number, now: CycleTime): void {
    const { scanner } = this;
    const table = this.table as GapTable;
    const spareTable = this.spareTable as GapTable;
    const start = table.starts[index] as number;
    const end = table.ends[index] as number;
    const laterGapCount = table.count - index - 1;
    for (let offset = firstOffset; offset < end; offset = scanner.scan(term, termId, offset, end)) {
      // If the table has space for only one more part, that part covers the whole rest of the gap, including repaired
      // ranges.
      const isLastSlot = spareTable.count + laterGapCount + 1 >= MAX_OPEN_GAPS;
      const partEnd = isLastSlot ? end : offset + scanner.gapLength;
      const newIndex = spareTable.appendPart(offset, partEnd, table, index);
      if (partEnd < end) {
        // Later data that the same NAK requested has arrived, so this part's retransmission was lost. A lower NAK
        // number makes the part count as requested by an earlier NAK.
        spareTable.nakSequenceNumbers[newIndex] = ((spareTable.nakSequenceNumbers[newIndex] as number) - 1) | 0;
      } else if (offset > start && (spareTable.nakCounts[newIndex] as number) > 0) {
        // The retransmission has arrived except for this last part, which may still be in flight. So the next NAK for
        // this part is delayed.
        spareTable.dueNs[newIndex] = Math.max(
          spareTable.dueNs[newIndex] as number,
          now.ns + this.repairTime.estimateNs,
        );
      }
      offset = partEnd;
    }
  }

  private measure(table: GapTable, index: number, now: CycleTime): void {
    const { repairTime } = this;
    const nakCount = table.nakCounts[index] as number;
    if (nakCount === 0 || now.ns - (table.firstNakNs[index] as number) < repairTime.minRttNs) {
      repairTime.onLate(now.ns - (table.openedNs[index] as number));
    }
    if (nakCount === 0) {
      repairTime.onReordered();
      return;
    }
    const nakNumber = table.nakSequenceNumbers[index] as number;
    const isRetransmission = now.ns - (table.lastNakNs[index] as number) >= repairTime.minPlausibleNs;
    if (isRetransmission && ((nakNumber - this.lastServedNakNumber) | 0) > 0) {
      this.lastServedNakNumber = nakNumber;
    }
    if (table.repairMeasuredFlags[index] === 0) {
      table.repairMeasuredFlags[index] = 1;
      if ((table.timeoutCounts[index] as number) > 0) {
        repairTime.onRepairAfterRepeatedNak(now.ns - (table.firstNakNs[index] as number));
      } else {
        repairTime.onRepair(now.ns - (table.lastNakNs[index] as number));
      }
    }
  }
}

/** @cold */
function createTable(): GapTable {
  return new GapTable();
}
