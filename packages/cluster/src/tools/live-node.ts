// SPDX-License-Identifier: Apache-2.0
/** Reaches a running node through the media driver that its mark file names. */
import { AeronArchive } from '@aeron/archive/low-level';
import { Aeron, DriverTimeoutError } from '@aeron/client';
import type { MarkFileHeaderFields } from '@aeron/codecs/cluster';
import { AtomicCounter, NULL_COUNTER_ID } from '@aeron/core/internal';
import type { ClusterCounterName } from '../status/cluster-counters.ts';
import { findClusterCounter } from '../status/find-cluster-counter.ts';
import { isStopped, readMark } from './mark-files.ts';
import type { ClusterToolCall } from './tool-call.ts';

const CLIENT_NAME = 'cluster-tool';

export interface LiveNode {
  readonly aeron: Aeron;
  readonly header: MarkFileHeaderFields;
}

/** @throws AeronError DRIVER_TIMEOUT if the media driver of the node is not running. */
export async function withNode<Result>(
  call: ClusterToolCall,
  act: (node: LiveNode) => Result | Promise<Result>,
): Promise<Result> {
  const { platform, properties, signal } = call;
  const { header } = readMark(call);
  const aeron = await Aeron.connect({
    platform,
    properties,
    signal,
    aeronDirectoryName: header.aeronDirectory,
    clientName: CLIENT_NAME,
  }).catch((error: unknown) => {
    // The client's error says to start aeronmd. But a node has its own driver, so the node must be started.
    if (error instanceof DriverTimeoutError && isStopped(call)) {
      const text = `this command needs a running node: path=${call.directory}; start it, or use the directory of another member`;
      throw new DriverTimeoutError(text, { cause: error });
    }
    throw error;
  });
  try {
    return await act({ aeron, header });
  } finally {
    await aeron.close();
  }
}

/** Like `withNode`, with a client of the node's archive. */
export function withNodeArchive<Result>(
  call: ClusterToolCall,
  act: (archive: AeronArchive) => Promise<Result>,
): Promise<Result> {
  return withNode(call, async ({ aeron, header }) => {
    const properties = { 'aeron.archive.control.stream.id': String(header.archiveStreamId), ...call.properties };
    const archive = await AeronArchive.connect({ aeron, properties, signal: call.signal, clientName: CLIENT_NAME });
    try {
      return await act(archive);
    } finally {
      await archive.close();
    }
  });
}

/** The release of the node's consensus module, if the label of its error counter names it. */
export function nodeVersion({ aeron: { countersReader }, header }: LiveNode): string | undefined {
  const counterId = findClusterCounter(countersReader, 'CONSENSUS_MODULE_ERRORS', header.clusterId);
  return counterId === NULL_COUNTER_ID
    ? undefined
    : / version=(\S+)/.exec(countersReader.getCounterLabel(counterId))?.[1];
}

/** A counter of the node, to read or to set. */
export function nodeCounter({ aeron, header }: LiveNode, name: ClusterCounterName): AtomicCounter | undefined {
  const counterId = findClusterCounter(aeron.countersReader, name, header.clusterId);
  return counterId === NULL_COUNTER_ID ? undefined : new AtomicCounter(aeron.countersReader.valuesBuffer, counterId);
}
