// SPDX-License-Identifier: Apache-2.0
import { errorText } from '@aeron/core/base/error-data';
import { AeronError, withFields } from '@aeron/core/internal';
import { factsOf } from './error-record.ts';

it('reads the codes and fields of an error, whatever its message says', () => {
  const cause = Object.assign(new Error('bind'), { code: 'EADDRINUSE' });
  const text = withFields`x: FATAL - [TIMEOUT] mtu=7 streamId=${-3} path=${'/a'}\n    fields: {"mtu":7}`;
  const error = Object.assign(new AeronError('ARCHIVE', text, { cause }), { errorCode: 'STORAGE_SPACE' });
  expect(factsOf(errorText(error))).toEqual({
    codes: ['ARCHIVE', 'EADDRINUSE', 'STORAGE_SPACE'],
    isFatal: false,
    fields: { streamId: -3 },
  });
});

it("reads the classes and the category of Java Aeron's errors", () => {
  const record =
    'io.aeron.exceptions.AeronException: FATAL - channel error\n\tat io.aeron.A.b(A.java:1)\n' +
    'Caused by: java.net.BindException\n\tat java.base/sun.nio.ch.Net.bind0(Native Method)\n';
  expect(factsOf(record)).toEqual({ codes: ['AeronException', 'BindException'], isFatal: true, fields: {} });
});
