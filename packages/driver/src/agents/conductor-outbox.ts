// SPDX-License-Identifier: Apache-2.0
/** How the sender and the receiver send events and errors to the conductor. */
import {
  AgentOutbox,
  type AgentProxy,
  type AtomicCounter,
  type Duty,
  errorToData,
  NS_PER_MS,
} from '@aeron/core/internal';
import { Explanations } from '../security/explanations.ts';
import { isInitiation } from '../security/wire.ts';
import type { ConductorCommand } from './agent-commands.ts';

/** Minimum interval between two reports of an error that can recur in each pass. */
export const ERROR_INTERVAL_NS = 1_000_000_000;

/** @source aeron-driver/DriverConductorProxy */
export class ConductorOutbox extends AgentOutbox<ConductorCommand> {
  readonly #role: string;
  #explanations: Explanations | undefined;

  /** @param role of the sending agent, for error messages. @param duty that flushes the outbox. */
  constructor(conductor: AgentProxy<ConductorCommand>, failedOffers: AtomicCounter, role: string, duty: Duty) {
    super(conductor, () => void failedOffers.increment());
    this.retriesIn(duty);
    this.#role = role;
  }

  /** Sends an error for the error log. If `isRepeated`, the error will occur again and is dropped while the queue is full. */
  onError(error: unknown, isRepeated = false): void {
    const command: ConductorCommand = { kind: 'agent-error', role: this.#role, ...errorToData(error) };
    if (isRepeated) {
      this.offer(command);
    } else {
      this.send(command);
    }
  }

  /** Explains the packet if it comes from a driver with transport security. */
  onInvalidPacket(bytes: Uint8Array, offset: number, length: number, address: string, nowNs: number): void {
    if (isInitiation(bytes, offset, length)) {
      this.#explanations ??= new Explanations((error) => this.onError(error, true));
      this.#explanations.explain('encrypted', nowNs / NS_PER_MS, `address=${address}`);
    }
  }
}
