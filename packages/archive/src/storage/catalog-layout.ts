// SPDX-License-Identifier: Apache-2.0
/**
 * The bytes of a catalog file: a header, then an entry for each recording, sorted by id. Pure functions over the
 * content.
 *
 * ```
 * | catalog header | entry | entry | … | zeros up to the capacity
 *
 * entry:  | entry header: length, state, checksum | RecordingDescriptor | padding to the alignment |
 *         0                                       32                                              32 + length
 * ```
 */

import { composeVersion } from '@aeron/codecs/internal';
import {
  CATALOG_HEADER_ALIGNMENT_OFFSET,
  CATALOG_HEADER_VERSION_OFFSET,
  CatalogHeaderFlyweight,
  RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET,
  RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET,
  type RecordingDescriptorFields,
  RecordingDescriptorFlyweight,
  RecordingState,
} from '@aeron/codecs/internal-archive';
import { AtomicBuffer, MESSAGE_HEADER_LENGTH } from '@aeron/core/internal';
import { descriptorProblem, type RecordingDescriptor } from './recording-descriptor.ts';

export const CATALOG_FILE_NAME = 'archive.catalog';
/** The format version shared by the catalog, the segment files and the mark file. */
export const ARCHIVE_FILES_VERSION: number = composeVersion(3, 1, 0);
export const CATALOG_HEADER_LENGTH = 32;
export const ENTRY_HEADER_LENGTH = 32;
/** The length of an entry is a multiple of this many bytes. */
export const ENTRY_ALIGNMENT = 64;
/** Up to catalog version 2, the header and each entry had this fixed length, and the header had no alignment field. */
const OLD_ENTRY_LENGTH = 1024;
/** The highest valid recording id; anything higher is corruption. It leaves headroom below MAX_SAFE_INTEGER. */
export const MAX_RECORDING_ID: number = 2 ** 52;
const KNOWN_RECORDING_STATES: ReadonlySet<number> = new Set(Object.values(RecordingState));

/** The location of a recording's descriptor in the file. */
export interface CatalogEntry {
  readonly recordingId: number;
  /** Offset of the entry header in the file. */
  readonly offset: number;
  /** The length of the entry in bytes, including its header and padding. */
  readonly length: number;
  /** Why the descriptor is invalid and the recording is unusable. Undefined if the descriptor is valid. */
  readonly problem: string | undefined;
  /** The value of `CatalogFile.changeCount` after the last change of this entry. */
  readonly changeCount?: number;
}

/** Describes a corrupt or invalid part of a catalog. */
export interface CatalogProblem {
  /** The id of the affected recording. Undefined if the id was lost with the rest of the entry. */
  readonly recordingId: number | undefined;
  /** The offset in the file at which the corruption starts. */
  readonly offset: number;
  readonly reason: string;
}

export interface CatalogScan {
  /** All entries, whatever their recording state, sorted by recording id. */
  readonly entries: CatalogEntry[];
  readonly problems: readonly CatalogProblem[];
}

const flyweight = new RecordingDescriptorFlyweight();

/** The length of an entry in bytes, including its header and padding. */
export function entryLength(fields: RecordingDescriptorFields, alignment: number): number {
  const { strippedChannel, originalChannel, sourceIdentity } = fields;
  const messageLength = RecordingDescriptorFlyweight.computeLength(
    strippedChannel.length,
    originalChannel.length,
    sourceIdentity.length,
  );
  return alignTo(ENTRY_HEADER_LENGTH + messageLength - MESSAGE_HEADER_LENGTH, alignment);
}

/** Writes an entry, except for its checksum. */
export function writeEntry(content: AtomicBuffer, entry: CatalogEntry, descriptor: RecordingDescriptor): void {
  const { offset, length } = entry;
  const start = offset + ENTRY_HEADER_LENGTH;
  content.putInt32(offset + RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET, length - ENTRY_HEADER_LENGTH);
  content.putInt32(offset + RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET, descriptor.state);
  content.setMemory(start, length - ENTRY_HEADER_LENGTH, 0);
  flyweight.wrapWithoutHeader(content, start).set(descriptor);
}

/** Copies the entry at `sourceOffset` to the location of `target`. The target may be longer than the source entry. */
export function copyEntry(
  source: AtomicBuffer,
  sourceOffset: number,
  content: AtomicBuffer,
  target: CatalogEntry,
): void {
  const length = source.getInt32(sourceOffset + RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET) + ENTRY_HEADER_LENGTH;
  content.putBytes(target.offset, source, sourceOffset, length);
  content.putInt32(target.offset + RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET, target.length - ENTRY_HEADER_LENGTH);
}

export function readEntry(content: AtomicBuffer, offset: number): RecordingDescriptor {
  const fields = flyweight.wrapWithoutHeader(content, offset + ENTRY_HEADER_LENGTH).toObject();
  return { ...fields, state: entryState(content, offset) };
}

export function entryState(content: AtomicBuffer, offset: number): RecordingState {
  return content.getInt32(offset + RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET) as RecordingState;
}

/** The offset just after the last of these entries, where a new entry would begin. */
export function endOfEntries(entries: readonly CatalogEntry[]): number {
  const last = entries.at(-1);
  return last === undefined ? CATALOG_HEADER_LENGTH : last.offset + last.length;
}

/** Finds all entries. The scan continues past a corrupt entry, so that the later entries are not lost. */
export function scanCatalog(content: AtomicBuffer): CatalogScan {
  const headerAlignment = content.getInt32(CATALOG_HEADER_ALIGNMENT_OFFSET);
  const alignment = headerAlignment === 0 ? OLD_ENTRY_LENGTH : headerAlignment;
  const start = headerAlignment === 0 ? OLD_ENTRY_LENGTH : CATALOG_HEADER_LENGTH;
  const scannedEntries: CatalogEntry[] = [];
  let offset = start;
  while (offset + ENTRY_HEADER_LENGTH <= content.capacity) {
    const entry = entryAt(content, offset, alignment);
    if (entry !== undefined) {
      scannedEntries.push(entry);
    }
    offset += entry?.length ?? alignment;
  }
  const entries = dropOutOfOrderEntries(scannedEntries);
  return { entries, problems: [...findProblems(entries), ...findGaps(content, start, entries)] };
}

/** Converts a catalog of version 2 or older to the layout of version 3, but keeps the old version number. */
export function convertOldCatalog(oldContent: AtomicBuffer): AtomicBuffer {
  const { entries } = scanCatalog(oldContent);
  const lengths = entries.map(({ offset }) => entryLength(readEntry(oldContent, offset), ENTRY_ALIGNMENT));
  const content = AtomicBuffer.allocate(lengths.reduce((sum, length) => sum + length, CATALOG_HEADER_LENGTH));
  const header = new CatalogHeaderFlyweight().wrapWithoutHeader(content, 0);
  header.version = oldContent.getInt32(CATALOG_HEADER_VERSION_OFFSET);
  header.length = CATALOG_HEADER_LENGTH;
  header.nextRecordingId = (entries.at(-1)?.recordingId ?? -1) + 1;
  header.alignment = ENTRY_ALIGNMENT;
  let offset = CATALOG_HEADER_LENGTH;
  for (const [index, entry] of entries.entries()) {
    const length = lengths[index] ?? 0;
    content.putBytes(offset, oldContent, entry.offset, length);
    content.putInt32(offset + RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET, length - ENTRY_HEADER_LENGTH);
    offset += length;
  }
  return content;
}

function findProblems(entries: readonly CatalogEntry[]): CatalogProblem[] {
  return entries.flatMap(({ recordingId, offset, problem }) =>
    problem === undefined ? [] : [{ recordingId, offset, reason: problem }],
  );
}

/**
 * Reports gaps between entries, and nonzero bytes after the last entry. Both are remains of entries that were corrupted
 * or never completely written.
 */
function findGaps(content: AtomicBuffer, start: number, entries: readonly CatalogEntry[]): CatalogProblem[] {
  const gaps: CatalogProblem[] = [];
  let offset = start;
  for (const entry of entries) {
    if (entry.offset > offset) {
      gaps.push({ recordingId: undefined, offset, reason: `${entry.offset - offset} bytes are corrupt` });
    }
    offset = entry.offset + entry.length;
  }
  const trailingBytes = content.bytes.subarray(offset);
  if (!Buffer.alloc(trailingBytes.length).equals(trailingBytes)) {
    gaps.push({ recordingId: undefined, offset, reason: 'the last entry is incomplete' });
  }
  return gaps;
}

/** Drops entries whose id breaks the ascending order. If an id is too high, the entries after it are still kept. */
function dropOutOfOrderEntries(entries: readonly CatalogEntry[]): CatalogEntry[] {
  let lastId = -1;
  return entries.filter(({ recordingId }, index) => {
    const nextId = entries[index + 1]?.recordingId ?? Number.MAX_SAFE_INTEGER;
    const isInOrder = recordingId > lastId && (recordingId < nextId || nextId <= lastId);
    lastId = isInOrder ? recordingId : lastId;
    return isInOrder;
  });
}

function entryAt(content: AtomicBuffer, offset: number, alignment: number): CatalogEntry | undefined {
  const length = content.getInt32(offset + RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET) + ENTRY_HEADER_LENGTH;
  const hasValidLength =
    length > ENTRY_HEADER_LENGTH && length % alignment === 0 && length <= content.capacity - offset;
  if (!hasValidLength || !KNOWN_RECORDING_STATES.has(entryState(content, offset))) {
    return undefined;
  }
  const descriptor = flyweight.wrapWithoutHeader(content, offset + ENTRY_HEADER_LENGTH);
  if (descriptor.validate(length - ENTRY_HEADER_LENGTH) !== undefined) {
    return undefined;
  }
  const { recordingId } = descriptor;
  if (!(recordingId >= 0 && recordingId <= MAX_RECORDING_ID)) {
    return undefined;
  }
  return { recordingId, offset, length, problem: descriptorProblem(descriptor) };
}

function alignTo(length: number, alignment: number): number {
  return Math.ceil(length / alignment) * alignment;
}
