// SPDX-License-Identifier: Apache-2.0
/** The common part of the command-line tools: shared options, exit status and advice for errors. */
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import {
  boolean,
  integer,
  joinSettings,
  nodePlatform,
  type SettingsConfig,
  type SettingsTable,
  settingsTable,
} from '@aeron/core/internal';
import { type ArgumentRow, type ProgramText, runProgram } from '@aeron/core/program';
import type { ToolCall } from '../tools/tool-call.ts';
import { failureLines, toolSettings } from '../tools/tool-call.ts';

const commonSettings = joinSettings(
  toolSettings,
  settingsTable({
    timeoutMs: integer({ default: 1000, min: 0, doc: 'How long to wait for a driver that is starting, in ms.' }),
    json: boolean({ default: false, doc: 'Print JSON, one document per line.' }),
  }),
);

const JSON_OPTION = { json: '--json' };
const COMMON_OPTIONS = {
  aeronDirectoryName: '-d, --directory <path>',
  timeoutMs: '-t, --timeout <ms>',
  ...JSON_OPTION,
};

type NoSettings = SettingsTable<Record<never, never>>;

export interface ToolProgram<T extends SettingsTable> {
  readonly name: string;
  readonly description: string;
  readonly arguments?: readonly ArgumentRow[];
  /** Settings of this tool, and their options. */
  readonly settings?: T;
  readonly options?: { readonly [K in keyof T['rows']]?: string };
  readonly examples?: readonly string[];
  /** False for a tool that reads a given file. It has no options for the driver's directory. */
  readonly usesDirectory?: boolean;
  run(call: ToolCall, settings: SettingsConfig<T>, args: readonly string[]): ProgramText | Promise<undefined>;
}

/** Runs the tool and sets the exit status: 0, or 1 for any failure, like the C tools of the reference. */
export function runToolProgram<T extends SettingsTable = NoSettings>(program: ToolProgram<T>): Promise<void> {
  const usesDirectory = program.usesDirectory !== false;
  const ownSettings = program.settings ?? settingsTable({});
  let directory: string | undefined;
  return runProgram({
    ...program,
    settings: joinSettings(commonSettings, ownSettings),
    options: { ...program.options, ...(usesDirectory ? COMMON_OPTIONS : JSON_OPTION) },
    explain: (error) => failureLines(error, nodePlatform(), directory),
    run: (call) => {
      const settings = call.resolve() as SettingsConfig<typeof commonSettings> & SettingsConfig<T>;
      const { aeronDirectoryName, mappingProvider, timeoutMs, json } = settings;
      const ports = nodePlatform({ mapping: { provider: mappingProvider } });
      const found = ports.files.canonical(aeronDirectoryName ?? defaultAeronDirectory(ports.host));
      directory = usesDirectory ? found : undefined;
      return program.run(
        {
          ports,
          directory: found,
          timeoutMs: usesDirectory ? timeoutMs : 0,
          json,
          signal: call.signal,
          remark: (text) => console.error(`${program.name}: ${text}`),
        },
        settings,
        call.arguments,
      );
    },
  });
}
