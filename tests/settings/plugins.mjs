// SPDX-License-Identifier: Apache-2.0
// The module for each setting that names one. Its parts allow everything.
import { event, eventTable } from '@aeron/agent';

export const suppliers = {};

export const eventTables = [
  eventTable(
    { context: 'OWN', typeCode: 100, property: 'aeron.event.own.log' },
    { DONE: event(1, 'it is done', { count: 'i64' }) },
  ),
];

export function createAuthenticator() {
  const accept = (session) => session.authenticate(Buffer.from('anybody'));
  return {
    onConnectRequest: () => undefined,
    onChallengeResponse: () => undefined,
    onConnectedSession: accept,
    onChallengedSession: accept,
  };
}

export const createAuthorisationService = () => ({ isAuthorised: () => true });
export const createAppVersionValidator = () => (own, found) => own === found;
export const createErrorHandler = () => (error, next) => next(error);
export const createClusterClock = () => ({ time: Date.now });
export const createChecksum = () => (buffer, offset, length) =>
  buffer.subarray(offset, length).reduce((sum, byte) => sum + byte, 0);
