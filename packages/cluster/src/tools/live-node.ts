// SPDX-License-Identifier: Apache-2.0
/** Connects to a running node through the media driver whose directory is stored in the node's mark file. */
import { AeronArchive } from '@aeron/archive/low-level';
import { Aeron, DriverTimeoutError, FragmentAssembler } from '@aeron/client';
import { delay } from '@aeron/client/internal';
import {
  type ClusterCounterName,
  cncFilePath,
  DRIVER_TIMEOUT_MS,
  isDriverRunning,
  mapCncFile,
} from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, type MarkFileHeaderFields } from '@aeron/codecs/internal-cluster';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { formatDuration, type GuardedCounter, isAeronError, withFields } from '@aeron/core/internal';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../protocol/message-writer.ts';
import { findClusterCounter, readClusterCounter } from '../status/cluster-counter-details.ts';
import { hasExited, readMark } from './mark-files.ts';
import { type ClusterToolContext, limitMs, waitFor, withoutSignal } from './tool-context.ts';

const CLIENT_NAME = 'cluster-tool';
const WATCH_INTERVAL_MS = 400;
const CHECKS_PER_PROGRESS_LINE = 5;

export interface LiveNode {
  readonly aeron: Aeron;
  readonly header: MarkFileHeaderFields;
}

/**
 * Connects to the running node, and calls `action`.
 *
 * @param isGone returns whether the process that the command needs has exited.
 * @throws AeronError DRIVER_TIMEOUT if the node is not running, or exits in the meantime.
 */
export async function withNode<Result>(
  context: ClusterToolContext,
  action: (node: LiveNode) => Result | Promise<Result>,
  isGone: typeof hasExited = hasExited,
): Promise<Result> {
  const { header } = readMark(context);
  if (isGone(context, header)) {
    throw new DriverTimeoutError(
      withFields`this command requires a running node: path=${context.directory}; start it, or use the directory of another member`,
    );
  }
  const done = new AbortController();
  const nodeExit = watchNode(context, () => isGone(context, header), done.signal);
  let aeron: Aeron | undefined;
  try {
    aeron = await Promise.race([connect(context, header, AbortSignal.any([context.signal, done.signal])), nodeExit]);
    return await Promise.race([action({ aeron, header }), nodeExit]);
  } finally {
    done.abort();
    await aeron?.close();
  }
}

/**
 * Prints progress, and rejects when the node exits or `done` is aborted. After an exit, it waits one more interval, so
 * that a command that stops the node can report its outcome first.
 */
async function watchNode(context: ClusterToolContext, isGone: () => boolean, done: AbortSignal): Promise<never> {
  for (let count = 1, hadExited = false; ; count++) {
    await delay(context.platform.scheduler, WATCH_INTERVAL_MS, done);
    done.throwIfAborted();
    if (hadExited) {
      throw unknownOutcomeError(context);
    }
    hadExited = isGone();
    if (count % CHECKS_PER_PROGRESS_LINE === 0) {
      context.printProgress(`waiting for the member: ${formatDuration(count * WATCH_INTERVAL_MS)}`);
    }
  }
}

export function unknownOutcomeError({ directory }: ClusterToolContext): Error {
  return new DriverTimeoutError(
    withFields`the member stopped or is hung, so the outcome of the command is unknown: path=${directory}`,
  );
}

function connect(context: ClusterToolContext, header: MarkFileHeaderFields, signal: AbortSignal): Promise<Aeron> {
  const { platform, properties } = context;
  return Aeron.connect({
    platform,
    properties,
    signal,
    aeronDirectoryName: header.aeronDirectory,
    clientName: CLIENT_NAME,
    // Prints a warning instead of a stack trace. Fatal errors are skipped, because the command reports them itself.
    errorHandler: (error) =>
      (isAeronError(error) && error.isFatal) || context.print(`warning: ${error.message}`, { warning: error.message }),
  });
}

/** Like `withNode`, but passes `action` a client of the node's archive. */
export function withNodeArchive<Result>(
  context: ClusterToolContext,
  action: (archive: AeronArchive) => Promise<Result>,
): Promise<Result> {
  const actOnArchive = async ({ aeron, header }: LiveNode): Promise<Result> => {
    // Overrides the control channel and stream id, because the values in the member's settings are for remote clients.
    await using archive = await AeronArchive.connect({
      aeron,
      properties: context.properties,
      controlRequestChannel: 'aeron:ipc',
      controlRequestStreamId: header.archiveStreamId,
      controlResponseChannel: 'aeron:ipc',
      signal: context.signal,
      clientName: CLIENT_NAME,
    });
    return await action(archive);
  };
  // An archive in another process can outlive its consensus module.
  return withNode(
    context,
    actOnArchive,
    (_, header) => hasExited(context, header) && !hasRunningDriver(context, header),
  );
}

function hasRunningDriver({ platform }: ClusterToolContext, { aeronDirectory }: MarkFileHeaderFields): boolean {
  const path = cncFilePath(aeronDirectory);
  const cnc = platform.files.kind(path) === 'file' ? mapCncFile(platform, path) : undefined;
  try {
    return cnc !== undefined && isDriverRunning(platform, cnc, DRIVER_TIMEOUT_MS);
  } finally {
    cnc?.close();
  }
}

/** Returns the version of the node's consensus module, if the label of the module's error counter contains one. */
export function nodeVersion({ aeron: { countersReader }, header }: LiveNode): string | undefined {
  const label = readClusterCounter(countersReader, 'CONSENSUS_MODULE_ERRORS', header.clusterId, (id) =>
    countersReader.getCounterLabel(id),
  );
  return / version=(\S+)/.exec(label ?? '')?.[1];
}

/** Whether the consensus module is Java Aeron's, which lacks this implementation's extra counters and requests. */
export function isJavaMember(node: LiveNode): boolean {
  return nodeCounter(node, 'PROBLEMS') === undefined;
}

/** Finds one of the node's cluster counters, which the caller may read or set. */
export function nodeCounter({ aeron, header }: LiveNode, name: ClusterCounterName): GuardedCounter | undefined {
  return findClusterCounter(aeron.countersReader, name, header.clusterId);
}

const FRAGMENT_LIMIT = 10;
/** How long to wait for the response after cancelling a request. It is longer than the member waits for the outcome. */
const CANCEL_TIMEOUT_MS = 5000;

interface ModuleRequest<Name extends ClusterMessageName, Response> {
  readonly name: Name;
  readonly fields: ClusterMessageFields<Name>;
  readonly timeoutMs: number;
  /** The message that cancels the request. It is sent if the command is interrupted while awaiting the response. */
  readonly cancellation?: ClusterMessageFields<Name> | undefined;
  readonly onSent?: () => void;
  /** The handlers that decode the response. Each returns undefined if the message responds to another request. */
  readonly handlers: SbeHandlers<typeof CLUSTER_SCHEMA.messages, void, Response | undefined>;
}

/** Sends a request to the consensus module over the services' control channel. @returns undefined on a timeout. */
export async function requestFromModule<Name extends ClusterMessageName, Response>(
  context: ClusterToolContext,
  { aeron, header }: LiveNode,
  { name, fields, timeoutMs, handlers, cancellation, onSent }: ModuleRequest<Name, Response>,
): Promise<Response | undefined> {
  const subscription = await aeron.addSubscription(header.controlChannel, header.serviceStreamId);
  const publication = await aeron.addPublication(header.controlChannel, header.consensusModuleStreamId);
  const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, void, Response | undefined>(CLUSTER_SCHEMA, handlers);
  let response: Response | undefined;
  const assembler = new FragmentAssembler((buffer, offset, length) => {
    response ??= router.route(buffer, offset, length, undefined);
  });
  const writer = new MessageWriter();
  let isSent = false;
  const sendAndAwaitResponse = (
    waitContext: ClusterToolContext,
    waitMs: number,
    message: ClusterMessageFields<Name>,
  ) => {
    isSent = false;
    return waitFor(waitContext, waitMs, () => {
      if (aeron.isClosed) {
        throw unknownOutcomeError(context);
      }
      if (!isSent && subscription.isConnected && writer.send(publication, name, message)) {
        isSent = true;
        onSent?.();
      }
      subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
      return response;
    });
  };
  try {
    return await sendAndAwaitResponse(context, limitMs(context, timeoutMs), fields);
  } catch (error) {
    if (!(isSent && context.signal.aborted && cancellation !== undefined)) {
      throw error;
    }
    return await sendAndAwaitResponse(withoutSignal(context), CANCEL_TIMEOUT_MS, cancellation);
  } finally {
    // Close immediately, because the services share this stream. An unpolled subscription would block their messages.
    subscription.close();
    publication.close();
  }
}
