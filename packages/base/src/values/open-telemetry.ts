// SPDX-License-Identifier: Apache-2.0
/**
 * The providers of OpenTelemetry, if the application has set it up. All 1.x versions of its API share them through one
 * global, so our packages need no dependency on it.
 */
const OTEL_API_SYMBOL = Symbol.for('opentelemetry.js.api.1');

export interface OtelContext {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): OtelContext;
  deleteValue(key: symbol): OtelContext;
}

export interface OtelSpan {
  setStatus(status: { code: number; message: string }): void;
  end(): void;
}

export interface OtelTracer {
  startActiveSpan<Result>(name: string, options: object, parent: OtelContext, run: (span: OtelSpan) => Result): Result;
}

export interface OtelProviders {
  readonly trace?: { getTracer(name: string): OtelTracer };
  readonly context?: {
    active(): OtelContext;
    with<Result>(context: OtelContext, run: () => Result): Result;
  };
  readonly propagation?: {
    inject(context: OtelContext, carrier: object, setter: object): void;
    extract(context: OtelContext, carrier: object, getter: object): OtelContext;
    fields(): string[];
  };
}

export function otelProviders(): OtelProviders | undefined {
  return (globalThis as { [OTEL_API_SYMBOL]?: OtelProviders })[OTEL_API_SYMBOL];
}

/** A context without a span and without baggage. The API's own `ROOT_CONTEXT` is not among the globals. */
export const EMPTY_OTEL_CONTEXT = contextOf(new Map());

/** Calls `run` outside of any trace. Work that outlives its starter must not keep the starter's span and baggage. */
export function withoutTrace<Result>(run: () => Result): Result {
  const manager = otelProviders()?.context;
  return manager === undefined ? run() : manager.with(EMPTY_OTEL_CONTEXT, run);
}

function contextOf(values: ReadonlyMap<symbol, unknown>): OtelContext {
  return {
    getValue: (key) => values.get(key),
    setValue: (key, value) => contextOf(new Map(values).set(key, value)),
    deleteValue: (key) => contextOf(new Map([...values].filter(([other]) => other !== key))),
  };
}
