// SPDX-License-Identifier: Apache-2.0
/**
 * The sender's half of a network publication. It shares the log, counters and one slot of state with the conductor's half,
 * conductor/network/network-publication.ts. Runs in the sender; a duty cycle allocates nothing.
 *
 *     each visit   SETUP frame, until a receiver has reported or when one asks for it
 *                  data, up to the sender limit
 *                  without data: heartbeat, flow control of idle streams, timeouts of receivers
 *                  delayed retransmissions
 *                  probes, while a publisher waits for receipts
 *
 * @hot
 * @source aeron-driver/NetworkPublication
 */

import {
  computePosition,
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  DATA_HEADER_BLOCK_LENGTH,
  endOfStreamPosition,
  isPublicationRevoked,
  isTrusted,
  type LogBuffers,
  producerPosition,
  Receipts,
  RTT_MEASUREMENT_RECEIVER_ID_OFFSET,
  type RttMeasurementFlyweight,
} from '@aeron/codecs/internal';
import {
  type AtomicBuffer,
  AtomicCounter,
  type CachedClock,
  type CycleTime,
  type Duty,
  Int64Cell,
  type Topic,
} from '@aeron/core/internal';
import type { SenderPublicationSpec } from '../agents/agent-commands.ts';
import type { SenderConfig } from '../config/agent-configs.ts';
import type { DriverEvents } from '../events/driver-events.ts';
import type { FlowControl, ReceiverReport } from '../flow-control/flow-control.ts';
import type { SharedPublicationState } from '../shared-state/shared-publication-state.ts';
import { reportStepLength, type StreamWakes } from '../shared-state/stream-wakes.ts';
import { DataSender } from './data-sender.ts';
import { ReceiptRound } from './receipt-round.ts';
import { ReceiverLiveness } from './receiver-liveness.ts';
import { Resender } from './resender.ts';
import { type NakRange, type Resend, RetransmitHandler } from './retransmit-handler.ts';
import type { SenderCounters } from './sender-counters.ts';
import { type SenderShared, SenderStage } from './sender-shared.ts';
import { HeartbeatFlags, StreamFrames } from './stream-frames.ts';
import type { StreamOutput } from './stream-output.ts';

/** Minimum interval between two SETUP frames. */
const SETUP_INTERVAL_NS = 100_000_000;
/** While an address that a peer has named does not answer, the interval doubles up to this time. */
const MAX_INVITATION_INTERVAL_NS = 1_600_000_000;
/** Idle time after which a heartbeat is sent. */
const HEARTBEAT_INTERVAL_NS = 100_000_000;
/** While a stream stays idle, that time doubles up to this one for each publication of the driver. See ADR 206. */
const HEARTBEAT_INTERVAL_PER_STREAM_NS = 1_000_000;
const MAX_HEARTBEAT_INTERVAL_NS = 1_000_000_000;
const HEARTBEATS_PER_CONNECTION_TIMEOUT = 5;
/** How long the sender stops following the spies for a receiver that is about to join. */
const JOIN_TIMEOUT_NS = 3 * SETUP_INTERVAL_NS;

/** Interval at which the conductor is told what no receiver needs any more. */
const RESEND_START_INTERVAL_NS = 50_000_000;
/** A group keeps this much for receivers that it does not know yet, such as one that merges a replay with the live stream. */
const GROUP_RESEND_LENGTH = 256 * 1024;

/** A closing driver can't repeat the end of a stream later, so it sends several copies. */
const LAST_HEARTBEAT_COUNT = 5;

/** Interval at which an idle stream checks the timeouts of its receivers, if it is visited. Else it does so with its heartbeats. */
export const REST_CHECK_INTERVAL_NS = 10_000_000;

/** Parameters of a publication. */
export interface SenderPublicationOptions extends SenderShared {
  readonly spec: SenderPublicationSpec;
  readonly log: LogBuffers;
  readonly state: SharedPublicationState;
  readonly output: StreamOutput;
  readonly flowControl: FlowControl;
  readonly counterValues: AtomicBuffer;
  readonly config: SenderConfig;
  readonly dataTopic: Topic;
  readonly wakes: StreamWakes;
  /** Called for the first receiver. @returns false to be called again in the next pass. */
  readonly onConnected: (publication: SenderPublication) => boolean;
}

export class SenderPublication {
  readonly spec: SenderPublicationSpec;
  readonly termLength: number;
  readonly output: StreamOutput;
  /** Time of the last status message or SETUP request; -Infinity before the first one. */
  lastStatusMessageNs = Number.NEGATIVE_INFINITY;
  /** Session id and time of the last reported RSP_SETUP. */
  responseSessionId = 0;
  responseSetupNs = Number.NEGATIVE_INFINITY;
  readonly #log: LogBuffers;
  readonly #initialTermId: number;
  readonly #state: SharedPublicationState;
  readonly #flowControl: FlowControl;
  readonly #position: AtomicCounter;
  readonly #limit: AtomicCounter;
  readonly #naksReceived: AtomicCounter;
  readonly #counters: SenderCounters;
  readonly #clock: CachedClock;
  readonly #connectionTimeoutNs: number;
  readonly #onConnected: (publication: SenderPublication) => boolean;
  readonly #cell = new Int64Cell();
  readonly #liveness = new ReceiverLiveness();
  readonly #frames: StreamFrames;
  readonly #dataSender: DataSender;
  readonly #retransmits: RetransmitHandler;
  readonly #resender: Resender;
  readonly #resend: Resend;
  readonly #duty: Duty;
  readonly #wakes: StreamWakes;
  readonly #slackNs: number;
  readonly #reportStepLength: number;
  readonly #receipts: Receipts;
  readonly #isForPeer: boolean;
  #round: ReceiptRound | undefined;
  /** The requests for receipts that a round has served, or is serving. */
  #servedRequestCount = 0;
  #lastDataNs = 0;
  #heartbeatIntervalNs = HEARTBEAT_INTERVAL_NS;
  #lastSetupNs: number;
  /** Time until the next SETUP that nobody has asked for. */
  #invitationIntervalNs = 0;
  #nextRefusalNs = Number.NEGATIVE_INFINITY;
  /** Until this time a visit looks only for new data, unless a control frame arrives. */
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  /**
   * Until this time the sender does not follow the spies. A receiver joins at the position of the SETUP. If the spies took the sender
   * more than half a term beyond it, its status messages would be rejected, and it would get nothing.
   */
  #joinDeadlineNs = Number.NEGATIVE_INFINITY;
  /** Time and position of the last SETUP that no receiver was known to wait for. */
  #invitationNs = Number.NEGATIVE_INFINITY;
  #invitationPosition = 0;
  /** A receiver that has got a SETUP needs the stream from there, before its first status message arrives. */
  #setupPosition = 0;
  #setupDeadlineNs = Number.NEGATIVE_INFINITY;
  #resendStartDeadlineNs = Number.NEGATIVE_INFINITY;
  /** Bytes sent since the conductor was last woken. */
  #unreportedLength = 0;
  /** Whether no data can be sent before a control frame arrives. Then a pass saves the look into the log, which misses the caches. */
  #isMute = false;
  #hasInitialConnection = false;
  #isSetupElicited = false;
  #isConnectionTold = false;
  #hasReceivers = false;
  #hasRequiredReceivers = false;

  constructor(options: SenderPublicationOptions) {
    const { spec, log, output, counters, counterValues, config, clock, events } = options;
    this.spec = spec;
    this.#isForPeer = spec.owner !== undefined && !isTrusted(spec.owner);
    this.termLength = log.termLength;
    this.output = output;
    this.#log = log;
    this.#initialTermId = log.initialTermId;
    this.#state = options.state;
    this.#flowControl = options.flowControl;
    this.#position = new AtomicCounter(counterValues, spec.senderPositionCounterId);
    this.#limit = new AtomicCounter(counterValues, spec.senderLimitCounterId);
    this.#naksReceived = new AtomicCounter(counterValues, spec.senderNaksReceivedCounterId);
    this.#counters = counters;
    this.#clock = clock;
    this.#connectionTimeoutNs = config.publicationConnectionTimeoutNs;
    this.#onConnected = options.onConnected;
    this.#frames = new StreamFrames(spec, output, output.endpoint.multicastTtl);
    const dataOptions = {
      log,
      mtuLength: spec.mtuLength,
      output,
      position: this.#position,
      limit: this.#limit,
      counters,
      backPressureEvents: new AtomicCounter(counterValues, spec.senderBackPressureCounterId),
    };
    const resender = new Resender(dataOptions);
    this.#resender = resender;
    this.#dataSender = new DataSender({ ...dataOptions, maxSendsPerPass: config.maxMessagesPerSend });
    this.#resend = (termId, termOffset, length) => {
      if (events.isOn.RESEND) {
        this.#logResend(events, termId, termOffset, length);
      }
      resender.resend(termId, termOffset, length);
    };
    this.#retransmits = new RetransmitHandler({
      delayNs: config.retransmitUnicastDelayNs,
      lingerNs: config.retransmitUnicastLingerNs,
      maxResend: spec.maxResend,
      hasGroupSemantics: spec.isMulticastSemantics,
      onOverflow: () => counters.onRetransmitOverflow(),
    });
    const nowNs = clock.nanoTime();
    this.#lastDataNs = nowNs - HEARTBEAT_INTERVAL_NS - 1;
    this.#lastSetupNs = nowNs - SETUP_INTERVAL_NS - 1;
    this.#showRequiredReceivers();
    this.#receipts = new Receipts(log.metadata);
    this.#receipts.open(this.#position.get());
    const isWoken = options.schedule.watches?.isWoken === true;
    this.#slackNs = config.timerSlackNs;
    this.#reportStepLength = isWoken ? reportStepLength(spec.publicationWindowLength) : 0;
    this.#duty = options.schedule.add(this, { stage: SenderStage.PUBLICATIONS, repeats: false });
    this.#duty.watch(options.dataTopic);
    this.#wakes = options.wakes;
    this.#wakes.set(spec.stateIndex, this.#duty);
    counters.publicationCount++;
  }

  /** @returns bytes of data and heartbeats sent. */
  doWork(now: CycleTime): number {
    const dataSender = this.#dataSender;
    // A duty that polls comes here in each pass, and there may be thousands of idle streams.
    if (this.#duty.hasUnarmed && now.ns < this.#nextCheckNs && (this.#isMute || dataSender.isWaiting)) {
      return 0;
    }
    if (!this.output.endpoint.isOpen) {
      this.#duty.poll();
      return 0;
    }
    if (this.#isSetupElicited || (!this.#hasInitialConnection && this.#mayInvite(now))) {
      this.#checkSetup(now);
    }
    const shortSendCount = this.#counters.shortSendCount;
    let bytesSent = dataSender.send();
    const hasSent = bytesSent > 0;
    let mustPoll = shortSendCount !== this.#counters.shortSendCount;
    if (hasSent) {
      this.#lastDataNs = now.ns;
      this.#heartbeatIntervalNs = HEARTBEAT_INTERVAL_NS;
      this.#unreportedLength += bytesSent;
      if (this.#unreportedLength >= this.#reportStepLength) {
        this.#wakeConductor();
      }
      if (!dataSender.isDrained) {
        this.#duty.wake();
      }
    } else {
      bytesSent = this.#checkHeartbeat(now);
      this.#onIdle(now);
    }
    if (this.#retransmits.isActive) {
      this.#retransmits.processTimeouts(this.#resend, now);
      mustPoll = true;
    }
    if (now.ns > this.#resendStartDeadlineNs) {
      this.#showResendStart(now);
    }
    if (this.#round !== undefined || this.#receipts.requestCount !== this.#servedRequestCount) {
      this.#collectReceipts(now);
      mustPoll = true;
    }
    this.#planVisit(now, hasSent, mustPoll);
    this.#counters.passLength += bytesSent;
    return bytesSent;
  }

  #planVisit(now: CycleTime, hasSent: boolean, mustPoll: boolean): void {
    const duty = this.#duty;
    const isConnected = this.#hasInitialConnection;
    const heartbeatNs = this.#lastDataNs + this.#heartbeatIntervalNs;
    if (duty.hasUnarmed) {
      const isResting =
        (isConnected || this.#isForPeer) && !this.#isSetupElicited && !mustPoll && !this.spec.spiesSimulateConnection;
      const checkNs = Math.min(now.ns + REST_CHECK_INTERVAL_NS, isConnected ? heartbeatNs : Number.POSITIVE_INFINITY);
      this.#nextCheckNs = isResting ? checkNs : Number.NEGATIVE_INFINITY;
      this.#isMute = !isConnected || (!hasSent && this.#state.isEndOfStream);
      return;
    }
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
    if (mustPoll) {
      duty.poll();
    }
    // A time in the past belongs to a frame that is not sent at present.
    let dueNs = heartbeatNs < now.ns ? now.ns + HEARTBEAT_INTERVAL_NS : heartbeatNs;
    if (this.#lastSetupNs + SETUP_INTERVAL_NS >= now.ns) {
      dueNs = Math.min(dueNs, this.#lastSetupNs + SETUP_INTERVAL_NS);
    }
    if (dueNs + 1 < duty.deadlineNs) {
      duty.wakeAt(dueNs + 1, this.#slackNs);
    }
  }

  /**
   * Whether the position of a status message is plausible: within half a term of the sender position, or in data that waits to be sent.
   * A receiver gets there by the replay of a spy's recording. See ADR 130.
   */
  isPositionPlausible(report: ReceiverReport): boolean {
    this.#position.getInto(this.#cell);
    const distance = report.position - this.#cell.value;
    const halfTerm = this.termLength >> 1;
    if (distance > halfTerm) {
      return report.position <= producerPosition(this.#log.metadata, this.termLength, this.#initialTermId);
    }
    return distance >= -halfTerm;
  }

  /** Sets the position of a report. */
  locate(report: ReceiverReport, termId: number, termOffset: number): void {
    report.position = computePosition(termId, termOffset, this.termLength, this.#initialTermId);
  }

  /** Called when a receiver is about to join. One that keeps asking and never joins must not stop the spies for good. */
  expectReceiver(): void {
    const nowNs = this.#clock.nanoTime();
    if (!this.#hasReceivers && nowNs > this.#joinDeadlineNs + this.#connectionTimeoutNs) {
      this.#joinDeadlineNs = nowNs + JOIN_TIMEOUT_NS;
    }
  }

  /** Called when a receiver requests a SETUP. This neither changes the limit nor connects the stream. */
  onSetupRequested(report: ReceiverReport, sourceAddress: string, sourcePort: number): void {
    if (this.#state.isEndOfStream) {
      return;
    }
    this.lastStatusMessageNs = this.#clock.nanoTime();
    this.expectReceiver();
    this.#isSetupElicited = true;
    this.#wake();
    this.#flowControl.onSetupTriggered(report);
    this.output.onSetupRequested(sourceAddress, sourcePort);
  }

  /** Called for each status message with a plausible position. */
  onStatusMessage(report: ReceiverReport): void {
    const { now } = this.#clock;
    const { receiverIdLow: idLow, receiverIdHigh: idHigh } = report;
    this.#round?.onStatusMessage(report);
    if (report.isEndOfStream) {
      this.#liveness.remove(idLow, idHigh);
    } else {
      this.#liveness.onStatusMessage(idLow, idHigh, now, report);
    }
    if (!this.spec.isMulticastSemantics) {
      this.#liveness.forgetSilent();
      if (this.#state.hasUnicastEos !== report.isEndOfStream) {
        this.#state.hasUnicastEos = report.isEndOfStream; // a later receiver needs the linger time again
      }
      this.#setupDeadlineNs = Number.NEGATIVE_INFINITY;
    }
    this.#hasInitialConnection = true;
    this.#joinDeadlineNs = Number.NEGATIVE_INFINITY;
    this.#wake();
    this.lastStatusMessageNs = now.ns;
    this.#limit.getInto(this.#cell);
    this.#cell.value = this.#flowControl.onStatusMessage(report, this.#cell.value, this.#clock.coarseNanoTime());
    this.#limit.updateFrom(this.#cell);
    this.#showRequiredReceivers();
    this.#showReceivers();
    if (this.#hasReceivers && !this.#isConnectionTold) {
      this.#isConnectionTold = this.#onConnected(this);
    }
  }

  onNak(range: NakRange): void {
    this.#naksReceived.incrementRelease();
    this.#round?.onNak();
    this.#wake();
    this.#retransmits.onNak(range, this.termLength, this.#flowControl, this.#resend, this.#clock.now);
  }

  /** Answers a request to measure the round trip. */
  onRttRequest(request: RttMeasurementFlyweight): void {
    if (!this.#frames.sendRttReply(request)) {
      this.#counters.onShortSend();
    }
  }

  onRttReply({ buffer, offset }: RttMeasurementFlyweight): void {
    const at = offset + RTT_MEASUREMENT_RECEIVER_ID_OFFSET;
    this.#round?.onRttReply(buffer.getInt32(at), buffer.getInt32(at + 4));
  }

  /** Called when the driver closes. Receivers of a stream that has ended need not wait for a timeout. @cold */
  sendLastHeartbeats(): void {
    const position = this.#position.getPlain();
    const hasEnded = this.#receipts.isDeliveredAtClose && position >= endOfStreamPosition(this.#log.metadata);
    if (hasEnded && this.#hasReceivers && this.spec.signalEos && this.output.endpoint.isOpen) {
      const flags = isPublicationRevoked(this.#log.metadata) ? HeartbeatFlags.REVOKED : HeartbeatFlags.END_OF_STREAM;
      for (let i = 0; i < LAST_HEARTBEAT_COUNT; i++) {
        this.#frames.sendHeartbeat(this.#termIdAt(position), this.#termOffsetAt(position), flags);
      }
    }
  }

  /** Called when a receiver has reported an error. Flow control stops waiting for it. */
  onReceiverError(receiverId: bigint, groupTag: bigint | undefined): void {
    this.#wake();
    this.#flowControl.onError(receiverId, groupTag);
  }

  /** Whether to report an error frame of a receiver that has refused the SETUP. It repeats that for each SETUP. */
  takeRefusal(): boolean {
    const nowNs = this.#clock.nanoTime();
    const isDue = !this.#hasInitialConnection && nowNs >= this.#nextRefusalNs;
    if (isDue) {
      this.#nextRefusalNs = nowNs + this.#connectionTimeoutNs;
    }
    return isDue;
  }

  isReceiverLive(idLow: number, idHigh: number): boolean {
    return this.#liveness.contains(idLow, idHigh);
  }

  /** Removes the receiver without waiting for its timeout. The conductor sees this after the next idle pass. */
  removeReceiver(idLow: number, idHigh: number): void {
    this.#wake();
    this.#liveness.remove(idLow, idHigh);
  }

  /** Releases the log. @cold */
  release(): void {
    this.#receipts.isDeliveredAtClose = false; // nobody would answer
    this.#counters.publicationCount--;
    this.#duty.close();
    this.#wakes.set(this.spec.stateIndex, undefined);
    this.#log.close();
  }

  #wake(): void {
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
    this.#duty.wake();
  }

  /** @cold */
  #collectReceipts(now: CycleTime): void {
    if (this.#round === undefined) {
      this.#servedRequestCount = this.#receipts.requestCount;
      const published = producerPosition(this.#log.metadata, this.termLength, this.#initialTermId);
      this.#round = new ReceiptRound(published, this.#liveness, this.output.endpoint.destinations);
    }
    const round = this.#round;
    const position = this.#position.getPlain();
    if (round.poll(now.ns, position)) {
      this.#frames.sendHeartbeat(this.#termIdAt(position), this.#termOffsetAt(position), this.#heartbeatFlags());
      this.#counters.heartbeatsSent.incrementRelease();
      this.#frames.sendRttRequest();
    }
    if (round.isOver) {
      this.#receipts.answer(round.position, !round.isAbandoned);
      this.#state.answeredRequestCount = this.#servedRequestCount;
      this.#round = undefined;
    }
  }

  #wakeConductor(): void {
    this.#unreportedLength = 0;
    this.#state.wakeConductor();
  }

  #checkSetup(now: CycleTime): void {
    if (now.ns - this.#lastSetupNs <= SETUP_INTERVAL_NS) {
      return;
    }
    if (!this.#isSetupElicited && !this.#takeInvitation(now)) {
      return;
    }
    this.#lastSetupNs = now.ns;
    if (this.#isSetupElicited) {
      this.#limit.getInto(this.#cell);
      this.#cell.value = this.#flowControl.onSetupSent(this.#cell.value, this.#clock.coarseNanoTime());
      this.#limit.updateFrom(this.#cell);
    }
    const position = this.#position.getPlain();
    if (!this.#isSetupElicited && now.ns > this.#joinDeadlineNs) {
      this.#invitationNs = now.ns;
      this.#invitationPosition = position;
    }
    if (now.ns > this.#setupDeadlineNs) {
      this.#setupPosition = position;
    }
    this.#setupDeadlineNs = now.ns + this.#connectionTimeoutNs;
    if (!this.#frames.sendSetup(this.#termIdAt(position), this.#termOffsetAt(position))) {
      this.#counters.onShortSend();
    }
    // Keep sending SETUP frames until a receiver is connected.
    if (this.#hasReceivers) {
      this.#isSetupElicited = false;
    }
  }

  /** A peer can name the address of somebody else, who must not get much more than the peer has sent. */
  #takeInvitation(now: CycleTime): boolean {
    if (!this.#isForPeer) {
      return true;
    }
    if (this.#state.isEndOfStream || now.ns - this.#lastSetupNs <= this.#invitationIntervalNs) {
      return false;
    }
    const intervalNs = Math.max(2 * this.#invitationIntervalNs, SETUP_INTERVAL_NS);
    if (intervalNs === MAX_INVITATION_INTERVAL_NS) {
      this.#counters.silentAddresses.increment();
    }
    this.#invitationIntervalNs = Math.min(intervalNs, MAX_INVITATION_INTERVAL_NS);
    return true;
  }

  #checkHeartbeat(now: CycleTime): number {
    if (
      now.ns - this.#lastDataNs <= this.#heartbeatIntervalNs ||
      !(this.#hasInitialConnection || this.#followsSpies(now))
    ) {
      return 0;
    }
    const flags = this.#heartbeatFlags();
    const position = this.#position.getPlain();
    const bytesSent = this.#frames.sendHeartbeat(this.#termIdAt(position), this.#termOffsetAt(position), flags);
    if (bytesSent !== DATA_HEADER_BLOCK_LENGTH) {
      this.#counters.onShortSend();
    }
    this.#lastDataNs = now.ns;
    this.#stretchHeartbeatInterval(flags);
    this.#wakeConductor(); // the publisher may have moved, although nothing could be sent
    this.#counters.heartbeatsSent.incrementRelease();
    return bytesSent;
  }

  /** A receiver that is yet to join, or to learn of the end, needs the heartbeats at their full rate. */
  #stretchHeartbeatInterval(flags: number): void {
    const mayStretch = this.#hasReceivers && flags === HeartbeatFlags.ALIVE && !this.spec.isMulticastSemantics;
    const stretchedNs = Math.min(
      2 * this.#heartbeatIntervalNs,
      this.#counters.publicationCount * HEARTBEAT_INTERVAL_PER_STREAM_NS,
      this.#connectionTimeoutNs / HEARTBEATS_PER_CONNECTION_TIMEOUT,
      MAX_HEARTBEAT_INTERVAL_NS,
    );
    this.#heartbeatIntervalNs = Math.max(mayStretch ? stretchedNs : 0, HEARTBEAT_INTERVAL_NS) | 0;
  }

  #heartbeatFlags(): number {
    if (this.#state.isRevoked || isPublicationRevoked(this.#log.metadata)) {
      return HeartbeatFlags.REVOKED;
    }
    return this.spec.signalEos && this.#state.isEndOfStream ? HeartbeatFlags.END_OF_STREAM : HeartbeatFlags.ALIVE;
  }

  /**
   * Whether the fastest spy determines the sender position. A SETUP would then be out of date before its receiver has answered. So the
   * sender sends heartbeats instead: they make a receiver ask for a SETUP, and the sender waits for it.
   */
  #followsSpies(now: CycleTime): boolean {
    return (
      this.spec.spiesSimulateConnection && !this.#hasReceivers && this.#state.hasSpies && now.ns > this.#joinDeadlineNs
    );
  }

  /** The first SETUP is always sent, so that a receiver that is there already gets the stream from its start. */
  #mayInvite(now: CycleTime): boolean {
    return this.#invitationNs === Number.NEGATIVE_INFINITY || !this.#followsSpies(now);
  }

  #followSpies(now: CycleTime): void {
    const spyPosition = this.#state.maxSpyPosition;
    // A receiver may still answer the last SETUP.
    const isTooFar =
      now.ns < this.#invitationNs + JOIN_TIMEOUT_NS && spyPosition > this.#invitationPosition + (this.termLength >> 2);
    if (!isTooFar) {
      this.#position.proposeMaxRelease(spyPosition);
    }
    this.#wakeConductor();
  }

  #onIdle(now: CycleTime): void {
    if (this.#followsSpies(now)) {
      this.#followSpies(now);
      this.#position.getInto(this.#cell);
    } else {
      if (this.#unreportedLength > 0) {
        this.#wakeConductor();
      }
      this.#limit.getInto(this.#cell);
    }
    this.#cell.value = this.#flowControl.onIdle(this.#cell.value, this.#clock.coarseNanoTime());
    this.#limit.updateFrom(this.#cell);
    this.#showRequiredReceivers();
    this.#liveness.onIdle(now, this.#connectionTimeoutNs);
    this.#showReceivers();
  }

  #showResendStart(now: CycleTime): void {
    const { start } = this.#resender;
    const needed = this.#cell;
    this.#resendStartDeadlineNs = now.ns + RESEND_START_INTERVAL_NS;
    this.#position.getInto(needed);
    this.#resender.followSender(needed);
    needed.value -= this.spec.isMulticastSemantics ? GROUP_RESEND_LENGTH : 0;
    this.#liveness.lowerToSlowest(needed, start);
    if (now.ns <= this.#setupDeadlineNs) {
      needed.value = Math.min(needed.value, this.#setupPosition);
    }
    start.value = Math.max(start.value, needed.value);
    this.#state.putResendStart(start);
  }

  #showReceivers(): void {
    const { hasReceivers } = this.#liveness;
    if (hasReceivers !== this.#hasReceivers) {
      this.#hasReceivers = hasReceivers;
      this.#state.hasReceivers = hasReceivers;
    }
  }

  #showRequiredReceivers(): void {
    const { hasRequiredReceivers } = this.#flowControl;
    if (hasRequiredReceivers !== this.#hasRequiredReceivers) {
      this.#hasRequiredReceivers = hasRequiredReceivers;
      this.#state.hasRequiredReceivers = hasRequiredReceivers;
    }
  }

  /** @cold */
  #logResend(events: DriverEvents, termId: number, termOffset: number, resendLength: number): void {
    const { sessionId, streamId } = this.spec;
    const channel = this.output.endpoint.channel.uri;
    events.log('RESEND', { sessionId, streamId, termId, termOffset, resendLength, channel });
  }

  #termIdAt(position: number): number {
    return computeTermIdFromPosition(position, this.termLength, this.#initialTermId);
  }

  #termOffsetAt(position: number): number {
    return computeTermOffsetFromPosition(position, this.termLength);
  }
}
