// SPDX-License-Identifier: Apache-2.0
/** The service of the cluster's workloads: it echoes each message. */
import type { ClusteredService } from '@aeron/cluster';

export function createService(): ClusteredService {
  return {
    onSessionMessage: (session, _timestamp, buffer, offset, length) => session?.send(buffer, offset, length),
    onTakeSnapshot: () => [],
  };
}
