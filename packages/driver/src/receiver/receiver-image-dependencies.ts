// SPDX-License-Identifier: Apache-2.0
/** The log and counters of an image, shared by the receiver's components for that image. Created once per image. */

import { logWaitQueue } from '@aeron/codecs/internal';
import { AtomicCounter, type WaitQueue } from '@aeron/core/internal';
import { MappedLog } from '../resources/mapped-log.ts';
import type { ReceiverImageSpec } from '../shared/agent-commands.ts';
import type { ReceiverResources } from '../shared/network-resources.ts';
import { SharedImageState } from '../shared/shared-image-state.ts';
import { stateSlot } from '../shared/state-table.ts';
import { ImageConnections } from './image-connections.ts';
import { ImageWriter } from './image-writer.ts';
import type { ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';
import type { ReceiverDependencies } from './receiver-dependencies.ts';

export interface ReceiverImageDependencies {
  readonly spec: ReceiverImageSpec;
  readonly endpoint: ReceiveChannelEndpoint;
  readonly receiver: ReceiverDependencies;
  readonly log: MappedLog;
  readonly writer: ImageWriter;
  /** Wakes the subscribers. */
  readonly dataWaitQueue: WaitQueue;
  readonly state: SharedImageState;
  readonly connections: ImageConnections;
  /** Counter `rcv-hwm`, written by the receiver. */
  readonly hwmPosition: AtomicCounter;
  /** Counter `rcv-pos`, written by the conductor. */
  readonly rebuildPosition: AtomicCounter;
  /** Counter `rcv-naks-sent`, written by the receiver. */
  readonly naksSent: AtomicCounter;
}

/**
 * Maps the log and finds the counters.
 *
 * @throws AeronError LOG_BUFFER_CORRUPT, or an error of the mapper.
 */
export function createImageDependencies(
  spec: ReceiverImageSpec,
  endpoint: ReceiveChannelEndpoint,
  resources: Pick<ReceiverResources, 'mapper' | 'counterValues' | 'stateMemory' | 'wakeFile'>,
  receiver: ReceiverDependencies,
): ReceiverImageDependencies {
  const counter = (counterId: number): AtomicCounter => new AtomicCounter(resources.counterValues, counterId);
  const fields = {
    spec,
    endpoint,
    receiver,
    state: new SharedImageState(stateSlot(resources.stateMemory, spec.stateIndex)),
    connections: new ImageConnections(),
    hwmPosition: counter(spec.hwmCounterId),
    rebuildPosition: counter(spec.rebuildPositionCounterId),
    naksSent: counter(spec.naksSentCounterId),
  };
  const log = MappedLog.map(resources.mapper, spec.logPath, spec.termLength, receiver.config.filePageSize);
  const writer = new ImageWriter(log, spec);
  return { ...fields, log, writer, dataWaitQueue: logWaitQueue(resources.wakeFile, log.metadata, 'data') };
}
