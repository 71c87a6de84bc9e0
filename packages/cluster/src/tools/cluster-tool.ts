// SPDX-License-Identifier: Apache-2.0
/** The programmatic API of cluster-tool. */

import { checkArchiveClientOptions } from '@aeron/archive/internal';
import {
  AeronError,
  ConfigurationError,
  checkArgument,
  checkNoNewerFiles,
  checkOptions,
  Expect,
  ExpectObject,
  findCommand,
  nodePlatform,
  type OptionKinds,
  type Platform,
  printableLines,
  printer,
  printOnTerminal,
  resolveSettings,
  type SettingsConfig,
  type SettingsOptions,
  type SettingsTable,
  splitOptions,
  withFields,
} from '@aeron/core/internal';
import type { ClusterBackupDependencies } from '../backup/backup-options.ts';
import { readRecordingLog } from '../files/recording-log.ts';
import type { RecordingLogEntry } from '../files/recording-log-entry.ts';
import { isMirror } from '../restore-points/backup-directory.ts';
import { CLUSTER_COMMANDS, type CommandRow } from './commands.ts';
import { withNode } from './live-node.ts';
import { clusterDirectoryOf } from './mark-files.ts';
import { type ClusterMembership, isLeader, queryMembers } from './members.ts';
import { archiveDirectoryCandidates } from './stored-log.ts';
import { type ClusterToolContext, clusterToolSettings } from './tool-context.ts';

/** The options of a {@link ClusterTool} whose values are objects or functions. */
export interface ClusterToolDependencies {
  /** Receives the output of commands, line by line. By default it goes to standard output. */
  readonly print?: (line: string) => void;
  /** If `isJson` is set, receives the reason why a command was rejected. By default it goes to standard error. */
  readonly printError?: (line: string) => void;
  /** Receives a progress line every few seconds while a command waits. By default only a terminal shows progress. */
  readonly printProgress?: (line: string) => void;
  /** Settings of the tool and the components that it launches. Options and environment variables override them. */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** The credentials that the `backup` command presents to the consensus modules and to their archives. */
  readonly credentials?: Pick<ClusterBackupDependencies, 'clusterArchive' | 'credentialsSupplier'>;
  /** Aborting this signal cancels the running commands. */
  readonly signal?: AbortSignal;
  /** The interface to the operating system. The default uses Node.js. */
  readonly platform?: Platform;
}

const DEPENDENCY_TYPES: OptionKinds<ClusterToolDependencies> = {
  print: Expect.function,
  printError: Expect.function,
  printProgress: Expect.function,
  properties: Expect.record,
  credentials: Expect.record,
  signal: Expect.signal,
  platform: ExpectObject.platform,
};
const CREDENTIAL_TYPES = { clusterArchive: Expect.record, credentialsSupplier: ExpectObject.credentialsSupplier };

/** All options of a {@link ClusterTool}. */
export type ClusterToolOptions = SettingsOptions<typeof clusterToolSettings> & ClusterToolDependencies;

/** Inspects and controls a local member or backup, even one of Java Aeron. It holds no resources between calls. */
export class ClusterTool {
  readonly #context: ClusterToolContext;

  /** @param directory the cluster directory of the member or backup. @throws ConfigurationError for invalid options. */
  constructor(directory: string, options: ClusterToolOptions = {}) {
    this.#context = createToolContext(directory, clusterToolSettings, options);
  }

  /**
   * Runs a command as the cluster-tool executable does.
   *
   * @returns the exit code: 0 for success, and 1 if the command was rejected.
   * @throws AeronError if the arguments are wrong, a file is corrupt, or the node can't be reached.
   */
  async run(command: string, ...args: readonly string[]): Promise<number> {
    checkArgument('command', command, Expect.text);
    for (const argument of args) {
      checkArgument('args', argument, Expect.text);
    }
    return await runCommand(this.#context, CLUSTER_COMMANDS, command, args);
  }

  /** Queries the running member for the cluster membership. @throws AeronError TIMEOUT if it does not respond. */
  async members(): Promise<ClusterMembership> {
    const membership = await withNode(this.#context, (node) => queryMembers(this.#context, node));
    if (membership === undefined) {
      throw new AeronError(
        'TIMEOUT',
        withFields`the consensus module did not respond: directory=${this.#context.directory}`,
      );
    }
    return membership;
  }

  /** Whether the member leads, and its election is complete. @throws DriverTimeoutError if the member does not run. */
  isLeader(): Promise<boolean> {
    return withNode(this.#context, isLeader);
  }

  /** Returns the leadership terms and snapshots, oldest first. This also works while the member is stopped. */
  recordingLog(): readonly RecordingLogEntry[] {
    return readRecordingLog(this.#context.platform.files, this.#context.directory);
  }
}

/** Resolves a tool's options. `table` must include all settings of cluster-tool. @throws ConfigurationError. */
export function createToolContext<Table extends SettingsTable>(
  directory: string,
  table: Table,
  options: SettingsOptions<Table> & ClusterToolDependencies,
): ClusterToolContext & { readonly settings: SettingsConfig<Table> } {
  checkArgument('directory', directory, Expect.name);
  const { settings: data } = splitOptions(options as ClusterToolDependencies, table, DEPENDENCY_TYPES);
  checkOptions('credentials', options.credentials, CREDENTIAL_TYPES);
  checkArchiveClientOptions(options.credentials?.clusterArchive);
  const {
    print = (line) => console.log(line),
    printError = (line) => console.error(line),
    printProgress = printOnTerminal,
    properties = {},
    credentials = {},
    signal = new AbortController().signal,
    platform = nodePlatform(),
  } = options;
  const settings = resolveSettings(table, {
    options: data as SettingsOptions<Table>,
    properties,
    environment: platform.host.environment,
  }) as SettingsConfig<Table> & ClusterToolContext['settings'];
  return {
    directory: platform.files.canonical(directory),
    platform,
    print: printer(settings.isJson, (text) => text.split('\n').forEach((line) => void print(line))),
    // Prints the reason for a rejection to standard output, because Java Aeron does, and scripts look for it there.
    printRejection: (text) => (settings.isJson ? printError : print)(printableLines(text)),
    printProgress,
    properties,
    settings,
    credentials,
    signal,
  };
}

/** Checks the arguments and the directory, and runs one of the commands. @returns its exit code. */
export async function runCommand<Call extends ClusterToolContext>(
  baseContext: Call,
  commands: Readonly<Record<string, CommandRow<Call>>>,
  command: string,
  args: readonly string[],
): Promise<number> {
  const row = findCommand(commands, command, args);
  const context = row.acceptsRestorePoints
    ? baseContext
    : { ...baseContext, directory: clusterDirectoryOf(baseContext) };
  if (context.settings.isDryRun && !row.options?.includes('isDryRun')) {
    throw new ConfigurationError(withFields`the command does not support a dry run: command=${command}`);
  }
  const { directory, platform, settings } = context;
  const archiveDirectories = archiveDirectoryCandidates(platform.files, directory, settings.archiveDirectoryName);
  for (const path of [directory, `${directory}/points`, ...archiveDirectories]) {
    checkNoNewerFiles(platform.files, path);
  }
  if (
    !row.acceptsRestorePoints &&
    platform.files.kind(`${directory}/points`) !== 'none' &&
    !isMirror(platform.files, directory)
  ) {
    const problem = withFields`the directory is a backup, but the command requires a member's directory: command=${command} path=${directory}`;
    const advice = `To roll back to an earlier state, choose a restore point with list-points, and run: cluster-tool ${directory} restore CLUSTER_DIR ARCHIVE_DIR --point ID`;
    throw new AeronError('INVALID_ARGUMENT', withFields`${problem}. ${advice}`);
  }
  return await row.run(context, args);
}
