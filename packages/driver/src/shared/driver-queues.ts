// SPDX-License-Identifier: Apache-2.0
/**
 * The queues between the agents of a driver.
 *
 *     conductor ──to-native──▶ native-resource agent ──from-native──▶ conductor
 *     conductor ──to-sender──▶ sender ──from-sender──▶ conductor
 *     conductor ──to-receiver──▶ receiver ──from-receiver──▶ conductor
 */
import {
  AgentOutbox,
  type AgentProxy,
  type AgentQueues,
  type AtomicCounter,
  errorToData,
  type Job,
  NS_PER_MS,
  namedWaitQueue,
  type RingQueueMemory,
  RingQueues,
  type WaitQueueName,
  withFields,
} from '@aeron/core/internal';
import { DropReporter } from '../security/drop-reporter.ts';
import { isInitiation } from '../security/wire.ts';
import type {
  ConductorCommand,
  NativeResourceCommand,
  NativeResourceResponse,
  ReceiverCommand,
  SenderCommand,
} from './agent-commands.ts';
import type { AgentResources } from './driver-resources.ts';
import { connectStreamWakes } from './stream-wakes.ts';

/** The type of the commands in each queue. */
export interface QueueContents {
  readonly 'to-native': NativeResourceCommand;
  readonly 'from-native': NativeResourceResponse;
  readonly 'to-sender': SenderCommand;
  readonly 'from-sender': ConductorCommand;
  readonly 'to-receiver': ReceiverCommand;
  readonly 'from-receiver': ConductorCommand;
}

export type DriverQueues = AgentQueues<QueueContents>;
export type DriverQueueMemory = RingQueueMemory<QueueContents>;

const READER_BY_QUEUE: Readonly<Record<keyof QueueContents, WaitQueueName>> = {
  'to-native': 'native',
  'from-native': 'conductor',
  'to-sender': 'sender',
  'from-sender': 'conductor',
  'to-receiver': 'receiver',
  'from-receiver': 'conductor',
};

export const QUEUE_NAMES = Object.keys(READER_BY_QUEUE) as readonly (keyof QueueContents)[];

/** Creates the queues between threads, and lets a command or a stream's progress wake the thread that handles it. */
export function threadQueues(memory: DriverQueueMemory, { stateMemory, wakeFile }: AgentResources): DriverQueues {
  connectStreamWakes(stateMemory, wakeFile);
  return new RingQueues<QueueContents>(memory, (name) => namedWaitQueue(wakeFile, READER_BY_QUEUE[name]));
}

// How the sender and the receiver send events and errors to the conductor.

/** Minimum interval between two reports of an error that can recur in each pass. */
export const ERROR_INTERVAL_NS = 1_000_000_000;

/** @source aeron-driver/DriverConductorProxy */
export class ConductorOutbox extends AgentOutbox<ConductorCommand> {
  readonly #role: string;
  #dropReporter: DropReporter | undefined;

  /** @param role the name of the sending agent, for error messages. @param job the job that flushes the outbox. */
  constructor(conductor: AgentProxy<ConductorCommand>, failedOffers: AtomicCounter, role: string, job: Job) {
    super(conductor, () => void failedOffers.increment());
    this.registerRetryJob(job);
    this.#role = role;
  }

  /**
   * Sends an error to the conductor, for the error log.
   * @param isRecurring true if the error will recur, so that it may be dropped while the queue is full.
   */
  onError(error: unknown, isRecurring = false): void {
    const command: ConductorCommand = { kind: 'agent-error', role: this.#role, ...errorToData(error) };
    if (isRecurring) {
      this.offer(command);
    } else {
      this.send(command);
    }
  }

  /** If an invalid packet is really a handshake from a driver with transport security, logs an error that says so. */
  onInvalidPacket(bytes: Uint8Array, offset: number, length: number, address: string, nowNs: number): void {
    if (isInitiation(bytes, offset, length)) {
      this.#dropReporter ??= new DropReporter((error) => this.onError(error, true));
      this.#dropReporter.report('SECURITY_ENCRYPTED_PEER', nowNs / NS_PER_MS, withFields`address=${address}`);
    }
  }
}
