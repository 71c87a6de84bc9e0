// SPDX-License-Identifier: Apache-2.0
/** The header in front of every application message: to and from clients, in the log, and from services. */
import type { MessageBytes, MessageParts, Publication } from '@aeron/client';
import type { MessageRange } from '@aeron/client/low-level';
import { DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, SessionMessageHeaderFlyweight } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core/internal';
import { cloneMessage } from './clone-message.ts';

/** The length in bytes of the header that precedes each application message. */
export const SESSION_HEADER_LENGTH: number = SessionMessageHeaderFlyweight.computeLength();

/** The bytes that a message takes in the log in addition to its payload. */
export const ENTRY_OVERHEAD_LENGTH: number = DATA_HEADER_BLOCK_LENGTH + SESSION_HEADER_LENGTH;

/**
 * The timestamp value that marks a session message as a query. Leaders overwrite ingress timestamps, so a leader
 * without query support appends the query as an ordinary message.
 */
export const QUERY_MARK = -0x51_55_45_52_59;

/** The int32 after a timer event that continues a batch. Java Aeron and release 0.4.0 ignore it. */
export const TIMER_BATCH_MARK = 0x48_43_54_42;

/** The offset of the template id in a message header. The schema id follows, so one read gets both. */
const TEMPLATE_ID_OFFSET = 2;
const SESSION_MESSAGE_IDS = CLUSTER_SCHEMA.messages.SessionMessageHeader.templateId | (CLUSTER_SCHEMA.id << 16);

/** Whether a message of the cluster's protocol carries an application message. */
export function isSessionMessage(buffer: AtomicBuffer, offset: number, length: number): boolean {
  return (
    length >= SESSION_HEADER_LENGTH && buffer.view.getInt32(offset + TEMPLATE_ID_OFFSET, true) === SESSION_MESSAGE_IDS
  );
}

export function newSessionHeader(): SessionMessageHeaderFlyweight {
  return new SessionMessageHeaderFlyweight()
    .wrapAndApplyHeader(AtomicBuffer.allocate(SESSION_HEADER_LENGTH), 0)
    .set({ leadershipTermId: -1, clusterSessionId: -1, timestamp: 0 });
}

/**
 * Offers a header and a message as one message.
 *
 * @param message a range of bytes, a string, or parts. `offset` and `length` select the bytes to send.
 * @returns the same as `Publication.offer`.
 */
export function offerWithHeader(
  { buffer }: SessionMessageHeaderFlyweight,
  publication: Publication,
  message: MessageBytes | MessageParts,
  offset?: number,
  length?: number,
): number {
  if (offset !== undefined && (length === undefined || typeof message === 'string')) {
    return publication.offer([buffer, cloneMessage(message, offset, length)]);
  }
  if (length !== undefined) {
    return publication.offer(buffer, 0, SESSION_HEADER_LENGTH, message as MessageRange, offset ?? 0, length);
  }
  if (message instanceof Uint8Array) {
    return publication.offer(buffer, 0, SESSION_HEADER_LENGTH, message, 0, message.length);
  }
  return publication.offer([buffer, ...(isParts(message) ? message : [message])]);
}

function isParts(message: MessageBytes | MessageParts): message is MessageParts {
  return Array.isArray(message);
}
