// SPDX-License-Identifier: Apache-2.0
/** An application of either implementation: an Aeron client, and an archive client that shares it. */

import { freePort } from '../../../support/ports.ts';
import { LONG_TIMEOUT_MS } from '../../../support/timeouts.ts';
import type { InteropClient } from '../../support/interop-client.ts';
import { JavaClient } from '../../support/java-client.ts';
import { NodeClient } from '../../support/node-client.ts';
import type { ArchiveOperations } from './archive-operations.ts';
import type { InteropArchive } from './archives.ts';
import { JavaArchiveClient } from './java-archive-client.ts';
import { sharedHost } from './java-host.ts';
import { NodeArchiveClient } from './node-archive-client.ts';

const MESSAGE_TIMEOUT_MS = 30_000;
const IPC_CONTROL_CHANNEL = 'aeron:ipc?term-length=64k';

/** Which driver an archive client uses, and how it reaches the archive. */
export interface ArchiveAddress {
  readonly aeronDirectory: string;
  readonly requestChannel: string;
  readonly responseChannel: string;
}

export interface ArchiveClientOptions {
  readonly timeoutMs?: number;
  readonly requestStreamId?: number;
  readonly credentials?: string;
  /** To a challenge. */
  readonly response?: string;
}

export interface ArchiveUser {
  readonly client: InteropClient;
  readonly archive: ArchiveOperations;
}

/** Over IPC, for clients on the driver of the archive. */
export function localAddress({ aeronDirectory }: InteropArchive): ArchiveAddress {
  return { aeronDirectory, requestChannel: IPC_CONTROL_CHANNEL, responseChannel: IPC_CONTROL_CHANNEL };
}

/** Over UDP. @param aeronDirectory that of the client's own driver, or the archive's. */
export function remoteAddress(
  archive: InteropArchive,
  aeronDirectory: string = archive.aeronDirectory,
): ArchiveAddress {
  return {
    aeronDirectory,
    requestChannel: archive.controlChannel,
    responseChannel: 'aeron:udp?endpoint=localhost:0',
  };
}

/** Over UDP, where the client needs no address of its own that the archive can reach. */
export async function responseAddress(archive: InteropArchive): Promise<ArchiveAddress> {
  const responseChannel = `aeron:udp?control-mode=response|control=localhost:${await freePort()}`;
  return { ...remoteAddress(archive), responseChannel };
}

export type ArchiveUserKind = 'node' | 'java';

export async function connectArchiveUser(
  kind: ArchiveUserKind,
  address: ArchiveAddress,
  options: ArchiveClientOptions = {},
): Promise<ArchiveUser> {
  const all = { timeoutMs: MESSAGE_TIMEOUT_MS, ...options };
  return kind === 'node' ? connectNode(address, all) : connectJava(address, all);
}

async function connectNode(address: ArchiveAddress, options: ArchiveClientOptions): Promise<ArchiveUser> {
  const client = await NodeClient.connect(address.aeronDirectory, LONG_TIMEOUT_MS);
  try {
    return { client, archive: await NodeArchiveClient.connect(client, address, options) };
  } catch (error) {
    await client.close();
    throw error;
  }
}

async function connectJava(address: ArchiveAddress, options: ArchiveClientOptions): Promise<ArchiveUser> {
  const peer = await (await sharedHost()).connect();
  try {
    await peer.call('connect', address.aeronDirectory, LONG_TIMEOUT_MS);
    return {
      client: new JavaClient(peer),
      archive: await JavaArchiveClient.connect(peer, address, options),
    };
  } catch (error) {
    await peer.stop();
    throw error;
  }
}
