// SPDX-License-Identifier: Apache-2.0
/**
 * The datagram transport for Linux. It sends and receives several datagrams per system call, without copying them. Each thread has its own. Its memory and its
 * descriptor are released when the thread ends.
 */
import { AeronError } from '../../../../errors/aeron-error.ts';
import type {
  DatagramOptions,
  DatagramSocket,
  Datagrams,
  NetworkInterface,
  SocketBufferLimits,
} from '../../../ports.ts';
import { probeBufferLimits } from '../buffer-limits.ts';
import { listInterfaces } from '../interfaces.ts';
import { type BatchDependencies, BatchSocket } from './batch-socket.ts';
import { MemoryAddresses } from './memory-addresses.ts';
import { type NativeSockets, nativeSockets } from './native-sockets.ts';
import { exchange, probeOffload } from './probe.ts';
import { Readiness } from './readiness.ts';
import { ReceiveBatch } from './receive-batch.ts';
import { SendBatch } from './send-batch.ts';
import { SocketNames } from './socket-names.ts';
import { SocketOpener } from './socket-opener.ts';
import { SourceAddresses } from './source-addresses.ts';
import { TargetNames } from './target-names.ts';

/** `batch` uses plain system calls. With `offload`, the kernel also splits and joins datagrams. */
export type BatchTransportKind = 'batch' | 'offload';

/** Tests replace some system calls, to simulate other kernels. */
export interface BatchTransportOptions {
  readonly native?: NativeSockets | Error;
}

/** @source aeron-driver/UdpChannelTransport */
export class BatchTransport implements Datagrams {
  readonly name: BatchTransportKind;
  readonly readiness: Readiness;
  readonly survey: () => void;
  readonly #dependencies: BatchDependencies;

  /** @throws AeronError CONFIGURATION if the system calls or the offload can't be used. */
  constructor(kind: BatchTransportKind, options: BatchTransportOptions = {}) {
    const native = options.native ?? nativeSockets();
    if (native instanceof Error) {
      throw unusable(kind, native.message, native);
    }
    const dependencies = createDependencies(native);
    this.readiness = dependencies.readiness;
    this.survey = dependencies.readiness.survey;
    try {
      this.name = kind;
      this.#dependencies = kind === 'offload' ? { ...dependencies, ...probeOffload(dependencies) } : dependencies;
      exchange(this.#dependencies);
    } catch (cause) {
      throw unusable(kind, (cause as Error).message, cause);
    }
  }

  open(options: DatagramOptions): DatagramSocket {
    return new BatchSocket(options, this.#dependencies);
  }

  interfaces(): readonly NetworkInterface[] {
    return listInterfaces();
  }

  bufferLimits(): Promise<SocketBufferLimits> {
    return probeBufferLimits();
  }

  readonly wait = (timeoutNs: number): void => {
    this.#dependencies.readiness.wait(timeoutNs);
  };
}

/** For transports without offload. */
function createDependencies(native: NativeSockets): BatchDependencies {
  const names = new SocketNames(native, listInterfaces);
  return {
    native,
    opener: new SocketOpener(native, names),
    targets: new TargetNames(native, names),
    addresses: new MemoryAddresses(native),
    receiveBatch: new ReceiveBatch(native, new SourceAddresses(native, names)),
    sendBatch: new SendBatch(native),
    readiness: new Readiness(native),
    segmentLengthMax: 0,
    isCoalescing: false,
  };
}

function unusable(kind: BatchTransportKind, reason: string, cause: unknown): AeronError {
  return new AeronError('CONFIGURATION', `datagram transport can't be used: transport=${kind}: ${reason}`, { cause });
}
