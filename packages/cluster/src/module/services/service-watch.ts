// SPDX-License-Identifier: Apache-2.0
/** Notices when a service dies: its media driver then removes its client. */
import { findHeartbeatCounterId, isHeartbeatActive } from '@aeron/client';
import { AgentTerminationError, type CountersReader } from '@aeron/core';

interface ServiceClient {
  readonly serviceId: number;
  readonly clientId: number;
  readonly counterId: number;
}

export class ServiceWatch {
  readonly #counters: CountersReader;
  readonly #clients: readonly ServiceClient[];

  /** @param clientIds by service id; -1 for a service whose start has failed. */
  constructor(counters: CountersReader, clientIds: readonly number[]) {
    const failed = clientIds.indexOf(-1);
    if (failed !== -1) {
      throw new AgentTerminationError(`a service could not start, its error log says why: serviceId=${failed}`);
    }
    this.#counters = counters;
    this.#clients = clientIds.map((clientId, serviceId) => ({
      serviceId,
      clientId,
      counterId: findHeartbeatCounterId(counters, clientId),
    }));
  }

  /** @throws AgentTerminationError if a service is gone: without it the member can't follow the log. */
  check(): void {
    for (const { serviceId, clientId, counterId } of this.#clients) {
      if (counterId === -1 || !isHeartbeatActive(this.#counters, counterId, clientId)) {
        throw new AgentTerminationError(
          `a service has ended, or has blocked its thread for longer than aeron.client.liveness.timeout: serviceId=${serviceId} clientId=${clientId}`,
        );
      }
    }
  }
}
