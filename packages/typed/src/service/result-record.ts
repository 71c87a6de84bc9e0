// SPDX-License-Identifier: Apache-2.0
/**
 * Records the hash of a member's call results in a memory-mapped file. After a restart, replaying the log must produce
 * the same hash. This detects a changed handler, helper, constant, schema or library.
 *
 * The file is not replicated. If the hash were in the log, one faulty leader could stop all members at each replay.
 */

import type { Cluster } from '@aeron/cluster';
import { AeronError, AgentTerminationError } from '@aeron/core';
import {
  encodeFormatHeaders,
  FNV_OFFSET_BASIS,
  FORMAT_HEADER_LENGTH,
  FORMATS,
  fnv1a,
  joinMessages,
  skipFormatHeaders,
  withFields,
} from '@aeron/core/internal';
import { errorMessageOf } from '@aeron/service-protocol/internal';

export const RESULTS_FILE_NAME = 'typed-results.dat';
const FILE_LENGTH = 4096;
/** The file has two slots, written alternately. So one slot stays intact if the process is killed during a write. */
const SLOT_LENGTH = 32;
const FIRST_SLOT_OFFSET = FORMAT_HEADER_LENGTH;
const SECOND_SLOT_OFFSET = FIRST_SLOT_OFFSET + SLOT_LENGTH;
const FORMAT_HEADER = encodeFormatHeaders(FORMATS.results);
const POSITION_OFFSET = 0;
const TIME_OFFSET = 8;
const HASH_OFFSET = 16;
const CHECKSUM_OFFSET = 20;

export class ResultRecord {
  readonly #cluster: Cluster;
  readonly #path: string;
  #file: { readonly view: DataView; readonly bytes: Uint8Array; unmap(): void } | undefined;
  /** The last record written before the restart. It is cleared once the replay has reached its log position. */
  #expectedRecord: ReturnType<typeof newestRecord>;
  #nextSlotOffset = FIRST_SLOT_OFFSET;

  constructor(cluster: Cluster) {
    const { config, onError } = cluster.context;
    this.#cluster = cluster;
    this.#path = `${config.clusterDirectoryName}/${RESULTS_FILE_NAME}`;
    try {
      this.#open();
    } catch (cause) {
      const text = withFields`cannot record call results, so the member cannot detect whether a log replay produces different results: path=${this.#path}: ${errorMessageOf(cause)}`;
      onError(new AeronError('FILE_ACCESS', text, { category: 'WARN', cause }));
    }
  }

  /** Records the hash after an entry, or compares it during a replay. @throws AgentTerminationError on a mismatch. */
  onEntry(hash: number, isComparable = true): void {
    const { logPosition, time } = this.#cluster;
    const expected = this.#expectedRecord;
    if (expected !== undefined && logPosition < expected.logPosition) {
      return;
    }
    if (logPosition === expected?.logPosition && time === expected.time && hash !== expected.hash && isComparable) {
      this.#onResultMismatch(logPosition);
    }
    this.#expectedRecord = undefined;
    if (this.#file !== undefined) {
      const { view, bytes } = this.#file;
      const offset = this.#nextSlotOffset;
      this.#nextSlotOffset = offset === FIRST_SLOT_OFFSET ? SECOND_SLOT_OFFSET : FIRST_SLOT_OFFSET;
      view.setFloat64(offset + POSITION_OFFSET, logPosition, true);
      view.setFloat64(offset + TIME_OFFSET, time, true);
      view.setInt32(offset + HASH_OFFSET, hash, true);
      view.setInt32(offset + CHECKSUM_OFFSET, checksumOf(bytes, offset), true);
    }
  }

  close(): void {
    this.#file?.unmap();
    this.#file = undefined;
  }

  #onResultMismatch(logPosition: number): void {
    const { config, logger } = this.#cluster.context;
    if (!config.acceptsChangedCode) {
      throw new AgentTerminationError(
        joinMessages([
          withFields`replaying the log produced results that differ from those this member originally produced: logPosition=${logPosition}.`,
          'Revert the change to the code that the handlers call, and make the change in a new service version with upgrade().',
          `If no code has changed, a handler is not deterministic. To accept the new results, delete ${this.#path}`,
        ]),
      );
    }
    logger.log(
      'CODE_CHANGED',
      joinMessages([
        withFields`replaying the log with the edited code produced different results than the original run, and the state now reflects the replayed results: logPosition=${logPosition}.`,
        'If no code has changed, a handler is not deterministic',
      ]),
    );
    // Invalidate both slots: the next record has the same position, so a restart could pick the stale record.
    for (const offset of [FIRST_SLOT_OFFSET, SECOND_SLOT_OFFSET]) {
      this.#file?.view.setInt32(offset + CHECKSUM_OFFSET, ~checksumOf(this.#file.bytes, offset), true);
    }
  }

  #open(): void {
    const { files, mapper } = this.#cluster.aeron.platform;
    // If this member had diverged from the majority, delete its record, because the replay is expected to differ.
    const hasDiverged = this.#cluster.hasDiverged();
    if (files.kind(this.#path) === 'file' && (hasDiverged || files.length(this.#path) !== FILE_LENGTH)) {
      files.deleteFile(this.#path);
    }
    const mapped =
      files.kind(this.#path) === 'file'
        ? mapper.map(this.#path, { access: 'read-write' })
        : mapper.create(this.#path, FILE_LENGTH, { sparse: false });
    const view = new DataView(mapped.memory, mapped.memoryOffset, FILE_LENGTH);
    const bytes = new Uint8Array(mapped.memory, mapped.memoryOffset, FILE_LENGTH);
    this.#expectedRecord = newestRecord(view, this.#path);
    this.#file = { view, bytes, unmap: () => mapped.unmap() };
    if (this.#expectedRecord === undefined) {
      bytes.fill(0).set(FORMAT_HEADER);
    }
  }
}

/** Returns the newest record with a valid checksum from the file contents in `view`, if there is one. */
export function newestRecord(
  view: DataView,
  path: string,
): { logPosition: number; time: number; hash: number } | undefined {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const slots = skipFormatHeaders(FORMAT_HEADER, bytes, path);
  return (slots?.length === FILE_LENGTH - FORMAT_HEADER_LENGTH ? [FIRST_SLOT_OFFSET, SECOND_SLOT_OFFSET] : [])
    .filter((offset) => view.getInt32(offset + CHECKSUM_OFFSET, true) === checksumOf(bytes, offset))
    .map((offset) => ({
      logPosition: view.getFloat64(offset + POSITION_OFFSET, true),
      time: view.getFloat64(offset + TIME_OFFSET, true),
      hash: view.getInt32(offset + HASH_OFFSET, true),
    }))
    .sort((a, b) => b.logPosition - a.logPosition)[0];
}

function checksumOf(bytes: Uint8Array, offset: number): number {
  return fnv1a(FNV_OFFSET_BASIS, bytes, offset, offset + CHECKSUM_OFFSET);
}
