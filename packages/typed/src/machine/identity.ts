// SPDX-License-Identifier: Apache-2.0
/** Identifies the caller of a session. */

import type { ClientSession } from '@aeron/cluster';
import { MEMBER_PRINCIPAL } from '@aeron/cluster/internal';
import { isValidName } from '@aeron/core/internal';

const identities = new WeakMap<ClientSession, string>();

/**
 * Returns the principal of a session as a string. A principal that is not a plain name is written in hexadecimal, so
 * two different principals never give the same string.
 */
export function identityOf(session: ClientSession): string {
  let identity = identities.get(session);
  if (identity === undefined) {
    const bytes = Buffer.from(session.encodedPrincipal);
    const text = bytes.toString();
    const isPlain = text === '' || (isValidName(text) && !text.startsWith('hex:') && bytes.equals(Buffer.from(text)));
    identity = isPlain ? text : `hex:${bytes.toString('hex')}`;
    identities.set(session, identity);
  }
  return identity;
}

/**
 * Whether the session has the permissions of a member. In a cluster with security keys, a client without a key has
 * these permissions only if its principal is `MEMBER_PRINCIPAL`.
 */
export function isMember(session: ClientSession): boolean {
  return session.isKeyless ? identityOf(session) === MEMBER_PRINCIPAL : mayBeMember(session);
}

/**
 * Whether the session may belong to a member. If the ingress can't tell clients apart, that is true for every session.
 */
export function mayBeMember(session: ClientSession): boolean {
  const { keyRole } = session;
  return keyRole === undefined ? ['', MEMBER_PRINCIPAL].includes(identityOf(session)) : keyRole === 'member';
}
