// SPDX-License-Identifier: Apache-2.0
/** Tells from the CnC file whether the media driver has done more than exchange heartbeats and status messages. */
import { SystemCounterId } from '@aeron/client';
import { type CncFile, DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { BroadcastReceiver, CountersReader } from '@aeron/core/internal';

export class DriverTraffic {
  readonly #counters: CountersReader;
  readonly #toClients: BroadcastReceiver;
  #dataLength = 0;

  constructor(cnc: Pick<CncFile, 'countersMetadata' | 'countersValues' | 'toClients'>) {
    this.#counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    this.#toClients = new BroadcastReceiver(cnc.toClients);
  }

  /** Whether it has sent or received data since the last call. */
  hasMovedData(): boolean {
    const { BYTES_SENT, BYTES_RECEIVED, HEARTBEATS_SENT, HEARTBEATS_RECEIVED } = SystemCounterId;
    const heartbeatLength = this.#sum(HEARTBEATS_SENT, HEARTBEATS_RECEIVED) * DATA_HEADER_BLOCK_LENGTH;
    const before = this.#dataLength;
    this.#dataLength = this.#sum(BYTES_SENT, BYTES_RECEIVED) - heartbeatLength;
    return this.#dataLength !== before;
  }

  /** Whether it has told a client about a stream or a counter since the last call. */
  hasNotifiedClients(): boolean {
    let hasNotified = false;
    while (this.#toClients.receiveNext()) {
      hasNotified = true;
    }
    return hasNotified;
  }

  #sum(counterId: number, otherCounterId: number): number {
    return this.#counters.getCounterValue(counterId) + this.#counters.getCounterValue(otherCounterId);
  }
}
