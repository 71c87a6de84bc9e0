// SPDX-License-Identifier: Apache-2.0
/** Identifies the caller of a session. */

import type { ClientSession } from '@aeron/cluster';
import { MEMBER_PRINCIPAL } from '@aeron/cluster/internal';
import { isValidName } from '@aeron/core/internal';
import { rejection, type StoredOutcome } from './budgets.ts';

const identities = new WeakMap<ClientSession, string>();

/** Returns a session's principal as a string. Unless it is a valid name, it is hex-encoded to avoid collisions. */
export function identityOf(session: ClientSession): string {
  let identity = identities.get(session);
  if (identity === undefined) {
    const bytes = Buffer.from(session.encodedPrincipal);
    const text = bytes.toString();
    const canUseAsIs =
      text === '' || (isValidName(text) && !text.startsWith('hex:') && bytes.equals(Buffer.from(text)));
    identity = canUseAsIs ? text : `hex:${bytes.toString('hex')}`;
    identities.set(session, identity);
  }
  return identity;
}

/** Whether the session has member permissions. In a cluster with keys, a keyless client needs `MEMBER_PRINCIPAL`. */
export function isMember(session: ClientSession): boolean {
  return session.isKeyless ? identityOf(session) === MEMBER_PRINCIPAL : mayBeMember(session);
}

const READ_ONLY_KEY = rejection('FORBIDDEN', 'a replica key is read-only. Use a key with the role client');

/** Rejects the service's own commands for a replica key. Before feature level 2, only built-in commands did that. */
export function readOnlyRejectionOf({ keyRole }: ClientSession, featureLevel: number): StoredOutcome | undefined {
  return keyRole === 'replica' && featureLevel >= 2 ? READ_ONLY_KEY : undefined;
}

/** Whether the session could belong to a member. True for all sessions if the cluster does not identify clients. */
export function mayBeMember(session: ClientSession): boolean {
  const { keyRole } = session;
  return keyRole === undefined ? ['', MEMBER_PRINCIPAL].includes(identityOf(session)) : keyRole === 'member';
}
