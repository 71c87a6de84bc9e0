// SPDX-License-Identifier: Apache-2.0
/** Writes a CnC file with the counters that a test needs, without running a driver. */
import {
  AtomicBuffer,
  CONSUMER_HEARTBEAT_OFFSET,
  CountersManager,
  counterOffset,
  type Files,
} from '@aeron/core/internal';
import { cncFilePath } from '../cnc/aeron-directory.ts';
import { cncSections, signalCncReady, writeCncMetadata } from '../cnc/cnc-metadata.ts';
import { type CounterIdentity, streamCounter } from '../status/counter-identity.ts';
import { DRIVER_COUNTERS } from '../status/driver-counters.ts';
import { SYSTEM_COUNTERS } from '../status/system-counters.ts';

const RING_CAPACITY = 1024;

export class StubDriver {
  readonly buffer: AtomicBuffer;
  readonly #counters: CountersManager;
  readonly #heartbeatOffset: number;

  constructor(counterCount = 96) {
    const lengths = {
      toDriverBufferLength: RING_CAPACITY + 768,
      toClientsBufferLength: RING_CAPACITY + 128,
      countersMetadataBufferLength: 512 * counterCount,
      countersValuesBufferLength: 128 * counterCount,
      errorLogBufferLength: 1024,
    };
    const { toDriver, countersMetadata: metadata, countersValues: values, minFileLength } = cncSections(lengths);
    const buffer = AtomicBuffer.allocate(minFileLength);
    writeCncMetadata(buffer, {
      ...lengths,
      clientLivenessTimeoutNs: 1e10,
      startTimestampMs: 1,
      pid: 4711,
      filePageSize: 4096,
    });
    signalCncReady(buffer);
    this.buffer = buffer;
    this.#heartbeatOffset = toDriver.offset + RING_CAPACITY + CONSUMER_HEARTBEAT_OFFSET;
    this.#counters = new CountersManager(
      buffer.slice(metadata.offset, metadata.length),
      buffer.slice(values.offset, values.length),
      { epochClock: { epochMs: () => 0 } },
    );
    for (const { label } of SYSTEM_COUNTERS) {
      this.#counters.allocate(label);
    }
  }

  add({ typeId, key, label }: CounterIdentity): number {
    return this.#counters.allocateFromBytes(typeId, key, new TextEncoder().encode(label));
  }

  /**
   * Adds a counter of a stream. Its owner is a client whose id equals the counter's id.
   *
   * @param sourceId the registration id of the publication or image.
   */
  addToStream(name: keyof typeof DRIVER_COUNTERS, sourceId: number, streamId = 10, channel = 'aeron:ipc'): number {
    const id = this.add(
      streamCounter(DRIVER_COUNTERS[name], { registrationId: sourceId, sessionId: 7, streamId, channel }),
    );
    this.#counters.setCounterReferenceId(id, sourceId);
    this.#counters.setCounterOwnerId(id, id);
    return id;
  }

  set(counterId: number, value: number): void {
    this.#counters.valuesBuffer.putInt64(counterOffset(counterId), value);
  }

  write(files: Files, directory: string, heartbeatMs: number): void {
    this.buffer.putInt64(this.#heartbeatOffset, heartbeatMs);
    files.write(cncFilePath(directory), this.buffer.bytes);
  }
}
