// SPDX-License-Identifier: Apache-2.0
/** Lets a tool inspect and test the security keys of a driver, without starting the driver. */
import { decodeKey, encodeKey, fingerprintOf, type KeyRole } from '@aeron/codecs/internal';
import { delay, type Platform, type SocketAddress } from '@aeron/core/internal';
import { wildcardAddress } from '../channels/ip-addresses.ts';
import { type Keys, readKeys } from '../security/key-files.ts';
import { TICK_MS } from '../security/limits.ts';
import type { SecureSocket } from '../security/secure-socket.ts';
import { SharedKeys } from '../security/shared-keys.ts';
import { TransportSecurity } from '../security/transport-security.ts';
import { type KeySettings, keyPaths, mapSecurityCounters } from './driver-security.ts';

/** The handshake timeout of `keyAt`. It is long enough for the other driver to log an error about a wrong key. */
const HANDSHAKE_TIMEOUT_MS = 2500;

/** The contents of a driver's key file and peers file. */
export interface KeyInspection {
  readonly fingerprint: string;
  /** The cluster name in the key file, or ''. The `…Count` fields include only the keys of that cluster. */
  readonly cluster: string;
  /** The role that the peers file gives to the driver's own key. Undefined if the file does not list that key. */
  readonly role: KeyRole | undefined;
  readonly memberCount: number;
  readonly replicaCount: number;
  readonly clientCount: number;
  /**
   * Finds out which key responds at an address. It performs a handshake and sends no data.
   *
   * @returns name and fingerprint of the responding member; undefined if no member responds.
   */
  keyAt(address: SocketAddress): Promise<string | undefined>;
}

/** Reads a driver's key files. @returns undefined if it has no keys. @throws ConfigurationError for unusable files. */
export function inspectKeys(config: KeySettings, platform: Platform): KeyInspection | undefined {
  const paths = keyPaths(config);
  if (paths === undefined) {
    return undefined;
  }
  const keys = readKeys(platform.files, paths);
  const { publicKey } = platform.cryptography.keyPair(decodeKey(keys.privateKey));
  const peers = keys.peers.filter(({ cluster }) => cluster === keys.cluster);
  const countOf = (targetRole: KeyRole): number => peers.filter(({ role }) => role === targetRole).length;
  return {
    fingerprint: fingerprintOf(platform.cryptography, publicKey),
    cluster: keys.cluster,
    role: peers.find(({ key }) => key === encodeKey(publicKey))?.role,
    memberCount: countOf('member'),
    replicaCount: countOf('replica'),
    clientCount: countOf('client'),
    keyAt: (address) => keyAt(address, keys, platform),
  };
}

async function keyAt(target: SocketAddress, keys: Keys, platform: Platform): Promise<string | undefined> {
  const sharedKeys = new SharedKeys();
  sharedKeys.write(keys);
  const counters = mapSecurityCounters(() => ({ increment: () => 0, set: () => undefined }));
  // Errors are ignored, because they would add nothing to this function's result.
  const onError = (): void => undefined;
  const security = new TransportSecurity({ platform, sharedKeys, counters, isPortable: true, onError });
  const bind = { family: target.family, address: wildcardAddress(target.family), port: 0 };
  const socket = security.sockets('replicas', false).open({ bind }) as SecureSocket;
  try {
    while (security.socketDependencies.nowMs < HANDSHAKE_TIMEOUT_MS && socket.peerAt(target) === undefined) {
      socket.send(new Uint8Array(0), 0, 0, target);
      await delay(platform.scheduler, TICK_MS);
      security.onDutyCycle();
      socket.poll(() => undefined, 0, 16);
    }
    return socket.peerAt(target)?.toString();
  } finally {
    socket.close();
  }
}
