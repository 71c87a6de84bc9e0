// SPDX-License-Identifier: Apache-2.0
/** The real implementation of `Platform` for the current thread, based on Node and the operating system. */

import diagnosticsChannel from 'node:diagnostics_channel';
import { INT32_MAX, realTime, withoutTrace } from '@aeron/base/internal';
import type { DiagnosticChannel, Diagnostics, Platform, Scheduler } from '../platform.ts';
import { NodeClock } from './clock.ts';
import { BatchTransport } from './datagram/batch-transport.ts';
import { type ChooseTransportOptions, chooseTransport } from './datagram/choose-transport.ts';
import { NodeFiles } from './files.ts';
import { NodeHost } from './host.ts';
import { type ChooseMapperOptions, chooseMapper } from './mapping/choose-mapper.ts';
import type { FileAccess } from './native/file-access.ts';
import { NodeCryptography } from './node-cryptography.ts';
import { NodeDns } from './node-dns.ts';
import { nodeWakePipes } from './node-wake-pipes.ts';
import { NodeThreads } from './threads.ts';

/** Options of the platform. */
export interface NodePlatformOptions {
  /** Selects the provider that maps files into memory; default `auto`. */
  readonly mapping?: ChooseMapperOptions;
  /** Selects the UDP transport. The default, `dgram`, works in any thread that yields to its event loop. */
  readonly datagrams?: ChooseTransportOptions;
  /** Who may read and write new files. Default: only this user, unless the directory was made with `group` access. */
  readonly fileAccess?: FileAccess;
}

/** Creates the platform for Node. @throws AeronError MAPPING if the mapping provider is unavailable. */
export function nodePlatform(options: NodePlatformOptions = {}): Platform {
  const datagrams = chooseTransport({ transport: 'dgram', ...options.datagrams });
  return {
    clock: new NodeClock(),
    files: new NodeFiles(options.fileAccess),
    mapper: chooseMapper(options.mapping, options.fileAccess),
    datagrams,
    wakePipes: nodeWakePipes(datagrams instanceof BatchTransport ? datagrams.readiness : undefined, options.fileAccess),
    dns: new NodeDns(),
    threads: new NodeThreads(),
    host: new NodeHost(),
    scheduler: new NodeScheduler(),
    diagnostics: new NodeDiagnostics(),
    cryptography: new NodeCryptography(),
  };
}

// Channels of node:diagnostics_channel, which are shared by the whole process.

export class NodeDiagnostics implements Diagnostics {
  channel(name: string): DiagnosticChannel {
    return diagnosticsChannel.channel(name);
  }

  subscribe(name: string, listener: (message: unknown) => void): () => void {
    diagnosticsChannel.subscribe(name, listener);
    return () => {
      diagnosticsChannel.unsubscribe(name, listener);
    };
  }
}

// A scheduled callback that can be cancelled. Scheduling allocates, so avoid it in hot code.

interface Handle {
  cancel(): void;
}

/**
 * Schedules callbacks with the real timers, even if a test has replaced the global ones. They drive loops that serve
 * all requests, so they leave the trace of the request that woke the loop.
 */
export class NodeScheduler implements Scheduler {
  /** Wakes the event loop, which could otherwise sleep while an unref'd `setImmediate` callback is pending. */
  #wakeTimer: NodeJS.Timeout | undefined;

  soon(callback: () => void, keepAlive = true): unknown {
    const immediate = withoutTrace(() => realTime.setImmediate(callback));
    if (!keepAlive) {
      immediate.unref();
      this.#wakeTimer = this.#wakeTimer?.refresh() ?? realTime.setTimeout(() => undefined, 1).unref();
    }
    return { cancel: () => realTime.clearImmediate(immediate) } satisfies Handle;
  }

  after(delayMs: number, callback: () => void, keepAlive: boolean): unknown {
    // Cap the delay at INT32_MAX ms (almost 25 days), because Node fires a timer with a longer delay immediately.
    const timeout = withoutTrace(() =>
      realTime.setTimeout(callback, Math.min(Math.max(1, Math.ceil(delayMs)), INT32_MAX)),
    );
    if (!keepAlive) {
      timeout.unref();
    }
    return { cancel: () => realTime.clearTimeout(timeout) } satisfies Handle;
  }

  cancel(handle: unknown): void {
    (handle as Handle | undefined)?.cancel();
  }
}
