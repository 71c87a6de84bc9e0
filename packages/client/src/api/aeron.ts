// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point of the client: connects to a media driver and adds publications, subscriptions and counters.
 *
 * A client and everything it adds belong to the thread that connected it. Other threads connect their own clients.
 */

import { EventEmitter } from 'node:events';
import { heartbeatAgeMs, NULL_VALUE, supportsNextSessionId, toAscii } from '@aeron/codecs/internal';
import type { CountersReader } from '@aeron/core';
import {
  type AgentInvoker,
  AtomicBuffer,
  ComponentLogger,
  checkArgument,
  checkDuplicatePackage,
  checkOptions,
  checkThreadIsShared,
  consoleLogger,
  describeSettings,
  Expect,
  ExpectObject,
  MAX_COUNTER_KEY_LENGTH,
  MAX_COUNTER_LABEL_LENGTH,
  type Platform,
  pickWaitOptions,
  printable,
  WAIT_OPTIONS,
} from '@aeron/core/internal';
import type { AeronEvents } from '../conductor/callbacks.ts';
import { ClientConductor, checkKeepAlive } from '../conductor/client-conductor.ts';
import {
  type AeronOptions,
  type AvailableCounterHandler,
  type ClientConfig,
  resolveClientOptions,
  type UnavailableCounterHandler,
} from '../conductor/client-options.ts';
import { type ClientSettings, clientSettings } from '../conductor/client-settings.ts';
import { type ConductorRunner, startConductorRunner } from '../conductor/conductor-runner.ts';
import { connectNow, connectToDriver, type DriverConnection } from '../conductor/connect.ts';
import { Counter, type CounterDetails } from '../conductor/counter.ts';
import type { DeliveryTracker } from '../conductor/delivery-tracker.ts';
import type { DriverCommands } from '../conductor/driver-commands.ts';
import type { CommandFields } from '../conductor/driver-proxy.ts';
import type { ImageHandlers } from '../conductor/registrations.ts';
import { ConcurrentPublication } from '../publication/concurrent-publication.ts';
import { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { RequestChannels } from '../requests/request-channels.ts';
import { Requester, type RequesterOptions } from '../requests/requester.ts';
import { type RequestHandler, Responder, type ResponderOptions } from '../requests/responder.ts';
import { SubjectPublisher, type SubjectPublisherOptions } from '../subjects/subject-publisher.ts';
import { SubjectSubscriber, type SubjectSubscriberOptions } from '../subjects/subject-subscriber.ts';
import { Subscription } from '../subscription/subscription.ts';
import { checkedId } from '../waiting/arguments.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import type { WaitSchedule } from '../waiting/wait-schedule.ts';
import { runWithReconnect } from './run-with-reconnect.ts';

/** Bounds the time for which a flood of events can delay a server's other work. */
const MAX_EVENTS_PER_DRAIN = 256;

/** The callback of {@link Aeron.run}. `signal` aborts when the client closes or the run is cancelled. */
export type AeronRunCallback<Result> = (aeron: Aeron, signal: AbortSignal) => Result | Promise<Result>;

const EMPTY_COUNTER_KEY = new Uint8Array(0);
const IMAGE_HANDLER_TYPE = Expect.either(Expect.function, Expect.oneOf(null));
const IMAGE_HANDLER_OPTIONS = {
  availableImageHandler: IMAGE_HANDLER_TYPE,
  unavailableImageHandler: IMAGE_HANDLER_TYPE,
};
const ID_OR_HANDLER_TYPE = Expect.either(Expect.safeInteger, Expect.function);
const COUNTER_DETAILS_TYPES = {
  label: Expect.required(Expect.text),
  key: Expect.either(Expect.bytes, ExpectObject.atomicBuffer),
};

/**
 * A client of a media driver.
 *
 * It is a Node event emitter of {@link AeronEvents}: `aeron.on('availableImage', (image) => …)`, `await once(aeron,
 * 'close')`. Event listeners may call the client's methods. Handlers that are passed as options must not.
 *
 * @source aeron-client/Aeron
 */
export class Aeron extends EventEmitter<AeronEvents> {
  /** Represents an id or a position that is not set. */
  static readonly NULL_VALUE = NULL_VALUE;

  readonly #config: ClientConfig;
  readonly #conductor: ClientConductor;
  readonly #runner: ConductorRunner;
  readonly #filePageSize: number;

  private constructor(config: ClientConfig, connection: DriverConnection) {
    super();
    this.#config = config;
    this.#filePageSize = connection.cnc.filePageSize;
    let runner: ConductorRunner | undefined;
    this.#conductor = new ClientConductor(config, connection, this, () => runner?.wake());
    runner = startConductorRunner(this.#conductor, config, (error) => this.#conductor.callbacks.reportError(error));
    this.#runner = runner;
    this.#conductor.callbacks.diagnostics.onConnect();
    this.#conductor.callbacks.flush();
  }

  /**
   * Connects to the media driver in a directory. Waits up to `driverTimeoutMs` for a driver that is still starting.
   *
   * @throws DriverTimeoutError when no driver is found within the timeout; AeronError CNC_VERSION or CNC_CORRUPT when
   * the driver's file has an incompatible version or is corrupt; ConfigurationError; the signal's reason.
   */
  static async connect(options: AeronOptions = {}): Promise<Aeron> {
    const config = resolveClientOptions(options);
    return Aeron.#open(config, await connectToDriver(config));
  }

  /**
   * Connects to a media driver that is already running, without waiting. Use it when this thread also runs the driver's
   * duty cycles.
   *
   * @throws DriverTimeoutError when the driver is not running.
   */
  static connectNow(options: AeronOptions = {}): Aeron {
    const config = resolveClientOptions(options);
    return Aeron.#open(config, connectNow(config));
  }

  /**
   * Runs `program` with a client, and closes the client when `program` finishes. If the driver is lost, `signal`
   * aborts, and `program` should finish. When the driver is back, `program` is called again with a new client. So
   * `program` needs no reconnect logic: it adds its publications and subscriptions, and works until the signal aborts.
   *
   * The process stays alive during the run. Each time connecting times out, the error handler receives the error and
   * connecting is retried.
   *
   * @example
   * ```ts
   * await Aeron.run({ signal }, async (aeron, signal) => {
   *   const subscription = await aeron.addSubscription('aeron:ipc', 1001);
   *   for await (const message of subscription.messages({ signal })) {
   *     console.log(message.text());
   *   }
   * });
   * ```
   * @param options `signal` cancels the run, not only connecting.
   * @returns the result of the program. Rejects with the program's error, unless the driver was lost.
   * @throws AeronError CNC_VERSION, CNC_CORRUPT; ConfigurationError; the signal's reason.
   */
  static async run<Result>(options: AeronOptions, program: AeronRunCallback<Result>): Promise<Result> {
    const { logger } = resolveClientOptions(options);
    checkArgument('program', program, Expect.function);
    const { errorHandler = logger.logError, signal } = options;
    const connect = (): Promise<Aeron> => Aeron.connect({ keepProcessAlive: true, ...options });
    return await runWithReconnect(connect, program, errorHandler, signal);
  }

  static #open(config: ClientConfig, connection: DriverConnection): Aeron {
    try {
      if (config.settings.printConfiguration) {
        const logger = new ComponentLogger('client', config.dependencies.logger ?? consoleLogger('log'));
        logger.log(
          'SETTINGS',
          `Aeron client of ${config.aeronDirectory}\n${describeSettings(clientSettings, config.settings)}`,
        );
      }
      if (!config.dependencies.useConductorAgentInvoker) {
        checkThreadIsShared();
      }
      checkKeepAlive(config.settings.keepAliveIntervalNs, connection.cnc.clientLivenessTimeoutNs);
      return new Aeron(config, connection);
    } catch (error) {
      connection.cnc.close();
      throw error;
    }
  }

  /** Whether the application or a fatal error closed the client. Its publications and subscriptions close with it. */
  get isClosed(): boolean {
    return !this.#conductor.callbacks.guard.isActive;
  }

  /** The error that closed the client. Undefined while it is open, and after `close()`. */
  get closeReason(): Error | undefined {
    return this.#conductor.closeReason;
  }

  /** The effective settings. */
  get settings(): ClientSettings {
    return this.#config.settings;
  }

  /** The clock, files and random numbers that this client uses. A simulation replaces them. */
  get platform(): Platform {
    return this.#config.platform;
  }

  /** @internal Schedules the client's pending asynchronous operations. For the other packages of this project. */
  get waitSchedule(): WaitSchedule {
    return this.#conductor.waitSchedule;
  }

  /** @internal Tracks the delivery of offered messages, for the other packages of this project. */
  get deliveries(): DeliveryTracker {
    return this.#conductor.deliveries;
  }

  /** @internal Whether driver events are unread. If so, the agent that runs this client should invoke it now. */
  get hasDriverEvents(): boolean {
    return this.#conductor.hasDriverEvents;
  }

  /**
   * @internal Runs the client for a server that invokes it. A duty cycle of the client reads one event, and the driver
   * sends each client the events of all others too, so this repeats it. @returns the work count.
   */
  drainDriverEvents(): number {
    const { invoker } = this.#runner;
    let workCount = invoker?.invoke() ?? 0;
    for (let i = 1; invoker !== undefined && i < MAX_EVENTS_PER_DRAIN && this.hasDriverEvents; i++) {
      workCount += invoker.invoke();
    }
    return workCount;
  }

  /** Absolute path of the driver's directory. */
  get aeronDirectory(): string {
    return this.#config.aeronDirectory;
  }

  /** Page size to which the driver aligns its files, in bytes. */
  get filePageSize(): number {
    return this.#filePageSize;
  }

  /** The id that identifies this client to the driver. */
  get clientId(): number {
    return this.#conductor.proxy.clientId;
  }

  /** Its `invoke()` runs one duty cycle of the client. Undefined unless `useConductorAgentInvoker` is set. */
  get conductorAgentInvoker(): AgentInvoker | undefined {
    return this.#runner.invoker;
  }

  /** Time since the driver's last heartbeat. Infinity after the driver has shut down. @throws AeronError CLOSED. */
  get driverHeartbeatAgeMs(): number {
    this.#conductor.callbacks.guard.ensureActive();
    return heartbeatAgeMs(this.#conductor.proxy.driverHeartbeatMs, this.#config.platform.clock.epochMs());
  }

  /**
   * The counters of the driver and of all its clients.
   *
   * @throws AeronError CLOSED.
   */
  get countersReader(): CountersReader {
    this.#conductor.callbacks.guard.ensureActive();
    return this.#conductor.counters;
  }

  /**
   * Adds a publication. Other publications, including those of other clients, may publish to the same stream.
   *
   * @throws RegistrationError when the driver rejects the command; DriverTimeoutError; AeronError CLOSED; the signal's
   * reason.
   */
  addPublication(channel: string, streamId: number, options?: WaitOptions): Promise<ConcurrentPublication> {
    return this.#callAndYield(async () => {
      return await this.#conductor.commands.request('ADD_PUBLICATION', { streamId, channel }, options);
    });
  }

  /**
   * Adds a publication with its own session. This thread is its only writer, which makes offers cheaper.
   *
   * @throws the errors of `addPublication`.
   */
  addExclusivePublication(channel: string, streamId: number, options?: WaitOptions): Promise<ExclusivePublication> {
    return this.#callAndYield(async () => {
      return await this.#conductor.commands.request('ADD_EXCLUSIVE_PUBLICATION', { streamId, channel }, options);
    });
  }

  /** Like `addPublication`, but without waiting for the driver. @returns the registration id, for `getPublication`. */
  asyncAddPublication(channel: string, streamId: number): number {
    return this.#checkedCommands.send('ADD_PUBLICATION', { streamId, channel });
  }

  /** Like `addExclusivePublication`, but does not wait. @returns the registration id, for `getExclusivePublication`. */
  asyncAddExclusivePublication(channel: string, streamId: number): number {
    return this.#checkedCommands.send('ADD_EXCLUSIVE_PUBLICATION', { streamId, channel });
  }

  /**
   * Returns the publication that `asyncAddPublication` added.
   *
   * @returns null until the driver responds.
   * @throws RegistrationError when the driver rejected the command. Only the first call after the rejection throws.
   */
  getPublication(registrationId: number | bigint): ConcurrentPublication | null {
    return this.#conductor.registrations.get(checkedId(registrationId, 'registrationId'), ConcurrentPublication);
  }

  /** Like `getPublication`, for `asyncAddExclusivePublication`. */
  getExclusivePublication(registrationId: number | bigint): ExclusivePublication | null {
    return this.#conductor.registrations.get(checkedId(registrationId, 'registrationId'), ExclusivePublication);
  }

  /**
   * Closes a publication, or cancels its `asyncAddPublication`.
   *
   * @throws AeronError INVALID_ARGUMENT when the id belongs to a subscription or a counter.
   */
  asyncRemovePublication(registrationId: number | bigint): void {
    this.#conductor.registrations.removePublication(checkedId(registrationId, 'registrationId'));
  }

  /**
   * Adds a subscription.
   *
   * @param options image handlers for this subscription only, which override the client's handlers; null means none.
   * @throws the errors of `addPublication`.
   */
  addSubscription(channel: string, streamId: number, options: ImageHandlers & WaitOptions = {}): Promise<Subscription> {
    return this.#callAndYield(async () => {
      checkOptions('options', options, { ...IMAGE_HANDLER_OPTIONS, ...WAIT_OPTIONS });
      const { commands, registrations } = this.#conductor;
      return await commands.request(
        'ADD_SUBSCRIPTION',
        subscriptionFields(channel, streamId),
        pickWaitOptions(options),
        (registrationId) => registrations.openSubscription(registrationId, channel, streamId, options),
      );
    });
  }

  /** Like `addSubscription`, but doesn't wait for the driver. @returns the registration id, for `getSubscription`. */
  asyncAddSubscription(channel: string, streamId: number, handlers: ImageHandlers = {}): number {
    checkOptions('handlers', handlers, IMAGE_HANDLER_OPTIONS);
    const registrationId = this.#checkedCommands.send('ADD_SUBSCRIPTION', subscriptionFields(channel, streamId));
    this.#conductor.registrations.openSubscription(registrationId, channel, streamId, handlers);
    return registrationId;
  }

  /** Like `getPublication`, for `asyncAddSubscription`. */
  getSubscription(registrationId: number | bigint): Subscription | null {
    return this.#conductor.registrations.get(checkedId(registrationId, 'registrationId'), Subscription);
  }

  /** Like `asyncRemovePublication`, for subscriptions. */
  asyncRemoveSubscription(registrationId: number | bigint): void {
    this.#conductor.registrations.removeSubscription(checkedId(registrationId, 'registrationId'));
  }

  /**
   * Adds a counter that exists until it or the client is closed.
   *
   * @param typeId 1000 or more; lower ids are reserved for Aeron.
   * @throws the errors of `addPublication`.
   */
  addCounter(typeId: number, details: CounterDetails, options?: WaitOptions): Promise<Counter> {
    return this.#callAndYield(async () => {
      return await this.#conductor.commands.request('ADD_COUNTER', counterFields(typeId, details), options);
    });
  }

  /**
   * Gets the static counter with this type and registration id, or adds it. A static counter exists as long as the
   * driver runs.
   *
   * @param registrationId chosen by the application. A value beyond 2^53 must be a bigint.
   * @throws the errors of `addPublication`.
   */
  addStaticCounter(
    typeId: number,
    details: CounterDetails,
    registrationId: number | bigint,
    options?: WaitOptions,
  ): Promise<Counter> {
    return this.#callAndYield(async () => {
      const fields = staticCounterFields(typeId, details, registrationId);
      return await this.#conductor.commands.request('ADD_STATIC_COUNTER', fields, options);
    });
  }

  /** Like `addCounter`, but without waiting for the driver. @returns the correlation id, for `getCounter`. */
  asyncAddCounter(typeId: number, details: CounterDetails): number {
    return this.#checkedCommands.send('ADD_COUNTER', counterFields(typeId, details));
  }

  /** Like `addStaticCounter`, but without waiting for the driver. @returns the correlation id, for `getCounter`. */
  asyncAddStaticCounter(typeId: number, details: CounterDetails, registrationId: number | bigint): number {
    return this.#checkedCommands.send('ADD_STATIC_COUNTER', staticCounterFields(typeId, details, registrationId));
  }

  /** Like `getPublication`, for counters. */
  getCounter(correlationId: number | bigint): Counter | null {
    return this.#conductor.registrations.get(checkedId(correlationId, 'correlationId'), Counter);
  }

  /** Like `asyncRemovePublication`, for counters. */
  asyncRemoveCounter(registrationId: number | bigint): void {
    this.#conductor.registrations.removeCounter(checkedId(registrationId, 'registrationId'));
  }

  /**
   * Adds a requester, which sends requests to a responder and receives the responses. With a list, each request goes
   * to the first responder that is connected. No request is ever sent again.
   *
   * @example
   * ```ts
   * const channels = { requestChannel: 'aeron:ipc', requestStreamId: 10, responseStreamId: 11 };
   * const prices = await aeron.addRequester(channels);
   * const price = await prices.request('EURUSD', { timeoutMs: 1000 });
   * ```
   * @throws ConfigurationError; the errors of `addPublication`.
   */
  addRequester(
    channels: RequestChannels | readonly RequestChannels[],
    options: RequesterOptions = {},
  ): Promise<Requester> {
    return this.#callAndYield(async () => {
      return await Requester.open(this, this.#conductor, channels, options);
    });
  }

  /**
   * Adds a responder, which calls `handler` for each request and sends the result to the requester. If the
   * stream has a responder on this driver already, the new one starts to serve when that one has closed.
   *
   * @example
   * ```ts
   * const channels = { requestChannel: 'aeron:ipc', requestStreamId: 10, responseStreamId: 11 };
   * await aeron.addResponder(channels, (request) => priceOf(request.text()));
   * ```
   * @throws ConfigurationError; the errors of `addSubscription`.
   */
  addResponder(channels: RequestChannels, handler: RequestHandler, options: ResponderOptions = {}): Promise<Responder> {
    return this.#callAndYield(async () => {
      return await Responder.open(this, this.#conductor, channels, handler, options);
    });
  }

  /**
   * Adds a publisher of subjects, which sends each subscriber only the messages that match its patterns. A channel and
   * stream id have one such publisher at a time. It resolves when the running subscribers have connected, which takes
   * about a second over UDP. This is a preview.
   *
   * @example
   * ```ts
   * const publisher = await aeron.addSubjectPublisher('aeron:ipc', 10, { keepLast: true });
   * publisher.publish('match.12.state', 'running');
   * ```
   * @param channel `aeron:ipc`, or `aeron:udp?endpoint=…` with the publisher's address. UDP also uses the next port.
   * @throws ConfigurationError; AeronError TIMEOUT if another publisher stays, or a port stays in use; the errors of
   * `addSubscription`.
   */
  addSubjectPublisher(
    channel: string,
    streamId: number,
    options: SubjectPublisherOptions = {},
  ): Promise<SubjectPublisher> {
    return this.#callAndYield(() => SubjectPublisher.open(this, this.#conductor, channel, streamId, options));
  }

  /**
   * Adds a subscriber of subjects. It connects to its publishers by itself, also after they restart. This is a preview.
   *
   * @example
   * ```ts
   * const subscriber = await aeron.addSubjectSubscriber('aeron:ipc', 10);
   * for await (const message of await subscriber.subscribe('match.*.state', { latest: true })) {
   *   console.log(message.subject, message.text());
   * }
   * ```
   * @param channels the channel of each publisher. None needs to be running, and its name may resolve later.
   * @throws ConfigurationError; the errors of `addPublication`, if all channels fail.
   */
  addSubjectSubscriber(
    channels: string | readonly string[],
    streamId: number,
    options: SubjectSubscriberOptions = {},
  ): Promise<SubjectSubscriber> {
    return this.#callAndYield(() => SubjectSubscriber.open(this, this.#conductor, channels, streamId, options));
  }

  /** Returns an id that is unique among all clients of the driver. @throws AeronError CLOSED. */
  nextCorrelationId(): number {
    this.#conductor.callbacks.guard.ensureActive();
    return this.#conductor.proxy.nextCorrelationId();
  }

  /**
   * Finds a session id that no publication of the stream uses. A driver older than 1.48 cannot supply one, so a random
   * id is returned instead.
   *
   * @throws the errors of `addPublication`.
   */
  nextSessionId(streamId: number, options?: WaitOptions): Promise<number> {
    return this.#callAndYield(async () => {
      checkArgument('streamId', streamId, Expect.int32);
      checkOptions('options', options, WAIT_OPTIONS);
      const { config, driverVersions } = this.#conductor;
      return supportsNextSessionId(driverVersions.controlProtocol)
        ? await this.#checkedCommands.request('GET_NEXT_AVAILABLE_SESSION_ID', { streamId }, options)
        : config.platform.host.randomInt32();
    });
  }

  /** Whether the command is still awaiting the driver's response. False when the client is closed. */
  isCommandActive(correlationId: number | bigint): boolean {
    const { commands } = this.#conductor;
    const id = checkedId(correlationId, 'correlationId');
    if (!this.isClosed && commands.find(id) !== undefined) {
      this.#conductor.service();
    }
    return !this.isClosed && commands.find(id) !== undefined;
  }

  /** Whether any command, including those from `close` calls, awaits the driver's response. False once closed. */
  hasActiveCommands(): boolean {
    return !this.isClosed && this.#conductor.commands.pendingCount > 0;
  }

  /** The handler is called when any client adds a counter. @returns an id for `removeAvailableCounterHandler`. */
  addAvailableCounterHandler(handler: AvailableCounterHandler): number {
    return this.#addHandler(this.#conductor.callbacks.availableCounterHandlers, handler);
  }

  /** Removes a handler. @returns false if it was not registered. */
  removeAvailableCounterHandler(idOrHandler: number | AvailableCounterHandler): boolean {
    checkArgument('idOrHandler', idOrHandler, ID_OR_HANDLER_TYPE);
    return this.#conductor.callbacks.availableCounterHandlers.remove(idOrHandler);
  }

  /** Adds a handler for counters that are freed. @returns an id for `removeUnavailableCounterHandler`. */
  addUnavailableCounterHandler(handler: UnavailableCounterHandler): number {
    return this.#addHandler(this.#conductor.callbacks.unavailableCounterHandlers, handler);
  }

  /** Removes a handler. @returns false if it was not registered. */
  removeUnavailableCounterHandler(idOrHandler: number | UnavailableCounterHandler): boolean {
    checkArgument('idOrHandler', idOrHandler, ID_OR_HANDLER_TYPE);
    return this.#conductor.callbacks.unavailableCounterHandlers.remove(idOrHandler);
  }

  /** Adds a handler for when the client closes, for any reason. @returns an id for `removeCloseHandler`. */
  addCloseHandler(handler: () => void): number {
    return this.#addHandler(this.#conductor.callbacks.closeHandlers, handler);
  }

  /** Removes a handler. @returns false if it was not registered. */
  removeCloseHandler(idOrHandler: number | (() => void)): boolean {
    checkArgument('idOrHandler', idOrHandler, ID_OR_HANDLER_TYPE);
    return this.#conductor.callbacks.closeHandlers.remove(idOrHandler);
  }

  /** Prints one line per counter: id, value and label. */
  // biome-ignore lint/suspicious/noConsole: the caller asks for this output, which is not logging.
  printCounters(print: (line: string) => void = console.log): void {
    checkArgument('print', print, Expect.function);
    this.countersReader.forEach((value, counterId, label) => {
      print(`${String(counterId).padStart(3)}: ${value.toLocaleString('en-US').padStart(20)} - ${printable(label)}`);
    });
  }

  /** Keeps the process alive while the client is open. */
  ref(): this {
    this.#runner.setKeepAlive(true);
    return this;
  }

  /** Lets the process exit while the client is open, unless a promise of the client is pending. This is the default. */
  unref(): this {
    this.#runner.setKeepAlive(false);
    return this;
  }

  /**
   * Closes the client with all its publications, subscriptions and counters. Idempotent.
   *
   * It waits up to `closeTimeoutNs` until the offered messages have reached the connected receivers. The error handler
   * receives NOT_DELIVERED for each publication with undelivered messages. `isClosed` becomes true immediately, unless
   * `offerAsync` calls are pending or a responder has a waiting successor. In that case it becomes true once the
   * messages are published and the successor has taken over. The promise never rejects.
   *
   * @returns a promise that resolves when everything is closed and unmapped.
   */
  close(): Promise<void> {
    const offersPublished = this.deliveries.awaitOffers();
    if (offersPublished === undefined) {
      this.#runner.close();
    } else {
      void offersPublished.then(() => this.#runner.close());
    }
    return this.#conductor.closed;
  }

  /**
   * Waits until all messages offered so far by this client have reached the connected receivers: see
   * `Publication.flush`.
   *
   * @throws the errors of `Publication.flush`.
   */
  flush(options: WaitOptions = {}): Promise<void> {
    return this.#callAndYield(async () => {
      checkOptions('options', options, WAIT_OPTIONS);
      this.#conductor.callbacks.guard.ensureActive();
      await Promise.all(this.#conductor.resources.publications().map((publication) => publication.flush(options)));
    });
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  override toString(): string {
    const { clientName } = this.settings;
    return `Aeron{clientId=${this.clientId} clientName=${clientName} aeronDirectory=${this.aeronDirectory} isClosed=${this.isClosed}}`;
  }

  /** The class name, with which `checkDuplicatePackage` detects objects from another copy of this package. @internal */
  get [Symbol.for('aeron.class')](): string {
    return 'Aeron';
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }

  /** Returns the driver commands. Throws if the client is closed, or if this is called from one of its handlers. */
  get #checkedCommands(): DriverCommands {
    this.#conductor.callbacks.guard.ensureUsable();
    return this.#conductor.commands;
  }

  /**
   * Runs an async call, and periodically yields to the event loop. Otherwise an application that keeps retrying a call
   * that fails immediately would block the event loop.
   */
  #callAndYield<T>(call: () => Promise<T>): Promise<T> {
    return this.waitSchedule.yielder.settleFairly(call());
  }

  #addHandler<Handler>(handlers: { add(id: number, handler: Handler): void }, handler: Handler): number {
    checkArgument('handler', handler, Expect.function);
    this.#conductor.callbacks.guard.ensureUsable();
    const id = this.#conductor.proxy.nextCorrelationId();
    handlers.add(id, handler);
    return id;
  }
}

function subscriptionFields(channel: string, streamId: number): CommandFields<'ADD_SUBSCRIPTION'> {
  return { registrationCorrelationId: NULL_VALUE, streamId, channel };
}

function counterFields(typeId: number, details: CounterDetails): CommandFields<'ADD_COUNTER'> {
  checkArgument('details', details, Expect.either(Expect.text, Expect.record));
  const fields = typeof details === 'string' ? { label: details } : details;
  checkOptions('details', fields, COUNTER_DETAILS_TYPES);
  const { label, key: keyOrBuffer = EMPTY_COUNTER_KEY } = fields;
  checkDuplicatePackage(keyOrBuffer, AtomicBuffer);
  const key = keyOrBuffer instanceof AtomicBuffer ? keyOrBuffer.bytes : keyOrBuffer;
  checkArgument('keyLength', key.length, Expect.integer(0, MAX_COUNTER_KEY_LENGTH));
  checkArgument('labelLength', label.length, Expect.integer(0, MAX_COUNTER_LABEL_LENGTH));
  return { typeId, key: new Uint8Array(key), label: toAscii(label) }; // a copy, because the command may be sent again
}

function staticCounterFields(
  typeId: number,
  details: CounterDetails,
  registrationId: number | bigint,
): CommandFields<'ADD_STATIC_COUNTER'> {
  checkArgument('registrationId', registrationId, Expect.int64);
  return { registrationId: BigInt(registrationId), ...counterFields(typeId, details) };
}
