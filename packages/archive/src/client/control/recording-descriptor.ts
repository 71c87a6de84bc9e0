// SPDX-License-Identifier: Apache-2.0
/**
 * Descriptions of recordings and recording subscriptions, as a client gets them. The catalog has its own
 * RecordingDescriptor type, which also holds the state of the recording.
 */
import {
  type RecordingDescriptorFields,
  type RecordingDescriptorFlyweight,
  RecordingSignal,
  type RecordingSignalEventFlyweight,
  type RecordingSubscriptionDescriptorFields,
  type RecordingSubscriptionDescriptorFlyweight,
} from '@aeron/codecs/internal-archive';
import { withChannelFields } from '../../common/recording-names.ts';

/** The fields of a response that only serve to match it to its request. */
type RequestFields = 'controlSessionId' | 'correlationId';

/**
 * A recording. Stop position and stop timestamp are -1 while it is active. Lengths are in bytes, timestamps in ms since
 * the Unix epoch.
 *
 * @source aeron-archive/RecordingDescriptorConsumer
 */
export type RecordingDescriptor = Omit<RecordingDescriptorFields, RequestFields> & {
  /** The `alias` of the channel, if it has one. */
  readonly name?: string;
  /** Only after a gap: the bytes of the stream that are missing between its previous recording and this one. */
  readonly skippedBytes?: number;
};

/**
 * A subscription that the archive uses to record a stream.
 *
 * @source aeron-archive/RecordingSubscriptionDescriptorConsumer
 */
export type RecordingSubscriptionDescriptor = Omit<RecordingSubscriptionDescriptorFields, RequestFields>;

/** Copies a descriptor message, omitting `controlSessionId` and `correlationId`. */
export function copyDescriptor(message: RecordingDescriptorFlyweight): RecordingDescriptor;
export function copyDescriptor(message: RecordingSubscriptionDescriptorFlyweight): RecordingSubscriptionDescriptor;
export function copyDescriptor(
  message: RecordingDescriptorFlyweight | RecordingSubscriptionDescriptorFlyweight,
): RecordingDescriptor | RecordingSubscriptionDescriptor {
  const { controlSessionId, correlationId, ...descriptor } = message.toObject();
  return 'startPosition' in descriptor ? withChannelFields(descriptor) : descriptor;
}

// The signals with which an archive notifies a client of changes to its recordings and replications.

/** Name of a signal, such as `START`. */
export type RecordingSignalName = keyof typeof RecordingSignal;

/** A change of a recording or a replication that this client has requested. */
export interface RecordingSignalEvent {
  /** The signal's name. UNKNOWN if a newer archive sent a signal that this client does not recognise. */
  readonly signal: RecordingSignalName | 'UNKNOWN';
  readonly recordingId: number;
  /** The id of the archive's recording subscription. -1 if the signal does not concern one. */
  readonly subscriptionId: number;
  /** The position of the recording. -1 if the signal has no position. */
  readonly position: number;
  /** Correlation id of the request that caused the signal. For a replication it is the replication id. */
  readonly correlationId: number | bigint;
}

const SIGNAL_NAMES_BY_VALUE: ReadonlyMap<number, RecordingSignalName> = new Map(
  Object.entries(RecordingSignal).map(([name, value]) => [value, name as RecordingSignalName]),
);

export function signalEventOf(message: RecordingSignalEventFlyweight): RecordingSignalEvent {
  const { recordingId, subscriptionId, position, correlationId } = message;
  const signal = SIGNAL_NAMES_BY_VALUE.get(message.signal) ?? 'UNKNOWN';
  return { signal, recordingId, subscriptionId, position, correlationId };
}
