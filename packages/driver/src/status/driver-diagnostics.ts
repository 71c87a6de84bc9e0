// SPDX-License-Identifier: Apache-2.0
/** Publishes events about this process's drivers to `node:diagnostics_channel`. Runs in the launching thread. */
import { type Diagnostics, widenStrings } from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';

/** The fields that every message on the driver's diagnostics channels has. */
export interface DriverMessage {
  readonly aeronDirectory: string;
  readonly pid: number;
  readonly threadingMode: string;
}

/** The message type of each diagnostics channel. */
export interface DriverDiagnosticMessages {
  'aeron:driver:launch': DriverMessage;
  'aeron:driver:close': DriverMessage & { readonly error?: Error };
  'aeron:driver:error': DriverMessage & { readonly error: Error };
  'aeron:driver:termination': DriverMessage;
}

/** A key of {@link DRIVER_CHANNELS}. */
export type DriverChannelName = keyof DriverDiagnosticMessages;

/** Names of the diagnostics channels on which the driver publishes. */
export const DRIVER_CHANNELS = /* @__PURE__ */ widenStrings({
  'aeron:driver:launch': { doc: 'A driver was launched, and clients can connect.', fields: [] },
  'aeron:driver:close': { doc: 'A driver stopped. `error` is set if it failed.', fields: ['error'] },
  'aeron:driver:error': { doc: 'The driver reported an error, which is also in its error log.', fields: ['error'] },
  'aeron:driver:termination': { doc: 'A client requested termination of the driver.', fields: [] },
} as const satisfies Readonly<Record<DriverChannelName, { readonly doc: string; readonly fields: readonly string[] }>>);

export class DriverDiagnostics {
  readonly #diagnostics: Diagnostics;
  readonly #identity: DriverMessage;

  constructor(diagnostics: Diagnostics, pid: number, config: DriverConfig) {
    this.#diagnostics = diagnostics;
    this.#identity = { aeronDirectory: config.aeronDirectoryName, pid, threadingMode: config.threadingMode };
  }

  /**
   * Publishes the launch event now, and the close event when the driver stops.
   *
   * @param closed a promise that settles when the driver has stopped.
   */
  onLaunch(closed: Promise<void>): void {
    this.publish('aeron:driver:launch');
    closed.then(
      () => this.publish('aeron:driver:close'),
      (error: Error) => this.publish('aeron:driver:close', error),
    );
  }

  publish(name: DriverChannelName, error?: Error): void {
    const channel = this.#diagnostics.channel(name);
    if (channel.hasSubscribers) {
      channel.publish(error === undefined ? { ...this.#identity } : { ...this.#identity, error });
    }
  }
}
