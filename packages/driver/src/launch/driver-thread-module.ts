// SPDX-License-Identifier: Apache-2.0
/** Locates the modules of the driver's threads. */
import { threadModule } from '@aeron/core/internal';

/** @returns URL of the module for the thread that runs the driver. */
export function driverThreadModule(moduleUrl: string = import.meta.url): string {
  return threadModule('driver-thread', '../bin', moduleUrl);
}

/** @returns URL of the module for threads that run the other agents. */
export function agentThreadModule(): string {
  return threadModule('agent-thread', '../bin', import.meta.url);
}
