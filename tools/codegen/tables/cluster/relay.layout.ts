// SPDX-License-Identifier: Apache-2.0
/**
 * Layout table for the sessions that a gateway relays. Java Aeron does not have these messages. See
 * docs/internals/typed-services.md#the-gateway.
 */
import { boolean32, enumeration, i64, message, one, varBytes } from '../../sbe-rows.ts';
import { cluster, LEADERSHIP_TERM_ID } from './common.layout.ts';

const OF_CONNECTION = {
  leadershipTermId: LEADERSHIP_TERM_ID.at(0),
  clusterSessionId: i64.at(8).about("The gateway's own session."),
  connectionId: i64.at(16).about('Chosen by the gateway, and never reused for another connection.'),
};

export const relayCode = enumeration(
  'RelayCode',
  { OPENED: 0, REJECTED: 1, FULL: 2, CLOSED: 3, HELD: 4, RELEASED: 5 },
  'A state change of a relayed session. From HELD until RELEASED, the gateway sends nothing for the caller.',
);

export const relayRequest = message(
  cluster,
  1160,
  'RelayRequest',
  {
    ...OF_CONNECTION,
    isOpen: boolean32.at(24).about('False closes the session.'),
    caller: varBytes.about('The principal of the session, in UTF-8.'),
  },
  { doc: 'A gateway requests a session for a connection. It repeats the request to each new leader.' },
);

export const relayEvent = message(
  cluster,
  1161,
  'RelayEvent',
  {
    ...OF_CONNECTION,
    relayedSessionId: i64.at(24).about('-1 unless the code is OPENED.'),
    code: one(relayCode).at(32),
    detail: varBytes.about('In UTF-8: the caller for HELD and RELEASED, and otherwise the reason.'),
  },
  { doc: 'From the leader to a gateway.' },
);
