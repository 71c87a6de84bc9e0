#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The program aeron-topics: a member of a topic server, or a client of one. Those commands are in tool/commands.ts. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { CallError } from '@aeron/cluster/typed';
import { ConfigurationError, parseDurationNs } from '@aeron/core';
import { explainError, type ProgramCall, runProgram } from '@aeron/core/program';
import { connect, serve, type TopicClient } from '../server/topic-server.ts';
import { COMMANDS, type Command } from '../tool/commands.ts';
import { PLACES } from '../tool/texts.ts';
import { type OptionName, TOOL_OPTIONS, type ToolSettings, toolSettings } from '../tool/tool-settings.ts';

const SERVE: Command = {
  group: 'Server',
  usage: '',
  doc: 'runs a member; on three machines, give each --self and --peers',
  options: ['self', 'directory', 'join', 'health'],
};
const ALL: Readonly<Record<string, Command>> = { serve: SERVE, ...COMMANDS };
const CONNECTION_OPTIONS: readonly OptionName[] = ['peers', 'standby', 'securityKeyFile', 'securityPeersFile'];
const CLIENT_OPTIONS: readonly OptionName[] = ['timeout', 'json'];
const USAGE_WIDTH = 38;

type Call = ProgramCall<typeof toolSettings>;

void runProgram({
  name: 'aeron-topics',
  description: `Runs a topic server, and works with its topics\n${commandHelp()}\n\nA place is ${PLACES}.`,
  arguments: [
    { usage: '<command>', choices: Object.keys(ALL), doc: 'what to do' },
    { usage: '[arguments...]', doc: 'arguments of the command' },
  ],
  settings: toolSettings,
  options: TOOL_OPTIONS,
  examples: [
    'aeron-topics serve',
    'aeron-topics serve --self a:9000 --peers a:9000,b:9000,c:9000',
    'aeron-topics create trips --max-age 7d --max-bytes 10g',
    'aeron-topics tail trips --from 15m --json',
    'aeron-topics reset trips mailer start',
  ],
  isServer: process.argv.includes('serve'),
  explain: (error) => (error instanceof CallError ? [error.message] : explainError(error)),
  run: async (call) => {
    const [name = '', ...args] = call.arguments;
    checkUsage(name, args);
    return name === 'serve' ? runServer(call, call.resolve()) : runClient(call, name, args);
  },
});

function commandHelp(): string {
  const commands = Object.entries(ALL);
  return [...new Set(commands.map(([, { group }]) => group))]
    .flatMap((title) => [
      `\n${title}:`,
      ...commands
        .filter(([, { group }]) => group === title)
        .map(([name, { usage, doc }]) => `  ${`${name} ${usage}`.padEnd(USAGE_WIDTH)}${doc}`),
    ])
    .join('\n');
}

/** An option that a command ignores must not pass: `publish --max-age` would look as if it had set a limit. */
function checkUsage(name: string, args: readonly string[]): void {
  const { usage, options = [] } = ALL[name] as Command;
  const words = usage.split(' ').filter((word) => word !== '');
  if (args.length > words.length || args.length < words.filter((word) => word.startsWith('<')).length) {
    throw new ConfigurationError(`expected: aeron-topics ${name} ${usage}`.trimEnd());
  }
  const known = [...options, ...CONNECTION_OPTIONS, ...(name === 'serve' ? [] : CLIENT_OPTIONS)];
  const given = process.argv.slice(2, process.argv.includes('--') ? process.argv.indexOf('--') : undefined);
  for (const [key, flags] of Object.entries(TOOL_OPTIONS)) {
    const [flag] = flags.split(' ');
    if (!known.includes(key as OptionName) && given.some((word) => word.split('=')[0] === flag)) {
      throw new ConfigurationError(`the command ${name} has no such option: option=${flag}`);
    }
  }
}

async function runServer({ signal, sources }: Call, settings: ToolSettings): Promise<undefined> {
  const { self, peers, directory, join, standby, health, securityKeyFile, securityPeersFile } = settings;
  const options = { self, peers, directory, join, health, securityKeyFile, securityPeersFile };
  const member = await serve({ ...options, standby: standby || undefined, properties: sources.properties });
  console.log(`member ${member.memberId} of the topic server is running at ${self ?? 'localhost:9000'}`);
  await Promise.race([member.closed, signal.aborted || once(signal, 'abort')]);
  await member.close();
  return undefined;
}

async function runClient({ resolve, signal, sources }: Call, name: string, args: string[]): Promise<undefined> {
  const settings = resolve();
  const { peers, standby, timeout, securityKeyFile, securityPeersFile } = settings;
  const timeoutNs = /\D$/.test(timeout) ? parseDurationNs(timeout) : undefined;
  if (timeoutNs === undefined) {
    throw new ConfigurationError(`expected a duration such as 30s: --timeout=${timeout}`);
  }
  if (standby && peers?.length !== 1) {
    throw new ConfigurationError(`with --standby, --peers must name that one standby: --peers=${peers ?? ''}`);
  }
  const options = {
    securityKeyFile,
    securityPeersFile,
    signal,
    properties: sources.properties,
    connectTimeoutMs: timeoutNs / 1e6,
  };
  const connecting = standby ? connect({ ...options, standby: peers?.[0] as string }) : connect({ ...options, peers });
  await using client = (await connecting) as TopicClient;
  await COMMANDS[name]?.run(
    {
      client,
      settings,
      signal,
      nowMs: Date.now(),
      input: () => createInterface({ input: process.stdin, crlfDelay: Number.POSITIVE_INFINITY, signal }),
      async print(lines) {
        if (lines.length > 0 && !process.stdout.write(`${lines.join('\n')}\n`)) {
          await once(process.stdout, 'drain', { signal });
        }
      },
    },
    ...args,
  );
  return undefined;
}
