// SPDX-License-Identifier: Apache-2.0
/**
 * Sends what a stream's path allows: first retransmissions, then new data, and then a probe. Runs in the sender.
 *
 * A stream with one receiver uses the path to that host. A group has no common path, so its receivers' windows control
 * congestion. After a loss, it gets a path of its own, which only spreads out what it sends.
 *
 * @hot
 */
import {
  computePosition,
  RTT_MEASUREMENT_RECEPTION_DELTA_NS_OFFSET,
  type RttMeasurementFlyweight,
} from '@aeron/codecs/internal';
import { type AtomicCounter, type CycleTime, isLoopback, type Job, NS_PER_MS } from '@aeron/core/internal';
import { RECEIVED_LENGTH_FLAG, stampOf } from '../channels/rtt-timestamp.ts';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { FlowControl } from '../strategies/flow-control.ts';
import type { DataSender } from './data-sender.ts';
import type { NetworkPath, NetworkPaths, PathUser } from './network-path.ts';
import { FRAME_LENGTH } from './pacer.ts';
import { ResendQueue } from './resend-queue.ts';
import type { StreamFrames } from './stream-frames.ts';
import { StreamLoss } from './stream-loss.ts';
import type { StreamOutput } from './stream-output.ts';

/** A stream is light while it stays this close to a half of its share. */
const LIGHT_BURST_LENGTH = FRAME_LENGTH;
/** Data is recent for at least this long, which covers the heartbeat that reveals a loss. */
const MIN_RECENT_NS = 300 * NS_PER_MS;

export interface PacedOutputOptions {
  readonly spec: SenderPublicationSpec;
  readonly paths: NetworkPaths;
  readonly position: AtomicCounter;
  readonly output: StreamOutput;
  readonly flowControl: Pick<FlowControl, 'name'>;
  readonly frames: Pick<StreamFrames, 'sendRttRequest'>;
  readonly dataSender: DataSender;
  readonly resender: { resend(termId: number, termOffset: number, length: number, budget: number): number };
  /** The stream's job, which calls `send`. */
  readonly job: Job;
}

export class PacedOutput implements PathUser {
  /** Undefined on loopback, and for a group without loss. */
  path: NetworkPath | undefined = undefined;
  /** Whether the stream waits for its turn on the path. */
  isWaiting = false;
  readonly loss = new StreamLoss();
  /** The path's `replyCount` at the last reply for this stream. */
  #lastReplyNumber = 0;
  readonly #options: PacedOutputOptions;
  /** The host of the only receiver. Undefined for a group. */
  #host: string | undefined = undefined;
  /** Created at the first loss. */
  #queue: ResendQueue | undefined = undefined;
  /** The bytes that the current turn allows. Undefined outside a turn. */
  #turnLength: number | undefined = undefined;
  /** When a stream with half of its share would have sent all that this one has. */
  #lightAtNs = 0;
  /** The loss of data before this position says nothing about the present rate. */
  #recentPosition = 0;
  #nextRecentPosition = 0;
  #nextRecentNs = 0;

  /** @cold */
  constructor(options: PacedOutputOptions) {
    this.#options = options;
  }

  /** Whether the path controls congestion, so that the receiver's window need not. */
  get isControlled(): boolean {
    return this.path !== undefined && this.#host !== undefined;
  }

  /** @param host the source of the status message, if it came from the only receiver. */
  onStatusMessage(host: string | undefined): void {
    if (host !== this.#host) {
      this.#host = host;
      this.#usePath(host);
    }
  }

  onNak(sourceAddress: string): void {
    if (this.path === undefined && this.#host === undefined && !isLoopback(sourceAddress)) {
      this.#usePath(groupName(this.#options.spec));
    }
  }

  /** Resends a range now, or queues it. If the queue is full, the receiver requests the range again later. */
  resend(termId: number, termOffset: number, length: number, now: CycleTime): void {
    const { resender, spec } = this.#options;
    if (this.path === undefined) {
      resender.resend(termId, termOffset, length, length);
      return;
    }
    const { pacer } = this.path;
    this.#queue ??= createQueue();
    const resentNs = this.#queue.resentNs(termId, termOffset);
    // The last round trip may include a queue that has since become shorter.
    const isUnderway = now.ns - resentNs <= Math.max(pacer.model.minRttNs, 0.75 * pacer.model.rttNs);
    const addedLength = isUnderway ? 0 : this.#queue.add(termId, termOffset, length);
    if (this.isControlled) {
      const end = computePosition(termId, termOffset, spec.termLength, spec.initialTermId) + addedLength;
      pacer.onNak(resentNs >= 0 ? addedLength : Math.min(Math.max(end - this.#recentPosition, 0), addedLength));
    }
  }

  onReply(reply: RttMeasurementFlyweight, now: CycleTime): void {
    const { path, loss } = this;
    const stamp = stampOf(reply);
    if (path?.pacer.isNews(stamp) !== true) {
      return;
    }
    const { pacer } = path;
    const hasCount = this.isControlled && (reply.flags & RECEIVED_LENGTH_FLAG) !== 0;
    if (hasCount) {
      const receivedLength = reply.buffer.getInt32(reply.offset + RTT_MEASUREMENT_RECEPTION_DELTA_NS_OFFSET);
      loss.onReply(pacer.wireLengthAt(stamp), receivedLength);
    }
    // One of many streams gets few probes, so its count covers a time that is long past.
    const isRecent = pacer.replyCount - this.#lastReplyNumber < 8;
    this.#lastReplyNumber = pacer.replyCount;
    path.onReply(stamp, hasCount && isRecent ? loss : undefined, now);
  }

  takeTurn(length: number, now: CycleTime): void {
    const { job } = this.#options;
    this.isWaiting = false;
    this.#turnLength = length;
    job.work.doWork(now);
    if (!this.isWaiting) {
      job.wake(); // so that it watches the log again
    }
  }

  /** @returns the bytes of new data. */
  send(now: CycleTime): number {
    const { path } = this;
    const { dataSender, flowControl, job } = this.#options;
    const turnLength = this.#turnLength;
    this.#turnLength = undefined;
    if (path === undefined) {
      return dataSender.send(now);
    }
    // With `fc=max`, the loss of a slow receiver must not delay the data for the others.
    const isDataPaced = this.isControlled || flowControl.name !== 'max';
    let length = 0;
    if (!this.isWaiting) {
      const budget = turnLength ?? path.allowance(now.ns >= this.#lightAtNs, now);
      this.#probe(path, now);
      const resentLength = this.#resendQueued(budget, now);
      length = isDataPaced && resentLength < budget ? dataSender.send(now, budget - resentLength) : 0;
      this.#onSent(path, resentLength + length, now);
      const isDrained = !isDataPaced || dataSender.isWaitingForData;
      this.isWaiting = resentLength + length >= budget && !(isDrained && this.#queue?.isEmpty !== false);
      if (this.isWaiting) {
        path.wait(this);
      }
    }
    // A publisher need not signal data that has to wait anyway.
    job.isWatching = !(this.isWaiting && isDataPaced);
    return isDataPaced ? length : dataSender.send(now);
  }

  /** @cold */
  close(): void {
    this.#usePath(undefined);
  }

  #resendQueued(budget: number, now: CycleTime): number {
    const queue = this.#queue;
    const { resender, output } = this.#options;
    const { wireLength } = output;
    let total = 0;
    while (queue?.isEmpty === false && total < budget) {
      const length = resender.resend(queue.termId, queue.termOffset, queue.length, budget - total);
      queue.onResent(length, now);
      total = (output.wireLength - wireLength) | 0;
    }
    return total;
  }

  #onSent(path: NetworkPath, length: number, now: CycleTime): void {
    const { pacer, waitingCount } = path;
    const { pacedBytesPerNs, rttNs } = pacer.model;
    const nsPerByte = (2 * (waitingCount + 1)) / pacedBytesPerNs;
    this.#lightAtNs = Math.min(
      Math.max(this.#lightAtNs, now.ns - LIGHT_BURST_LENGTH * nsPerByte) + length * nsPerByte,
      now.ns + 4 * LIGHT_BURST_LENGTH * nsPerByte,
    );
    if (now.ns >= this.#nextRecentNs && length > 0) {
      this.#nextRecentNs = now.ns + Math.max(MIN_RECENT_NS, 3 * rttNs);
      this.#recentPosition = this.#nextRecentPosition;
      this.#nextRecentPosition = this.#options.position.getPlain();
    }
    pacer.onSent(length);
    this.#probe(path, now);
  }

  #probe({ pacer, waitingCount }: NetworkPath, now: CycleTime): void {
    const { limit } = pacer.model;
    const stamp = pacer.takeProbe(this.#options.output.wireLength, now);
    if (stamp !== 0) {
      this.#options.frames.sendRttRequest(stamp, this.isControlled ? ((2 * limit) / (waitingCount + 1)) | 0 : 0);
    }
  }

  /** The receivers request again what was still queued. @cold */
  #usePath(name: string | undefined): void {
    const { paths, output, job } = this.#options;
    if (this.path !== undefined) {
      paths.leave(this.path, this);
    }
    this.path = name === undefined ? undefined : paths.join(name, output.endpoint.channel.tos);
    this.#queue = undefined;
    this.isWaiting = false;
    job.isWatching = true;
  }
}

/** @cold */
function groupName({ streamId, sessionId }: SenderPublicationSpec): string {
  return `group streamId=${streamId} sessionId=${sessionId}`;
}

/** @cold */
function createQueue(): ResendQueue {
  return new ResendQueue();
}
