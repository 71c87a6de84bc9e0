// SPDX-License-Identifier: Apache-2.0
/** aeron-typed as a library. */
import type { ClusterToolDependencies } from '@aeron/cluster';
import { createToolContext, runCommand } from '@aeron/cluster/internal-tool';
import type { SettingsOptions } from '@aeron/core/internal';
import { COMMANDS } from './commands.ts';
import { type TypedToolCall, typedToolSettings } from './tool-call.ts';

/** All options of a {@link TypedTool}. */
export type TypedToolOptions = SettingsOptions<typeof typedToolSettings> & ClusterToolDependencies;

/** Inspects and controls a member or a backup of a typed service on this machine. Holds no resources between calls. */
export class TypedTool {
  readonly #context: TypedToolCall;

  /** @param directory the cluster directory of the member or backup. @throws ConfigurationError for invalid options. */
  constructor(directory: string, options: TypedToolOptions = {}) {
    this.#context = createToolContext(directory, typedToolSettings, options);
  }

  /**
   * Runs a command as the executable `aeron-typed` does.
   *
   * @returns its exit code: 0 for success, and 1 if it was rejected.
   * @throws AeronError if the arguments are wrong, a file is corrupt, or the node can't be reached.
   */
  run(command: string, ...args: readonly string[]): Promise<number> {
    return runCommand(this.#context, COMMANDS, command, args);
  }
}
