#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The aeron-topics command runs a member of a topic server, or acts as its client (see tool/commands.ts). */
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { ConfigurationError, decodeTextFile, findCommand, nodePlatform, printable } from '@aeron/core/internal';
import {
  drainOutput,
  type Program,
  type ProgramContext,
  printDiagnostic,
  runProgram,
} from '@aeron/core/internal-program';
import { CallError, type TokenSource, type TopicServerCalls } from '@aeron/typed';
import { loadTypedToolProgram, servedMemberSettings } from '@aeron/typed/internal';
import { connect, serve } from '../server/topic-server.ts';
import { BACKUP_COMMANDS } from '../tool/backup-commands.ts';
import { COMMANDS, type Command } from '../tool/commands.ts';
import { PERMISSIONS, POSITION_FORMS } from '../tool/formatting.ts';
import { GATEWAY_OPTION_NAMES, gatewayOf } from '../tool/gateway-settings.ts';
import { type OptionName, TOOL_OPTIONS, type ToolSettings, toolSettings } from '../tool/tool-settings.ts';

const PROGRESS_INTERVAL_MS = 2000;
const CONNECTION_OPTIONS: readonly OptionName[] = ['members', 'standby', 'securityKeyFile', 'securityPeersFile'];
/**
 * Other packages' executables that aeron-topics offers as subcommands, because a global install or pnpm does not put
 * them on the PATH. They are loaded lazily, to save memory on members.
 */
const DELEGATED_COMMANDS: readonly { readonly name: string; load(): Promise<Program> }[] = [
  { name: 'cluster-tool', load: async () => (await import('@aeron/cluster/internal-tool')).clusterToolProgram },
  { name: 'aeron-typed', load: loadTypedToolProgram },
];

const ALL_COMMANDS: Readonly<
  Record<string, Command & { run(call: Context, name: string, args: string[]): Promise<number | undefined> }>
> = {
  serve: {
    group: 'Server',
    doc: 'Runs a member of the topic server. For a cluster, run it on three machines, each with --self and --members.',
    options: ['self', 'directory', 'join', 'health', ...CONNECTION_OPTIONS, ...GATEWAY_OPTION_NAMES],
    basicOptions: ['self', 'members', 'directory', 'join', 'health', 'gateway', 'securityKeyFile', 'securityPeersFile'],
    onlyLogs: true,
    run: (call) => runServer(call, call.resolve()),
  },
  ...Object.fromEntries([
    ...DELEGATED_COMMANDS.map(({ name }) => [
      name,
      {
        group: 'Server',
        usage: '[arguments...]',
        doc: `Runs the bundled ${name}. Use it when an error message tells you to run that tool. Where the message says CLUSTER_DIR or ARCHIVE_DIR, use the cluster or archive subdirectory of --directory.`,
        run: () => Promise.reject(new ConfigurationError(`options must come after ${name}`)),
      },
    ]),
    ...Object.entries(COMMANDS).map(([name, { options = [], ...row }]) => [
      name,
      {
        ...row,
        options: [...options, ...CONNECTION_OPTIONS, 'url', 'tokenFile', 'allowInsecureToken', 'timeoutMs'],
        run: runClient,
      },
    ]),
    ...Object.entries(BACKUP_COMMANDS).map(([name, row]) => [name, { ...row, run: runOnBackup }]),
  ]),
};

type Context = ProgramContext<typeof toolSettings>;

const program: Program<typeof toolSettings> = {
  name: 'aeron-topics',
  description: `Runs a topic server and manages its topics\n\nA position is ${POSITION_FORMS}.\nPermissions are written as ${PERMISSIONS}.`,
  commands: ALL_COMMANDS,
  arguments: [
    { usage: '<command>', doc: 'the command to run' },
    { usage: '[arguments...]', doc: 'arguments of the command' },
  ],
  settings: toolSettings,
  options: TOOL_OPTIONS,
  otherSettings: servedMemberSettings(),
  listsProperties: true,
  examples: [
    'aeron-topics serve',
    'aeron-topics serve --self a:9000 --members a:9000,b:9000,c:9000',
    'aeron-topics create trips --max-age 7d --max-bytes 10g',
    'aeron-topics tail trips --from 15m --json',
    'aeron-topics lag --url https://events.example.com --token-file ops.token',
    'aeron-topics reset trips mailer start',
    'aeron-topics backup /backups/topics --keep-within 14d',
    'aeron-topics grant mailer read,consume trips --security-key-file node.key',
  ],
  isServer: process.argv.includes('serve'),
  logsEvents: ([command]) => command === 'serve',
  advise: adviceForError,
  run: async (call) => {
    const [name = '', ...args] = call.arguments;
    return findCommand(ALL_COMMANDS, name, args).run(call, name, args).catch(asUsageError);
  },
};

const delegatedCommand = DELEGATED_COMMANDS.find(({ name }) => name === process.argv[2]);
if (delegatedCommand === undefined) {
  void runProgram(program);
} else {
  void delegatedCommand.load().then((loaded) => runProgram(loaded, process.argv.slice(3)));
}

function adviceForError(error: Error): string[] | undefined {
  const mentioned = DELEGATED_COMMANDS.find(({ name }) => error.message.includes(`${name} `));
  if (mentioned !== undefined) {
    return [
      `If your shell does not find that command, run: aeron-topics ${mentioned.name}`,
      "CLUSTER_DIR and ARCHIVE_DIR are the cluster and archive subdirectories of a member's --directory.",
    ];
  }
  return error instanceof CallError ? [] : undefined;
}

async function runOnBackup({ resolve, signal, sources, has }: Context, name: string, [path = '']: string[]) {
  return BACKUP_COMMANDS[name]?.run(
    { settings: resolve(), signal, properties: sources.properties, isJson: has('--json') },
    path,
  );
}

/** Reports INVALID_INPUT as a usage error, because only the client library validates some command-line options. */
function asUsageError(error: unknown): never {
  throw error instanceof CallError && error.code === 'INVALID_INPUT'
    ? new ConfigurationError(error.message, { cause: error })
    : error;
}

async function runServer(
  { signal, sources, logger, programLogger }: Context,
  settings: ToolSettings,
): Promise<undefined> {
  const { self, members, directory, join, standby, health, securityKeyFile, securityPeersFile } = settings;
  const gateway = gatewayOf(settings);
  const options = { self, members, directory, join, health, securityKeyFile, securityPeersFile, gateway };
  const member = await serve({ ...options, logger, standby: standby || undefined, properties: sources.properties });
  const gatewayText = member.gatewayUrl === undefined ? '' : `, and its gateway is at ${member.gatewayUrl}`;
  programLogger.memberId = member.memberId;
  programLogger.log(
    'STARTED',
    `member ${member.memberId} of the topic server is running at ${self ?? 'localhost:9000'}${gatewayText}`,
  );
  await Promise.race([member.closed, signal.aborted || once(signal, 'abort')]);
  await member.close();
  return undefined;
}

async function* inputLines(signal: AbortSignal): AsyncGenerator<string> {
  // Latin-1 keeps each byte, so that the lines before an invalid one are published, and the error has its number.
  const input = process.stdin.setEncoding('latin1');
  let number = 0;
  for await (const line of createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY, signal })) {
    yield decodeTextFile(Buffer.from(line, 'latin1'), `stdin:${++number}`);
  }
}

/** Reads the token from a file or the environment. It is never a command-line argument, which other users can see. */
function tokenOf({ tokenFile }: ToolSettings): TokenSource | undefined {
  if (tokenFile === undefined) {
    return process.env['AERON_TOKEN'] || undefined;
  }
  const read = (): string => decodeTextFile(nodePlatform().files.read(tokenFile), tokenFile);
  try {
    const info = statSync(tokenFile, { bigint: true });
    if (process.platform !== 'win32' && info.isFile() && (info.mode & 0o007n) !== 0n) {
      throw new Error('the file is accessible to all users. Run chmod 600 on it');
    }
    if (read().trim() === '') {
      throw new Error('the file is empty');
    }
  } catch (cause) {
    throw new ConfigurationError(`cannot use the token file: --token-file=${tokenFile}: ${cause}`, { cause });
  }
  return read;
}

async function runClient({ resolve, signal, sources, has }: Context, name: string, args: string[]): Promise<undefined> {
  const settings = resolve();
  const { members, url, standby, timeoutMs, securityKeyFile, securityPeersFile } = settings;
  if (url !== undefined && (members !== undefined || standby)) {
    const details = `--url=${url} --members=${members ?? ''} --standby=${standby}`;
    throw new ConfigurationError(
      `specify either a URL or members, not both (also check the environment variables): ${details}`,
    );
  }
  if (standby && members?.length !== 1) {
    throw new ConfigurationError(
      `with --standby, --members must contain only the address of the standby: --members=${members ?? ''}`,
    );
  }
  const waitOptions = { signal, connectTimeoutMs: timeoutMs };
  const options = { ...waitOptions, securityKeyFile, securityPeersFile, properties: sources.properties };
  const { allowInsecureToken } = settings;
  const connectTo = (addresses: readonly string[] | undefined, areUrls = addresses?.[0]?.includes('://')) =>
    areUrls
      ? connect({ ...waitOptions, url: addresses ?? [], token: tokenOf(settings), allowInsecureToken })
      : connect({ ...options, members: addresses });
  const connecting = standby
    ? connect({ ...options, standby: members?.[0] as string })
    : connectTo(url ?? members, url !== undefined);
  await using client = (await connecting) as TopicServerCalls;
  let lastProgressAtMs = Date.now();
  await COMMANDS[name]?.run(
    {
      client,
      connectTo,
      showProgress(text) {
        if (Date.now() >= lastProgressAtMs + PROGRESS_INTERVAL_MS) {
          lastProgressAtMs = Date.now();
          printDiagnostic(text, 'info');
        }
      },
      settings,
      isJson: has('--json'),
      signal,
      input: () => inputLines(signal),
      warn: (text) => printDiagnostic(`aeron-topics: warning: ${text}`, 'warn'),
      async print(lines) {
        if (lines.length > 0 && !process.stdout.write(`${lines.map(printable).join('\n')}\n`)) {
          await drainOutput(signal);
        }
      },
    },
    ...args,
  );
  return undefined;
}
