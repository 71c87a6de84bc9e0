// SPDX-License-Identifier: Apache-2.0
/** Who the caller of a session is. */

import type { ClientSession } from '@aeron/cluster';
import { MEMBER_PRINCIPAL } from '@aeron/cluster/internal';
import { isName } from '@aeron/core/internal';

const identities = new WeakMap<ClientSession, string>();

/**
 * The principal of a session as text. One that is no plain name is in hexadecimal, so different ones never look alike.
 */
export function identityOf(session: ClientSession): string {
  let identity = identities.get(session);
  if (identity === undefined) {
    const bytes = Buffer.from(session.encodedPrincipal);
    const text = bytes.toString();
    const isPlain = text === '' || (isName(text) && !text.startsWith('hex:') && bytes.equals(Buffer.from(text)));
    identity = isPlain ? text : `hex:${bytes.toString('hex')}`;
    identities.set(session, identity);
  }
  return identity;
}

/**
 * Whether the session has the rights of a member. In a cluster with keys, a client without one needs the principal for
 * that.
 */
export function isMember(session: ClientSession): boolean {
  return session.isKeyless ? identityOf(session) === MEMBER_PRINCIPAL : mayBeMember(session);
}

/** Whether the session may be that of a member. Through an ingress that tells no clients apart, each may. */
export function mayBeMember(session: ClientSession): boolean {
  const { keyRole } = session;
  return keyRole === undefined ? ['', MEMBER_PRINCIPAL].includes(identityOf(session)) : keyRole === 'member';
}
