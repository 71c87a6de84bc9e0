// SPDX-License-Identifier: Apache-2.0
/** The media driver of a tool that only connects to remote machines. It runs in the same thread as its only client. */
import { Aeron } from '@aeron/client';
import type { Logger } from '@aeron/core';
import { type ErrorHandler, environmentNameOf, type Platform } from '@aeron/core/internal';

interface ToolDriverOptions {
  readonly platform: Platform;
  readonly aeronDirectoryName: string;
  readonly properties: Readonly<Record<string, string | undefined>>;
  readonly errorHandler: ErrorHandler;
  readonly logger: Logger;
}

export async function withToolDriver<Result>(
  common: ToolDriverOptions,
  action: (aeron: Aeron) => Promise<Result>,
): Promise<Result> {
  const { MediaDriver } = await import('@aeron/driver');
  // Take only the security variables from the environment. If the tool runs on a member's machine, the other variables
  // would point it at that member's ports and directories.
  const overriddenEnvNames = Object.keys(common.properties).map(environmentNameOf);
  const securityEnv = Object.entries(common.platform.host.environment).filter(
    ([name]) => name.startsWith('AERON_SECURITY_') && !overriddenEnvNames.includes(name),
  );
  await using _driver = await MediaDriver.launch({
    ...common,
    environment: Object.fromEntries(securityEnv),
    threadingMode: 'SHARED',
    callingThread: 'cooperative',
    dirDeleteOnShutdown: true,
  });
  await using aeron = await Aeron.connect({ ...common, clientName: 'backup' });
  return await action(aeron);
}
