// SPDX-License-Identifier: Apache-2.0
/** Registers clients. A client sends a hello before its first command, and gets a client id for its commands. */

import type { ClientSession } from '@aeron/cluster';
import { FORMATS, fail, newerVersionError } from '@aeron/core/internal';
import { failure, type Hello, PROTOCOL_VERSION } from '@aeron/service-protocol/internal';
import { identityOf } from '../machine/identity.ts';
import type { RequestDependencies } from './executor.ts';

export function onHello(dependencies: RequestDependencies, session: ClientSession, hello: Hello): void {
  const { id, protocolVersion, secret } = hello;
  const { executor, replies, state } = dependencies;
  const { scalars, clients, earlyHellos } = state;
  const versionError = newerVersionError(FORMATS.envelope, protocolVersion);
  if (versionError !== undefined) {
    // The response names our protocol version, so that a newer client can retry its hello in that version.
    replies.respond(session, id, { ...failure('FORMAT_TOO_NEW', versionError.message), data: PROTOCOL_VERSION });
  } else if (protocolVersion !== PROTOCOL_VERSION) {
    const details = `protocolVersion=${protocolVersion} supported=${PROTOCOL_VERSION}`;
    replies.respond(session, id, failure('INVALID_MESSAGE', `unknown envelope version: ${details}`));
  } else if (scalars.version === 0) {
    earlyHellos.set(session.id, hello);
  } else {
    const { nowMs } = executor;
    clients.add(++scalars.lastClientId, identityOf(session), secret, nowMs);
    clients.trim(identityOf(session), nowMs, executor.rules.limits);
    replies.respond(session, id, { code: null, result: scalars.lastClientId });
  }
}

/** Responds to the hellos that arrived before the first version of the service was activated. */
export function respondToDeferredHellos(dependencies: RequestDependencies): void {
  const { cluster, state } = dependencies;
  for (const [sessionId, hello] of state.earlyHellos) {
    state.earlyHellos.delete(sessionId);
    onHello(
      dependencies,
      cluster.session(sessionId) ?? fail('a queued client registration (hello) outlived its session'),
      hello,
    );
  }
}
