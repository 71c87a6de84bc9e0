// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of archive-tool. Each is also a separate function for use as a library.
 *
 * @source aeron-archive/ArchiveTool
 */
import { RecordingState } from '@aeron/codecs/internal-archive';
import { AeronError, type CommandInfo, toByteCount } from '@aeron/core/internal';
import type { RetentionLimits } from '../storage/retention-plan.ts';
import { addChecksums } from './add-checksums.ts';
import { changeCatalog, readCatalog } from './catalog-view.ts';
import { changeState } from './change-state.ts';
import { compact, deleteOrphanedSegments } from './delete-files.ts';
import { describe, describeAll, describeRecording, printErrors } from './describe.ts';
import { dump } from './dump.ts';
import { list } from './list.ts';
import { migrate } from './migrate.ts';
import { retain } from './retain.ts';
import type { ArchiveToolContext } from './tool-context.ts';
import { readOwner, whileStopped } from './tool-context.ts';
import { verify } from './verify.ts';

/** Values of the command-line options. */
export interface ArchiveToolOptions extends RetentionLimits {
  readonly isComplete: boolean;
  readonly checksum: string | undefined;
  readonly isDryRun: boolean;
}

interface CommandRow extends CommandInfo {
  /** Runs the command. @returns false, or a promise that resolves to false, if errors were found. */
  readonly run: (call: ArchiveToolContext, args: readonly string[], options: ArchiveToolOptions) => unknown;
}

const MAX_ENTRIES_NOTICE = 'max-entries is deprecated please use capacity.';

export const COMMANDS: Readonly<Record<string, CommandRow>> = {
  list: {
    group: 'Inspect',
    doc: 'Prints a table of the recordings, with their states, sizes and ages.',
    run: (call) => list(call),
  },
  describe: {
    group: 'Inspect',
    usage: '[recordingId]',
    doc: 'Describes the archive and its VALID recordings, or one recording, in the format of the Java tool.',
    run: (call, [id]) => (id === undefined ? describe(call) : describeRecording(call, parseId(id))),
  },
  'describe-all': {
    group: 'Inspect',
    doc: 'Describes the archive and all its recordings, including those that are not VALID.',
    run: (call) => describeAll(call),
  },
  'count-entries': {
    group: 'Inspect',
    doc: 'Prints the number of VALID recordings.',
    run: (call) => {
      const valid = readCatalog(call).recordings.filter(({ state }) => state === RecordingState.VALID);
      call.print(String(valid.length), { count: valid.length });
    },
  },
  dump: {
    group: 'Inspect',
    usage: '[limit]',
    doc: 'Prints recordings with their data; asks whether to continue after the given number of fragments.',
    options: ['yes'],
    run: (call, [limit]) => dump(call, limit === undefined ? undefined : parseId(limit)),
  },
  errors: {
    group: 'Inspect',
    doc: 'Prints the errors of the archive and its media driver.',
    run: (call) => printErrors(call),
  },
  pid: {
    group: 'Inspect',
    doc: 'Prints the process id of the archive.',
    run: (call) => {
      const { pid } = readOwner(call).header;
      call.print(String(pid), { pid });
    },
  },
  verify: {
    group: 'Check and repair',
    usage: '[recordingId]',
    doc: 'Verifies the last segment of each recording, or all segments with -a. Hides faulty recordings; mark-valid undoes that.',
    options: ['all', 'checksum', 'yes', 'force'],
    run: (call, [id], { isComplete, checksum }) =>
      verify(call, { recordingId: parseOptionalId(id), isComplete, checksum }),
  },
  checksum: {
    group: 'Check and repair',
    usage: '<name> [recordingId]',
    doc: 'Stores checksums (CRC-32, CRC-32C, or a custom module) in the last segment of each recording, or all segments with -a.',
    options: ['all', 'force'],
    run: (call, [name = '', id], { isComplete }) =>
      addChecksums(call, { checksum: name, recordingId: parseOptionalId(id), isComplete }),
  },
  'mark-invalid': {
    group: 'Check and repair',
    usage: '<recordingId>',
    doc: 'Hides a recording from clients.',
    options: ['force'],
    run: (call, [id = '']) => changeState(call, parseId(id), 'INVALID'),
  },
  'mark-valid': {
    group: 'Check and repair',
    usage: '<recordingId>',
    doc: 'Makes a hidden recording visible again.',
    options: ['force'],
    run: (call, [id = '']) => changeState(call, parseId(id), 'VALID'),
  },
  retain: {
    group: 'Free disk space',
    doc: 'Deletes the oldest data beyond the limits.',
    options: ['maxAgeNs', 'maxBytes', 'maxCount', 'dryRun', 'yes', 'force'],
    run: (call, _args, { isDryRun, maxAgeMs, maxBytes, maxCount }) =>
      retain(call, { isDryRun, maxAgeMs, maxBytes, maxCount }),
  },
  compact: {
    group: 'Free disk space',
    doc: 'Deletes recordings that are not VALID, with their files.',
    options: ['yes', 'force'],
    run: (call) => compact(call),
  },
  'delete-orphaned-segments': {
    group: 'Free disk space',
    usage: '[recordingId]',
    doc: 'Deletes segment files before the start or after the end of their recording.',
    options: ['yes', 'force'],
    run: (call, [id]) => deleteOrphanedSegments(call, parseOptionalId(id)),
  },
  capacity: {
    group: 'Change the catalog',
    usage: '[size]',
    doc: 'Prints the length of the catalog file, or increases it.',
    options: ['force'],
    run: changeCapacity,
  },
  migrate: {
    group: 'Change the catalog',
    doc: 'Upgrades a directory from an older version.',
    options: ['dryRun', 'yes', 'force'],
    run: (call, _args, options) => migrate(call, options),
  },
  'max-entries': {
    group: 'Change the catalog',
    usage: '[count]',
    doc: 'Deprecated: use capacity.',
    run: (call) => call.print(MAX_ENTRIES_NOTICE),
  },
};

function parseOptionalId(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseId(text);
}

function parseId(text: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value)) {
    throw new AeronError('INVALID_ARGUMENT', `not an integer: ${text}`);
  }
  return value;
}

async function changeCapacity(call: ArchiveToolContext, [text]: readonly string[]): Promise<void> {
  if (text !== undefined) {
    const catalogCapacity = toByteCount('capacity', text);
    await whileStopped(call, () => changeCatalog(call, () => undefined, { catalogCapacity }));
  }
  const { capacity } = readCatalog(call);
  call.print(String(capacity), { capacity });
}
