// SPDX-License-Identifier: Apache-2.0
/**
 * The sender's half of a network publication. It shares the log, counters and one slot of state with the conductor's
 * half, conductor/network-publication.ts. Runs in the sender; a duty cycle allocates nothing.
 *
 *     each run     SETUP frame, until a receiver has reported or when one requests it      ConnectionSetup
 *                  data, up to the sender limit                                            DataSender
 *                  to another host: retransmissions and data as its path allows            PacedOutput
 *                  with much data: probes for longer datagrams                             PathMtu
 *                  without data: a heartbeat                                               Heartbeats
 *                  without data: flow control of idle streams, timeouts of receivers       StreamReceivers
 *                  delayed retransmissions                                                 LossRepair
 *                  probes, while a publisher waits for receipts                            ReceiptRequests
 *
 * This class schedules the runs, and passes each control frame to the parts that it concerns.
 *
 * @hot
 * @source aeron-driver/NetworkPublication
 */

import {
  computePosition,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  type LogBuffers,
  producerPosition,
  RTT_MEASUREMENT_RECEIVER_ID_OFFSET,
  type RttMeasurementFlyweight,
} from '@aeron/codecs/internal';
import {
  type AtomicBuffer,
  AtomicCounter,
  type CachedClock,
  type CycleTime,
  Int64Cell,
  type Job,
  type SocketAddress,
  type WaitQueue,
} from '@aeron/core/internal';
import { SENDER_CONTROLS_FLAG, SENDER_PACES_FLAG, timestampUse } from '../channels/rtt-timestamp.ts';
import type { SenderConfig } from '../config/agent-configs.ts';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { conductorWakeStepLength, type StreamWakes } from '../shared/stream-wakes.ts';
import type { FlowControl, ReceiverReport } from '../strategies/flow-control.ts';
import { ConnectionSetup } from './connection-setup.ts';
import { DataSender } from './data-sender.ts';
import type { Destination } from './multi-destination.ts';
import type { NetworkPaths } from './network-path.ts';
import { PathMtu } from './path-mtu.ts';
import { ReceiptRequests } from './receipt-round.ts';
import { StreamReceivers } from './receiver-liveness.ts';
import { LossRepair } from './resender.ts';
import type { NakRange } from './retransmit-handler.ts';
import type { SenderCounters } from './sender-counters.ts';
import { type SenderShared, SenderStage } from './sender-shared.ts';
import { HEARTBEAT_INTERVAL_NS, HeartbeatFlags, Heartbeats, StreamFrames } from './stream-frames.ts';
import type { StreamOutput } from './stream-output.ts';

/**
 * How often an idle stream checks its receivers' timeouts, if its job is polled in every pass. A job that relies on
 * wake-ups checks them when it sends a heartbeat.
 */
export const IDLE_CHECK_INTERVAL_NS = 10_000_000;

/** A scratch cell for reading a position without allocating. Its value is valid only within one call. */
const scratchPosition = new Int64Cell();

export interface SenderPublicationOptions extends SenderShared {
  readonly spec: SenderPublicationSpec;
  readonly log: LogBuffers;
  readonly state: SharedPublicationState;
  readonly output: StreamOutput;
  readonly paths: NetworkPaths;
  readonly flowControl: FlowControl;
  readonly counterValues: AtomicBuffer;
  readonly config: SenderConfig;
  readonly dataWaitQueue: WaitQueue;
  readonly wakes: StreamWakes;
  /** Called when the first receiver connects. If it returns false, it is called again at the next status message. */
  readonly onConnected: (publication: SenderPublication) => boolean;
}

export class SenderPublication {
  readonly spec: SenderPublicationSpec;
  readonly termLength: number;
  readonly output: StreamOutput;
  /** Time of the last status message or SETUP request; -Infinity before the first one. */
  lastStatusMessageNs = Number.NEGATIVE_INFINITY;
  /** The session id and time of the last RSP_SETUP frame that was reported to the conductor. */
  responseSessionId = 0;
  responseSetupNs = Number.NEGATIVE_INFINITY;
  readonly #log: LogBuffers;
  readonly #state: SharedPublicationState;
  readonly #position: AtomicCounter;
  readonly #counters: SenderCounters;
  readonly #clock: CachedClock;
  readonly #frames: StreamFrames;
  readonly #setup: ConnectionSetup;
  /** Undefined if datagrams must not exceed the MTU. */
  readonly #path: PathMtu | undefined;
  readonly #dataSender: DataSender;
  readonly #heartbeats: Heartbeats;
  readonly #receivers: StreamReceivers;
  readonly #lossRepair: LossRepair;
  readonly #receipts: ReceiptRequests;
  readonly #job: Job;
  readonly #wakes: StreamWakes;
  readonly #followsLargestWindow: boolean;
  readonly #timerSlackNs: number;
  readonly #conductorWakeStepBytes: number;
  /** Tells the conductor that the first receiver has connected. Set to undefined once that has succeeded. */
  #onConnected: SenderPublicationOptions['onConnected'] | undefined;
  /** Until this time, `doWork` only checks for new data, unless a control frame arrives. */
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  #bytesSinceConductorWake = 0;
  /** Whether no data can be sent until a control frame arrives. If so, skip reading the log, to avoid a cache miss. */
  #isSendBlocked = false;

  constructor(options: SenderPublicationOptions) {
    const { spec, log, state, output, flowControl, counters, counterValues, config, clock, events } = options;
    this.spec = spec;
    this.termLength = log.termLength;
    this.output = output;
    this.#log = log;
    this.#state = state;
    this.#counters = counters;
    this.#clock = clock;
    this.#onConnected = options.onConnected;
    const position = new AtomicCounter(counterValues, spec.senderPositionCounterId);
    const limit = new AtomicCounter(counterValues, spec.senderLimitCounterId);
    const naksReceived = new AtomicCounter(counterValues, spec.senderNaksReceivedCounterId);
    const backPressureEvents = new AtomicCounter(counterValues, spec.senderBackPressureCounterId);
    const connectionTimeoutNs = spec.connectionTimeoutNs ?? config.publicationConnectionTimeoutNs;
    const stream = { spec, log, state, output, flowControl, position, limit, counters, connectionTimeoutNs };
    const data = { ...stream, mtuLength: spec.mtuLength, backPressureEvents };
    const frames = new StreamFrames(stream);
    const receivers = new StreamReceivers({ ...stream, clock });
    const { liveness } = receivers;
    this.#position = position;
    this.#frames = frames;
    this.#receivers = receivers;
    this.#setup = new ConnectionSetup({ ...stream, frames, receivers });
    this.#path = spec.followsPath ? new PathMtu({ spec, output, frames, liveness }) : undefined;
    this.#dataSender = new DataSender({ ...data, maxSendsPerPass: config.maxMessagesPerSend }, this.#path);
    this.#heartbeats = new Heartbeats({ ...stream, frames, schedule: options.schedule, slackNs: config.timerSlackNs });
    this.#followsLargestWindow = flowControl.name === 'max';
    this.#job = options.schedule.add(this, { stage: SenderStage.PUBLICATIONS, repeats: false });
    const { outbox, paths } = options;
    const pacing = { paths, frames, dataSender: this.#dataSender, job: this.#job };
    const setup = this.#setup;
    this.#lossRepair = new LossRepair({ ...data, ...pacing, config, events, liveness, setup, naksReceived, outbox });
    this.#receipts = new ReceiptRequests({ ...stream, liveness, heartbeats: this.#heartbeats });
    const usesWakeUps = options.schedule.watches?.isWoken === true;
    this.#timerSlackNs = config.timerSlackNs;
    this.#conductorWakeStepBytes = usesWakeUps ? conductorWakeStepLength(spec.publicationWindowLength) : 0;
    this.#job.watch(options.dataWaitQueue);
    this.#wakes = options.wakes;
    this.#wakes.set(spec.stateIndex, this.#job);
    counters.publicationCount++;
  }

  /** Sends the data and the control frames that are due. @returns the bytes of data and heartbeats sent. */
  doWork(now: CycleTime): number {
    const dataSender = this.#dataSender;
    // Return early if there is nothing to do. A polling job runs in every pass, and there may be thousands of idle
    // streams.
    if (
      this.#job.hasUnarmedQueue &&
      now.ns < this.#nextCheckNs &&
      (this.#isSendBlocked || dataSender.isWaitingForData)
    ) {
      return 0;
    }
    if (this.output.endpoint.acceptsPaths) {
      return 0; // a publication on an endpoint that accepts reply paths sends nothing, and only keeps the socket open
    }
    if (!this.output.endpoint.isOpen) {
      this.#job.poll();
      return 0;
    }
    if (this.#setup.isSetupRequested || !this.#setup.hasConnected) {
      this.#setup.poll(now);
    }
    if (now.ns >= this.#setup.nextFastSetupNs) {
      this.#setup.sendFastSetup(now);
    }
    const shortSendCount = this.#counters.shortSendCount;
    const { paced } = this.#lossRepair;
    let bytesSent = paced.send(now);
    const hasSent = bytesSent > 0;
    let mustPoll = shortSendCount !== this.#counters.shortSendCount;
    if (hasSent) {
      this.#heartbeats.onDataSent(now);
      this.#job.schedule.watches?.batching.onTransfer((paced.path?.pacer.model.minRttNs ?? 0) | 0, now);
      if (this.output.destinations?.takeAnnouncement() === true) {
        this.#frames.sendHeartbeat(HeartbeatFlags.ALIVE);
      }
      this.#bytesSinceConductorWake += bytesSent;
      if (this.#bytesSinceConductorWake >= this.#conductorWakeStepBytes) {
        this.#wakeConductor();
      }
      if (!dataSender.isDrained && this.#job.isWatching) {
        this.#job.wake();
      }
    } else {
      bytesSent = this.#onIdle(now);
    }
    if (this.#lossRepair.poll(now)) {
      mustPoll = true;
    }
    if (this.#receipts.isPending) {
      this.#receipts.poll(now);
      mustPoll = true;
    }
    this.#scheduleNextRun(now, hasSent, mustPoll);
    this.#counters.bytesSentInPass += bytesSent;
    return bytesSent;
  }

  /** Does the work of a pass in which no data was sent. @returns the bytes sent for a heartbeat, or 0. */
  #onIdle(now: CycleTime): number {
    const followsSpies = this.#setup.followsSpies(now);
    let bytesSent = 0;
    if (now.ns > this.#heartbeats.dueNs && (this.#setup.hasConnected || followsSpies)) {
      bytesSent = this.#heartbeats.send(now, this.#receivers.hasReceivers, this.#lossRepair.paced.isWaiting);
      // Wake the conductor, because the publisher's position may have advanced even though no data could be sent.
      this.#wakeConductor();
    }
    if (followsSpies) {
      this.#setup.followSpies(now);
    }
    if (followsSpies || this.#bytesSinceConductorWake > 0) {
      this.#wakeConductor();
    }
    this.#receivers.onIdle(now, followsSpies);
    return bytesSent;
  }

  #scheduleNextRun(now: CycleTime, hasSent: boolean, mustPoll: boolean): void {
    const job = this.#job;
    const isConnected = this.#setup.hasConnected;
    const heartbeatNs = this.#heartbeats.dueNs;
    if (job.hasUnarmedQueue && job.isWatching) {
      const isIdle = this.#setup.isIdle && !mustPoll;
      const checkNs = Math.min(now.ns + IDLE_CHECK_INTERVAL_NS, isConnected ? heartbeatNs : Number.POSITIVE_INFINITY);
      this.#nextCheckNs = isIdle ? checkNs : Number.NEGATIVE_INFINITY;
      this.#isSendBlocked = !isConnected || (!hasSent && this.#state.isEndOfStream);
      return;
    }
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
    if (mustPoll) {
      job.poll();
    }
    // If the heartbeat deadline is in the past, heartbeats are currently not being sent, so wait a full interval.
    let nextRunNs =
      heartbeatNs < now.ns
        ? now.ns + job.schedule.alignedIntervalNs(HEARTBEAT_INTERVAL_NS, this.#timerSlackNs)
        : heartbeatNs;
    if (this.#setup.suppressedUntilNs >= now.ns) {
      nextRunNs = Math.min(nextRunNs, this.#setup.suppressedUntilNs);
    }
    if (this.#setup.nextFastSetupNs !== Number.POSITIVE_INFINITY) {
      job.wakeAt(Math.min(nextRunNs + 1, this.#setup.nextFastSetupNs));
    } else if (nextRunNs + 1 < job.deadlineNs) {
      job.wakeAt(nextRunNs + 1, this.#timerSlackNs);
    }
  }

  /**
   * Whether the position of a status message is plausible. The position must be within half a term of the sender
   * position, or within data that is published but not sent yet. A receiver can reach such data by replaying a spy's
   * recording. See docs/internals/transport.md#loss-and-flow-control.
   */
  isPositionPlausible(report: ReceiverReport): boolean {
    this.#position.getInto(scratchPosition);
    const distance = report.position - scratchPosition.value;
    const halfTerm = this.termLength >> 1;
    if (distance > halfTerm) {
      return report.position <= producerPosition(this.#log.metadata, this.termLength, this.#log.initialTermId);
    }
    return distance >= -halfTerm;
  }

  /** Computes `report.position` from a term id and a term offset. */
  setReportPosition(report: ReceiverReport, termId: number, termOffset: number): void {
    report.position = computePosition(termId, termOffset, this.termLength, this.#log.initialTermId);
  }

  /** Called when a receiver is about to join. */
  expectReceiver(): void {
    this.#setup.expectReceiver(this.#clock.now);
  }

  onDestinationAdded(): void {
    this.#path?.onDestinationAdded();
    this.#setup.onDestinationAdded(this.#clock.now);
    this.#wake();
  }

  /** Called when a receiver requests a SETUP. This neither changes the sender limit nor connects the stream. */
  onSetupRequested(
    report: ReceiverReport,
    sourceAddress: string,
    sourcePort: number,
    destination: Destination | undefined,
  ): void {
    if (this.#state.isEndOfStream) {
      return;
    }
    this.lastStatusMessageNs = this.#clock.nanoTime();
    if (destination !== undefined) {
      this.output.destinations?.onSetupRequested(destination);
    }
    this.#path?.onReceiverJoining(destination?.address);
    this.#setup.onSetupRequested(this.#clock.now);
    this.#wake();
    this.#receivers.onSetupRequested(report);
    this.output.setRequester(sourceAddress, sourcePort);
  }

  /** Called for each status message with a plausible position. */
  onStatusMessage(
    report: ReceiverReport,
    sourceAddress: string,
    sourcePort: number,
    destination: Destination | undefined,
  ): void {
    const { now } = this.#clock;
    this.lastStatusMessageNs = now.ns;
    this.#receipts.onStatusMessage(report);
    this.#setup.onStatusMessage();
    this.#wake();
    const { liveness } = this.#receivers;
    const { receiverCount } = liveness;
    if (this.output.isResponse && liveness.contains(report.receiverIdLow, report.receiverIdHigh)) {
      this.output.setRequester(sourceAddress, sourcePort); // its machine may have a new address
    }
    this.#receivers.onStatusMessage(report, now);
    const { channel, destinations } = this.output.endpoint;
    const isGroup = channel.isMulticast || (destinations !== undefined && liveness.receiverCount > 1);
    this.#lossRepair.paced.onStatusMessage(isGroup ? undefined : sourceAddress);
    if (liveness.receiverCount > receiverCount) {
      this.#path?.onReceiverJoining(destination?.address);
    }
    if (destination !== undefined && this.output.destinations?.onStatusMessage(destination, report) === true) {
      this.#path?.onDestinationAdded();
      this.#resendFrom(report);
    }
    if (this.#receivers.hasReceivers && this.#onConnected?.(this) === true) {
      this.#onConnected = undefined;
    }
  }

  onNak(range: NakRange, sourceAddress: string): void {
    this.#receipts.round?.onNak();
    this.#wake();
    this.#path?.onLoss();
    this.#lossRepair.onNak(range, sourceAddress, this.#clock.now);
  }

  /** Replies to an RTT measurement request. */
  onRttRequest(request: RttMeasurementFlyweight, source: SocketAddress): void {
    const { liveness } = this.#receivers;
    const idOffset = request.offset + RTT_MEASUREMENT_RECEIVER_ID_OFFSET;
    liveness.onRttRequest(request.buffer.getInt32(idOffset), request.buffer.getInt32(idOffset + 4));
    // With `fc=max`, one large window would overrun a receiver whose socket holds only a fixed one.
    const mayGrow = !this.#followsLargestWindow || liveness.areAllMeasuring;
    const flags = (this.#lossRepair.paced.isControlled ? SENDER_CONTROLS_FLAG : 0) | (mayGrow ? SENDER_PACES_FLAG : 0);
    if (!this.#frames.sendRttReply(request, source, flags)) {
      this.#counters.onShortSend();
    }
  }

  onRttReply(reply: RttMeasurementFlyweight): void {
    const use = timestampUse(reply);
    if (use === 'mtu-probe') {
      this.#path?.onReply(reply, this.#clock.now);
    } else if (use === 'round-trip') {
      this.#lossRepair.paced.onReply(reply, this.#clock.now);
    } else {
      const idOffset = reply.offset + RTT_MEASUREMENT_RECEIVER_ID_OFFSET;
      this.#receipts.round?.onRttReply(reply.buffer.getInt32(idOffset), reply.buffer.getInt32(idOffset + 4));
    }
  }

  /**
   * Called when the driver closes. If the stream has ended, this notifies the receivers, so they need not wait for a
   * timeout. If the stream has not ended, nothing is sent. @cold
   */
  sendLastHeartbeats(): void {
    if (this.#receipts.isDeliveredAtClose && this.#receivers.hasReceivers && this.output.endpoint.isOpen) {
      this.#heartbeats.sendFinalHeartbeats();
    }
  }

  /** Called when a receiver has reported an error. Flow control stops waiting for that receiver. */
  onReceiverError(receiverId: bigint, groupTag: bigint | undefined): void {
    this.#wake();
    this.#receivers.onError(receiverId, groupTag);
  }

  /** Called for an error frame that rejects the SETUP. @returns whether to report the rejection to the conductor. */
  takeRejection(): boolean {
    return this.#setup.takeRejection(this.#clock.now);
  }

  get receiverCount(): number {
    return this.#receivers.liveness.receiverCount;
  }

  isReceiverLive(idLow: number, idHigh: number): boolean {
    return this.#receivers.liveness.contains(idLow, idHigh);
  }

  /** Removes the receiver without waiting for its timeout. The conductor notices after the next pass without data. */
  removeReceiver(idLow: number, idHigh: number): void {
    this.#wake();
    this.#receivers.liveness.remove(idLow, idHigh);
  }

  /** Releases the log. @cold */
  release(): void {
    this.#receipts.close();
    this.#lossRepair.paced.close();
    this.#counters.publicationCount--;
    this.#job.close();
    this.#wakes.set(this.spec.stateIndex, undefined);
    this.#log.close();
  }

  /**
   * Sends what a new destination has missed between the SETUP and its first status message. A receiver with
   * `reliable=false` would never request it. @cold
   */
  #resendFrom({ position }: ReceiverReport): void {
    const length = this.#position.getPlain() - position;
    if (length > 0) {
      const termId = computeTermIdFromPosition(position, this.termLength, this.#log.initialTermId);
      const termOffset = computeTermOffsetFromPosition(position, this.termLength);
      this.#lossRepair.resend({ termId, termOffset, length }, this.#clock.now);
    }
  }

  #wake(): void {
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
    this.#job.wake();
  }

  #wakeConductor(): void {
    this.#bytesSinceConductorWake = 0;
    this.#state.wakeConductor();
  }
}
