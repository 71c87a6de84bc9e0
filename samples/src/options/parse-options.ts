// SPDX-License-Identifier: Apache-2.0
/** Parses the command lines of the samples. All options are in one table, and each sample uses some of them. */
import {
  type CommandLine,
  type CommandLineDefinition,
  ProgramExit,
  parseCommandLine,
} from '@aeron/core/internal-program';
import { type SampleSettings, sampleSettings } from './sample-settings.ts';

/** The letters are the same as in the Java samples. */
const OPTIONS = {
  channel: '-c, --channel <uri>',
  streamId: '-s, --stream-id <id>',
  pingChannel: '-c, --ping-channel <uri>',
  pingStreamId: '-s, --ping-stream-id <id>',
  pongChannel: '-C, --pong-channel <uri>',
  pongStreamId: '-S, --pong-stream-id <id>',
  requestChannel: '-c, --request-channel <uri>',
  requestStreamId: '-s, --request-stream-id <id>',
  responseChannel: '-d, --response-channel <uri>',
  responseStreamId: '-r, --response-stream-id <id>',
  messages: '-m, --messages <count>',
  messageLength: '-L, --length <bytes>',
  lingerNs: '-l, --linger <duration>',
  messageLimit: '-m, --messages <count>',
  warmUpCount: '-w, --warm-up <count>',
  fragmentLimit: '-f, --fragments <limit>',
  fill: '-f, --fill',
  progress: '-P, --progress',
  exclusivePublications: '-e, --exclusive',
  recordingId: '-r, --recording-id <id>',
  controlChannel: '-a, --control-channel <uri>',
  ingressEndpoints: '-i, --ingress-endpoints <list>',
  sourceControlChannel: '-A, --source-control-channel <uri>',
} as const satisfies { readonly [K in keyof SampleSettings]?: string };

const DIRECTORY_OPTION = '-p, --directory <path>';

export type OptionName = keyof typeof OPTIONS;

export interface SampleOptions {
  readonly settings: SampleSettings;
  /** Directory of the media driver, if it is not the default one. */
  readonly aeronDirectoryName: string | undefined;
  /** Arguments other than options. */
  readonly operands: readonly string[];
  /** Properties given with `-D`, for client and driver. */
  readonly properties: CommandLine['sources']['properties'];
}

export interface Program {
  readonly name: string;
  readonly description: string;
  readonly options: readonly OptionName[];
  /** An argument other than options: `<file>`, `[directory]`, `[channel...]`. */
  readonly operand?: { readonly usage: string; readonly doc: string };
  /** Properties whose default differs from that of the other samples. */
  readonly defaults?: Readonly<Record<string, string>>;
}

/**
 * Parses the command line. Exits the process after printing the help, the version or a usage error.
 *
 * @throws ConfigurationError with all invalid settings.
 */
export function parseOptions(program: Program): SampleOptions {
  const { operand, options, ...definition } = program;
  const commandLine = parseOrExit({
    ...definition,
    settings: sampleSettings,
    options: {
      ...Object.fromEntries(options.map((name) => [name, OPTIONS[name]])),
      aeronDirectoryName: DIRECTORY_OPTION,
    },
    ...(operand !== undefined && { arguments: [operand] }),
  });
  const settings = commandLine.resolve();
  // The clients read the environment directly, and it overrides their `properties`. But `-D` must override it.
  for (const [variable, value] of Object.entries(commandLine.sources.environment)) {
    if (value === undefined) {
      delete process.env[variable];
    } else if (variable in process.env) {
      process.env[variable] = value;
    }
  }
  return {
    settings,
    aeronDirectoryName: settings.aeronDirectoryName,
    operands: commandLine.arguments,
    properties: commandLine.sources.properties,
  };
}

function parseOrExit(definition: CommandLineDefinition<typeof sampleSettings>): CommandLine<typeof sampleSettings> {
  try {
    return parseCommandLine(definition);
  } catch (error) {
    if (error instanceof ProgramExit) {
      process.exit(error.status);
    }
    throw error;
  }
}
