// SPDX-License-Identifier: Apache-2.0
/** Code that the command-line tools share: common options, and advice that is printed with errors. */
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import {
  ConfigurationError,
  durationInMs,
  joinSettings,
  nodePlatform,
  type SettingsConfig,
  type SettingsTable,
  settingsTable,
  withFields,
} from '@aeron/core/internal';
import { type Program, type ProgramText, printDiagnostic, runProgram } from '@aeron/core/internal-program';
import { adviceFor, type ToolContext, toolSettings } from '../tools/tool-context.ts';

const commonSettings = joinSettings(
  toolSettings,
  settingsTable({
    timeoutMs: durationInMs({
      default: '1s',
      doc: 'How long to wait for a driver that is still starting, in ms or with a unit.',
    }),
  }),
);

const COMMON_OPTIONS = {
  aeronDirectoryName: '-d, --directory <path>',
  timeoutMs: '-t, --timeout <ms>',
};

type NoSettings = SettingsTable<Record<never, never>>;

export interface ToolProgram<T extends SettingsTable>
  extends Pick<Program<T>, 'name' | 'description' | 'arguments' | 'commands' | 'settings' | 'options' | 'examples'> {
  /** False for a tool that reads a given file. Such a tool has no options for the driver's directory. */
  readonly usesDirectory?: boolean;
  /** Returns the tool's current mode as text, such as `with --file`, followed by the flags that this mode rejects. */
  readonly inapplicableOptions?: (settings: SettingsConfig<T>) => readonly [mode: string, ...flags: string[]];
  run(context: ToolContext, settings: SettingsConfig<T>, args: readonly string[]): ProgramText | Promise<undefined>;
}

/** Runs the tool and sets the exit code. */
export function runToolProgram<T extends SettingsTable = NoSettings>(program: ToolProgram<T>): Promise<void> {
  const usesDirectory = program.usesDirectory !== false;
  const toolSpecificSettings = program.settings ?? settingsTable({});
  let directory: string | undefined;
  return runProgram({
    ...program,
    settings: joinSettings(commonSettings, toolSpecificSettings),
    options: { ...program.options, ...(usesDirectory && COMMON_OPTIONS) },
    advise: (error) => adviceFor(error, nodePlatform(), directory),
    run: (context) => {
      const settings = context.resolve() as SettingsConfig<typeof commonSettings> & SettingsConfig<T>;
      const [mode, ...flags] = program.inapplicableOptions?.(settings) ?? [];
      const rejectedFlag = flags.find((flag) => context.has(flag));
      if (rejectedFlag !== undefined) {
        throw new ConfigurationError(withFields`${mode}, this option has no effect: option=${rejectedFlag}`);
      }
      const { aeronDirectoryName, mappingProvider, timeoutMs } = settings;
      const platform = nodePlatform({ mapping: { provider: mappingProvider } });
      const aeronDirectory = platform.files.canonical(aeronDirectoryName ?? defaultAeronDirectory(platform.host));
      directory = usesDirectory ? aeronDirectory : undefined;
      return program.run(
        {
          platform,
          directory: aeronDirectory,
          timeoutMs: usesDirectory ? timeoutMs : 0,
          json: context.has('--json'),
          signal: context.signal,
          printWarning: (text) => printDiagnostic(`${program.name}: ${text}`, 'warn'),
        },
        settings,
        context.arguments,
      );
    },
  });
}
