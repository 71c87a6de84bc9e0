// SPDX-License-Identifier: Apache-2.0
/**
 * Optional OpenTelemetry integration. All 1.x versions of its API share their providers through one global, so this
 * package needs no dependency on it.
 */
const OTEL_API_SYMBOL = Symbol.for('opentelemetry.js.api.1');
const SUPPRESS_TRACING = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING');
const TRACEPARENT = /^[\da-f]{2}-[\da-f]{32}-[\da-f]{16}-[\da-f]{2}$/;

type Carrier = Record<string, string | undefined>;
type Parent = { setValue(key: symbol, value: unknown): Parent };
export type Span = { setStatus(status: { code: number; message: string }): void; end(): void };
export type Tracer = {
  startActiveSpan<Result>(name: string, options: object, parent: unknown, run: (span: Span) => Result): Result;
};

interface Providers {
  readonly trace?: { getTracer(name: string): Tracer };
  readonly context?: { active(): Parent };
  readonly propagation?: {
    inject(context: unknown, carrier: Carrier, setter: object): void;
    extract(context: unknown, carrier: Carrier, getter: object): Parent;
  };
}

const CARRIER_ACCESSORS = {
  keys: Object.keys,
  get: (carrier: Carrier, key: string) => carrier[key],
  set: (carrier: Carrier, key: string, value: string) => Object.assign(carrier, { [key]: value }),
};

/** The values of OpenTelemetry's `SpanKind` and `SpanStatusCode`. */
export const SPAN = { server: 1, consumer: 4, error: 2 } as const;

const providers = (): Providers | undefined => (globalThis as { [OTEL_API_SYMBOL]?: Providers })[OTEL_API_SYMBOL];

export const isTraceparent = (field: unknown): boolean => typeof field === 'string' && TRACEPARENT.test(field);

/** Returns the `traceparent` of the active span, or undefined if there is none. */
export function activeTraceparent(): string | undefined {
  const api = providers();
  if (api?.context === undefined) {
    return undefined;
  }
  const carrier: Carrier = {};
  api.propagation?.inject(api.context.active(), carrier, CARRIER_ACCESSORS);
  return isTraceparent(carrier.traceparent) ? carrier.traceparent : undefined;
}

export const currentTracer = (): Tracer | undefined => providers()?.trace?.getTracer('@aeron/cluster');

/** Whether the application has set up a context manager. Without one, a span can't have a parent. */
export const hasContextManager = (): boolean => providers()?.context !== undefined;

/** Returns the parent context for the span of a call. Use it only if `hasContextManager` returns true. */
export function parentContextOf(traceparent: string | undefined, isRecorded: boolean): unknown {
  const { context, propagation } = providers() as Required<Providers>;
  const parent = propagation?.extract(context.active(), { traceparent }, CARRIER_ACCESSORS) ?? context.active();
  return isRecorded ? parent : parent.setValue(SUPPRESS_TRACING, true);
}

/** Runs the handler of a worker in a span whose parent is the span of the producer. */
export function inConsumerSpan(
  {
    topic,
    consumer,
    offset,
    traceparent,
  }: { topic: string; consumer: string; offset: number; traceparent: string | undefined },
  run: () => unknown,
): unknown {
  const tracer = currentTracer();
  if (tracer === undefined || !hasContextManager()) {
    return run();
  }
  const attributes = {
    'messaging.system': 'aeron',
    'messaging.destination.name': topic,
    'messaging.consumer.group.name': consumer,
    'aeron.offset': offset,
  };
  const parent = parentContextOf(isTraceparent(traceparent) ? traceparent : undefined, true);
  return tracer.startActiveSpan(`process ${topic}`, { kind: SPAN.consumer, attributes }, parent, async (span) => {
    try {
      await run();
    } catch (error) {
      span.setStatus({ code: SPAN.error, message: String((error as Error | undefined)?.message) });
      throw error;
    } finally {
      span.end();
    }
  });
}
