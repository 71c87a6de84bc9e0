// SPDX-License-Identifier: Apache-2.0
/**
 * The context of a trace, as calls and messages carry it. It enters the log and the replicated state, so these rules
 * belong to a feature level. See docs/internals/typed-services.md#traces.
 */
import {
  headersLengthOf,
  MAX_HEADERS_LENGTH,
  MAX_RECORD_LENGTH,
  RESERVED_HEADER_PREFIX,
  type RecordFields,
  recordLengthOf,
} from './records.ts';

/** The headers that a propagator of OpenTelemetry writes, such as `traceparent`, `tracestate` and `baggage`. */
export type TraceContext = Readonly<Record<string, string>>;

/** Below this level, a call carries only a `traceparent`, and its events, messages and timers carry nothing. */
export const TRACE_CONTEXT_LEVEL = 2;
/** Each event and message of a command gets a copy of the context, so it must be short. */
export const MAX_TRACE_LENGTH = 4096;
const TRACEPARENT = /^[\da-f]{2}-[\da-f]{32}-[\da-f]{16}-[\da-f]{2}$/;
const HEADER_NAME = /^[\dA-Za-z][\w.%-]{0,127}$/;
const HEADER_VALUE = /^[\t -~]*$/;

export const isTraceparent = (value: unknown): value is string => typeof value === 'string' && TRACEPARENT.test(value);

export function isTraceContext(value: unknown): value is TraceContext {
  return (
    Object.prototype.toString.call(value) === '[object Object]' &&
    Object.entries(value as object).every(isTraceHeader) &&
    headersLengthOf(value as TraceContext) <= MAX_TRACE_LENGTH &&
    !hasOnlyTraceparent(value as TraceContext)
  );
}

/** Whether the context needs no feature level. Such a context has a shorter encoding, and an empty one has none. */
export function hasOnlyTraceparent(trace: TraceContext): boolean {
  for (const name in trace) {
    if (name !== 'traceparent') {
      return false;
    }
  }
  return true;
}

/**
 * Builds a context from headers. Tracing must never fail a call, so this leaves out the invalid headers, and then the
 * longest ones until the rest fits.
 */
export function traceContextOf(
  headers: readonly (readonly [name: string, value: unknown])[],
): TraceContext | undefined {
  const valid = headers.filter(isTraceHeader).sort(([, a], [, b]) => a.length - b.length);
  const trace: Record<string, string> = {};
  let length = 0;
  for (const [name, value] of valid) {
    length += headersLengthOf({ [name]: value });
    if (length > MAX_TRACE_LENGTH) {
      break;
    }
    trace[name] = value;
  }
  return Object.keys(trace).length === 0 ? undefined : trace;
}

/** Adds a context to the headers of a message, unless the message names its own parent, or has no room for it. */
export function withTrace(fields: RecordFields, trace: TraceContext | undefined): RecordFields {
  if (trace === undefined || Object.hasOwn(fields.headers, 'traceparent')) {
    return fields;
  }
  const traced = { ...fields, headers: { ...trace, ...fields.headers } };
  const fits = headersLengthOf(traced.headers) <= MAX_HEADERS_LENGTH && recordLengthOf(traced) <= MAX_RECORD_LENGTH;
  return fits ? traced : fields;
}

function isTraceHeader(header: readonly [string, unknown]): header is readonly [string, string] {
  const [name, value] = header;
  return name === 'traceparent'
    ? isTraceparent(value)
    : HEADER_NAME.test(name) &&
        !name.startsWith(RESERVED_HEADER_PREFIX) &&
        typeof value === 'string' &&
        HEADER_VALUE.test(value);
}
