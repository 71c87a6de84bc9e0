// SPDX-License-Identifier: Apache-2.0
/**
 * Invokes the application's callbacks: handlers from the options or added later, and typed events.
 *
 * - Handlers run during the conductor's duty cycle. Client calls inside them fail with REENTRANT_CALL.
 * - Events are queued and emitted after the duty cycle. Their listeners may call the client.
 */
import type { EventEmitter } from 'node:events';
import type { CountersReader } from '@aeron/core';
import { type ComponentLogger, ignoredSettingNotices, Queue, toError } from '@aeron/core/internal';
import type { Image } from '../subscription/image.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { ClientGuard } from '../waiting/client-guard.ts';
import { emitSafely } from '../waiting/emit-safely.ts';
import { ClientDiagnostics } from './client-diagnostics.ts';
import type {
  AvailableCounterHandler,
  ClientConfig,
  ClientDependencies,
  PublicationErrorFrameHandler,
  UnavailableCounterHandler,
} from './client-options.ts';
import { clientSettings } from './client-settings.ts';

const MAX_WARNINGS = 16;

/** The events of an {@link Aeron} client, for `aeron.on`. */
export interface AeronEvents {
  availableImage: [image: Image];
  unavailableImage: [image: Image];
  availableCounter: [registrationId: number, counterId: number];
  unavailableCounter: [registrationId: number, counterId: number];
  /** An error that occurred in the background. It is printed if there is neither a listener nor an `errorHandler`. */
  error: [error: Error];
  close: [];
}

export class Callbacks {
  readonly guard: ClientGuard = new ClientGuard((error) => this.reportError(error));
  readonly availableCounterHandlers = new HandlerList<AvailableCounterHandler>();
  readonly unavailableCounterHandlers = new HandlerList<UnavailableCounterHandler>();
  readonly closeHandlers = new HandlerList<() => void>();
  readonly diagnostics: ClientDiagnostics;
  readonly #events: EventEmitter<AeronEvents>;
  readonly #dependencies: ClientDependencies;
  readonly #logger: ComponentLogger;
  readonly #pendingEmits = new Queue<() => void>();
  readonly #loggedWarnings = new Set<string>();
  #isFlushing = false;

  constructor(config: ClientConfig, clientId: number, events: EventEmitter<AeronEvents>) {
    const { dependencies, settings, platform, aeronDirectory } = config;
    const identity = { clientId, clientName: settings.clientName, aeronDirectory };
    this.#events = events;
    this.#dependencies = dependencies;
    this.diagnostics = new ClientDiagnostics(platform.diagnostics, identity, (publish) =>
      this.#pendingEmits.push(publish),
    );
    this.#logger = config.logger;
    for (const text of ignoredSettingNotices(clientSettings, settings)) {
      this.warn(text);
    }
  }

  /** Logs each distinct settings warning once. The total is capped, as a warning can contain a peer-chosen channel. */
  warn(text: string): void {
    if (!this.#loggedWarnings.has(text) && this.#loggedWarnings.size < MAX_WARNINGS) {
      this.#loggedWarnings.add(text);
      this.#logger.log('SETTING_NOT_APPLIED', text);
    }
  }

  /** Passes an error to the error handler and the listeners, or prints it if there are none. Never throws. */
  reportError(thrown: unknown): void {
    const error = toError(thrown);
    this.diagnostics.onError(error);
    const { errorHandler } = this.#dependencies;
    try {
      errorHandler?.(error);
    } catch (failure) {
      this.#logger.logError(toError(failure));
    }
    const hasListeners = this.#emit('error', error);
    if (errorHandler === undefined && !hasListeners) {
      this.#logger.logError(error);
    }
  }

  /** Receives the errors that fragment handlers throw. Throws if the application's `subscriberErrorHandler` throws. */
  readonly onSubscriberError = (error: Error): void => {
    const { subscriberErrorHandler } = this.#dependencies;
    if (subscriberErrorHandler === undefined) {
      this.reportError(error);
    } else {
      subscriberErrorHandler(error);
    }
  };

  onImage(change: 'available' | 'unavailable', subscription: Subscription, image: Image): void {
    this.diagnostics.onImage(change, subscription, image);
    this.#pendingEmits.push(() => this.#emit(`${change}Image`, image));
    const handler = subscription[`${change}ImageHandler`];
    if (handler !== undefined) {
      this.guard.invokeHandler(() => handler(image));
    }
  }

  onCounter(
    change: 'available' | 'unavailable',
    counters: CountersReader,
    registrationId: number,
    counterId: number,
  ): void {
    this.diagnostics.onCounterAvailability(change, registrationId, counterId);
    this.#pendingEmits.push(() => this.#emit(`${change}Counter`, registrationId, counterId));
    for (const handler of this[`${change}CounterHandlers`].all()) {
      this.guard.invokeHandler(() => handler(counters, registrationId, counterId));
    }
  }

  onPublicationError(frame: Parameters<PublicationErrorFrameHandler>[0]): void {
    try {
      this.#dependencies.publicationErrorFrameHandler?.(frame);
    } catch (error) {
      this.reportError(error);
    }
  }

  onClose(): void {
    this.#pendingEmits.push(() => this.#emit('close'));
    for (const handler of this.closeHandlers.all()) {
      this.guard.invokeHandler(handler);
    }
  }

  /** Emits the queued events. Must not be called during the duty cycle. */
  flush(): void {
    if (this.#isFlushing) {
      return; // re-entered by a listener; the outer call drains the queue
    }
    this.#isFlushing = true;
    try {
      for (let emit = this.#pendingEmits.shift(); emit !== undefined; emit = this.#pendingEmits.shift()) {
        emit();
      }
    } finally {
      this.#isFlushing = false;
    }
  }

  #emit<E extends keyof AeronEvents>(event: E, ...args: AeronEvents[E]): boolean {
    return emitSafely(this.#events, this.#onListenerError, event, ...args);
  }

  readonly #onListenerError = (error: unknown): void => {
    const { errorHandler } = this.#dependencies;
    if (errorHandler === undefined) {
      this.#logger.logError(toError(error));
      return;
    }
    try {
      errorHandler(toError(error));
    } catch (failure) {
      this.#logger.logError(toError(failure));
    }
  };
}

/** Handlers in insertion order. A handler can be removed by its id or by passing the function itself. */

class HandlerList<H> {
  readonly #handlers = new Map<number, H>();

  add(id: number, handler: H): void {
    this.#handlers.set(id, handler);
  }

  /** Removes a handler by id, or a function's first registration. Returns false if it was not registered. */
  remove(idOrHandler: number | H): boolean {
    if (typeof idOrHandler === 'number') {
      return this.#handlers.delete(idOrHandler);
    }
    for (const [id, handler] of this.#handlers) {
      if (handler === idOrHandler) {
        return this.#handlers.delete(id);
      }
    }
    return false;
  }

  /** Returns a copy of the list, so that handlers can be removed during iteration. */
  all(): H[] {
    return [...this.#handlers.values()];
  }
}
