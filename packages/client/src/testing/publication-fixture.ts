// SPDX-License-Identifier: Apache-2.0
/**
 * For tests: publications over a log in memory, and a reader that stands in for the subscriber and the driver. The
 * reader assembles the messages, clears what was read, and raises the flow-control limit.
 */
import { LogBufferType, putIsConnected } from '@aeron/codecs/internal';
import { ConcurrentPublication } from '../publication/concurrent-publication.ts';
import { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { Publication, PublicationConductor, PublicationParameters } from '../publication/publication.ts';
import { FragmentAssembler } from '../subscription/fragment-assemblers.ts';
import type { Image } from '../subscription/image.ts';
import { WaitSchedule } from '../waiting/wait-schedule.ts';
import { MemoryLog, type MemoryLogOptions } from './memory-log.ts';
import { ManualLoop, SubscriptionFixture } from './subscription-fixture.ts';

const LIMIT_ID = 63;
const LIMIT_OFFSET = LIMIT_ID * 128;
const PARTITION_COUNT = 3;

export interface PublicationFixtureOptions extends MemoryLogOptions {
  readonly isExclusive?: boolean;
}

/** A message that the reader has received. */
export interface ReadMessage {
  readonly text: string;
  readonly length: number;
  readonly flags: number;
  readonly reservedValue: bigint;
  readonly position: number;
}

export class PublicationFixture {
  readonly loop = new ManualLoop();
  readonly log: MemoryLog;
  readonly image: Image;
  readonly released: Publication[] = [];
  readonly subscriptions = new SubscriptionFixture();
  readonly #conductor: PublicationConductor;
  #cleanPosition: number;

  constructor(options: PublicationFixtureOptions = {}) {
    const type = options.isExclusive ? LogBufferType.EXCLUSIVE_PUBLICATION : LogBufferType.CONCURRENT_PUBLICATION;
    this.log = new MemoryLog({ type, ...options });
    this.image = this.subscriptions.addImageOf(this.log);
    this.#cleanPosition = this.log.writePosition;
    this.#conductor = this.#makeConductor();
    this.limit = this.log.writePosition + this.log.termLength / 2;
  }

  get limit(): number {
    return this.subscriptions.counters.getInt64(LIMIT_OFFSET);
  }

  /** Sets the flow-control limit. */
  set limit(position: number) {
    this.subscriptions.counters.putInt64Release(LIMIT_OFFSET, position);
  }

  set isConnected(value: boolean) {
    putIsConnected(this.log.logBuffers.metadata, value);
  }

  concurrent(): ConcurrentPublication {
    return new ConcurrentPublication(this.#parameters());
  }

  exclusive(): ExclusivePublication {
    return new ExclusivePublication(this.#parameters());
  }

  /** Reads all available messages and raises the flow-control limit. */
  read(): ReadMessage[] {
    const messages: ReadMessage[] = [];
    const assembler = new FragmentAssembler((buffer, offset, length, header) => {
      messages.push({
        text: buffer.getUtf8(offset, length),
        length,
        flags: header.flags,
        reservedValue: header.reservedValue,
        position: header.position,
      });
    });
    let before: number;
    do {
      // Compare positions and not fragment counts, because padding moves the position without a fragment.
      before = this.image.position;
      this.subscriptions.subscription.poll(assembler.onFragment, 100);
    } while (this.image.position > before);
    this.#cleanUpTo(this.image.position);
    this.limit = this.image.position + this.log.termLength / 2;
    return messages;
  }

  /** Clears what was read, as the driver does. */
  #cleanUpTo(position: number): void {
    const { termLength, logBuffers } = this.log;
    while (this.#cleanPosition < position) {
      const offset = this.#cleanPosition & (termLength - 1);
      const length = Math.min(termLength - offset, position - this.#cleanPosition);
      const index = Math.floor(this.#cleanPosition / termLength) % PARTITION_COUNT;
      logBuffers.terms[index]?.setMemory(offset, length, 0);
      this.#cleanPosition += length;
    }
  }

  #parameters(): PublicationParameters {
    return {
      conductor: this.#conductor,
      channel: 'aeron:ipc',
      streamId: this.log.streamId,
      sessionId: this.log.sessionId,
      counterValues: this.subscriptions.counters,
      positionLimitId: LIMIT_ID,
      channelStatusId: -1,
      logBuffers: this.log.logBuffers,
      originalRegistrationId: 1,
      registrationId: 1,
    };
  }

  #makeConductor(): PublicationConductor {
    const unused = (): never => {
      throw new Error('not used by these tests');
    };
    return {
      isClosed: false,
      clock: this.loop,
      scheduler: this.loop,
      waitSchedule: new WaitSchedule({ clock: this.loop, scheduler: this.loop }),
      reportError: unused,
      channelStatus: () => 1,
      localSocketAddresses: () => [],
      service: () => 0,
      releasePublication: (publication) => {
        this.released.push(publication);
        publication.closeLocally();
      },
      deliveries: { flush: unused, awaitOffers: unused, ended: undefined },
      changeDestination: unused,
      asyncChangeDestination: unused,
    };
  }
}
