// SPDX-License-Identifier: Apache-2.0
/**
 * Verifies recordings, stores any corruption that it finds, and reports it to clients. Corrupt data is removed only
 * when a client asks for that.
 */

import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { RecordingCorruptionFlyweight } from '@aeron/codecs/internal-archive';
import { AtomicBuffer, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { rethrowUnlessBadSector } from '../../storage/bad-sectors.ts';
import { type Corruption, corruptionText } from '../../storage/commit-file.ts';
import { markCorrupt } from '../../storage/commit-record-changes.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { READ_ATTEMPTS, termStartOf, type VerifiedRange, verifyFrames } from '../../storage/verify-frames.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { ControlRequest } from '../control/control-request.ts';
import { toOwnedResource } from '../rules/permissions.ts';
import { requireRecording } from '../rules/recording-rules.ts';
import type { Recordings } from './recordings.ts';

/** The number of bytes that one request verifies. That takes a few milliseconds. */
const BYTES_VERIFIED_PER_REQUEST = 2 * 1024 * 1024;
const MAX_REASON_LENGTH = 256;

const message = new RecordingCorruptionFlyweight();
const buffer = AtomicBuffer.allocate(2 * MAX_REASON_LENGTH);

type ReadRange = Pick<VerifiedRange, 'position' | 'problem'> & { readonly isUnreadable?: true };

export class IntegrityChecker {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;

  constructor(dependencies: ConductorDependencies, recordings: Recordings) {
    this.#dependencies = dependencies;
    this.#recordings = recordings;
  }

  /** Sends the client a list of the known corrupt recordings, newest first. */
  list(request: ControlRequest, maxCount: number): void {
    const { catalog } = this.#dependencies;
    const corruptRecordings = catalog.commitRecords.all
      .flatMap(({ descriptor, corruption }) => {
        const recording = corruption && catalog.find(descriptor.recordingId);
        return corruption === undefined || recording === undefined ? [] : [{ recording, corruption }];
      })
      .filter(({ recording }) => request.permissions.mayRead(toOwnedResource(recording)))
      .sort((a, b) => b.recording.recordingId - a.recording.recordingId);
    for (const { recording, corruption } of corruptRecordings.slice(0, Math.max(maxCount, 0))) {
      this.#send(request, recording, corruption);
    }
  }

  /**
   * Verifies the next part of a recording for a client, and reports any corruption to the client.
   *
   * @returns the position at which to continue; -1 at the end or after corruption was reported.
   * @throws ArchiveError.
   */
  verifyForClient(request: ControlRequest, recordingId: number, position: number): number {
    const { catalog } = this.#dependencies;
    const recording = requireRecording(catalog, recordingId);
    const outcome = this.verify(recording, position, BYTES_VERIFIED_PER_REQUEST);
    if (outcome === undefined) {
      throw new ArchiveError(
        'INVALID_POSITION',
        withFields`position is not the start of a frame: recordingId=${recordingId} position=${position}`,
      );
    }
    const knownCorruption = catalog.commitRecords.get(recordingId)?.corruption;
    if (typeof outcome !== 'number') {
      // Prefer a stored corruption at or after the requested position, even if its frame is readable again. A client
      // may truncate the recording only at the stored position.
      const reported =
        knownCorruption !== undefined && knownCorruption.position >= position ? knownCorruption : outcome;
      this.#send(request, recording, { ...reported, end: knownCorruption?.end ?? outcome.end });
      return NULL_POSITION;
    }
    if (outcome === NULL_POSITION && knownCorruption !== undefined && knownCorruption.end !== 'intact') {
      this.#send(request, recording, knownCorruption);
    }
    return outcome;
  }

  /**
   * Verifies about `length` bytes, and stores any corruption that it finds.
   *
   * @returns the corruption, if any. Otherwise the position at which to continue, or -1 at the end of the recording.
   *   Undefined if `position` is in the middle of an intact frame.
   */
  verify(recording: RecordingDescriptor, position: number, length: number): Corruption | number | undefined {
    const from = Math.max(position, recording.startPosition);
    const end = this.#endPositionOf(recording);
    let range = this.#verifyWithRetries(recording, from, Math.min(from + length, end));
    if (range.problem === undefined) {
      return range.position < end ? range.position : NULL_POSITION;
    }
    if (range.position === from && !range.isUnreadable) {
      // The data may be intact if the position is not a frame boundary. Read from the start of the term to find out.
      range = this.#verifyWithRetries(recording, termStartOf(recording, from), from + 1);
    }
    return range.problem === undefined
      ? undefined
      : this.#recordCorruption(recording, { position: range.position, end: 'intact', reason: range.problem });
  }

  /** Checks for corruption at the position where a replay failed. */
  onReplayFailed(recordingId: number, position: number): void {
    const recording = this.#dependencies.catalog.find(recordingId);
    if (recording !== undefined) {
      this.verify(recording, position, FRAME_ALIGNMENT);
    }
  }

  #verifyWithRetries(recording: RecordingDescriptor, from: number, to: number): ReadRange {
    const { catalog, store } = this.#dependencies;
    for (let attempt = 1; ; attempt++) {
      try {
        return verifyFrames(store, recording, catalog.commitRecords.get(recording.recordingId)?.spans ?? [], from, to);
      } catch (error) {
        rethrowUnlessBadSector(error);
        if (attempt === READ_ATTEMPTS) {
          return { position: from, problem: toError(error).message, isUnreadable: true };
        }
      }
    }
  }

  #recordCorruption(recording: RecordingDescriptor, corruption: Corruption): Corruption {
    const { catalog, onError } = this.#dependencies;
    const knownCorruption = catalog.commitRecords.get(recording.recordingId)?.corruption;
    if (knownCorruption === undefined || corruption.position < knownCorruption.position) {
      onError(new ArchiveError('GENERIC', corruptionText(recording.recordingId, corruption)));
      try {
        markCorrupt(catalog, recording, corruption);
      } catch (error) {
        onError(toError(error));
      }
    }
    return corruption;
  }

  #endPositionOf({ recordingId, stopPosition }: RecordingDescriptor): number {
    return this.#recordings.find(recordingId)?.position ?? stopPosition;
  }

  #send({ session, correlationId }: ControlRequest, recording: RecordingDescriptor, corruption: Corruption): void {
    message.wrapAndApplyHeader(buffer, 0).set({
      controlSessionId: session.sessionId,
      correlationId,
      recordingId: recording.recordingId,
      intactPosition: corruption.position,
      ackedPosition: corruption.end === 'unknown' ? NULL_POSITION : this.#endPositionOf(recording),
      reason: corruption.reason.slice(0, MAX_REASON_LENGTH),
    });
    session.responses.send(buffer, message.encodedLength);
  }
}
