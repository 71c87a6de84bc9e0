// SPDX-License-Identifier: Apache-2.0
/** The options that archive, consensus module and service container have in common. */

import { Expect, type Logger, type OptionKinds } from '@aeron/base/internal';
import type { ErrorHandler } from '../agent/agent.ts';
import { ExpectObject } from '../base/expect-object.ts';
import type { Platform } from '../platform/platform.ts';

/** The options of a server that are not settings: callbacks and other injected dependencies. */
export interface ServerDependencies {
  /** Called for errors and warnings. They are also recorded in the error log. */
  readonly errorHandler?: ErrorHandler;
  /** Receives the log messages. By default, warnings, errors and a member's `info` messages go to standard error. */
  readonly logger?: Logger | undefined;
  /** Settings from a properties file. Options and the environment take precedence. */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** The environment variables to use instead of those of the process. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Cancels the launch, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** The interface to the operating system. The default uses Node's APIs. */
  readonly platform?: Platform;
}

/** The expected types of the options that servers and clients have in common. */
export const COMMON_OPTION_KINDS = {
  errorHandler: Expect.function,
  logger: ExpectObject.logger,
  properties: Expect.record,
  platform: ExpectObject.platform,
} as const;

export const SERVER_DEPENDENCY_KINDS: OptionKinds<ServerDependencies> = {
  ...COMMON_OPTION_KINDS,
  environment: Expect.object('an object of variables'),
  signal: Expect.signal,
};
