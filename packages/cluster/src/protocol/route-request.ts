// SPDX-License-Identifier: Apache-2.0
/**
 * Java Aeron applications send two request types without the last field and its length prefix. This file accepts them.
 * A Java member reads zeros beyond the end of such a message, and so treats the field as empty.
 */

import { checkMessageNotNewer } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import type { SbeRouter } from '@aeron/codecs/sbe';
import { AtomicBuffer, isAeronError } from '@aeron/core/internal';

const { header, messages } = CLUSTER_SCHEMA;
const LENGTH_FIELD_LENGTH = 4;

/** Routes a message. An `AdminRequest` may lack its payload, and a `BackupQuery` its credentials. */
export function routeRequest<Context>(
  router: SbeRouter<typeof messages, Context>,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  context: Context,
): void {
  checkMessageNotNewer(CLUSTER_SCHEMA, buffer, offset, length);
  try {
    router.route(buffer, offset, length, context);
  } catch (error) {
    const padded = isAeronError(error, 'INVALID_MESSAGE') ? appendEmptyLastField(buffer, offset, length) : undefined;
    if (padded === undefined) {
      throw error;
    }
    router.route(padded, 0, padded.capacity, context);
  }
}

/** Returns a copy of the request with an empty last field appended, or undefined if it is still invalid. */
function appendEmptyLastField(buffer: AtomicBuffer, offset: number, length: number): AtomicBuffer | undefined {
  const templateId = length < header.length ? undefined : header.templateId(buffer, offset);
  const messageType = [messages.AdminRequest, messages.BackupQuery].find((each) => each.templateId === templateId);
  if (messageType === undefined) {
    return undefined;
  }
  const padded = AtomicBuffer.allocate(length + LENGTH_FIELD_LENGTH);
  padded.putBytes(0, buffer, offset, length);
  const message = new messageType.Flyweight().wrap(padded, 0);
  const isValid = message.validate(padded.capacity) === undefined && message.encodedLength === padded.capacity;
  return isValid && ('payload' in message ? message.payload : message.encodedCredentials).length === 0
    ? padded
    : undefined;
}
