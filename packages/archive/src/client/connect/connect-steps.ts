// SPDX-License-Identifier: Apache-2.0
/** The steps of connecting to an archive. The text says what is wrong if the step takes too long, and what to check. */

/**
 * The steps to a control session, with the numbers that the reference gives them.
 *
 * @source aeron-archive/AeronArchive.AsyncConnect
 */
export const CONNECT_STEPS = {
  ADD_STREAMS: 'the media driver did not add the control streams',
  AWAIT_PUBLICATION_CONNECTED:
    'no archive accepts requests: is one running, and is controlRequestChannel the channel on which it accepts clients?',
  SEND_CONNECT_REQUEST: "can't send the connect request: the archive is overloaded",
  AWAIT_CONNECT_RESPONSE:
    'the archive has the connect request, but its response does not arrive: can it reach controlResponseChannel?',
  SEND_CHALLENGE_RESPONSE: "can't send the challenge response: the archive is overloaded",
  AWAIT_CHALLENGE_RESPONSE: "the archive's authenticator did not answer the challenge response",
  AWAIT_ARCHIVE_ID_RESPONSE: 'the archive did not send its id: it is overloaded',
  DONE: '',
} as const;

/** Name of a step. */
export type ConnectStep = keyof typeof CONNECT_STEPS;
