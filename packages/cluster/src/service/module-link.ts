// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a service's messages to its member's consensus module. On back pressure, messages are queued in order, and the
 * service handles no further entry until they are sent. So a service makes the same requests on all members, whatever
 * their speed.
 *
 * @source aeron-cluster/ConsensusModuleProxy
 */
import { errorString, isRetryable, type Publication } from '@aeron/client';
import {
  ScheduleTimerAtFlyweight,
  ScheduleTimerFlyweight,
  ServiceAckFlyweight,
  type ServiceCostsFields,
  ServiceCostsFlyweight,
  ServiceDigestFlyweight,
  ServicePositionFlyweight,
} from '@aeron/codecs/internal-cluster';
import type { SbeFlyweight } from '@aeron/codecs/sbe';
import { AeronError, AtomicBuffer, Queue, withFields } from '@aeron/core/internal';
import { ResponseHold } from '../divergence/response-hold.ts';
import type { ServiceDigest } from '../divergence/service-digest.ts';
import { cloneMessage } from '../protocol/clone-message.ts';
import { newSessionHeader, offerWithHeader, SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { Claims } from './claims.ts';
import { TimerBatch } from './timer-batch.ts';

/** The buffer length that is enough for any request. The largest request is a cost report for 256 sessions. */
const MAX_REQUEST_LENGTH = 8192;
const TIMER_EVENTS_PER_REPORT = 64;

interface FixedMessage<Fields> extends SbeFlyweight {
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number): this;
  set(fields: Fields): this;
}

export class ModuleLink {
  /** The buffer for `claim` calls. It is shared by all messages of the service, including those to clients. */
  readonly claims = new Claims();
  readonly hold = new ResponseHold();
  readonly timerBatch = new TimerBatch();
  /** Whether the module understands messages that Java Aeron lacks. See docs/internals/consensus.md#time-and-timers. */
  hasExtendedProtocol = false;
  /** A longer message could never be appended to the log, and would block every leader. */
  maxLogMessageLength = Number.POSITIVE_INFINITY;
  readonly #serviceId: number;
  readonly #publication: Publication;
  readonly #header = newSessionHeader();
  readonly #buffer = AtomicBuffer.allocate(MAX_REQUEST_LENGTH);
  readonly #costs = new ServiceCostsFlyweight();
  readonly #offerQueue = new Queue<() => number>();
  #nextAckId = 0;
  #timerEventCount = 0;

  constructor(publication: Publication, serviceId: number) {
    this.#publication = publication;
    this.#serviceId = serviceId;
    this.#header.clusterSessionId = serviceId;
  }

  /** Whether no message is queued. */
  get isFlushed(): boolean {
    return this.#offerQueue.length === 0;
  }

  /** The maximum message length for `offer`. */
  get maxMessageLength(): number {
    return Math.min(this.#publication.maxMessageLength, this.maxLogMessageLength) - SESSION_HEADER_LENGTH;
  }

  /** Sends a service message for the log. The consensus module adds the leadership term id and the timestamp. */
  offer(bytes: Uint8Array, offset: number, length: number): void {
    const { maxMessageLength } = this;
    if (length > maxMessageLength) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`message is too large: length=${length} maxMessageLength=${maxMessageLength}`,
      );
    }
    if (
      !(this.isFlushed && this.#isAccepted(offerWithHeader(this.#header, this.#publication, bytes, offset, length)))
    ) {
      const copy = cloneMessage(bytes, offset, length);
      this.#offerQueue.push(() => offerWithHeader(this.#header, this.#publication, copy));
    }
  }

  /** Sends a request of at most `MAX_REQUEST_LENGTH` bytes. */
  post<Fields>(message: FixedMessage<Fields>, fields: Fields): void {
    const { encodedLength } = message.wrapAndApplyHeader(this.#buffer, 0).set(fields);
    if (this.isFlushed && this.#isAccepted(this.#publication.offer(this.#buffer, 0, encodedLength))) {
      return;
    }
    const copy = this.#buffer.bytes.slice(0, encodedLength);
    this.#offerQueue.push(() => this.#publication.offer(copy));
  }

  /** Acknowledges a log position. `relevantId` is a snapshot's recording id, the client id at startup, or else -1. */
  acknowledge(logPosition: number, timestamp: number, relevantId = -1): void {
    const fields = { logPosition, timestamp, ackId: this.#nextAckId++, relevantId, serviceId: this.#serviceId };
    this.post(new ServiceAckFlyweight(), fields);
  }

  postPosition(logPosition: number): void {
    this.post(new ServicePositionFlyweight(), { logPosition, serviceId: this.#serviceId });
  }

  postCosts(costs: ServiceCostsFields): void {
    this.post(this.#costs, costs);
  }

  scheduleTimer(correlationId: number | bigint, deadline: number | bigint, logPosition: number): void {
    this.timerBatch.onChange(correlationId, deadline, logPosition);
    if (this.hasExtendedProtocol) {
      this.post(new ScheduleTimerAtFlyweight(), { correlationId, deadline, logPosition });
    } else {
      this.post(new ScheduleTimerFlyweight(), { correlationId, deadline });
    }
  }

  /** Reports the service's position every 64 timer events, so that the module can forget the earlier events. */
  onTimerEvent(logPosition: number): void {
    if (this.hasExtendedProtocol && ++this.#timerEventCount % TIMER_EVENTS_PER_REPORT === 0) {
      this.postPosition(logPosition);
    }
  }

  /** Sends hashes to the module, for comparison with the other members. */
  postDigest(digest: ServiceDigest): void {
    this.post(new ServiceDigestFlyweight(), { ...digest, memberId: -1, isRebuilding: false, isResponse: false });
  }

  onReleaseResponses(serviceId: number, logPosition: number): void {
    if (serviceId === this.#serviceId) {
      this.hold.release(logPosition);
    }
  }

  /** Sends queued messages until the module applies back pressure. @returns the number of messages sent. */
  flush(): number {
    let sent = 0;
    for (
      let offer = this.#offerQueue.at(0);
      offer !== undefined && this.#isAccepted(offer());
      offer = this.#offerQueue.at(0)
    ) {
      this.#offerQueue.shift();
      sent++;
    }
    return sent;
  }

  close(): void {
    this.#publication.close();
  }

  #isAccepted(result: number): boolean {
    if (result < 0 && !isRetryable(result)) {
      throw new AeronError('CLUSTER', withFields`cannot send to the consensus module: result=${errorString(result)}`);
    }
    return result > 0;
  }
}
