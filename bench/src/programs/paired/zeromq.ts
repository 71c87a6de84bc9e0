// SPDX-License-Identifier: Apache-2.0
/** zeromq.js, the best-known messaging package on npm of this kind. */

/** The used part of zeromq.js. The package is optional, so its types can be missing. */
interface MessageSocket extends AsyncIterable<readonly Uint8Array[]> {
  linger: number;
  bind(address: string): Promise<void>;
  connect(address: string): void;
  send(bytes: Uint8Array): Promise<void>;
  close(): void;
}

interface ZeroMq {
  readonly Push: new (options?: { sendHighWaterMark: number }) => MessageSocket;
  readonly Pull: new (options?: { receiveHighWaterMark: number }) => MessageSocket;
}

/** A computed name, so that the compiler does not look for the package. */
const PACKAGE: string = 'zeromq';

export function loadZeroMq(): Promise<ZeroMq> {
  return import(PACKAGE);
}
