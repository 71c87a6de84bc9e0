// SPDX-License-Identifier: Apache-2.0
/**
 * `migrate`: upgrades the directory of an older archive one version at a time, as the Java ArchiveTool does. Segment
 * files are only renamed.
 *
 * Each step first writes its renames to a journal. If a step is interrupted, the next run completes it.
 *
 * @source aeron-archive/ArchiveMigrationPlanner, aeron-archive/ArchiveMigration_0_1 to ArchiveMigration_2_3
 */

import { composeVersion, majorVersion, minorVersion, patchVersion } from '@aeron/codecs/internal';
import { CATALOG_HEADER_VERSION_OFFSET } from '@aeron/codecs/internal-archive';
import {
  AeronError,
  AtomicBuffer,
  decodeVersionedJson,
  encodeVersionedJson,
  FORMATS,
  replaceFile,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
import { parseSegmentFileName } from '../common/segment-files.ts';
import { existingLayout } from '../server/base/archive-mark-file.ts';
import { ARCHIVE_FILES_VERSION, CATALOG_FILE_NAME, convertOldCatalog } from '../storage/catalog-layout.ts';
import type { RecordingDescriptor } from '../storage/recording-descriptor.ts';
import { readCatalog } from './catalog-view.ts';
import type { ArchiveToolContext } from './tool-context.ts';
import { markFilePath, withArchiveStopped } from './tool-context.ts';

interface MigrationStep {
  readonly version: number;
  /** Converts the number in a segment file's old name to the position in its new name. */
  readonly newPosition?: (recording: RecordingDescriptor, number: number) => number;
  /** Whether the step converts the catalog to variable-length entries. */
  readonly convertsCatalog?: boolean;
}

const STEPS: readonly MigrationStep[] = [
  {
    version: composeVersion(1, 0, 0),
    newPosition: ({ startPosition, segmentFileLength }, index) =>
      startPosition - (startPosition % segmentFileLength) + index * segmentFileLength,
  },
  {
    version: composeVersion(2, 0, 0),
    newPosition: ({ startPosition, termBufferLength, segmentFileLength }, position) =>
      termBufferLength === segmentFileLength ? position : position + startPosition - (startPosition % termBufferLength),
  },
  { version: composeVersion(3, 0, 0), convertsCatalog: true },
];

/** Old and new name of a segment file. */
type Rename = readonly [from: string, to: string];

/**
 * Migrates the archive directory to the current version, after a confirmation. A dry run only prints the versions and
 * the steps.
 *
 * @throws AeronError FILE_ACCESS if a step can't be done. That step has then changed nothing.
 */
export async function migrate(
  context: ArchiveToolContext,
  { isDryRun = false }: { readonly isDryRun?: boolean } = {},
): Promise<void> {
  const question = 'Older versions cannot read the archive after the migration. Back up the directory first. Continue?';
  if (isDryRun) {
    forEachStep(context, () => context.print('skipped: dry run'));
  } else if (await context.confirm(question)) {
    await withArchiveStopped(context, () => forEachStep(context, (from, step) => runStep(context, from, step)));
  }
}

function forEachStep(context: ArchiveToolContext, onStep: (fromVersion: number, step: MigrationStep) => void): void {
  let version = readMarkVersion(context);
  context.print(`MarkFile version=${describeVersion(version)}`);
  context.print(`Catalog version=${describeVersion(readCatalog(context).version)}`);
  context.print(`Latest version=${describeVersion(ARCHIVE_FILES_VERSION)}`);
  for (const step of STEPS.filter((each) => each.version > version)) {
    context.print(`Migration step to ${describeVersion(step.version)}`);
    onStep(version, step);
    version = step.version;
  }
}

function runStep(
  context: ArchiveToolContext,
  from: number,
  { version, newPosition, convertsCatalog }: MigrationStep,
): void {
  const { platform, directory } = context;
  const journalPath = `${directory}/migration-${from}-to-${version}.dat`;
  const isInterrupted = platform.files.kind(journalPath) === 'file';
  const renames = isInterrupted ? readJournal(context, journalPath) : planRenames(context, newPosition);
  if (!isInterrupted) {
    replaceFile(platform.files, journalPath, encodeVersionedJson(FORMATS.migration, renames));
  }
  for (const [source, target] of renames) {
    // The renames are ordered so that each target is free. If the target exists, an interrupted run already did this
    // rename.
    if (platform.files.kind(`${directory}/${target}`) === 'none') {
      platform.files.rename(`${directory}/${source}`, `${directory}/${target}`);
      context.print(`renamed ${source} to ${target}`);
    }
  }
  // No power failure needs this sync if the file system persists renames in order. Some do not.
  platform.files.syncDirectory(directory);
  updateCatalog(context, version, convertsCatalog === true);
  writeMarkVersion(context, version);
}

/** Lists the renames in descending order, because a file's new name can be the old name of the next file. */
function planRenames(context: ArchiveToolContext, newPosition: MigrationStep['newPosition']): readonly Rename[] {
  if (newPosition === undefined) {
    return [];
  }
  const names = context.platform.files.list(context.directory);
  const renames = readCatalog(context).recordings.flatMap((recording) => {
    const pattern = new RegExp(`^${recording.recordingId}-(\\d+)\\.rec$`);
    const numbers = names.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number);
    return numbers
      .sort((a, b) => b - a)
      .map((number): Rename => {
        const target = `${recording.recordingId}-${newPosition(recording, number)}.rec`;
        return [`${recording.recordingId}-${number}.rec`, target];
      })
      .filter(([source, target]) => source !== target);
  });
  const vacatedNames = new Set<string>();
  for (const [source, target] of renames) {
    if (names.includes(target) && !vacatedNames.has(target)) {
      throw new AeronError(
        'FILE_ACCESS',
        `cannot rename segment file, the target already exists: ${source} to ${target}`,
      );
    }
    vacatedNames.add(source);
  }
  return renames;
}

/**
 * Reads the renames of an interrupted migration from its journal.
 * @throws AeronError FILE_ACCESS if Java Aeron wrote the journal. Java Aeron's journal is empty, and does not say what
 * is left to do.
 */
function readJournal({ platform }: ArchiveToolContext, journalPath: string): readonly Rename[] {
  const renames = decodeVersionedJson(
    FORMATS.migration,
    platform.files.read(journalPath),
    journalPath,
  ) as readonly Rename[];
  try {
    for (const [from, to] of renames) {
      if (!(parseSegmentFileName(from) && parseSegmentFileName(to))) {
        throw new Error(`the migration journal renames a file that is not a segment: from=${from} to=${to}`);
      }
    }
    return renames;
  } catch (cause) {
    const advice = 'restore the directory from a backup';
    throw new AeronError(
      'FILE_ACCESS',
      withFields`another tool started this migration, so it cannot be resumed here: path=${journalPath}: ${advice}`,
      { cause },
    );
  }
}

function updateCatalog(context: ArchiveToolContext, version: number, shouldConvert: boolean): void {
  const path = `${context.directory}/${CATALOG_FILE_NAME}`;
  const content = new AtomicBuffer(context.platform.files.read(path));
  if (content.getInt32(CATALOG_HEADER_VERSION_OFFSET) >= version) {
    return; // an interrupted run has already updated the catalog
  }
  const updated = shouldConvert ? convertOldCatalog(content) : content;
  updated.putInt32(CATALOG_HEADER_VERSION_OFFSET, version);
  replaceFile(context.platform.files, path, updated.bytes);
}

function readMarkVersion(context: ArchiveToolContext): number {
  const content = new AtomicBuffer(context.platform.files.read(markFilePath(context)));
  return content.getInt32(existingLayout(content).version);
}

function writeMarkVersion(context: ArchiveToolContext, version: number): void {
  const path = markFilePath(context);
  const content = new AtomicBuffer(context.platform.files.read(path));
  const { version: offset } = existingLayout(content);
  content.putInt32(offset, version);
  withOpenFile(context.platform.files, path, 'read-write', (file) => {
    file.write(offset, content.bytes, offset, Int32Array.BYTES_PER_ELEMENT);
    file.sync();
  });
}

function describeVersion(version: number): string {
  return `${version}(Major ${majorVersion(version)} Minor ${minorVersion(version)} Patch ${patchVersion(version)})`;
}
