// SPDX-License-Identifier: Apache-2.0
/** Finds out which alternatives to Aeron are installed. */

import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';

/** @returns the reason why it can't be measured here, or undefined. */
export function missingPeer(peer: 'NATS' | 'zeromq.js'): string | undefined {
  if (peer === 'NATS' && spawnSync('nats-server', ['--version']).status !== 0) {
    return 'nats-server is not on the PATH (go install github.com/nats-io/nats-server/v2@v2.15.4)';
  }
  if (peer !== 'zeromq.js') {
    return undefined;
  }
  try {
    createRequire(import.meta.url)('zeromq');
    return undefined;
  } catch (error) {
    return `zeromq could not be loaded (${(error as Error).message.split('\n')[0]})`;
  }
}
