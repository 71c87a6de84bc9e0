// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of archive-tool. Each is also a function of its own for use as a library.
 *
 * @source aeron-archive/ArchiveTool
 */
import { RecordingState } from '@aeron/codecs/archive';
import { AeronError } from '@aeron/core/internal';
import { CHECKSUM_ALIASES, type ChecksumName } from '../checksum/checksum.ts';
import type { RetentionLimits } from '../storage/retention-plan.ts';
import { addChecksums } from './add-checksums.ts';
import { changeCatalog, readCatalog } from './catalog-view.ts';
import { changeState } from './change-state.ts';
import { compact, deleteOrphanedSegments } from './delete-files.ts';
import { describe, describeAll, describeRecording, printErrors } from './describe.ts';
import { dump } from './dump.ts';
import { migrate } from './migrate.ts';
import { retain } from './retain.ts';
import type { ArchiveToolCall } from './tool-call.ts';
import { readOwner, whileStopped } from './tool-call.ts';
import { verify } from './verify.ts';

/** Values of the command-line options. */
export interface ArchiveToolOptions extends RetentionLimits {
  readonly isComplete: boolean;
  readonly checksum: ChecksumName | undefined;
  readonly isDryRun: boolean;
}

interface CommandRow {
  readonly usage: string;
  readonly doc: string;
  /** Numbers of arguments that it takes, least and most. */
  readonly argumentCounts: readonly [number, number];
  /**
   * Whether it honours `--dry-run`. The others refuse that option, or they would change files against the user's will.
   */
  readonly hasDryRun?: boolean;
  /** @returns false, or a promise of it, if errors were found. */
  readonly run: (call: ArchiveToolCall, args: readonly string[], options: ArchiveToolOptions) => unknown;
}

const CHECKSUM_NAMES: Readonly<Record<string, ChecksumName>> = {
  'CRC-32': 'CRC-32',
  'CRC-32C': 'CRC-32C',
  ...CHECKSUM_ALIASES,
};

const MAX_ENTRIES_NOTICE = 'max-entries is deprecated please use capacity.';

export const COMMANDS: Readonly<Record<string, CommandRow>> = {
  capacity: {
    usage: 'capacity [bytes]',
    doc: 'prints the length of the catalog file, or increases it',
    argumentCounts: [0, 1],
    run: changeCapacity,
  },
  checksum: {
    usage: 'checksum <name> [recordingId] [-a]',
    doc: 'stores checksums in the last segment of each recording, with -a in all segments; CRC-32 or CRC-32C',
    argumentCounts: [1, 2],
    run: (call, [name = '', id], { isComplete }) =>
      addChecksums(call, { checksum: parseChecksumName(name), recordingId: parseOptionalId(id), isComplete }),
  },
  compact: {
    usage: 'compact',
    doc: 'deletes recordings that are not VALID, with their files',
    argumentCounts: [0, 0],
    run: (call) => compact(call),
  },
  'count-entries': {
    usage: 'count-entries',
    doc: 'prints the number of VALID recordings',
    argumentCounts: [0, 0],
    run: (call) => {
      const valid = readCatalog(call).recordings.filter(({ state }) => state === RecordingState.VALID);
      call.print(String(valid.length));
    },
  },
  'delete-orphaned-segments': {
    usage: 'delete-orphaned-segments [recordingId]',
    doc: 'deletes segment files before the start or after the end of their recording',
    argumentCounts: [0, 1],
    run: (call, [id]) => deleteOrphanedSegments(call, parseOptionalId(id)),
  },
  describe: {
    usage: 'describe [recordingId]',
    doc: 'describes the archive and its VALID recordings, or one recording',
    argumentCounts: [0, 1],
    run: (call, [id]) => (id === undefined ? describe(call) : describeRecording(call, parseId(id))),
  },
  'describe-all': {
    usage: 'describe-all',
    doc: 'as describe, with the recordings that are not VALID',
    argumentCounts: [0, 0],
    run: (call) => describeAll(call),
  },
  dump: {
    usage: 'dump [limit]',
    doc: 'prints recordings with their data; asks whether to continue after the given number of fragments',
    argumentCounts: [0, 1],
    run: (call, [limit]) => dump(call, limit === undefined ? undefined : parseId(limit)),
  },
  errors: {
    usage: 'errors',
    doc: 'prints the errors of the archive and its media driver',
    argumentCounts: [0, 0],
    run: (call) => printErrors(call),
  },
  'mark-invalid': {
    usage: 'mark-invalid <recordingId>',
    doc: 'hides a recording from clients',
    argumentCounts: [1, 1],
    run: (call, [id = '']) => changeState(call, parseId(id), 'INVALID'),
  },
  'mark-valid': {
    usage: 'mark-valid <recordingId>',
    doc: 'shows it again',
    argumentCounts: [1, 1],
    run: (call, [id = '']) => changeState(call, parseId(id), 'VALID'),
  },
  'max-entries': {
    usage: 'max-entries [count]',
    doc: 'deprecated: use capacity',
    argumentCounts: [0, 1],
    run: (call) => call.print(MAX_ENTRIES_NOTICE),
  },
  migrate: {
    usage: 'migrate [--dry-run]',
    doc: 'converts a directory of an older version',
    argumentCounts: [0, 0],
    hasDryRun: true,
    run: (call, _args, options) => migrate(call, options),
  },
  pid: {
    usage: 'pid',
    doc: 'prints the process id of the archive',
    argumentCounts: [0, 0],
    run: (call) => call.print(String(readOwner(call).header.pid)),
  },
  retain: {
    usage: 'retain [--max-age <time>] [--max-bytes <size>] [--max-count <n>] [--dry-run]',
    doc: 'deletes the oldest data beyond these limits',
    argumentCounts: [0, 0],
    hasDryRun: true,
    run: (call, _args, options) => retain(call, options),
  },
  verify: {
    usage: 'verify [recordingId] [-a] [--checksum <name>]',
    doc: 'checks the last segment of each recording, with -a all segments; faulty recordings become INVALID',
    argumentCounts: [0, 1],
    run: (call, [id], { isComplete, checksum }) =>
      verify(call, { recordingId: parseOptionalId(id), isComplete, checksum }),
  },
};

/** The command, if there is one of this name that takes so many arguments. */
export function findCommand(name: string, argumentCount: number): CommandRow | undefined {
  const row = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  const [least, most] = row?.argumentCounts ?? [0, -1];
  return argumentCount >= least && argumentCount <= most ? row : undefined;
}

/** Names of classes of the reference mean the same. @throws AeronError INVALID_ARGUMENT */
export function parseChecksumName(name: string): ChecksumName {
  const known = Object.hasOwn(CHECKSUM_NAMES, name) ? CHECKSUM_NAMES[name] : undefined;
  if (known === undefined) {
    throw new AeronError('INVALID_ARGUMENT', `unknown checksum: ${name}: expected CRC-32 or CRC-32C`);
  }
  return known;
}

function parseOptionalId(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseId(text);
}

function parseId(text: string): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value)) {
    throw new AeronError('INVALID_ARGUMENT', `not a whole number: ${text}`);
  }
  return value;
}

async function changeCapacity(call: ArchiveToolCall, [text]: readonly string[]): Promise<void> {
  if (text !== undefined) {
    const catalogCapacity = parseId(text);
    await whileStopped(call, () => changeCatalog(call, () => undefined, { catalogCapacity }));
  }
  call.print(String(readCatalog(call).capacity));
}
