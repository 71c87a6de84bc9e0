// SPDX-License-Identifier: Apache-2.0
/**
 * Requests all gaps of one term of an image in parallel, for a stream without multicast. Runs in the conductor.
 *
 * Java Aeron's sender remembers only the range that it resent last. It ignores NAKs for that range for a while (the
 * linger time), and serves a NAK for any other range immediately. A receiver that requests several ranges must
 * therefore wait until a retransmission can have arrived. Otherwise each lost datagram would be sent many times. The
 * rules:
 *
 * - Each gap is requested after the configured delay. If frames have arrived out of order before, further gaps get some
 *   extra time, because most of them are filled without a NAK.
 * - Retransmissions arrive in the order of the NAKs. So when a retransmission arrives, the missing ones for earlier
 *   NAKs are lost and are requested again immediately, or after the extra time if frames arrive out of order.
 * - The NAK for a single gap is repeated after the configured retry delay, then after twice that time, and so on. A
 *   sender that got the first NAK ignores the duplicate. Java Aeron repeats its one NAK at a constant delay. Here that
 *   would do harm: if NAKs arrive out of order, the sender remembers another range than the receiver expects, and
 *   serves every duplicate.
 * - A gap whose repair takes longer than usual on this path is requested again. The interval doubles each time, up to
 *   the interval at which the Java sender would respond.
 * - The sender ignores a repeated NAK for the range that it resent last. So the receiver first sends a NAK for 32 bytes
 *   at the start of the frame after the gap. No frame fits into that range, so the sender resends nothing but now
 *   remembers that range instead.
 *
 * @hot
 * @source aeron-driver/LossDetector
 */
import { contiguousEnd } from '@aeron/codecs/internal';
import type { AtomicBuffer, CycleTime } from '@aeron/core/internal';
import type { FeedbackDelayGenerator } from './feedback-delay.ts';
import { FrameGapScanner } from './frame-gap-scanner.ts';
import type { ImageLossDetector, RebuildState } from './image-loss-detector.ts';
import { type GapTable, OpenGaps } from './open-gaps.ts';
import { INITIAL_REPAIR_ESTIMATE_NS, MAX_REPAIR_NS, RepairTimeEstimator } from './repair-time.ts';

/** The length of the NAK that resets the sender's linger. It is the length of the smallest frame. */
const LINGER_RESET_NAK_LENGTH = 32;
const NONE = -1;

/** Sends NAKs. Each method returns whether the NAK was queued. If not, the next duty cycle retries. */
export interface NakSender {
  /** Sends the first NAK for a gap. */
  request(termId: number, termOffset: number, length: number): boolean;
  requestAgain(termId: number, termOffset: number, length: number): boolean;
}

export class WindowLossDetector implements ImageLossDetector {
  hasFoundLoss = false;
  private readonly scanner = new FrameGapScanner();
  private readonly delays: FeedbackDelayGenerator;
  private readonly requests: NakSender;
  private readonly repairTime: RepairTimeEstimator;
  private readonly gaps: OpenGaps;
  private termCount = NONE;
  private termId = 0;
  /** The term has no gap below this offset. It advances only over contiguous valid frames. */
  private completeOffset = 0;
  /** All gaps before this offset are known. */
  private scannedOffset = 0;
  /** The offset at which the last scan was cut short by the end of the log's reserved memory, or `NONE`. */
  private scanStopOffset = NONE;
  /** The range of the last NAK. The sender ignores further NAKs for this range until its linger time has passed. */
  private lastTermId = 0;
  private lastNakStartOffset = NONE;
  private lastNakEndOffset = NONE;

  constructor(
    delays: FeedbackDelayGenerator,
    requests: NakSender,
    repairTime = new RepairTimeEstimator(delays.retryDelayNs()),
  ) {
    this.delays = delays;
    this.requests = requests;
    this.repairTime = repairTime;
    this.gaps = new OpenGaps(this.repairTime);
  }

  onComplete(now: CycleTime): void {
    this.hasFoundLoss = false;
    if (this.gaps.count > 0) {
      this.gaps.close(now);
    }
  }

  scan(termBuffer: AtomicBuffer, state: RebuildState, now: CycleTime): number {
    const { rebuildPosition, hwmPosition } = state;
    const termLength = termBuffer.capacity;
    const rebuildOffset = rebuildPosition & (termLength - 1);
    this.hasFoundLoss = false;
    if (rebuildPosition >= hwmPosition) {
      this.onComplete(now);
      return rebuildOffset;
    }
    const termCount = Math.floor(rebuildPosition / termLength);
    if (termCount !== this.termCount) {
      this.gaps.close(now);
      this.termCount = termCount;
      this.termId = (state.initialTermId + termCount) | 0;
      this.completeOffset = rebuildOffset;
      this.scannedOffset = rebuildOffset;
    }
    // The scan stops at the end of the term, because a NAK covers only one term. A loss that spans terms needs several
    // NAKs.
    const isHwmInThisTerm = termCount === Math.floor(hwmPosition / termLength);
    const limitOffset = isHwmInThisTerm ? hwmPosition & (termLength - 1) : termLength;
    this.completeOffset = contiguousEnd(termBuffer, Math.max(this.completeOffset, rebuildOffset), limitOffset);
    this.gaps.update(termBuffer, this.termId, this.completeOffset, now);
    if (this.scannedOffset === this.scanStopOffset && limitOffset > this.scanStopOffset) {
      // The last scan stopped at the end of the reserved memory, so the last gap may end inside a frame. A sender
      // resends only complete frames, so a NAK for a part of that frame would never repair it. So scan for all gaps
      // again.
      this.gaps.clear();
      this.scannedOffset = this.completeOffset;
    }
    this.scanStopOffset = state.isScanTruncated === true ? limitOffset : NONE;
    this.scanNewData(termBuffer, Math.max(this.scannedOffset, this.completeOffset), limitOffset, now);
    this.completeOffset = contiguousEnd(termBuffer, this.completeOffset, limitOffset);
    if (this.completeOffset < this.firstMissingOffset) {
      // An earlier scan mistook payload for the frame header after a gap (see FrameGapScanner). So scan for gaps again.
      this.gaps.clear();
      this.scanNewData(termBuffer, this.completeOffset, limitOffset, now);
    }
    this.sendDueNaks(termBuffer, now);
    return this.completeOffset;
  }

  /** Start of the first open gap, or the end of the scanned range. */
  private get firstMissingOffset(): number {
    return this.gaps.count === 0 ? this.scannedOffset : this.gaps.firstOffset;
  }

  /** Searches the data that has arrived since the last pass for gaps. */
  private scanNewData(termBuffer: AtomicBuffer, fromOffset: number, limitOffset: number, now: CycleTime): void {
    const { scanner, gaps } = this;
    let offset = fromOffset;
    while (offset < limitOffset) {
      const gapOffset = scanner.scan(termBuffer, this.termId, offset, limitOffset);
      offset = gapOffset + scanner.gapLength;
      if (scanner.gapLength > 0) {
        if (!gaps.add(gapOffset, offset, now.ns + this.delays.delayNs())) {
          offset = gapOffset; // The table of gaps is full. A later pass finds this gap again.
          break;
        }
        this.hasFoundLoss = true;
      }
    }
    this.scannedOffset = offset;
  }

  private sendDueNaks(termBuffer: AtomicBuffer, now: CycleTime): void {
    const { table } = this.gaps;
    if (table === undefined) {
      return;
    }
    let canSend = true;
    for (let i = 0; i < table.count && canSend; i++) {
      const isFirstNak = table.nakCounts[i] === 0;
      const isLingering = !isFirstNak && this.isInSenderLingerRange(table.starts[i] as number);
      const waitNs = isFirstNak
        ? Math.max(i > 0 ? this.repairTime.reorderingDelayNs : 0, this.repairTime.reorderWindowNs)
        : 0;
      if ((table.dueNs[i] as number) + waitNs <= now.ns) {
        canSend = (!isLingering || this.resetSenderLinger(termBuffer)) && this.request(table, i, now);
      } else if (isLingering && table.count === 1 && (table.retryAtNs[i] as number) <= now.ns) {
        canSend = this.sendDuplicateNak(table, i, now);
      }
    }
  }

  private isInSenderLingerRange(termOffset: number): boolean {
    return (
      this.termId === this.lastTermId && termOffset >= this.lastNakStartOffset && termOffset < this.lastNakEndOffset
    );
  }

  private request(table: GapTable, index: number, now: CycleTime): boolean {
    const { requests, termId } = this;
    const start = table.starts[index] as number;
    const length = (table.ends[index] as number) - start;
    const nakCount = (table.nakCounts[index] as number) + 1;
    const isQueued =
      nakCount === 1 ? requests.request(termId, start, length) : requests.requestAgain(termId, start, length);
    if (!isQueued) {
      return false;
    }
    this.setLastNakRange(start, start + length);
    this.gaps.onNak(index, now);
    table.dueNs[index] =
      now.ns +
      retryDelayNs(table.timeoutCounts[index] as number, this.repairTime.estimateNs, this.repairTime.isPathLong);
    const retryDelaysNs = this.delays.retryDelayNs();
    table.retryAtNs[index] = now.ns + retryDelaysNs;
    table.retryDelaysNs[index] = 2 * retryDelaysNs;
    return true;
  }

  private sendDuplicateNak(table: GapTable, index: number, now: CycleTime): boolean {
    const start = table.starts[index] as number;
    const retryDelaysNs = table.retryDelaysNs[index] as number;
    // After its linger time, the Java sender would serve the duplicate too.
    const isWithinLinger = now.ns + retryDelaysNs - (table.lastNakNs[index] as number) < INITIAL_REPAIR_ESTIMATE_NS;
    // On a long path, the return path may be thin, and one duplicate must do.
    table.retryAtNs[index] =
      isWithinLinger && !this.repairTime.isPathLong ? now.ns + retryDelaysNs : Number.POSITIVE_INFINITY;
    table.retryDelaysNs[index] = 2 * retryDelaysNs;
    return this.requests.requestAgain(this.termId, start, (table.ends[index] as number) - start);
  }

  /**
   * The sender ignores NAKs for the range that it resent last. This method sends a short NAK for another range, so that
   * the sender resets its linger and serves NAKs for the first range again. The short NAK is sent only on a fast
   * network, where a repair takes less time than the linger.
   *
   * @returns false if the short NAK was needed but could not be queued.
   */
  private resetSenderLinger(termBuffer: AtomicBuffer): boolean {
    const { lastNakEndOffset } = this;
    const isNetworkFast = this.repairTime.estimateNs < INITIAL_REPAIR_ESTIMATE_NS;
    if (!isNetworkFast || lastNakEndOffset >= this.scannedOffset || termBuffer.getInt32(lastNakEndOffset) <= 0) {
      return true; // skip the short NAK; Java Aeron never sends one
    }
    if (!this.requests.requestAgain(this.termId, lastNakEndOffset, LINGER_RESET_NAK_LENGTH)) {
      return false;
    }
    this.setLastNakRange(lastNakEndOffset, lastNakEndOffset + LINGER_RESET_NAK_LENGTH);
    return true;
  }

  private setLastNakRange(start: number, end: number): void {
    this.lastTermId = this.termId;
    this.lastNakStartOffset = start;
    this.lastNakEndOffset = end;
  }
}

/**
 * Returns the delay until the next NAK for a gap. The delay doubles with each timeout, up to a limit.
 *
 * @param timeoutCount the number of timeouts of the gap, including the one that caused this NAK.
 * @param isPathLong whether the retransmission may be waiting for a congested link, which more NAKs would not help.
 * @returns the delay in nanoseconds.
 */
export function retryDelayNs(timeoutCount: number, repairNs: number, isPathLong = false): number {
  const maxNs = isPathLong ? Math.min(4 * repairNs, MAX_REPAIR_NS) : 0;
  return Math.min(repairNs * 2 ** timeoutCount, Math.max(INITIAL_REPAIR_ESTIMATE_NS, repairNs, maxNs));
}
