// SPDX-License-Identifier: Apache-2.0
/** Signals of an archive about the recordings and replications of a client. */
import { RecordingSignal, type RecordingSignalEventFlyweight } from '@aeron/codecs/archive';

/** Name of a signal, such as `START`. */
export type RecordingSignalName = keyof typeof RecordingSignal;

/** A change of a recording or a replication that this client has requested. */
export interface RecordingSignalEvent {
  /** UNKNOWN for a signal that only newer versions know. */
  readonly signal: RecordingSignalName | 'UNKNOWN';
  readonly recordingId: number;
  /** The archive's subscription; -1 if none is involved. */
  readonly subscriptionId: number;
  /** Position of the recording; -1 if none is involved. */
  readonly position: number;
  /** Correlation id of the request that caused the signal. For a replication it is the replication id. */
  readonly correlationId: number | bigint;
}

const NAMES: ReadonlyMap<number, RecordingSignalName> = new Map(
  Object.entries(RecordingSignal).map(([name, value]) => [value, name as RecordingSignalName]),
);

export function signalEventOf(message: RecordingSignalEventFlyweight): RecordingSignalEvent {
  const { recordingId, subscriptionId, position, correlationId } = message;
  return { signal: NAMES.get(message.signal) ?? 'UNKNOWN', recordingId, subscriptionId, position, correlationId };
}
