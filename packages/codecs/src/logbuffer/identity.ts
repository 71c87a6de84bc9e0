// SPDX-License-Identifier: Apache-2.0
/**
 * The identity of a stream's publisher. The driver determines the identity when creating the log, and stores it in a
 * part of the log's metadata that Java Aeron does not use. See docs/internals/transport.md#keys-and-identities.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { LOG_METADATA_IDENTITY_LENGTH_OFFSET, LOG_METADATA_IDENTITY_OFFSET } from './generated/log-metadata.ts';

/**
 * The roles of security keys. A `member` key may do everything. A `replica` key may read the data of cluster members. A
 * `client` key may use only what is exposed to clients.
 */
export const KEY_ROLES = ['member', 'replica', 'client'] as const;

/** The role of a key in the peers file. */
export type KeyRole = (typeof KEY_ROLES)[number];

/**
 * The identity of a stream's publisher. The same publisher always has the same string, so an identity can be the key of
 * a map.
 *
 * - `member:node0`, `replica:backup`, `client:shop`: the role and the name of the publisher's security key in the peers
 *   file.
 * - `address:10.0.0.7`: the publisher's IP address, on a channel without security keys. An attacker on the network can
 *   spoof the address.
 * - `local:17`: the id of a client of the same driver, for IPC and spies.
 */
export type Identity = `${KeyRole | 'address' | 'local'}:${string}`;

const IDENTITY_PATTERN = /^(member|replica|client|address|local):./;
const KEY_IDENTITY_PATTERN = /^(?:member|replica|client):(.+)$/;
const MAX_IDENTITY_LENGTH = 96;

export function parseIdentity(text: string | undefined): Identity | undefined {
  return IDENTITY_PATTERN.test(text ?? '') ? (text as Identity) : undefined;
}

/** Returns the key name of an identity, or undefined if the identity is not based on a security key. */
export function keyNameOf(identity: Identity): string | undefined {
  return KEY_IDENTITY_PATTERN.exec(identity)?.[1];
}

/** Returns the key role of an identity, or undefined if the identity is not based on a security key. */
export function keyRoleOf(identity: Identity): KeyRole | undefined {
  return KEY_ROLES.find((role) => identity.startsWith(`${role}:`));
}

export function putIdentity(metadata: AtomicBuffer, identity: Identity): void {
  const text = identity.slice(0, MAX_IDENTITY_LENGTH);
  metadata.putInt32(LOG_METADATA_IDENTITY_LENGTH_OFFSET, text.length);
  metadata.putAscii(LOG_METADATA_IDENTITY_OFFSET, text);
}

/**
 * Returns the identity of an image's publisher. A Java or C driver stores no identity, and does not report which client
 * publishes. With such a driver, each local publication gets a separate identity.
 */
export function identityOfImage(metadata: AtomicBuffer, sourceIdentity: string, correlationId: number): Identity {
  const length = metadata.getInt32(LOG_METADATA_IDENTITY_LENGTH_OFFSET);
  const text =
    length > 0 && length <= MAX_IDENTITY_LENGTH ? metadata.getAscii(LOG_METADATA_IDENTITY_OFFSET, length) : undefined;
  const address = sourceIdentity.replace(/:\d+$/, '');
  return parseIdentity(text) ?? (sourceIdentity === 'aeron:ipc' ? `local:${correlationId}` : `address:${address}`);
}
