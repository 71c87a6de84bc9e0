// SPDX-License-Identifier: Apache-2.0
import { isLoopback, isLoopbackEndpoint } from './loopback.ts';

const LOOPBACK = [
  ...['localhost', 'LocalHost', '127.0.0.1', '127.255.249.199', '::1', '[::1]', '[::1%lo]', '0:0:0:0:0:0:0:1'],
  ...['::ffff:127.0.0.1', '[::FFFF:7f01:203]'],
];
const OTHERS = [
  ...['', 'localhost.example', 'a.localhost', '127.0.0.1.example', '127.example', '127.0.0.256', '127.0.0.09', '127.1'],
  ...['128.0.0.1', '0.0.0.0', '::', '::11', '1::1', '0:1', '::ffff:128.0.0.1', '::ffff:7f:1', '::127.0.0.1', '::1]@a'],
];

it('accepts every notation of a loopback address, and no name that only looks like one', () => {
  expect([...LOOPBACK, ...OTHERS].filter(isLoopback)).toEqual(LOOPBACK);
});

it('accepts an endpoint only with its port', () => {
  const endpoints = ['localhost:0', '127.0.0.2:9000', '[::1]:9000'];
  expect([...endpoints, 'localhost', '[::1]', '::1', 'a:9000', ''].filter(isLoopbackEndpoint)).toEqual(endpoints);
});
