// SPDX-License-Identifier: Apache-2.0
/**
 * Accepts two requests that Java Aeron applications send without their last field and its length prefix. A Java member
 * reads zeros beyond the end of such a message, and so treats the field as empty.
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
    const whole = isAeronError(error, 'INVALID_MESSAGE') ? withLastField(buffer, offset, length) : undefined;
    if (whole === undefined) {
      throw error;
    }
    router.route(whole, 0, whole.capacity, context);
  }
}

/** Returns a copy of the request with an empty last field appended, or undefined if it is still invalid. */
function withLastField(buffer: AtomicBuffer, offset: number, length: number): AtomicBuffer | undefined {
  const templateId = length < header.length ? undefined : header.templateId(buffer, offset);
  const row = [messages.AdminRequest, messages.BackupQuery].find((each) => each.templateId === templateId);
  if (row === undefined) {
    return undefined;
  }
  const whole = AtomicBuffer.allocate(length + LENGTH_FIELD_LENGTH);
  whole.putBytes(0, buffer, offset, length);
  const message = new row.Flyweight().wrap(whole, 0);
  const isWhole = message.validate(whole.capacity) === undefined && message.encodedLength === whole.capacity;
  return isWhole && ('payload' in message ? message.payload : message.encodedCredentials).length === 0
    ? whole
    : undefined;
}
