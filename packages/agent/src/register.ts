// SPDX-License-Identifier: Apache-2.0
/**
 * Installs event logging for all drivers of a process: `node --import @aeron/agent/register program.js`. Worker threads
 * load this module, too, and share the event log of the main thread.
 */
import { isMainThread } from 'node:worker_threads';
import { EXIT_FAILURE, EXIT_USAGE, isAeronError } from '@aeron/core/internal';
import { installForProgram } from './bin/install-once.ts';

if (isMainThread) {
  try {
    installForProgram();
  } catch (error) {
    console.error(`event logging: ${isAeronError(error) ? error.message : String((error as Error)?.stack ?? error)}`);
    process.exit(isAeronError(error, 'CONFIGURATION') ? EXIT_USAGE : EXIT_FAILURE);
  }
}
