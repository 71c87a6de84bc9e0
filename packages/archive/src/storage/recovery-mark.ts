// SPDX-License-Identifier: Apache-2.0
/**
 * The recovery mark holds the state that recovery needs after a crash. It is stored in bytes of the catalog entry that
 * Java Aeron leaves unused:
 *
 * ```
 *   12      16                 24       28           32
 *   | check | durable position | boot   | generation |
 * ```
 *
 * `storedChecksum` covers the mark and the ids of the last request that extended the recording. The checksum does
 * not match if Java Aeron has extended the recording since, or if a power failure has torn the entry. After a mismatch,
 * no data of the recording is known to be on the disk. For a protected recording, which has a generation, the check
 * covers the whole entry.
 */
import { RECORDING_DESCRIPTOR_CONTROL_SESSION_ID_OFFSET } from '@aeron/codecs/internal-archive';
import { AtomicBuffer } from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';
import { type CatalogEntry, ENTRY_HEADER_LENGTH, entryLength, readEntry } from './catalog-layout.ts';

const CHECKSUM_OFFSET = 12;
const DURABLE_POSITION_OFFSET = 16;
const BOOT_OFFSET = 24;
const MARK_LENGTH = 12;
const REQUEST_IDS_LENGTH = 16;
const GENERATION_OFFSET = 28;

/** A special value of `boot`: the data may be missing blocks, even though the machine has not restarted. */
export const UNKNOWN_BOOT = 1;
/** A special value of `boot`: a sync of the recording has failed. */
export const FAILED_SYNC_BOOT = 2;

export interface RecoveryMark {
  /** All data before this position is certainly on the disk. */
  readonly durablePosition: number;
  /** The machine boot (`bootTag`) during which the data after `durablePosition` was written. 0 if unknown. */
  readonly boot: number;
  /** The version counter of the recording's `CommitRecord`. 0 unless the recording is protected. */
  readonly generation: number;
}

/** Hashes the machine's boot id to a 32-bit number. Returns 0 if the id is unknown. */
export function bootTag(bootId: string | undefined): number {
  const bytes = new AtomicBuffer(Buffer.from(bootId ?? ''));
  return bytes.capacity === 0 ? 0 : crc32c(bytes, 0, bytes.capacity);
}

/**
 * Reads an entry's recovery mark. If its checksum does not match, `boot` and `durablePosition` are 0.
 * @returns undefined if the entry has no mark, because only Java Aeron has written the recording.
 */
export function readRecoveryMark(content: AtomicBuffer, { offset }: CatalogEntry): RecoveryMark | undefined {
  const boot = content.getInt32(offset + BOOT_OFFSET);
  if (boot === 0) {
    return undefined;
  }
  const storedGeneration = content.getInt32(offset + GENERATION_OFFSET);
  const storedChecksum = content.getInt32(offset + CHECKSUM_OFFSET);
  const generation = [storedGeneration, 0].find((each) => storedChecksum === computeChecksum(content, offset, each));
  return generation === undefined
    ? { durablePosition: 0, boot: 0, generation: storedGeneration }
    : { durablePosition: content.getRoundedInt64Unaligned(offset + DURABLE_POSITION_OFFSET), boot, generation };
}

/** Writes the mark. The rest of the entry must be written first, because the mark's checksum covers it. */
export function writeRecoveryMark(content: AtomicBuffer, { offset }: CatalogEntry, mark: RecoveryMark): void {
  content.putInt64Unaligned(offset + DURABLE_POSITION_OFFSET, mark.durablePosition);
  content.putInt32(offset + BOOT_OFFSET, mark.boot || UNKNOWN_BOOT);
  content.putInt32(offset + GENERATION_OFFSET, mark.generation);
  content.putInt32(offset + CHECKSUM_OFFSET, computeChecksum(content, offset, mark.generation));
}

function computeChecksum(content: AtomicBuffer, offset: number, generation: number): number {
  const start = offset + DURABLE_POSITION_OFFSET;
  if (generation !== 0) {
    const descriptor = readEntry(content, offset);
    return crc32c(content, start, entryLength(descriptor, 1) - DURABLE_POSITION_OFFSET) ^ descriptor.state;
  }
  const requestIdsOffset = offset + ENTRY_HEADER_LENGTH + RECORDING_DESCRIPTOR_CONTROL_SESSION_ID_OFFSET;
  return crc32c(content, start, MARK_LENGTH) ^ crc32c(content, requestIdsOffset, REQUEST_IDS_LENGTH);
}
