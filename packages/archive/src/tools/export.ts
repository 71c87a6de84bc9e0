// SPDX-License-Identifier: Apache-2.0
/** `export`: writes recordings into one file, in time order. It changes nothing, so an archive may be running. */
import type { Message } from '@aeron/client';
import { deletedBytesBefore, nameOf, skippedBytesOf } from '@aeron/codecs/internal';
import {
  AeronError,
  checkNoNewerFiles,
  EventLoopYielder,
  formatBytes,
  nodePlatform,
  Progress,
  parentDirectory,
  plainText,
  withFields,
} from '@aeron/core/internal';
import { rangeDeleted } from '../client/following/follow-error.ts';
import { resolveOffset } from '../common/recording-names.ts';
import {
  checkDistinct,
  inputsWithDeletedRange,
  type MergedRecording,
  noTimesError,
  TimeMerge,
} from '../common/time-merge.ts';
import { pullStored } from '../directory/archive-directory.ts';
import { type DirectoryCatalog, findExtent, readDirectoryCatalog } from '../directory/directory-catalog.ts';
import type { Loss } from '../directory/stored-frames.ts';
import { StoredReader } from '../directory/stored-reader.ts';
import { type ChannelEncoding, parseEncodings } from '../export/encodings.ts';
import {
  type ExportOptions,
  parseStreams,
  parseTime,
  recordingIdsOf,
  recordingNameOf,
} from '../export/export-options.ts';
import { ExportFile, type ExportWriter, type Gap } from '../export/export-writer.ts';
import { createJsonLinesWriter } from '../export/json-lines-writer.ts';
import { McapExportWriter } from '../export/mcap-writer.ts';
import { loadDecoder } from '../export/payloads.ts';
import { findSources, type Source } from '../export/sources.ts';
import { corruptionText } from '../storage/commit-file.ts';
import type { RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { TimeIndex } from '../storage/time-index.ts';
import { findRecording } from './catalog-view.ts';
import { printCatalogProblems } from './describe.ts';
import { type ArchiveToolContext, segmentStoreOf } from './tool-context.ts';

/**
 * @param idsOrNames the recordings to export. None means all.
 * @returns false if data was corrupt or was deleted before it was read. The file then has everything else.
 */
export function exportRecordings(
  context: ArchiveToolContext,
  path: string,
  idsOrNames: readonly string[],
  options: ExportOptions,
): Promise<boolean> {
  return new Export(context, options).run(path, idsOrNames);
}

class Export {
  readonly #context: ArchiveToolContext;
  readonly #options: ExportOptions;
  #history: DirectoryCatalog['history'] = [];
  #deletedBytes = new Map<number, number>();
  #from: Date | undefined;
  #to: Date | undefined;
  readonly #progress: Progress;
  /** How far each recording has been exported, by id. */
  readonly #positions = new Map<number | undefined, number>();
  readonly #sourcesByRecordingId = new Map<number | undefined, Source>();
  readonly #counts = new Map<Source, number>();
  readonly #undecodedStreamIds = new Set<number>();
  #isComplete = true;

  constructor(context: ArchiveToolContext, options: ExportOptions) {
    this.#context = context;
    this.#options = options;
    this.#progress = new Progress(context.platform.clock, (line) => context.printProgress?.(line));
  }

  async run(path: string, idsOrNames: readonly string[]): Promise<boolean> {
    const { platform, confirm, print } = this.#context;
    const { schema } = this.#options;
    const isMcap = this.#checkFormat(path);
    const names = parseStreams(this.#options.streams ?? []);
    const encodings = parseEncodings(this.#options.encodings ?? [], (file) => platform.files.read(file));
    const decode =
      schema === undefined ? undefined : await loadDecoder(schema, (id, error) => this.#onUndecoded(id, error));
    if (platform.files.kind(path) !== 'none' && !(await confirm(`${path} will be replaced. Continue?`))) {
      return false;
    }
    const recordings = this.#select(idsOrNames, names, encodings);
    this.#resolveRange(recordings);
    const sources = findSources(recordings, names, (recording) => this.#lastTimeOf(recording));
    for (const source of sources) {
      source.recordingIds.forEach((recordingId) => void this.#sourcesByRecordingId.set(recordingId, source));
    }
    this.#progress.begin('exporting');
    const readers = recordings.map((recording) => this.#createReader(recording));
    const bytes = await this.#writeFile(path, readers, async (file) =>
      isMcap ? McapExportWriter.start(file, encodings, decode) : createJsonLinesWriter(file, decode),
    );
    for (const source of sources) {
      const { streamId, name, recordingIds } = source;
      const messageCount = this.#counts.get(source) ?? 0;
      print(`${name}: ${messageCount} messages`, { streamId, name, recordingIds, messageCount });
    }
    const isComplete = this.#isComplete;
    print(`wrote ${path}, ${formatBytes(bytes)}${isComplete ? '' : ', without the data that was lost'}`, {
      path,
      bytes,
      isComplete,
    });
    return isComplete;
  }

  /** @returns whether the format is MCAP. */
  #checkFormat(path: string): boolean {
    const isMcap = path.endsWith('.mcap');
    if (!isMcap && !path.endsWith('.jsonl')) {
      throw new AeronError('INVALID_ARGUMENT', `the file name must end with .mcap or .jsonl: ${path}`);
    }
    if (!isMcap && (this.#options.encodings ?? []).length > 0) {
      throw new AeronError('INVALID_ARGUMENT', `--encodings applies only to a .mcap file: ${path}`);
    }
    return isMcap;
  }

  #resolveRange(recordings: readonly RecordingDescriptor[]): void {
    const { from, to } = this.#options;
    this.#from = resolveOffset(parseTime('--from', from), recordings);
    this.#to = resolveOffset(parseTime('--to', to), recordings);
    this.#deletedBytes = deletedBytesBefore(this.#history, this.#from?.getTime());
    if (this.#from !== undefined && this.#to !== undefined && this.#from >= this.#to) {
      throw new AeronError('INVALID_ARGUMENT', withFields`--from must be before --to: from=${from} to=${to}`);
    }
  }

  #select(
    idsOrNames: readonly string[],
    names: ReadonlyMap<number, string | undefined>,
    encodings: ReadonlyMap<number, ChannelEncoding>,
  ): RecordingDescriptor[] {
    const context = this.#context;
    const catalog = readDirectoryCatalog(segmentStoreOf(context));
    checkNoNewerFiles(context.platform.files, context.directory);
    const recordingIds = idsOrNames.flatMap((word) => recordingIdsOf(word, catalog.recordings));
    checkDistinct(recordingIds);
    this.#reportUnreadable(catalog, idsOrNames);
    const recordings = (
      recordingIds.length > 0 ? recordingIds.map((id) => findRecording(catalog.recordings, id)) : catalog.recordings
    ).filter(({ streamId }) => names.size === 0 || names.has(streamId));
    // Whoever lists recordings by id has not asked for the others.
    const asked = new Set(idsOrNames.flatMap((word) => recordingNameOf(word, catalog.recordings) ?? []));
    this.#history = catalog.history.filter(
      ({ originalChannel }) => idsOrNames.length === 0 || asked.has(nameOf(originalChannel) ?? ''),
    );
    const streamIds = new Set(recordings.map(({ streamId }) => streamId));
    const streamId = [...names.keys(), ...encodings.keys()].find((each) => !streamIds.has(each));
    if (streamId !== undefined) {
      throw new AeronError('INVALID_ARGUMENT', withFields`no recording of this stream was found: streamId=${streamId}`);
    }
    return recordings;
  }

  /** Reports the recordings that may belong into the export, but cannot be read. A corrupt entry may have any name. */
  #reportUnreadable({ recordings, unreadable, problems }: DirectoryCatalog, idsOrNames: readonly string[]): void {
    const names = new Set(idsOrNames.flatMap((word) => recordingNameOf(word, recordings) ?? []));
    if (idsOrNames.length > 0 && names.size === 0) {
      return;
    }
    printCatalogProblems(this.#context, problems);
    this.#isComplete = problems.length === 0;
    for (const { recordingId, originalChannel } of unreadable) {
      if (names.size === 0 || names.has(nameOf(originalChannel) ?? '')) {
        const text = `the recording is hidden, or its catalog entry is corrupt: recordingId=${recordingId}`;
        this.#reportLoss(text, { recordingId });
      }
    }
  }

  #lastTimeOf(recording: RecordingDescriptor): number {
    const { stopPosition, stopTimestamp } = recording;
    const index = new TimeIndex(segmentStoreOf(this.#context), recording, stopPosition);
    return index.storedEntriesAfter(stopPosition - 1, 1)[0]?.timeMs ?? stopTimestamp;
  }

  #createReader(recording: RecordingDescriptor): StoredReader {
    const { recordingId, startTimestamp } = recording;
    const store = segmentStoreOf(this.#context);
    const extent = findExtent(store, recording);
    const onLoss = ({ error }: Loss): void => this.#reportLoss(error.message, error.fields);
    const deletedBytes = this.#deletedBytes.get(recordingId);
    const options = { from: this.#from, onLoss, defaultTimeMs: startTimestamp, deletedBytes };
    const reader = new StoredReader(store, extent, options);
    if (!reader.hasTimes) {
      if ((this.#from ?? this.#to) !== undefined) {
        throw noTimesError(recordingId);
      }
      const text = `the recording has no times, so all its messages get its start time: recordingId=${recordingId}`;
      this.#context.print(text, { recordingId, hasTimes: false });
    }
    const endPosition =
      this.#to === undefined
        ? extent.endPosition
        : new TimeIndex(store, recording, extent.endPosition).positionAt(this.#to.getTime());
    // The reader finds any corruption before the end by itself.
    if (
      extent.corruption !== undefined &&
      extent.corruption.position >= extent.endPosition &&
      endPosition === extent.endPosition
    ) {
      this.#reportLoss(plainText(corruptionText(recordingId, extent.corruption)), { recordingId });
    }
    this.#progress.expect(Math.max(endPosition - reader.startPosition, 0));
    this.#positions.set(recordingId, reader.startPosition);
    return reader;
  }

  /** The file gets its name only when it is complete. @returns its length. */
  async #writeFile(
    path: string,
    readers: readonly StoredReader[],
    createWriter: (file: ExportFile) => Promise<ExportWriter>,
  ): Promise<number> {
    const { files, clock } = this.#context.platform;
    const { signal, scheduler = nodePlatform().scheduler } = this.#options;
    const partPath = `${path}.part`;
    const file = files.open(partPath, 'open-or-create');
    const output = new ExportFile(file);
    try {
      try {
        file.truncate(0);
        const writer = await createWriter(output);
        const range = { fromMs: this.#from?.getTime(), endMs: this.#to?.getTime() };
        for (const { message, fields } of inputsWithDeletedRange(readers, range).map(rangeDeleted)) {
          this.#reportLoss(message, fields);
        }
        const merge = new TimeMerge(readers, range, clock);
        const yielder = new EventLoopYielder({ clock, scheduler });
        for await (const message of pullStored({ clock, scheduler }, yielder, merge, signal)) {
          const source = this.#sourcesByRecordingId.get(message.recordingId) as Source;
          this.#count(source, message);
          if (message.skippedBytes > 0) {
            await this.#addGap(writer, message);
          }
          await writer.add(source, message);
        }
        for (const recording of merge.unreportedGaps) {
          await this.#addLastGap(writer, recording);
        }
        await writer.end();
        file.syncData();
      } finally {
        file.close();
      }
      files.rename(partPath, path);
    } catch (error) {
      files.deleteFile(partPath);
      throw error;
    }
    // The user may delete the recordings as soon as the command has ended.
    files.syncDirectory(parentDirectory(files.canonical(path)));
    return output.length;
  }

  #count(source: Source, { recordingId, position }: Message): void {
    this.#counts.set(source, (this.#counts.get(source) ?? 0) + 1);
    this.#progress.advance(position - (this.#positions.get(recordingId) ?? position));
    this.#positions.set(recordingId, position);
  }

  /** Adds a gap that no message follows. */
  async #addLastGap(writer: ExportWriter, recording: MergedRecording): Promise<void> {
    const { recordingId, startTimestamp: recordingTimeMs } = recording;
    if (recordingTimeMs >= Number(this.#from ?? -Infinity) && recordingTimeMs < Number(this.#to ?? Infinity)) {
      await this.#addGap(writer, { recordingId, recordingTimeMs, skippedBytes: skippedBytesOf(recording) });
    }
  }

  async #addGap(writer: ExportWriter, gap: Gap): Promise<void> {
    const { recordingId, skippedBytes } = gap;
    const source = this.#sourcesByRecordingId.get(recordingId) as Source;
    const { streamId } = source;
    const before = new Date(gap.recordingTimeMs).toISOString();
    const text = `the stream has a gap: streamId=${streamId} recordingId=${recordingId} skippedBytes=${skippedBytes} before=${before}`;
    this.#context.print(text, { streamId, recordingId, skippedBytes, before });
    await writer.addGap?.(source, gap);
  }

  #reportLoss(problem: string, fields: object): void {
    this.#isComplete = false;
    this.#context.print(problem, { ...fields, problem });
  }

  #onUndecoded(streamId: number, { message }: Error): void {
    if (!this.#undecodedStreamIds.has(streamId)) {
      this.#undecodedStreamIds.add(streamId);
      const text = `messages that do not match the schema are written as base64: streamId=${streamId}: ${message}`;
      this.#context.print(text, { streamId, decodeError: message });
    }
  }
}
