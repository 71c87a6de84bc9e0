// SPDX-License-Identifier: Apache-2.0
/**
 * The acknowledgements of the services. Each service numbers its own, and those with the same number belong together. A
 * service acknowledges when it has loaded its state, joined a log, taken a snapshot, and terminated.
 *
 * @source aeron-cluster/ServiceAck
 */
import { AgentTerminationError } from '@aeron/core/internal';

export interface ServiceAck {
  readonly serviceId: number;
  readonly ackId: number;
  readonly logPosition: number;
  /** Recording of a snapshot, client id of the service when it has started, -1 if it failed or there is none. */
  readonly relevantId: number;
}

/** An acknowledgement that all services have given. */
export interface CommonAck {
  readonly logPosition: number;
  /** Indexed by service id. */
  readonly relevantIds: readonly number[];
}

export interface WrittenSnapshot {
  readonly serviceId: number;
  readonly logPosition: number;
  /** -1 if it has failed. */
  readonly recordingId: number;
}

/** A service begins a snapshot only when its last one is written, so it is at most two ahead of another service. */
const KEPT_SNAPSHOTS = 4;

export class ServiceAcks {
  /** For each service, the last snapshots that it has written in the background, oldest first. */
  readonly #written: readonly WrittenSnapshot[][];
  readonly #queues: readonly ServiceAck[][];
  #nextAckId = 0;
  /** The number of expected acknowledgements that nobody waits for any more. */
  #abandonedCount = 0;
  /** Whether a task takes the next one. */
  isAwaited = false;

  constructor(serviceCount: number) {
    this.#queues = Array.from({ length: serviceCount }, () => []);
    this.#written = Array.from({ length: serviceCount }, () => []);
  }

  /** @throws AgentTerminationError if there is no such service. */
  onSnapshotWritten(snapshot: WrittenSnapshot): void {
    const written = this.#written[snapshot.serviceId];
    if (written === undefined) {
      const details = `serviceId=${snapshot.serviceId} serviceCount=${this.#written.length}`;
      throw new AgentTerminationError(`an unknown service has written a snapshot: ${details}`);
    }
    if (written.push(snapshot) > KEPT_SNAPSHOTS) {
      written.shift();
    }
  }

  /** @returns the recording of a snapshot in the background; -1 if it has failed, and undefined while it is written. */
  writtenSnapshot(serviceId: number, logPosition: number): number | undefined {
    return this.#written[serviceId]?.find((each) => each.logPosition === logPosition)?.recordingId;
  }

  /** @throws AgentTerminationError if two services have the same id, or an acknowledgement is missing. */
  add(ack: ServiceAck): void {
    const queue = this.#queues[ack.serviceId];
    if (queue === undefined) {
      throw invalid(ack, `serviceCount is ${this.#queues.length}`);
    }
    const expectedId = this.#nextAckId + queue.length;
    if (ack.ackId !== expectedId) {
      throw invalid(ack, ack.ackId === 0 ? 'two services have this id' : `expected ackId=${expectedId}`);
    }
    queue.push(ack);
  }

  /** Gives up waiting for the next acknowledgement. It still arrives, and is dropped. */
  abandon(): void {
    this.#abandonedCount++;
  }

  /**
   * The next acknowledgement that all services have given; undefined until then.
   *
   * @throws AgentTerminationError if their positions differ.
   */
  take(): CommonAck | undefined {
    let ack = this.#takeNext();
    while (ack !== undefined && this.#abandonedCount > 0) {
      this.#abandonedCount--;
      ack = this.#takeNext();
    }
    return ack;
  }

  #takeNext(): CommonAck | undefined {
    if (this.#queues[0]?.length === 0) {
      return undefined; // nearly each pass ends here, without garbage
    }
    const heads = this.#queues.map(([head]) => head);
    const acks = heads.filter((head) => head !== undefined);
    const [first] = acks;
    if (first === undefined || acks.length < heads.length) {
      return undefined;
    }
    const other = acks.find(({ logPosition }) => logPosition !== first.logPosition);
    if (other !== undefined) {
      throw invalid(other, `service ${first.serviceId} is at logPosition=${first.logPosition}`);
    }
    for (const queue of this.#queues) {
      queue.shift();
    }
    this.#nextAckId++;
    return { logPosition: first.logPosition, relevantIds: acks.map(({ relevantId }) => relevantId) };
  }
}

/** The state of the services is unknown now, so the member must end. */
function invalid({ serviceId, ackId, logPosition }: ServiceAck, problem: string): AgentTerminationError {
  const details = `serviceId=${serviceId} ackId=${ackId} logPosition=${logPosition}`;
  return new AgentTerminationError(`unexpected acknowledgement of a service: ${details}: ${problem}`);
}
