// SPDX-License-Identifier: Apache-2.0
/**
 * A simulated application with one client: its open resources, its pending requests, and whether the driver may still
 * consider it alive. The actions are in ../actions.
 */

import { Aeron, type Counter, type Image, type Publication, RegistrationError } from '@aeron/client';
import { findHeartbeatCounterId } from '@aeron/codecs/internal';
import { isAeronError } from '@aeron/core';
import type { SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { expectThat, InvariantViolation } from '../model/expect.ts';
import type { StreamModel } from '../model/stream-model.ts';
import type { DriverNode } from './driver-node.ts';
import { Publisher } from './publisher.ts';
import { Subscriber, type SubscriberOptions } from './subscriber.ts';

const NS_PER_MS = 1e6;
const KEEP_ALIVE_INTERVAL_NS = 200 * NS_PER_MS;
const RESPONSE_TIMEOUT_NS = 12_000 * NS_PER_MS;
const DRIVER_TIMEOUT_MS = 3000;
/** Much shorter than the unblock timeout of the drivers. */
const CLAIM_AGE_LIMIT_NS = 800 * NS_PER_MS;
const END_NOTICED_LIMIT_NS = (DRIVER_TIMEOUT_MS + 1000) * NS_PER_MS;

export type ClientState = 'absent' | 'live' | 'paused';

/** A counter of the application, with its expected value. */
export interface HeldCounter {
  readonly counter: Counter;
  value: number;
}

/** A request without a response so far. */
interface PendingAdd {
  readonly kind: 'publication' | 'exclusive' | 'subscription' | 'counter' | 'static';
  readonly registrationId: number;
  /** Expected message of the rejection, for requests that must be rejected. */
  readonly rejection: RegExp | undefined;
  readonly sentNs: number;
  /** Virtual time at which the client could first see the response. */
  waitsSinceNs: number;
}

/** The parts of the simulation that a client uses. */
export interface ClientDependencies {
  readonly world: SimulatedWorld;
  /** The model for a publication or an image of this client. */
  modelOfPublication(node: ClientNode, publication: Publication): StreamModel;
  modelOfImage(node: ClientNode, image: Image): StreamModel;
  readonly onProblem: (problem: Error) => void;
  /** Whether the disk was full at some time since this virtual time. */
  wasDiskFullSince(timeNs: number): boolean;
}

export class ClientNode {
  readonly name: string;
  readonly driver: DriverNode;
  state: ClientState = 'absent';
  /** Generation of the driver to which it is connected. */
  driverIncarnation = 0;
  publishers: Publisher[] = [];
  subscribers: Subscriber[] = [];
  counters: HeldCounter[] = [];
  pending: PendingAdd[] = [];
  lastInvokedNs = 0;
  pausedUntilNs = 0;
  /** Whether it is suspended for longer than its liveness timeout. */
  willTimeOut = false;
  /** Whether the driver knows this client, because it has created a resource for it. */
  isKnown = false;
  /** Calls that the application awaits. */
  readonly awaited = new Set<Promise<unknown>>();
  /** Bytes of payload that its subscribers have compared. */
  checkedLength = 0;
  readonly #dependencies: ClientDependencies;
  #aeron: Aeron | undefined;
  #platform: SimulatedPlatform | undefined;

  constructor(name: string, driver: DriverNode, dependencies: ClientDependencies) {
    this.name = name;
    this.driver = driver;
    this.#dependencies = dependencies;
  }

  /** The client of a live application. */
  get aeron(): Aeron {
    expectThat(this.#aeron !== undefined, () => `no client: ${this.name}`);
    return this.#aeron;
  }

  /** Ports of the live application's process. */
  get platform(): SimulatedPlatform {
    expectThat(this.#platform !== undefined, () => `no process: ${this.name}`);
    return this.#platform;
  }

  /** Whether it is connected to the current driver. */
  get isServed(): boolean {
    return this.driver.state !== 'absent' && this.driverIncarnation === this.driver.incarnation;
  }

  connect(): void {
    const platform = this.#dependencies.world.platform(this.driver.options.hostName);
    this.#platform = platform;
    this.#aeron = Aeron.connectNow({
      aeronDirectoryName: this.driver.directory,
      platform,
      useConductorAgentInvoker: true,
      clientName: this.name,
      driverTimeoutMs: DRIVER_TIMEOUT_MS,
      keepAliveIntervalNs: KEEP_ALIVE_INTERVAL_NS,
      resourceLingerDurationNs: '500ms',
      errorHandler: (error) => this.#onError(error),
      subscriberErrorHandler: (error) => {
        throw error;
      },
      availableImageHandler: (image) => this.#onAvailableImage(image),
      unavailableImageHandler: (image) => this.#onUnavailableImage(image),
    });
    this.state = 'live';
    this.driverIncarnation = this.driver.incarnation;
    this.isKnown = false;
    this.willTimeOut = false;
    this.lastInvokedNs = this.#dependencies.world.nowNs;
  }

  /** Runs one duty cycle of the client, and checks its pending requests. */
  invoke(): number {
    if (this.state !== 'live') {
      return 0;
    }
    const { nowNs } = this.#dependencies.world;
    this.lastInvokedNs = nowNs;
    const workCount = this.aeron.conductorAgentInvoker?.invoke() ?? 0;
    if (this.aeron.isClosed) {
      this.#onClientEnded();
      return workCount;
    }
    expectThat(!this.willTimeOut, () => `${this.name} continues although the driver must have removed it`);
    const isNoticed = this.isServed || this.driver.absentNs < END_NOTICED_LIMIT_NS;
    expectThat(isNoticed, () => `${this.name} has not noticed the end of the driver: absentNs=${this.driver.absentNs}`);
    this.#collectResponses(nowNs);
    for (const publisher of this.publishers) {
      publisher.check();
      publisher.finishOlderThan(nowNs - CLAIM_AGE_LIMIT_NS);
    }
    return workCount;
  }

  asked(kind: PendingAdd['kind'], registrationId: number, rejection?: RegExp): void {
    const { nowNs } = this.#dependencies.world;
    this.pending.push({ kind, registrationId, rejection, sentNs: nowNs, waitsSinceNs: nowNs });
  }

  askedForSubscription(registrationId: number, requirements: SubscriberOptions): void {
    this.subscribers.push(new Subscriber(registrationId, requirements));
    this.asked('subscription', registrationId);
  }

  /** @param isTooLong whether it exceeds the liveness timeout. */
  pause(durationNs: number, isTooLong: boolean): void {
    this.state = 'paused';
    this.pausedUntilNs = this.#dependencies.world.nowNs + durationNs;
    // The driver has nothing to remove for a client that has no resource and no pending request.
    if (isTooLong && (this.isKnown || this.pending.length > 0)) {
      this.willTimeOut = true;
      this.#countTimeout();
      this.#abandonPublishers();
    }
  }

  resume(): void {
    // A driver that was paused too has not removed the client, which may therefore continue. The model has already
    // abandoned its resources, so it kills the client.
    if (this.willTimeOut && this.driver.wasHeldUp && this.#hasHeartbeatCounter) {
      this.platform.crash();
      this.#forget();
      return;
    }
    this.state = 'live';
    const nowNs = this.#dependencies.world.nowNs;
    for (const each of this.pending) {
      each.waitsSinceNs = nowNs;
    }
    this.invoke(); // before the application continues, because its counters may belong to others now
  }

  /** Kills it as kill -9 does. */
  kill(): void {
    this.#countTimeout();
    this.#abandonPublishers();
    this.platform.crash();
    this.#forget();
  }

  /** Closes the client. The process continues, so that leaked resources are detected at the end. */
  close(): void {
    this.#abandonPublishers();
    for (const subscriber of this.subscribers) {
      subscriber.isClosing = true;
    }
    void this.aeron.close();
    if (this.isServed) {
      this.#noteLastCommand();
    }
    this.#forget();
  }

  closePublisher(publisher: Publisher): void {
    publisher.abandon();
    this.publishers = this.publishers.filter((other) => other !== publisher);
  }

  closeSubscriber(subscriber: Subscriber): void {
    subscriber.isClosing = true;
    subscriber.subscription?.close();
    this.checkedLength += subscriber.checkedLength;
    this.subscribers = this.subscribers.filter((other) => other !== subscriber);
  }

  #noteLastCommand(): void {
    this.driver.clientTimeouts.onLastCommand(this.driver.commandPosition, this.lastInvokedNs - KEEP_ALIVE_INTERVAL_NS);
  }

  get #hasHeartbeatCounter(): boolean {
    return findHeartbeatCounterId(this.aeron.countersReader, this.aeron.clientId) >= 0;
  }

  #countTimeout(): void {
    const requested = this.pending.filter(({ rejection }) => rejection === undefined);
    if (!this.isServed || (!this.isKnown && requested.length === 0)) {
      return;
    }
    if (this.isKnown) {
      this.driver.clientTimeouts.onStopped();
      if (this.pending.length > 0) {
        this.#noteLastCommand();
      }
    } else {
      this.driver.clientTimeouts.onStoppedWithoutResponse(Math.min(...requested.map(({ sentNs }) => sentNs)));
    }
  }

  #abandonPublishers(): void {
    for (const publisher of this.publishers) {
      publisher.abandon();
    }
  }

  #forget(): void {
    for (const subscriber of this.subscribers) {
      this.checkedLength += subscriber.checkedLength;
    }
    this.state = 'absent';
    this.publishers = [];
    this.subscribers = [];
    this.counters = [];
    this.pending = [];
    this.awaited.clear();
    this.#aeron = undefined;
    this.#platform = undefined;
  }

  #onClientEnded(): void {
    const hasReason = this.willTimeOut || !this.isServed || this.driver.wasHeldUp;
    expectThat(hasReason, () => `${this.name} ended without a reason`);
    for (const { publication } of this.publishers) {
      expectThat(publication.isClosed && publication.offer('x') < 0, () => `still open: ${publication}`);
    }
    for (const { subscription } of this.subscribers) {
      const isShut = subscription === undefined || (subscription.isClosed && subscription.imageCount === 0);
      expectThat(isShut, () => `still open: ${subscription}`);
    }
    this.#abandonPublishers();
    void this.aeron.close(); // the driver releases the rest a little later
    this.#forget();
  }

  #onError(error: Error): void {
    const isEnd =
      isAeronError(error, 'DRIVER_TIMEOUT') ||
      isAeronError(error, 'CLIENT_TIMEOUT') ||
      isAeronError(error, 'CONDUCTOR_SERVICE_TIMEOUT');
    // A stream without messages can end, and its log can be deleted, before a slow client has opened it.
    const isGone = isAeronError(error, 'FILE_ACCESS') && /^failed to map log buffer: .*ENOENT/.test(error.message);
    const isExpected = isGone || (isEnd && (this.willTimeOut || !this.isServed || this.driver.wasHeldUp));
    if (error instanceof InvariantViolation || !isExpected) {
      this.#dependencies.onProblem(error);
    }
  }

  #onAvailableImage(image: Image): void {
    const { registrationId } = image.subscription;
    const subscriber = this.subscribers.find((each) => each.registrationId === registrationId);
    expectThat(subscriber !== undefined, () => `image for an unknown subscription: ${image}`);
    subscriber.onAvailable(image, this.#dependencies.modelOfImage(this, image));
  }

  #onUnavailableImage(image: Image): void {
    const { registrationId } = image.subscription;
    const subscriber = this.subscribers.find((each) => each.registrationId === registrationId);
    if (subscriber === undefined) {
      return; // it is closing and not in the list any more
    }
    const follower = subscriber.onUnavailable(image);
    if (!this.aeron.isClosed) {
      follower.onPolled(); // otherwise its position counter may belong to another stream now
    }
    const { model } = follower;
    const isCut = model.isRevoked || this.#dependencies.world.nowNs <= model.coolDownUntilNs;
    if (subscriber.isClosing || this.aeron.isClosed || !subscriber.requirements.isTether || isCut) {
      return;
    }
    expectThat(!model.isOpen, () => `image of an open stream went: ${image}`);
    const missing = follower.missing();
    expectThat(missing === undefined, () => `stream ended before all was read: ${image} ${JSON.stringify(missing)}`);
    expectThat(image.isEndOfStream, () => `image went before the end of its stream: ${image}`);
  }

  #collectResponses(nowNs: number): void {
    const waiting = this.pending;
    this.pending = [];
    for (const add of waiting) {
      if (!this.#collect(add)) {
        const isLate = this.isServed && this.driver.state === 'live' && nowNs - add.waitsSinceNs > RESPONSE_TIMEOUT_NS;
        expectThat(!isLate, () => `${this.name} got no response: ${add.kind} ${add.registrationId}`);
        this.pending.push(add);
      }
    }
  }

  /** @returns whether the driver has responded. */
  #collect(add: PendingAdd): boolean {
    try {
      const hasResponded = this.#take(add);
      expectThat(
        !hasResponded || add.rejection === undefined,
        () => `not rejected: ${add.kind} rejection=${add.rejection}`,
      );
      this.isKnown ||= hasResponded;
      return hasResponded;
    } catch (error) {
      if (isAeronError(error, 'FILE_ACCESS') && !this.isServed) {
        return true; // the driver has deleted its files
      }
      if (error instanceof RegistrationError && error.errorCode === 'STORAGE_SPACE') {
        const hasLostRoom = this.#dependencies.wasDiskFullSince(add.sentNs);
        expectThat(hasLostRoom && add.kind !== 'subscription', () => `rejected although there was capacity: ${error}`);
        return true;
      }
      if (error instanceof InvariantViolation || !isAeronError(error, 'REGISTRATION') || add.rejection === undefined) {
        throw error;
      }
      const { message } = error;
      expectThat(add.rejection.test(message), () => `rejected with other words than ${add.rejection}: ${message}`);
      return true;
    }
  }

  #take({ kind, registrationId }: PendingAdd): boolean {
    const { aeron } = this;
    switch (kind) {
      case 'publication':
        return this.#open(aeron.getPublication(registrationId), false);
      case 'exclusive':
        return this.#open(aeron.getExclusivePublication(registrationId), true);
      case 'subscription': {
        const subscription = aeron.getSubscription(registrationId);
        const subscriber = this.subscribers.find((each) => each.registrationId === registrationId);
        if (subscriber !== undefined && subscription !== null) {
          subscriber.subscription = subscription;
        }
        return subscription !== null;
      }
      default: {
        const counter = aeron.getCounter(registrationId);
        if (counter !== null) {
          this.counters.push({ counter, value: counter.get() });
        }
        return counter !== null;
      }
    }
  }

  #open(publication: Publication | null, isExclusive: boolean): boolean {
    if (publication === null) {
      return false;
    }
    const model = this.#dependencies.modelOfPublication(this, publication);
    this.publishers.push(new Publisher(publication, isExclusive, model));
    return true;
  }
}
