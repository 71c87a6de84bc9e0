// SPDX-License-Identifier: Apache-2.0
import { decodeRecord, encodeRecord, type Schema } from '@aeron/service-protocol/internal';
import { encodeMessage, VERBATIM } from '@aeron/thin-client/internal';
import type { PublishOptions, TopicClient } from '@aeron/topics';

/** Opens a topic as a publisher before 0.5.0 does, whose delayed messages get their offsets at once. */
export async function oldPublisherOf(client: Pick<TopicClient, 'topic'>, name: string, schema?: Schema) {
  const topic = await client.topic(name, { schema: VERBATIM, encoding: null });
  return (value: unknown, options: PublishOptions = {}) =>
    topic.publish(encodeRecord(decodeRecord(encodeMessage(schema, value, options), 0)));
}
