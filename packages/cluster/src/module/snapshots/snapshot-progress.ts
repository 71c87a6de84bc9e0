// SPDX-License-Identifier: Apache-2.0
/** Tells a slow snapshot from a stuck one, by the positions of the streams that record it and read it back. */
import { DRIVER_COUNTERS, readStreamCounterKey } from '@aeron/codecs/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/** The default of the containers. If the setting is given, it applies to module and services alike. */
const SERVICE_SNAPSHOT_STREAM_ID = 106;
const CHECK_INTERVAL_NS = 250_000_000;

export function snapshotStreamIds({ snapshotStreamId }: ConsensusModuleConfig): number[] {
  return [snapshotStreamId, SERVICE_SNAPSHOT_STREAM_ID];
}

export class SnapshotProgress {
  readonly #dependencies: ModuleDependencies;
  /** The subscriber positions at the last check, by counter id. */
  #positions = new Map<number, number>();
  #checkAtNs = 0;

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
  }

  /** Whether a stream has begun or advanced since the last call that has looked. */
  hasAdvanced(nowNs: number): boolean {
    if (nowNs < this.#checkAtNs) {
      return false;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    const { aeron, config } = this.#dependencies;
    const counters = aeron.countersReader;
    const streamIds = [...snapshotStreamIds(config), config.replayStreamId];
    const before = this.#positions;
    this.#positions = new Map();
    for (let id = counters.nextAllocated(0); id >= 0; id = counters.nextAllocated(id + 1)) {
      const isPosition = counters.getCounterTypeId(id) === DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId;
      const stream = isPosition ? readStreamCounterKey(counters.getCounterKey(id)) : undefined;
      if (stream !== undefined && streamIds.includes(stream.streamId)) {
        this.#positions.set(id, counters.getCounterValue(id));
      }
    }
    return [...this.#positions].some(([id, position]) => position !== before.get(id));
  }
}
