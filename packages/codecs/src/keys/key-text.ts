// SPDX-License-Identifier: Apache-2.0
/**
 * The formats of the key file and the peers file. The functions do no I/O. Error messages never quote a file's content,
 * because it could be a private key.
 *
 * key file aeron-private-key:<base64> [cluster=<name>] peers file <member|replica|client> <base64 of the public key>
 * <name> [cluster=<name>] [<address> …] # comment
 */
import { type Cryptography, checkFormatVersion, FORMATS, parseFormatVersion } from '@aeron/core/internal';
import { KEY_ROLES, type KeyRole } from '../logbuffer/identity.ts';
import { parseIpAddress } from '../protocol/ip-address.ts';

export const PRIVATE_KEY_PREFIX = 'aeron-private-key:';
/** A 32-byte key in base64. The last digit's two unused bits must be 0, so that each key has exactly one encoding. */
const KEY_PATTERN = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;
const NAME_PATTERN = /^[\w.@-]{1,40}$/;
const CLUSTER_PREFIX = 'cluster=';

/** The content of a key file. */
export interface KeyFile {
  /** The private key in base64. */
  readonly privateKey: string;
  /** The name of the key's cluster; '' if it has none. Two keys trust each other only if these names are equal. */
  readonly cluster: string;
}

/** One line of the peers file. */
export interface PeerEntry {
  readonly role: KeyRole;
  /** The public key in base64. */
  readonly key: string;
  readonly name: string;
  /** The name of the key's cluster, as in its key file. */
  readonly cluster: string;
  /** Numeric IP addresses. If there are any, the key is valid only at these addresses. */
  readonly addresses: readonly string[];
}

export function encodeKey(key: Uint8Array): string {
  return btoa(String.fromCharCode(...key));
}

export function decodeKey(text: string): Uint8Array {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}

/** Returns the fingerprint that identifies a public key in human-readable messages. */
export function fingerprintOf(crypto: Cryptography, publicKey: Uint8Array): string {
  return Array.from(crypto.sha256(publicKey).subarray(0, 6), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export function formatPrivateKey(key: Uint8Array, cluster = ''): string {
  return `${[PRIVATE_KEY_PREFIX + encodeKey(key), ...clusterFields(cluster)].join(' ')}\n`;
}

/** Parses the content of a key file. @returns undefined if it is invalid. */
export function parsePrivateKey(text: string): KeyFile | undefined {
  const [word = '', ...rest] = text.trim().split(/\s+/);
  const privateKey = word.slice(PRIVATE_KEY_PREFIX.length);
  const cluster = rest.length === 0 ? '' : parseCluster(rest.join(' '));
  const isValid = word.startsWith(PRIVATE_KEY_PREFIX) && KEY_PATTERN.test(privateKey) && cluster !== undefined;
  return isValid ? { privateKey, cluster } : undefined;
}

export function formatPeer({ role, key, name, cluster, addresses }: PeerEntry): string {
  return [role, key, name, ...clusterFields(cluster), ...addresses].join(' ');
}

/** Like `formatPeer`, but human-readable, with the fingerprint in place of the key. */
export function describePeer(crypto: Cryptography, entry: PeerEntry): string {
  return formatPeer({ ...entry, key: fingerprintOf(crypto, decodeKey(entry.key)) });
}

/** Formats a cluster name for an error or log message. */
export function describeCluster(cluster: string): string {
  return cluster || '(unnamed)';
}

/** Returns the distinct cluster names of these peers. */
export function distinctClusters(peers: readonly PeerEntry[]): string[] {
  return [...new Set(peers.map(({ cluster }) => cluster))];
}

function clusterFields(cluster: string): string[] {
  return cluster === '' ? [] : [CLUSTER_PREFIX + cluster];
}

function parseCluster(word: string): string | undefined {
  const name = word.slice(CLUSTER_PREFIX.length);
  return word.startsWith(CLUSTER_PREFIX) && NAME_PATTERN.test(name) ? name : undefined;
}

/** Parses a peers file, and skips invalid lines. If a key is on several lines, all of those lines are skipped. */
export function parsePeers(text: string): { readonly peers: PeerEntry[]; readonly problems: string[] } {
  checkFormatVersion(FORMATS.peers, parseFormatVersion(FORMATS.peers, text));
  const byKey = new Map<string, PeerEntry | undefined>();
  const problems: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const entry = parsePeer(line);
    if (typeof entry === 'string') {
      problems.push(`line ${index + 1}: ${entry}`);
    } else if (entry !== undefined && byKey.has(entry.key)) {
      problems.push(`line ${index + 1}: duplicate of a key on an earlier line`);
      byKey.set(entry.key, undefined);
    } else if (entry !== undefined) {
      byKey.set(entry.key, entry);
    }
  }
  return { peers: [...byKey.values()].filter((entry) => entry !== undefined), problems };
}

/** Parses one line of a peers file. @returns the entry, an error message, or undefined for an empty line. */
export function parsePeer(line: string): PeerEntry | string | undefined {
  const [word = '', key = '', name = '', ...rest] = (line.split('#')[0] ?? '').trim().split(/\s+/);
  if (word === '') {
    return undefined;
  }
  const role = KEY_ROLES.find((each) => each === word);
  if (role === undefined) {
    return 'the first field must be member, replica or client';
  }
  if (!KEY_PATTERN.test(key)) {
    return 'the second field must be a public key, as printed by `aeron-key show`';
  }
  if (!NAME_PATTERN.test(name) || parseIpAddress(name) !== undefined) {
    return 'the third field must be a name of 1 to 40 characters (letters, digits and . _ @ -), and must not be an IP address';
  }
  const cluster = rest[0]?.startsWith(CLUSTER_PREFIX) ? parseCluster(rest[0]) : '';
  if (cluster === undefined) {
    return 'the cluster name must have 1 to 40 characters (letters, digits and . _ @ -)';
  }
  const addresses = rest.slice(cluster === '' ? 0 : 1);
  return addresses.every((address) => parseIpAddress(address) !== undefined)
    ? { role, key, name, cluster, addresses }
    : 'the fields after the name must be an optional cluster=NAME, and then numeric IP addresses without a port';
}
