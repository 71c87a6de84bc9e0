// SPDX-License-Identifier: Apache-2.0
/**
 * The acknowledgements of the services. Each service numbers its acknowledgements, and the acknowledgements of all
 * services with the same number belong together. A service acknowledges when it has loaded its state, joined a log,
 * taken a snapshot, and terminated.
 *
 * @source aeron-cluster/ServiceAck
 */
import { AgentTerminationError, type MessageText, withFields } from '@aeron/core/internal';

export interface ServiceAck {
  readonly serviceId: number;
  readonly ackId: number;
  readonly logPosition: number;
  /** The recording id after a snapshot, or the service's client id after startup. Otherwise, or on failure, -1. */
  readonly relevantId: number;
}

/** An acknowledgement that all services have sent. */
export interface AllServicesAck {
  readonly logPosition: number;
  /** Indexed by service id. */
  readonly relevantIds: readonly number[];
}

export interface WrittenSnapshot {
  readonly serviceId: number;
  readonly logPosition: number;
  /** The recording of the snapshot, or -1 if the snapshot failed. */
  readonly recordingId: number;
}

/** The number of written snapshots retained per service. A service is at most two snapshots ahead of another. */
const MAX_SNAPSHOTS_PER_SERVICE = 4;

export class ServiceAcks {
  /** For each service, the last snapshots that it has written in the background, oldest first. */
  readonly #writtenSnapshots: readonly WrittenSnapshot[][];
  readonly #queues: readonly ServiceAck[][];
  #nextAckId = 0;
  /** The number of upcoming acknowledgements to drop, because the tasks that waited for them were cancelled. */
  #abandonedCount = 0;
  /** Whether a task is waiting for the next acknowledgement. While it waits, no other caller may call `take`. */
  isAwaited = false;

  constructor(serviceCount: number) {
    this.#queues = Array.from({ length: serviceCount }, () => []);
    this.#writtenSnapshots = Array.from({ length: serviceCount }, () => []);
  }

  /** Records a background snapshot. @throws AgentTerminationError if there is no such service. */
  onSnapshotWritten(snapshot: WrittenSnapshot): void {
    const written = this.#writtenSnapshots[snapshot.serviceId];
    if (written === undefined) {
      const details = withFields`serviceId=${snapshot.serviceId} serviceCount=${this.#writtenSnapshots.length}`;
      throw new AgentTerminationError(withFields`an unknown service wrote a snapshot: ${details}`);
    }
    if (written.push(snapshot) > MAX_SNAPSHOTS_PER_SERVICE) {
      written.shift();
    }
  }

  /** Returns the recording id of a service's background snapshot: -1 if it failed, undefined while in progress. */
  writtenSnapshot(serviceId: number, logPosition: number): number | undefined {
    return this.#writtenSnapshots[serviceId]?.find((each) => each.logPosition === logPosition)?.recordingId;
  }

  /** @throws AgentTerminationError if two services have the same id, or an acknowledgement is missing. */
  add(ack: ServiceAck): void {
    const queue = this.#queues[ack.serviceId];
    if (queue === undefined) {
      throw invalidAckError(ack, `serviceCount is ${this.#queues.length}`);
    }
    const expectedId = this.#nextAckId + queue.length;
    if (ack.ackId !== expectedId) {
      throw invalidAckError(
        ack,
        ack.ackId === 0
          ? 'two services have this id. Give each service its own serviceId'
          : withFields`expected ackId=${expectedId}`,
      );
    }
    queue.push(ack);
  }

  /** Stops waiting for the next acknowledgement. It still arrives, and is dropped. */
  abandon(): void {
    this.#abandonedCount++;
  }

  /** Takes the next acknowledgement once all services sent it. @throws AgentTerminationError if positions differ. */
  take(): AllServicesAck | undefined {
    let ack = this.#takeNext();
    while (ack !== undefined && this.#abandonedCount > 0) {
      this.#abandonedCount--;
      ack = this.#takeNext();
    }
    return ack;
  }

  #takeNext(): AllServicesAck | undefined {
    if (this.#queues[0]?.length === 0) {
      return undefined; // the common case, which allocates nothing
    }
    const heads = this.#queues.map(([head]) => head);
    const acks = heads.filter((head) => head !== undefined);
    const [first] = acks;
    if (first === undefined || acks.length < heads.length) {
      return undefined;
    }
    const mismatchedAck = acks.find(({ logPosition }) => logPosition !== first.logPosition);
    if (mismatchedAck !== undefined) {
      throw invalidAckError(
        mismatchedAck,
        withFields`service ${first.serviceId} is at logPosition=${first.logPosition}`,
      );
    }
    for (const queue of this.#queues) {
      queue.shift();
    }
    this.#nextAckId++;
    return { logPosition: first.logPosition, relevantIds: acks.map(({ relevantId }) => relevantId) };
  }
}

/** Builds the error for an unexpected acknowledgement. It is fatal, because the services' state is unknown. */
function invalidAckError({ serviceId, ackId, logPosition }: ServiceAck, problem: MessageText): AgentTerminationError {
  const details = withFields`serviceId=${serviceId} ackId=${ackId} logPosition=${logPosition}`;
  return new AgentTerminationError(withFields`unexpected acknowledgement from a service: ${details}: ${problem}`);
}
