// SPDX-License-Identifier: Apache-2.0
import { connectionAdvice, rejectMisspeltParameter } from './channel-advice.ts';

it.each([
  ['aeron:udp?endpoint=239.1.2.3:4000', 'subscription', '239.1.2.4:4000 for status messages'],
  ['aeron:udp?endpoint=localhost:4000', 'subscription', 'localhost:4000 is a loopback address'],
  ['aeron:udp?endpoint=0.0.0.0:4000', 'publication', "must be the subscriber's address"],
  ['aeron:udp?control=a:1|control-mode=dynamic', 'publication', 'must have control=a:1'],
  ['aeron:udp?control=a:1|fc=tagged,g:7/3', 'publication', 'waits for 3 receiving drivers with gtag=7'],
  ['aeron:udp?endpoint=10.0.0.1:4000', 'publication', 'aeron.driver.connect=false'],
  ['aeron:udp?endpoint=127.0.1.1:4000', undefined, 'aeron.driver.connect=false'],
  ['aeron:udp?control-mode=manual', 'subscription', 'addDestination'],
  ['aeron:udp?endpoint=a:1|session-id=5', 'subscription', 'session-id=5'],
  ['aeron-spy:aeron:udp?endpoint=a:1', 'subscription', 'same media driver'],
] as const)('names what can keep %s from connecting', (channel, side, cause) => {
  expect(connectionAdvice(channel, side)).toContain(cause);
});

it('names no cause that the channel rules out', () => {
  expect(connectionAdvice('aeron:udp?endpoint=10.0.0.1:4000', 'subscription')).toBe('');
  expect(connectionAdvice('aeron:udp?endpoint=10.0.0.1:4000|ssc=true', 'publication')).not.toContain('ssc');
  expect(connectionAdvice('aeron:udp?endpoint=localhost:4000', 'publication')).not.toContain('aeron.driver.connect');
});

it.each([
  ['termLength', 'term-length'],
  ['term-lenght', 'term-length'],
  ['SESSION_ID', 'session-id'],
  ['MTU', 'mtu'],
  [' alias', 'alias'],
  ['flowControl', 'fc'],
  ['responseCorrelationId', 'response-correlation-id'],
])('rejects the parameter %j, and suggests %s', (name, suggestion) => {
  expect(() => rejectMisspeltParameter(`aeron:ipc?id=4|${name}=1`)).toThrow(
    expect.objectContaining({ code: 'INVALID_URI', message: expect.stringContaining(`${suggestion}?`) }),
  );
});

it("accepts an application's own parameters", () => {
  expect(() => rejectMisspeltParameter('aeron:ipc?id=4|department=risk|tether=false')).not.toThrow();
});
