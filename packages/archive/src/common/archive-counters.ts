// SPDX-License-Identifier: Apache-2.0
/** The labels and keys of an archive's counters, and the counters of its file I/O. */

import { ARCHIVE_COUNTERS, type ArchiveCounterName, LatencyHistogram, RECORDING_KEY } from '@aeron/codecs/internal';
import { AtomicBuffer, MAX_COUNTER_KEY_LENGTH, MAX_COUNTER_LABEL_LENGTH } from '@aeron/core';
import { AtomicCounter, type CountersReader, readCounters } from '@aeron/core/internal';

// Labels and keys of the counters of an archive. Every label ends with the id of the archive, and every key contains
// that id, because several archives may use one media driver.
//
// @source aeron-archive/ArchiveCounters, aeron-archive/RecordingPos, aeron-archive/ControlSessionCounter

/** The arguments of `aeron.asyncAddCounter(typeId, { label, key })`. */
export interface ArchiveCounterDetails {
  readonly typeId: number;
  readonly label: string;
  readonly key: Uint8Array;
}

const INT64_LENGTH = 8;
const MAX_SOURCE_IDENTITY_LENGTH = MAX_COUNTER_KEY_LENGTH - RECORDING_KEY.sourceIdentity - INT64_LENGTH;

/** Describes a counter whose key is the archive id. A custom `label` must contain the default label. */
export function archiveCounter(
  name: ArchiveCounterName,
  archiveId: bigint,
  label: string = ARCHIVE_COUNTERS[name].label,
): ArchiveCounterDetails {
  const key = AtomicBuffer.allocate(INT64_LENGTH);
  key.putBigInt64(0, archiveId);
  return { typeId: ARCHIVE_COUNTERS[name].typeId, label: labelWithArchiveId(label, archiveId), key: key.bytes };
}

/** The fields of an active recording's position counter. */
export interface RecordingCounterInfo {
  readonly recordingId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly strippedChannel: string;
  readonly sourceIdentity: string;
}

/** Builds the type id, label and key of a recording's position counter. */
export function recordingCounter(info: RecordingCounterInfo, archiveId: bigint): ArchiveCounterDetails {
  const { recordingId, sessionId, streamId, strippedChannel } = info;
  const sourceIdentity = info.sourceIdentity.slice(0, MAX_SOURCE_IDENTITY_LENGTH);
  const archiveIdOffset = RECORDING_KEY.sourceIdentity + sourceIdentity.length;
  const key = AtomicBuffer.allocate(archiveIdOffset + INT64_LENGTH);
  key.putBigInt64(RECORDING_KEY.recordingId, BigInt(recordingId));
  key.putInt32(RECORDING_KEY.sessionId, sessionId);
  key.putInt32(RECORDING_KEY.sourceIdentityLength, sourceIdentity.length);
  key.putAscii(RECORDING_KEY.sourceIdentity, sourceIdentity);
  key.putBigInt64(archiveIdOffset, archiveId);
  const { typeId, label } = ARCHIVE_COUNTERS.RECORDING_POSITION;
  const text = `${label}: ${recordingId} ${sessionId} ${streamId} ${strippedChannel}`;
  return { typeId, label: labelWithArchiveId(text, archiveId), key: key.bytes };
}

/**
 * Builds the type id, label and key of a control session's counter. @param clientInfo the client's name and address.
 */
export function controlSessionCounter(
  controlSessionId: number,
  clientInfo: string,
  archiveId: bigint,
): ArchiveCounterDetails {
  const key = AtomicBuffer.allocate(2 * INT64_LENGTH);
  key.putBigInt64(0, archiveId);
  key.putBigInt64(INT64_LENGTH, BigInt(controlSessionId));
  const { typeId, label } = ARCHIVE_COUNTERS.CONTROL_SESSION;
  return { typeId, label: labelWithArchiveId(`${label}: ${clientInfo}`, archiveId), key: key.bytes };
}

/** Whether a media driver has the counter of a control session. If so, the session's archive uses that driver. */
export function hasControlSessionCounter(
  counters: CountersReader,
  controlSessionId: number,
  archiveId: bigint,
): boolean {
  return readCounters(counters, ARCHIVE_COUNTERS.CONTROL_SESSION.typeId, (id) => {
    const key = counters.getCounterKey(id);
    return key.getBigInt64(0) === archiveId && key.getBigInt64(INT64_LENGTH) === BigInt(controlSessionId);
  }).includes(true);
}

/** Appends the archive id to a label. If the result would be too long, the label is truncated, but never the id. */
function labelWithArchiveId(text: string, archiveId: bigint): string {
  const suffix = ` - archiveId=${archiveId}`;
  return text.slice(0, MAX_COUNTER_LABEL_LENGTH - suffix.length) + suffix;
}

// Counters for the size and the duration of the recorder's writes or the replayer's reads.

/** The ids of the file I/O counters. They are plain data, so that they can be sent to another thread. */
export interface FileIoCounterIds {
  readonly maxTime: number;
  readonly totalBytes: number;
  readonly totalTime: number;
  /** The counter ids of the sync latency histogram. Only the recorder has them. */
  readonly syncLatency?: readonly number[];
}

/** Accumulates file I/O statistics. Only `publish` writes the counters, which saves three atomic stores per I/O. */
export class FileIoCounters {
  readonly syncLatency: LatencyHistogram | undefined;
  readonly #counters: Readonly<Record<'maxTime' | 'totalBytes' | 'totalTime', AtomicCounter>>;
  #maxTimeNs = 0;
  #totalBytes = 0;
  #totalTimeNs = 0;
  #hasChanged = false;

  constructor(counters: CountersReader, ids: FileIoCounterIds) {
    const { valuesBuffer } = counters;
    this.syncLatency = ids.syncLatency && new LatencyHistogram(counters, ids.syncLatency);
    this.#counters = {
      maxTime: new AtomicCounter(valuesBuffer, ids.maxTime),
      totalBytes: new AtomicCounter(valuesBuffer, ids.totalBytes),
      totalTime: new AtomicCounter(valuesBuffer, ids.totalTime),
    };
  }

  add(length: number, durationNs: number): void {
    this.#maxTimeNs = Math.max(this.#maxTimeNs, durationNs);
    this.#totalBytes += length;
    this.#totalTimeNs += durationNs;
    this.#hasChanged = true;
  }

  /** Writes the totals to the counters. */
  publish(): void {
    if (this.#hasChanged) {
      this.#hasChanged = false;
      this.#counters.maxTime.set(this.#maxTimeNs);
      this.#counters.totalBytes.set(this.#totalBytes);
      this.#counters.totalTime.set(this.#totalTimeNs);
    }
  }
}
