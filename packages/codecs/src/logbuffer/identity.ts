// SPDX-License-Identifier: Apache-2.0
/**
 * Who publishes a stream. The driver decides it when it creates the log, and notes it in a part of the metadata that the
 * reference does not use. See ADR 190.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { LOG_METADATA_IDENTITY_LENGTH_OFFSET, LOG_METADATA_IDENTITY_OFFSET } from './generated/log-metadata.ts';

/**
 * Who publishes a stream. Equal texts mean the same party, so it can be the key of a map.
 *
 * - `member:node0`, `client:shop`: the role and the name of its key in the peers file.
 * - `address:10.0.0.7`: its IP address, on a channel without keys. Others on the network can forge that.
 * - `local:17`: the id of a client of the same driver, for IPC and spies.
 */
export type Identity = `${'member' | 'client' | 'address' | 'local'}:${string}`;

const IDENTITY = /^(member|client|address|local):./;
const KEY_IDENTITY = /^(?:member|client):(.+)$/;
const LENGTH_MAX = 96;

export function parseIdentity(text: string | undefined): Identity | undefined {
  return IDENTITY.test(text ?? '') ? (text as Identity) : undefined;
}

/** @returns undefined if the party has no key. */
export function keyNameOf(identity: Identity): string | undefined {
  return KEY_IDENTITY.exec(identity)?.[1];
}

export function putIdentity(metadata: AtomicBuffer, identity: Identity): void {
  const text = identity.slice(0, LENGTH_MAX);
  metadata.putInt32(LOG_METADATA_IDENTITY_LENGTH_OFFSET, text.length);
  metadata.putAscii(LOG_METADATA_IDENTITY_OFFSET, text);
}

/** A driver of the reference notes no identity and names no client. There, each local publication is a party of its own. */
export function identityOfImage(metadata: AtomicBuffer, sourceIdentity: string, correlationId: number): Identity {
  const length = metadata.getInt32(LOG_METADATA_IDENTITY_LENGTH_OFFSET);
  const text = length > 0 && length <= LENGTH_MAX ? metadata.getAscii(LOG_METADATA_IDENTITY_OFFSET, length) : undefined;
  const address = sourceIdentity.replace(/:\d+$/, '');
  return parseIdentity(text) ?? (sourceIdentity === 'aeron:ipc' ? `local:${correlationId}` : `address:${address}`);
}
