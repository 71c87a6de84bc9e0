// SPDX-License-Identifier: Apache-2.0
/**
 * The actions that the authorisation service checks for each ingress request. The type checker requires a row here for
 * every request type that has a handler.
 */
import type { AuthorisationService } from '@aeron/client/low-level';
import { AdminRequestType, CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';

/** The `AdminRequest` type for a membership change. Java Aeron defines only type 0 (snapshot). */
export const CHANGE_MEMBERS = 1000;

type MessageName = keyof typeof CLUSTER_SCHEMA.messages;
type Action = readonly [message: MessageName, type?: number];

const SNAPSHOT_ACTION: Action = ['AdminRequest', AdminRequestType.SNAPSHOT];

/**
 * A request that Java Aeron does not have also requires the most similar Java Aeron action, so that a deny-list written
 * for Java covers it. A membership change requires a second action, so that the snapshot permission alone does not
 * allow it.
 */
const REQUIRED_ACTIONS = {
  // As in Java Aeron, session requests need no authorisation. Only the authenticator checks them.
  SessionConnectRequest: [],
  ChallengeResponse: [],
  SessionKeepAlive: [],
  SessionCloseRequest: [],
  RelayRequest: [],

  AdminRequest: [SNAPSHOT_ACTION],
  MemberRequest: [SNAPSHOT_ACTION, ['AdminRequest', CHANGE_MEMBERS]],
  // A joining member receives all data, as a backup does.
  MemberJoinRequest: [SNAPSHOT_ACTION, ['BackupQuery'], ['MemberJoinRequest']],
} as const satisfies { readonly [Name in MessageName]?: readonly Action[] };

export type IngressRequestName = keyof typeof REQUIRED_ACTIONS;

export function isRequestAuthorised(
  service: AuthorisationService,
  name: IngressRequestName,
  principal: Uint8Array,
): boolean {
  const actions: readonly Action[] = REQUIRED_ACTIONS[name];
  return actions.every(([message, type]) =>
    service.isAuthorised(CLUSTER_SCHEMA.id, CLUSTER_SCHEMA.messages[message].templateId, type, principal),
  );
}
