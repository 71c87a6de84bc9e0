// SPDX-License-Identifier: Apache-2.0
import { delay } from '@aeron/client/internal';
import {
  boolean,
  duration,
  durationInMs,
  EXIT_FAILURE,
  integer,
  NS_PER_MS,
  type Platform,
  type Print,
  printable,
  type SettingsConfig,
  settingsTable,
  type Task,
  text,
} from '@aeron/core/internal';
import type { ClusterBackupDependencies } from '../backup/backup-options.ts';

const DISK_STEPS_PER_ITERATION = 64;
const POLL_INTERVAL_MS = 2;

export interface ClusterToolContext {
  readonly platform: Platform;
  /** The cluster directory, as an absolute path. */
  readonly directory: string;
  readonly settings: SettingsConfig<typeof clusterToolSettings>;
  /** The configuration properties for the components that a command launches or connects to. */
  readonly properties: Readonly<Record<string, string | undefined>>;
  readonly credentials: Pick<ClusterBackupDependencies, 'clusterArchive' | 'credentialsSupplier'>;
  readonly print: Print;
  /** Receives the reason why a command was rejected. */
  readonly printRejection: (line: string) => void;
  /** Receives progress lines, which only an interactive user needs. */
  readonly printProgress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Prints why a command failed. @returns its exit code. */
export function fail(context: ClusterToolContext, line: string): number {
  context.printRejection(line);
  return EXIT_FAILURE;
}

/** Returns the larger of `minMs` and the configured `timeoutNs`, in ms. */
export function limitMs({ settings }: ClusterToolContext, minMs: number): number {
  return Math.max(minMs, settings.timeoutNs / NS_PER_MS);
}

/** Returns a context that cannot be aborted, for the short steps that follow an interrupt. */
export function withoutSignal(context: ClusterToolContext): ClusterToolContext {
  return { ...context, signal: new AbortController().signal };
}

/** Polls `probe` until it returns a value other than undefined. @returns that value, or undefined on a timeout. */
export async function waitFor<Result>(
  { platform, signal }: ClusterToolContext,
  timeoutMs: number,
  probe: () => Result | undefined,
): Promise<Result | undefined> {
  const deadlineNs = platform.clock.nanoTime() + timeoutMs * NS_PER_MS;
  for (;;) {
    const result = probe();
    if (result !== undefined || platform.clock.nanoTime() >= deadlineNs) {
      return result;
    }
    signal.throwIfAborted(); // on an abort, `delay` returns early but does not throw
    await delay(platform.scheduler, POLL_INTERVAL_MS, signal);
  }
}

/** Runs a file I/O task. Yields to the event loop only during disk syncs, and periodically to handle signals. */
export async function runDiskTask<Result>(
  { platform, signal }: ClusterToolContext,
  task: Task<Result>,
): Promise<Result> {
  try {
    for (let step = task.next(), count = 1; ; step = task.next(), count++) {
      if (step.done === true) {
        return step.value;
      }
      if (platform.files.pendingSyncCount > 0 || count % DISK_STEPS_PER_ITERATION === 0) {
        await delay(platform.scheduler, 1, signal);
        signal.throwIfAborted();
      }
    }
  } finally {
    task.return(undefined as never);
  }
}

/** Matches a package name, `NAME` or `@SCOPE/NAME`. It allows no dot, so that file names don't match. */
const PACKAGE_NAME_PATTERN = /^(@[\w-]+\/)?[\w-]+$/;

/** Resolves an argument that names a service's module: a file, or an installed package such as `@aeron/topics`. */
export function serviceModuleOf({ platform: { files } }: ClusterToolContext, argument: string): string {
  return PACKAGE_NAME_PATTERN.test(argument) && files.kind(argument) !== 'file' ? argument : files.canonical(argument);
}

/** Formats fields as Java Aeron prints them: `a=1, b=[2, 3]`. */
export function fieldsText(fields: object, separator = ', '): string {
  return Object.entries(fields)
    .map(([name, value]) => printable(`${name}=${Array.isArray(value) ? `[${value.join(', ')}]` : value}`))
    .join(separator);
}

// The settings of cluster-tool, and their command-line options.

/** Every setting of cluster-tool. */
export const clusterToolSettings = settingsTable({
  timeoutNs: duration({
    property: 'aeron.cluster.tool.timeout',
    default: '0',
    doc: "How long the tool waits for a starting node to create its mark file. A large value also extends how long it waits for a node's response, an election or a snapshot.",
  }),
  isDryRun: boolean({ default: false, doc: 'Only print what the command would do.' }),
  follow: boolean({ default: false, doc: 'Keep copying until the tool is stopped.' }),
  catchupEndpoint: text({
    doc: 'An address of this machine that the members can reach. Port 0 selects an ephemeral port. Unset: detected automatically.',
  }),
  archiveDirectoryName: text({
    doc: 'Archive directory of a member, or of a ClusterBackup mirror. Unset: the directory named archive in or next to the cluster directory.',
  }),
  to: text({
    doc: 'Stop at this log position. The restore command also accepts a time, such as 2030-01-31T14:05:00Z.',
  }),
  pointId: integer({ min: 1, doc: 'Id of the restore point to use, as shown by list-points. Unset: the newest.' }),
  keepLast: integer({ min: 1, doc: 'Retain this many of the newest restore points, and delete the others.' }),
  keepWithinMs: durationInMs({
    doc: 'Retain the restore points that are at most this much older than the newest one, and delete the others. Example: 14d.',
  }),
  acceptedIncarnation: text({
    doc: 'Allow a backup of the cluster incarnation with this id, although the last restore point is from a different incarnation. Needed after a restore, for example.',
  }),
  droppedIncarnation: text({ doc: 'Delete all restore points of this earlier cluster incarnation.' }),
  isQuick: boolean({
    default: false,
    doc: 'Speed up the command by checking only the lengths of the files that are already in the backup, not their contents.',
  }),
  followTimeoutMs: durationInMs({
    property: 'aeron.cluster.tool.follow.timeout',
    default: '5m',
    doc: 'With --follow, exit with an error after the backup has been failing for this long.',
  }),
  readsLocalFiles: boolean({
    property: 'aeron.cluster.tool.read.local.files',
    default: true,
    doc: 'Whether the backup command reads service files directly from disk, if the member runs on this machine.',
  }),
  isJson: boolean({ default: false, doc: 'Print the results as JSON, one object per line.' }),
  scratchDirectoryName: text({
    doc: "Directory for temporary files. Unset: the system's temporary directory.",
  }),
  replayChannel: text({
    property: 'aeron.cluster.tool.replay.channel',
    default: 'aeron:ipc',
    doc: 'Channel on which the tool reads recordings.',
  }),
  replayStreamId: integer({
    property: 'aeron.cluster.tool.replay.stream.id',
    default: 103,
    doc: 'Stream id on which the tool reads recordings.',
  }),
});

export const TOOL_OPTIONS = {
  isDryRun: '--dry-run',
  timeoutNs: '--timeout <duration>',
  follow: '--follow',
  catchupEndpoint: '--endpoint <host:port>',
  archiveDirectoryName: '--archive-dir <path>',
  scratchDirectoryName: '--scratch-dir <path>',
  to: '--to <position|time>',
  pointId: '--point <id>',
  keepLast: '--keep-last <count>',
  keepWithinMs: '--keep-within <duration>',
  acceptedIncarnation: '--accept-incarnation <id>',
  droppedIncarnation: '--drop-incarnation <id>',
  isQuick: '--quick',
} as const;
