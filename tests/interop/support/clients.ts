// SPDX-License-Identifier: Apache-2.0
/** Connects a client of either implementation. */
import { LONG_TIMEOUT_MS } from '../../support/timeouts.ts';
import type { ClientKind, InteropClient } from './interop-client.ts';
import { JavaClient } from './java-client.ts';
import { NodeClient } from './node-client.ts';
import { connectNodeProcess } from './node-process-client.ts';

export type { ClientKind, InteropClient } from './interop-client.ts';
export { eventually } from './wait.ts';

export async function connectClient(
  kind: ClientKind,
  directory: string,
  aeronVersion: string,
  driverTimeoutMs = LONG_TIMEOUT_MS,
): Promise<InteropClient> {
  switch (kind) {
    case 'node':
      return NodeClient.connect(directory, driverTimeoutMs);
    case 'node-process':
      return connectNodeProcess(directory, driverTimeoutMs);
    default:
      return JavaClient.connect(directory, aeronVersion, driverTimeoutMs);
  }
}
