// SPDX-License-Identifier: Apache-2.0
/** The options that archive, consensus module and service container have in common. */
import type { ErrorHandler } from '../agent/agent.ts';
import type { Platform } from '../platform/platform.ts';

/** The options of a server that are code, not data. */
export interface ServerDependencies {
  /** Called for errors and warnings. They are also recorded in the error log. */
  readonly errorHandler?: ErrorHandler;
  /** Receives texts for users. By default they are written to standard error. */
  readonly notice?: (text: string) => void;
  /** Settings from a properties file. Options and the environment have priority. */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** Replaces the environment of the process. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Cancels the launch, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Access to the operating system; by default through Node. */
  readonly platform?: Platform;
}
