// SPDX-License-Identifier: Apache-2.0
/** Argument validators for the objects of the Aeron packages, and for implementations of their interfaces. */
import { Expect } from '@aeron/base/internal';

export const ExpectObject = {
  aeron: Expect.object('an Aeron client', 'asyncAddPublication'),
  agentInvoker: Expect.object('an agent invoker', 'invoke'),
  atomicBuffer: Expect.object('an AtomicBuffer', 'capacity', 'bytes'),
  authenticator: Expect.object('an authenticator', 'onConnectRequest', 'onConnectedSession'),
  authorisationService: Expect.object('an authorisation service', 'isAuthorised'),
  channelUri: Expect.object('a ChannelUri', 'forEachParameter'),
  clientConfig: Expect.object('the resolved options of a client', 'settings', 'channels'),
  countersReader: Expect.object('a CountersReader', 'maxCounterId'),
  credentialsSupplier: Expect.object('a credentials supplier', 'encodedCredentials'),
  idleStrategy: Expect.object('an idle strategy', 'idle', 'reset'),
  logger: Expect.object('a logger with the methods info, warn and error', 'info', 'warn', 'error'),
  platform: Expect.object('a platform', 'clock', 'files'),
  subscription: Expect.object('a subscription', 'poll', 'images'),
} as const;
