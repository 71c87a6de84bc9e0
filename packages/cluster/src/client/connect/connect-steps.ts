// SPDX-License-Identifier: Apache-2.0
/** The steps of connecting to a cluster. The text says what is wrong if the step takes too long, and what to check. */

/** The steps of connecting, with the advice for a timeout in each. @source aeron-cluster/AeronCluster.AsyncConnect */
export const CONNECT_STEPS = {
  ADD_EGRESS_SUBSCRIPTION: 'the media driver did not add the subscription to egressChannel',
  AWAIT_INGRESS_CONNECTED:
    'no member accepts messages: does the cluster run, does it have a leader, and are the ingress endpoints right? If it has keys, does it trust the key of this driver?',
  SEND_CONNECT_REQUEST: "can't send the connect request: the member is overloaded",
  AWAIT_CONNECT_RESPONSE:
    'a member has the connect request, but no response arrives: is a leader elected, and can the members reach egressChannel?',
  SEND_CHALLENGE_RESPONSE: "can't send the challenge response: the member is overloaded",
  AWAIT_CHALLENGE_RESPONSE: "the cluster's authenticator did not answer the challenge response",
} as const;

/** Name of a step. */
export type ConnectStep = keyof typeof CONNECT_STEPS;
