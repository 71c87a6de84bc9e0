// SPDX-License-Identifier: Apache-2.0
/** Lets a tool look at the keys of a driver, and try them, without starting it. */
import type { KeyRole } from '@aeron/codecs/internal';
import { decodeKey, encodeKey, fingerprintOf } from '@aeron/codecs/internal';
import type { Platform, SocketAddress } from '@aeron/core/internal';
import { wildcardAddress } from '../channels/ip-addresses.ts';
import { type Keys, readKeys } from '../security/key-files.ts';
import { TICK_MS } from '../security/limits.ts';
import type { SecureSocket } from '../security/secure-socket.ts';
import { SharedKeys } from '../security/shared-keys.ts';
import { TransportSecurity } from '../security/transport-security.ts';
import { eachCounter, type KeySettings, keyPaths } from './driver-security.ts';

/** Long enough for the other driver to explain a wrong key in its error log. */
const PROBE_MS = 2500;

/** What the key file and the peers file of a driver contain. */
export interface KeyInspection {
  readonly fingerprint: string;
  /** Of the driver's own key in its peers file; undefined if it is not there. */
  readonly role: KeyRole | undefined;
  readonly memberCount: number;
  readonly replicaCount: number;
  readonly clientCount: number;
  /**
   * Makes a handshake and sends no data.
   *
   * @returns name and fingerprint of the member that answers; undefined if none does.
   */
  keyAt(address: SocketAddress): Promise<string | undefined>;
}

/**
 * @returns undefined for a driver without keys.
 * @throws ConfigurationError if the files can't be used.
 */
export function inspectKeys(config: KeySettings, platform: Platform): KeyInspection | undefined {
  const paths = keyPaths(config);
  if (paths === undefined) {
    return undefined;
  }
  const keys = readKeys(platform.files, paths);
  const { publicKey } = platform.cryptography.keyPair(decodeKey(keys.privateKey));
  const countOf = (wanted: KeyRole): number => keys.peers.filter(({ role }) => role === wanted).length;
  return {
    fingerprint: fingerprintOf(platform.cryptography, publicKey),
    role: keys.peers.find(({ key }) => key === encodeKey(publicKey))?.role,
    memberCount: countOf('member'),
    replicaCount: countOf('replica'),
    clientCount: countOf('client'),
    keyAt: (address) => keyAt(address, keys, platform),
  };
}

async function keyAt(target: SocketAddress, keys: Keys, platform: Platform): Promise<string | undefined> {
  const sharedKeys = new SharedKeys();
  sharedKeys.write(keys);
  const counters = eachCounter(() => ({ increment: () => 0, set: () => undefined }));
  // The result says all that these errors could.
  const security = new TransportSecurity({
    platform,
    sharedKeys,
    counters,
    isPortable: true,
    onError: () => undefined,
  });
  const bind = { family: target.family, address: wildcardAddress(target.family), port: 0 };
  const socket = security.sockets('replicas', false).open({ bind }) as SecureSocket;
  const pause = () => new Promise<void>((resolve) => platform.scheduler.after(TICK_MS, resolve, true));
  try {
    while (security.socketDependencies.nowMs < PROBE_MS && socket.peerAt(target) === undefined) {
      socket.send(new Uint8Array(0), 0, 0, target);
      await pause();
      security.onDutyCycle();
      socket.poll(() => undefined, 0, 16);
    }
    return socket.peerAt(target)?.toString();
  } finally {
    socket.close();
  }
}
