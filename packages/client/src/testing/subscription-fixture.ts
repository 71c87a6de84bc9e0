// SPDX-License-Identifier: Apache-2.0
/**
 * For tests: a subscription with images over logs in memory, and a conductor that records its calls. The test controls
 * the time and the event loop iterations.
 */

import { AtomicBuffer } from '@aeron/core';
import type { Clock, Scheduler } from '@aeron/core/internal';
import { Image } from '../subscription/image.ts';
import { Subscription, type SubscriptionConductor } from '../subscription/subscription.ts';
import type { DestinationChange, WaitOptions } from '../waiting/resource-conductor.ts';
import { WaitSchedule } from '../waiting/wait-schedule.ts';
import { MemoryLog, type MemoryLogOptions } from './memory-log.ts';

const COUNTERS_LENGTH = 64 * 128;

/** An event loop with virtual time. The test runs the callbacks. */
export class ManualLoop implements Scheduler, Clock {
  #nowNs = 0;
  #sequence = 0;
  readonly #entries = new Map<number, { dueNs: number; keepAlive: boolean; callback: () => void }>();

  soon(callback: () => void, keepAlive = true): unknown {
    return this.#add(0, callback, keepAlive);
  }

  after(delayMs: number, callback: () => void, keepAlive: boolean): unknown {
    return this.#add(delayMs * 1_000_000, callback, keepAlive);
  }

  cancel(handle: unknown): void {
    this.#entries.delete(handle as number);
  }

  nanoTime(): number {
    return this.#nowNs;
  }

  epochMs(): number {
    return this.#nowNs / 1_000_000;
  }

  epochNs(): bigint {
    return BigInt(this.#nowNs);
  }

  get pendingCount(): number {
    return this.#entries.size;
  }

  /** Whether a pending callback would keep the process alive. */
  get keepsAlive(): boolean {
    return [...this.#entries.values()].some(({ keepAlive }) => keepAlive);
  }

  /** Advances the time without running callbacks, as busy code does. */
  advanceBusy(durationNs: number): void {
    this.#nowNs += durationNs;
  }

  /** Runs one event loop iteration: the callbacks that are due, then the promises. */
  async runIteration(advanceMs = 0): Promise<void> {
    this.#nowNs += advanceMs * 1_000_000;
    const due = [...this.#entries].filter(([, entry]) => entry.dueNs <= this.#nowNs);
    for (const [handle, entry] of due) {
      if (this.#entries.delete(handle)) {
        entry.callback();
      }
    }
    await settle();
  }

  #add(delayNs: number, callback: () => void, keepAlive: boolean): number {
    const handle = ++this.#sequence;
    this.#entries.set(handle, { dueNs: this.#nowNs + delayNs, keepAlive, callback });
    return handle;
  }
}

/** Lets pending promises settle. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

class FakeConductor implements SubscriptionConductor {
  isClosed = false;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly waitSchedule: WaitSchedule;
  readonly reported: unknown[] = [];
  readonly calls: unknown[][] = [];
  status = 1;
  addresses: string[] = [];
  onService: () => void = () => undefined;

  constructor(clock: Clock, scheduler: Scheduler) {
    this.clock = clock;
    this.scheduler = scheduler;
    this.waitSchedule = new WaitSchedule({ clock, scheduler });
  }

  reportError(error: unknown): void {
    this.reported.push(error);
  }

  channelStatus(channelStatusId: number): number {
    return channelStatusId < 0 ? 1 : this.status;
  }

  localSocketAddresses(): string[] {
    return this.addresses;
  }

  service(): number {
    this.onService();
    return 0;
  }

  releaseSubscription(subscription: Subscription): void {
    const images = subscription.closeLocally();
    this.calls.push(['releaseSubscription', subscription.registrationId, images.length]);
  }

  async changeDestination(change: DestinationChange, options?: WaitOptions): Promise<number> {
    this.calls.push(['changeDestination', ...change, options]);
    return 77;
  }

  asyncChangeDestination(change: DestinationChange): number {
    this.calls.push(['asyncChangeDestination', ...change]);
    return 78;
  }

  async rejectImage(correlationId: number, position: number, reason: string, options?: WaitOptions): Promise<void> {
    this.calls.push(['rejectImage', correlationId, position, reason, options]);
  }
}

export class SubscriptionFixture {
  readonly loop = new ManualLoop();
  readonly conductor: FakeConductor;
  readonly counters = AtomicBuffer.allocate(COUNTERS_LENGTH);
  /** Errors that handlers have thrown. */
  readonly errors: Error[] = [];
  readonly subscription: Subscription;
  /** Receives errors from handlers. A test can replace it with one that throws. */
  errorHandler: (error: Error) => void = (error) => this.errors.push(error);
  #nextId = 1;

  /** @param platform replaces the manual `loop`, for benchmarks. */
  constructor(channel = 'aeron:ipc', platform?: { readonly clock: Clock; readonly scheduler: Scheduler }) {
    this.conductor = new FakeConductor(platform?.clock ?? this.loop, platform?.scheduler ?? this.loop);
    this.subscription = new Subscription({
      conductor: this.conductor,
      channel,
      streamId: 1001,
      registrationId: 42,
      availableImageHandler: undefined,
      unavailableImageHandler: undefined,
    });
  }

  /** Creates a log and adds an image for it. */
  addImage(options: MemoryLogOptions = {}): { image: Image; log: MemoryLog } {
    const log = new MemoryLog(options);
    return { log, image: this.addImageOf(log) };
  }

  /** Adds an image that reads `log` from the current write position on. */
  addImageOf(log: MemoryLog): Image {
    const id = this.#nextId++;
    this.counters.putInt64Release(id * 128, log.writePosition);
    const image = new Image({
      subscription: this.subscription,
      conductor: this.conductor,
      sessionId: log.sessionId,
      counterValues: this.counters,
      subscriberPositionId: id,
      logBuffers: log.logBuffers,
      subscriberErrorHandler: (error) => this.errorHandler(error),
      sourceIdentity: 'aeron:ipc',
      correlationId: 1000 + id,
    });
    this.subscription.addImage(image);
    return image;
  }

  /** The subscriber position as the driver sees it. */
  publishedPosition(image: Image): number {
    return this.counters.getInt64(image.subscriberPositionId * 128);
  }
}

/** Test data: `length` bytes that depend on `seed`. */
export function bytes(length: number, seed = 0): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (index * 31 + seed * 7 + 1) & 0xff);
}
