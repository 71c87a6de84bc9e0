// SPDX-License-Identifier: Apache-2.0
/**
 * Detects that a thread is busy only with long network paths, where a millisecond makes no difference. It then neither
 * spins nor wakes for each datagram. See docs/internals/transport.md#polling-fallback.
 *
 * @hot
 */
import { NS_PER_MS, NS_PER_SECOND } from '../platform/time-units.ts';

type CycleTime = { readonly ns: number };

const MIN_LONG_RTT_NS = 10 * NS_PER_MS;
/** Each transfer earns this much time of batching, up to the maximum. So it takes several within a short time. */
const EARNED_NS = 4 * NS_PER_MS;
const MAX_EARNED_NS = 8 * EARNED_NS;

export class Batching {
  /** Whether datagrams have arrived since the thread last let them collect. */
  hasReceived = false;
  /** Whether the next park ignores the sockets. */
  isCollecting = false;
  #untilNs = 0;
  #blockedUntilNs = 0;

  /** Call it in each pass that transfers data of a stream. @param rttNs 0 if it is unknown. */
  onTransfer(rttNs: number, now: CycleTime): void {
    if (rttNs < MIN_LONG_RTT_NS) {
      this.#blockedUntilNs = now.ns + NS_PER_SECOND;
    } else {
      this.#untilNs = Math.min(Math.max(this.#untilNs, now.ns) + EARNED_NS, now.ns + MAX_EARNED_NS);
    }
  }

  isActive(now: CycleTime): boolean {
    return this.#untilNs - now.ns > MAX_EARNED_NS / 2 && now.ns > this.#blockedUntilNs;
  }
}
