// SPDX-License-Identifier: Apache-2.0
/**
 * Descriptions of recordings and recording subscriptions, as a client gets them. The catalog's own RecordingDescriptor
 * also has the state.
 */
import type {
  RecordingDescriptorFields,
  RecordingDescriptorFlyweight,
  RecordingSubscriptionDescriptorFields,
  RecordingSubscriptionDescriptorFlyweight,
} from '@aeron/codecs/archive';

/** Fields of a message that only serve to find its request. */
type RequestFields = 'controlSessionId' | 'correlationId';

/**
 * A recording. Stop position and stop timestamp are -1 while it is active. Lengths are in bytes, timestamps in ms since
 * 1970.
 *
 * @source aeron-archive/RecordingDescriptorConsumer
 */
export type RecordingDescriptor = Omit<RecordingDescriptorFields, RequestFields>;

/**
 * A subscription by which the archive records.
 *
 * @source aeron-archive/RecordingSubscriptionDescriptorConsumer
 */
export type RecordingSubscriptionDescriptor = Omit<RecordingSubscriptionDescriptorFields, RequestFields>;

/** A copy of the message, without the ids of the request. */
export function descriptorOf(message: RecordingDescriptorFlyweight): RecordingDescriptor;
export function descriptorOf(message: RecordingSubscriptionDescriptorFlyweight): RecordingSubscriptionDescriptor;
export function descriptorOf(
  message: RecordingDescriptorFlyweight | RecordingSubscriptionDescriptorFlyweight,
): RecordingDescriptor | RecordingSubscriptionDescriptor {
  const { controlSessionId, correlationId, ...descriptor } = message.toObject();
  return descriptor;
}
