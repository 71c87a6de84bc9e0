// SPDX-License-Identifier: Apache-2.0
/**
 * The information that client and leader exchange when a client reconnects. Both use free text that the reference only
 * displays.
 *
 * The client names its old session, and the leader closes that at once. Otherwise dead sessions use up the limit until
 * they time out. The leader names the first term since its start. From that the client learns whether the cluster was
 * restarted.
 */

import { NULL_VALUE } from '../consensus/messages.ts';
import { isSessionSecret } from './session-owner.ts';
import type { SessionIdentity } from './session-table.ts';

/** The id alone is not enough: a cluster that starts from nothing gives it to another client. */
export type SessionName = Pick<SessionIdentity, 'clusterSessionId' | 'correlationId'>;

const REPLACES = / replaces session (\d{1,15})\/(\d{1,16})$/;
const FIRST_TERM = /^firstTermId=(\d{1,15})$/;

/** @returns the client information of a connect request, with the name of the old session. */
export function withReplacedSession(clientInfo: string, { clusterSessionId, correlationId }: SessionName): string {
  return `${clientInfo} replaces session ${clusterSessionId}/${correlationId}`;
}

/** @returns the open session that the client information names with its secret. Other correlation ids are easy to guess. */
export function replacedSession(
  clientInfo: string,
  sessions: { get(clusterSessionId: number): SessionIdentity | undefined },
): SessionIdentity | undefined {
  const [, id = NULL_VALUE, correlationId] = REPLACES.exec(clientInfo) ?? [];
  const session = sessions.get(Number(id));
  return isSessionSecret(session?.correlationId) && String(session.correlationId) === correlationId
    ? session
    : undefined;
}

/** @returns the detail of the event that opens a session. It is empty for new clients, as in the reference. */
export function openEventDetail(clientInfo: string, firstTermId: number): string {
  return REPLACES.test(clientInfo) ? `firstTermId=${firstTermId}` : '';
}

/** @returns the first term since the start of the leader; -1 if the detail does not tell it. */
export function firstTermIdOf(detail: string): number {
  return Number(FIRST_TERM.exec(detail)?.[1] ?? NULL_VALUE);
}
