// SPDX-License-Identifier: Apache-2.0

import { defaultPrincipal } from '@aeron/client/internal';
import { ALLOW_ALL_AUTHENTICATOR } from '@aeron/client/low-level';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import { AeronError } from '@aeron/core';
import { checkArgument, Expect, SCHEMA_ID_OFFSET, withFields } from '@aeron/core/internal';
import { sessionOwner } from '../../state/session-owner.ts';
import type { ConsensusModuleControl } from '../base/consensus-module-extension.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { ClientFrontend } from './client-frontend.ts';

/** Creates the `ConsensusModuleControl` through which an extension calls the consensus module. */
export function extensionControl(
  dependencies: SessionDependencies,
  clients: ClientFrontend,
): Omit<ConsensusModuleControl, 'archive'> {
  const { aeron, authorisationService, clusterClock, config, counters, publisher, state, view } = dependencies;
  const { sessions } = state;
  return {
    aeron,
    authorisationService,
    config,
    commitPositionCounterId: counters.commitPosition.id,
    time: () => clusterClock.time(),
    append: (message) => {
      checkSchema(message);
      return view.isAppending && publisher.appendBytes(message) !== undefined;
    },
    send: (clusterSessionId, message) => {
      checkSessionId(clusterSessionId);
      checkSchema(message);
      return clients.sendBytes(clusterSessionId, message);
    },
    principalOf: (id) => {
      checkSessionId(id);
      const session = sessions.isOpen(id) ? sessions.get(id) : undefined;
      if (session === undefined || session.encodedPrincipal !== undefined) {
        return session?.encodedPrincipal;
      }
      // A session that was loaded from a snapshot has no principal, only the identity of its owner. Without an
      // authenticator, the principal follows from that identity. With an authenticator, it is unknown.
      const owner = dependencies.authenticator === ALLOW_ALL_AUTHENTICATOR ? sessionOwner(session) : undefined;
      return owner === undefined ? new Uint8Array(0) : defaultPrincipal(owner);
    },
    closeSession: (id) => {
      checkSessionId(id);
      sessions.close(id, 'SERVICE_ACTION');
    },
  };
}

/** Checks that a message's SBE header has a non-cluster schema, so that it can't be mistaken for a cluster message. */
function checkSchema(message: Uint8Array): void {
  checkArgument('message', message, Expect.bytes);
  const schemaId = (message[SCHEMA_ID_OFFSET] ?? 0) | ((message[SCHEMA_ID_OFFSET + 1] ?? 0) << 8);
  if (message.length < CLUSTER_SCHEMA.header.length || schemaId === CLUSTER_SCHEMA.id) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`an extension message must start with an SBE header whose schema id is not that of the cluster: schemaId=${schemaId} length=${message.length}`,
    );
  }
}

function checkSessionId(clusterSessionId: number): void {
  checkArgument('clusterSessionId', clusterSessionId, Expect.safeInteger);
}
