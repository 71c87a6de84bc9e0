// SPDX-License-Identifier: Apache-2.0
/**
 * The smallest replicated service: it echoes each message. Run it on three nodes on this machine:
 *
 *     npx --no-install aeron-cluster dev --nodes 3 samples/dist/echo-service.js
 *
 * @source aeron-samples/EchoService
 */
import type { ClusteredService } from '@aeron/cluster';

export function createService(): ClusteredService {
  return {
    onSessionMessage: (session, _timestamp, buffer, offset, length) => session?.send(buffer, offset, length),
    onTakeSnapshot: () => [],
  };
}
