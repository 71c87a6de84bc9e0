// SPDX-License-Identifier: Apache-2.0
/**
 * The publisher's side of flow control, for IPC and network publications: reads the publisher's position from the log, sets its limit, and
 * zeroes consumed parts of the log before they are written again. Runs in every duty cycle of the conductor.
 *
 * @hot
 */

import { cleanPublication, indexByPosition, ProducerPosition, scanTermBlock } from '@aeron/codecs/internal';
import { type AtomicBuffer, type AtomicCounter, Int64Cell } from '@aeron/core/internal';
import type { MappedLog } from '../../resources/mapped-log.ts';
import { SubscribedFlow } from './subscribed-flow.ts';

export interface PublisherFlowFields {
  readonly log: Pick<MappedLog, 'terms' | 'metadata' | 'termLength'>;
  readonly initialTermId: number;
  /** How far the publisher may be ahead of the slowest consumer. */
  readonly windowLength: number;
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
}

/** @source aeron-driver/NetworkPublication, aeron-driver/IpcPublication (updatePublisherPositionAndLimit) */
export abstract class PublisherFlow extends SubscribedFlow {
  override readonly windowLength: number;
  protected readonly termLength: number;
  protected readonly producers: ProducerPosition;
  protected limitPosition = 0;
  /** The log is zeroed up to here. */
  protected cleanPosition = 0;
  private readonly cell = new Int64Cell();
  private readonly terms: readonly AtomicBuffer[];
  private readonly publisherPosition: AtomicCounter;
  private readonly publisherLimit: AtomicCounter;

  constructor({ log, initialTermId, windowLength, publisherPosition, publisherLimit }: PublisherFlowFields) {
    super();
    this.windowLength = windowLength;
    this.termLength = log.termLength;
    this.terms = log.terms;
    this.producers = new ProducerPosition(log.metadata, log.termLength, initialTermId);
    this.publisherPosition = publisherPosition;
    this.publisherLimit = publisherLimit;
    const start = this.producers.value;
    this.limitPosition = start;
    this.cleanPosition = start;
    publisherPosition.set(start);
    publisherLimit.set(start);
  }

  /**
   * @param hasConsumers without consumers the publisher gets no window.
   * @returns 1 if the limit has moved, else 0.
   */
  abstract update(hasConsumers: boolean): number;

  /** Returns the position of the publisher and updates its counter. */
  samplePublisherPosition(): number {
    this.samplePublisher();
    return this.producers.value;
  }

  /** As `samplePublisherPosition`, which leaves the position in `producers`. @returns whether it has moved. */
  protected samplePublisher(): boolean {
    const hasMoved = this.producers.sample();
    if (hasMoved) {
      this.cell.value = this.producers.value;
      this.publisherPosition.setFrom(this.cell);
    }
    return hasMoved;
  }

  /**
   * Finds the end of the complete messages behind `position`, at most up to the end of the term. In place of subscribers that have all been
   * left behind.
   */
  protected skipMessages(position: number): number {
    const offset = position % this.termLength;
    const term = this.terms[indexByPosition(position, this.termLength)] as AtomicBuffer;
    return position - offset + scanTermBlock(term, offset, this.termLength);
  }

  /** Stops the publisher. @returns its position. */
  closeLimit(): number {
    const position = this.samplePublisherPosition();
    this.setLimit(position);
    return position;
  }

  protected setLimit(position: number): void {
    this.limitPosition = position;
    this.cell.value = position;
    this.publisherLimit.setFrom(this.cell);
  }

  /** Zeroes the log up to `position`, but at most to the end of the term. The rest follows when the limit moves again. */
  protected cleanTo(position: number): void {
    if (position > this.cleanPosition) {
      this.cleanPosition = cleanPublication(this.terms, this.termLength, this.cleanPosition, position);
    }
  }
}
