// SPDX-License-Identifier: Apache-2.0
/**
 * The actions that the authorisation service checks for each ingress request. The handler of a new request does not
 * compile until the request has a row here.
 */
import type { AuthorisationService } from '@aeron/client/low-level';
import { AdminRequestType, CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';

/** The type of the admin request that changes the members. Java Aeron defines only the type 0. */
export const CHANGE_MEMBERS = 1000;

type MessageName = keyof typeof CLUSTER_SCHEMA.messages;
type Action = readonly [message: MessageName, type?: number];

const SNAPSHOT: Action = ['AdminRequest', AdminRequestType.SNAPSHOT];

/**
 * Each of this implementation's own requests also requires the closest Java Aeron action, so that a deny-list written
 * for Java covers it. A membership change needs an extra action, so that the snapshot permission does not grant it.
 */
const ACTIONS = {
  // As in Java Aeron, only the authenticator decides about sessions.
  SessionConnectRequest: [],
  ChallengeResponse: [],
  SessionKeepAlive: [],
  SessionCloseRequest: [],
  RelayRequest: [],

  AdminRequest: [SNAPSHOT],
  MemberRequest: [SNAPSHOT, ['AdminRequest', CHANGE_MEMBERS]],
  MemberJoinRequest: [SNAPSHOT, ['BackupQuery'], ['MemberJoinRequest']], // A member gets all data, as a backup does.
} as const satisfies { readonly [Name in MessageName]?: readonly Action[] };

export type IngressRequestName = keyof typeof ACTIONS;

export function mayRequest(service: AuthorisationService, name: IngressRequestName, principal: Uint8Array): boolean {
  const actions: readonly Action[] = ACTIONS[name];
  return actions.every(([message, type]) =>
    service.isAuthorised(CLUSTER_SCHEMA.id, CLUSTER_SCHEMA.messages[message].templateId, type, principal),
  );
}
