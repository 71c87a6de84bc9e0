// SPDX-License-Identifier: Apache-2.0
/** Requests log buffers and name resolutions from the native-resource agent, without blocking. Conductor only. */
import { type AgentInbox, AgentOutbox, type Job, type SocketAddress } from '@aeron/core/internal';
import { ControlProtocolError } from '../channels/control-protocol-error.ts';
import type { NameParameter } from '../channels/name-resolver.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { LogId, NativeResourceCommand, NativeResourceResponse } from '../shared/agent-commands.ts';
import type { DriverQueues } from '../shared/driver-queues.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import { LogFileStore, logFilePath } from './log-file-store.ts';
import { MappedLog } from './mapped-log.ts';

const MAX_RESPONSES_PER_CYCLE = 16;

type ProxyResources = Pick<
  DriverResources,
  'isDirectoryRemoved' | 'config' | 'platform' | 'systemCounters' | 'onError'
>;

/** A request to the agent. Poll it until there is a result, or cancel it. */
export interface NativeRequest<Result> {
  /** Returns the result once, or undefined while it is pending. @throws ControlProtocolError if the request failed. */
  poll(): Result | undefined;
  /** Cancels the request. If the agent still creates a log for this request, that log is deleted. */
  cancel(): void;
}

/** A request for a new log. The caller must free the log that it gets. */
export type LogRequest = NativeRequest<MappedLog>;

export interface ResolvedName {
  /** Undefined if the name is unknown. */
  readonly address: SocketAddress | undefined;
}

type SuccessResponse = Exclude<NativeResourceResponse, { readonly kind: 'failed' }>;

interface PendingNativeRequest {
  /** The requested log, if the request is for a log. */
  readonly log: LogId | undefined;
  response: NativeResourceResponse | undefined;
  isCancelled: boolean;
}

/** @source aeron-driver/NativeResourceAgentProxy */
export class NativeResourceProxy {
  readonly #resources: ProxyResources;
  readonly #outbox: AgentOutbox<NativeResourceCommand>;
  readonly #responses: AgentInbox<NativeResourceResponse>;
  /** Used to delete log files directly, once the native-resource agent has stopped. */
  readonly #store: LogFileStore;
  readonly #pending = new Map<number, PendingNativeRequest>();
  #nextRequestId = 1;
  #isClosed = false;

  constructor(resources: ProxyResources, queues: DriverQueues) {
    const { platform, config, systemCounters, onError } = resources;
    const failedOffers = systemCounters.get('NATIVE_RESOURCE_AGENT_PROXY_FAILS');
    this.#resources = resources;
    this.#outbox = new AgentOutbox(queues.proxy('to-native'), () => void failedOffers.incrementRelease());
    this.#responses = queues.inbox('from-native');
    this.#store = new LogFileStore(platform, config, onError);
  }

  get isApplyingBackPressure(): boolean {
    return this.#outbox.isApplyingBackPressure;
  }

  /** Registers a job to be woken for each response, and to resend commands after the queue was full. */
  registerJob(job: Job): void {
    this.#responses.registerJob(job);
    this.#outbox.registerRetryJob(job);
  }

  /** Sends waiting commands and reads responses. @returns the number of responses. */
  doWork(): number {
    this.#outbox.flush();
    return this.#responses.drain(this.#onResponse, MAX_RESPONSES_PER_CYCLE);
  }

  newLog(log: LogId, termLength: number, isSparse: boolean): LogRequest {
    return this.#request(
      (requestId) => ({ kind: 'create-log', requestId, log, termLength, isSparse }),
      () => this.#map(log, termLength),
      log,
    );
  }

  /** @param isDestination whether the channel is a destination of a multi-destination subscription. */
  resolveChannel(uri: string, isDestination: boolean): NativeRequest<UdpChannel> {
    return this.#request(
      (requestId) => ({ kind: 'resolve-channel', requestId, uri, isDestination }),
      ({ result }) => result as UdpChannel,
    );
  }

  /** Requests the resolution of an address. @param text `host:port`. */
  resolveAddress(text: string, parameter: NameParameter, isReResolution: boolean): NativeRequest<ResolvedName> {
    return this.#request(
      (requestId) => ({ kind: 'resolve-address', requestId, text, parameter, isReResolution }),
      ({ result }) => ({ address: result as SocketAddress | undefined }),
    );
  }

  /** Unmaps the log and deletes its file. */
  free(log: LogId, mapped: MappedLog): void {
    mapped.unmap();
    this.#addMappedBytes(-mapped.length);
    this.#freeFile(log);
  }

  /**
   * Called after the agent has closed. Deletes the files of logs that were requested but never returned by `poll`, and
   * the files whose `free-log` command was never sent.
   */
  close(): void {
    this.#isClosed = true;
    const unsentFrees = this.#outbox
      .takeUnsent()
      .flatMap((command) => (command.kind === 'free-log' ? [command.log] : []));
    const unclaimed = [...this.#pending.values()].flatMap(({ log }) => log ?? []);
    this.#pending.clear();
    for (const log of [...unsentFrees, ...unclaimed]) {
      this.#freeFile(log);
    }
  }

  #request<Result>(
    command: (requestId: number) => NativeResourceCommand,
    toResult: (response: SuccessResponse) => Result,
    log?: LogId,
  ): NativeRequest<Result> {
    const requestId = this.#nextRequestId++;
    this.#pending.set(requestId, { log, response: undefined, isCancelled: false });
    this.#outbox.send(command(requestId));
    return {
      poll: () => {
        const response = this.#poll(requestId);
        return response && toResult(response);
      },
      cancel: () => this.#cancel(requestId),
    };
  }

  #poll(requestId: number): SuccessResponse | undefined {
    this.doWork();
    const response = this.#pending.get(requestId)?.response;
    if (response === undefined) {
      return undefined;
    }
    this.#pending.delete(requestId);
    if (response.kind === 'failed') {
      throw new ControlProtocolError(response.errorCode, response.message);
    }
    return response;
  }

  #map(log: LogId, termLength: number): MappedLog {
    const { platform, config } = this.#resources;
    try {
      const path = logFilePath(config.aeronDirectoryName, log);
      const mapped = MappedLog.map(platform.mapper, path, termLength, config.filePageSize);
      this.#addMappedBytes(mapped.length);
      return mapped;
    } catch (error) {
      this.#freeFile(log);
      throw error;
    }
  }

  #addMappedBytes(delta: number): void {
    this.#resources.systemCounters.get('BYTES_CURRENTLY_MAPPED').getAndAddRelease(delta);
  }

  #cancel(requestId: number): void {
    const pending = this.#pending.get(requestId);
    if (pending !== undefined) {
      pending.isCancelled = true;
      this.#cleanUpIfCancelled(requestId, pending);
    }
  }

  #cleanUpIfCancelled(requestId: number, { log, response, isCancelled }: PendingNativeRequest): void {
    if (!isCancelled || response === undefined) {
      return;
    }
    this.#pending.delete(requestId);
    if (log !== undefined && response.kind !== 'failed') {
      this.#freeFile(log);
    }
  }

  #freeFile(log: LogId): void {
    if (!this.#isClosed) {
      this.#outbox.send({ kind: 'free-log', log });
    } else if (!this.#resources.isDirectoryRemoved?.()) {
      this.#store.delete(log);
    }
  }

  readonly #onResponse = (response: NativeResourceResponse): void => {
    const pending = this.#pending.get(response.requestId);
    if (pending !== undefined) {
      pending.response = response;
      this.#cleanUpIfCancelled(response.requestId, pending);
    }
  };
}
