// SPDX-License-Identifier: Apache-2.0
import { headersLengthOf, MAX_HEADERS_LENGTH, MAX_RECORD_LENGTH, recordLengthOf } from './records.ts';
import { isTraceContext, MAX_TRACE_LENGTH, traceContextOf, withTrace } from './trace-context.ts';

const traceparent = `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`;
const trace = { traceparent, baggage: 'tenant=one' };
const fields = { key: undefined, id: undefined, headers: {}, value: new Uint8Array(1), isPacked: false };

it('a context keeps each header up to its limit, and loses the longest one beyond it', () => {
  const room = MAX_TRACE_LENGTH - headersLengthOf({ traceparent, 'X-B3-Sampled': '1', baggage: '' });
  const contextOf = (length: number) =>
    traceContextOf(Object.entries({ baggage: 'b'.repeat(length), traceparent, 'X-B3-Sampled': '1' }));
  expect(contextOf(room)?.baggage).toHaveLength(room);
  expect(isTraceContext(contextOf(room))).toBe(true);
  expect(isTraceContext({ ...contextOf(room), baggage: 'b'.repeat(room + 1) })).toBe(false);
  expect(contextOf(room + 1)).toEqual({ traceparent, 'X-B3-Sampled': '1' });
});

it.each([
  ['traceparent', 'garbage'],
  ['aeron-reason', 'lost'],
  ['__proto__', 'x'],
  ['baggage', 'a\nb'],
  ['baggage', 7],
])('a client leaves out the header %s=%j, and a member rejects it', (name, value) => {
  expect(traceContextOf([[name, value]])).toBeUndefined();
  expect(
    isTraceContext(
      Object.fromEntries([
        ['tracestate', 'a=b'],
        [name, value],
      ]),
    ),
  ).toBe(false);
});

it("a message's own headers win, and a message that names its parent gets nothing", () => {
  expect(withTrace({ ...fields, headers: { baggage: 'own' } }, trace).headers).toEqual({ traceparent, baggage: 'own' });
  expect(withTrace({ ...fields, headers: { traceparent: 'own' } }, trace).headers).toEqual({ traceparent: 'own' });
});

it('a context never makes a message too large', () => {
  const value = new Uint8Array(1 + MAX_RECORD_LENGTH - recordLengthOf(fields));
  const headers = { a: 'a'.repeat(MAX_HEADERS_LENGTH - headersLengthOf({ a: '' })) };
  expect(withTrace({ ...fields, value }, trace).headers).toEqual({});
  expect(withTrace({ ...fields, headers }, trace).headers).toEqual(headers);
});
