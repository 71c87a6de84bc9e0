// SPDX-License-Identifier: Apache-2.0
/** Keys and secure sockets for tests. */
import type { KeyRole } from '@aeron/codecs/internal';
import { encodeKey, formatPeer, formatPrivateKey, type PeerEntry } from '@aeron/codecs/internal';
import { type Cryptography, NS_PER_MS, type Platform, type SocketAddress } from '@aeron/core/internal';
import { type SeededRandom, SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { mapSecurityCounters } from '../resources/driver-security.ts';
import { putMac } from '../security/handshake-macs.ts';
import type { Audience, OwnKey } from '../security/keyring.ts';
import { initiate } from '../security/noise.ts';
import type { SecureSocket } from '../security/secure-socket.ts';
import { prologueOf } from '../security/secure-socket-dependencies.ts';
import { SharedKeys } from '../security/shared-keys.ts';
import { TransportSecurity } from '../security/transport-security.ts';
import {
  concatBytes,
  encodeString,
  header,
  INITIATION_LENGTH,
  INITIATION_MAC1_OFFSET,
  Kind,
  RESPONSE_LENGTH,
  RESPONSE_MAC1_OFFSET,
} from '../security/wire.ts';

export interface TestKey extends PeerEntry {
  readonly privateKey: Uint8Array;
}

/** Derives a key from a name. The same name always gives the same key. */
export function testKey(
  crypto: Cryptography,
  name: string,
  role: KeyRole = 'member',
  addresses: string[] = [],
): TestKey {
  const privateKey = crypto.sha256(encodeString(name));
  return { privateKey, key: encodeKey(crypto.keyPair(privateKey).publicKey), name, role, cluster: 'test', addresses };
}

/** The paths of the files that `writeKeys` writes, first as driver options and then as properties. */
export const KEY_OPTIONS = { securityKeyFile: '/keys/own.key', securityPeersFile: '/keys/peers.txt' } as const;
export const KEY_PROPERTIES = {
  'aeron.security.key.file': KEY_OPTIONS.securityKeyFile,
  'aeron.security.peers.file': KEY_OPTIONS.securityPeersFile,
} as const;

/** Writes the key file and the peers file on a simulated host. They are synced, so they survive a power failure. */
export function writeKeys(world: SimulatedWorld, host: string, ownKey: TestKey, peers: readonly PeerEntry[]): void {
  const platform = world.platform(host);
  const { files } = platform;
  files.createDirectories('/keys');
  files.write(KEY_OPTIONS.securityKeyFile, encodeString(formatPrivateKey(ownKey.privateKey, ownKey.cluster)));
  files.write(KEY_OPTIONS.securityPeersFile, encodeString(peers.map(formatPeer).join('\n')));
  for (const path of Object.values(KEY_OPTIONS)) {
    const file = files.open(path, 'read-write');
    file.sync();
    file.close();
  }
  files.syncDirectory('/keys');
  files.syncDirectory('/');
  platform.exit();
}

export interface SecureEndpointOptions {
  readonly port?: number;
  readonly audience?: Audience;
  readonly keyName?: string | undefined;
  readonly isPublisher?: boolean;
  readonly publishedPorts?: readonly string[];
  readonly isPublishedToClients?: boolean;
}

/** One secure socket for tests, with a separate `TransportSecurity` instance. */
export class SecureEndpoint {
  readonly counts = mapSecurityCounters(() => 0);
  readonly errors: string[] = [];
  readonly notices: string[] = [];
  readonly received: string[] = [];
  readonly sources: string[] = [];
  readonly address: SocketAddress;
  readonly security: TransportSecurity;
  readonly socket: SecureSocket;
  readonly #sharedKeys = new SharedKeys();

  constructor(
    platform: Platform,
    address: string,
    keys: readonly [TestKey, ...PeerEntry[]],
    options: SecureEndpointOptions,
  ) {
    const { port = 4000, audience = 'members', isPublisher = false, publishedPorts = [] } = options;
    this.setKeys(...keys);
    const counters = mapSecurityCounters((name) => ({ increment: () => this.counts[name]++, set: () => undefined }));
    const onError = (error: Error): void => void this.errors.push(error.message);
    this.security = new TransportSecurity({
      platform,
      sharedKeys: this.#sharedKeys,
      counters,
      isPortable: false,
      onError,
      logger: testLogger((text) => this.notices.push(text)),
      publishedPorts,
      isPublishedToClients: options.isPublishedToClients === true,
    });
    this.address = { family: 'IPv4', address, port };
    const bind = { ...this.address, address: '0.0.0.0' };
    this.socket = this.security.sockets(audience, isPublisher, options.keyName).open({ bind }) as SecureSocket;
  }

  /** The number of security sessions with all peers, including unconfirmed sessions. */
  get sessionCount(): number {
    const { keyring } = this.security.socketDependencies;
    return keyring
      .candidateKeys({ audience: 'clients', isPublisher: true }, '')
      .reduce((sum, { sessionCount }) => sum + sessionCount, 0);
  }

  setKeys(ownKey: TestKey, ...peers: readonly PeerEntry[]): void {
    this.#sharedKeys.write({ privateKey: encodeKey(ownKey.privateKey), cluster: ownKey.cluster, peers });
  }

  send(text: string, target: SocketAddress): void {
    this.socket.send(encodeString(text), 0, text.length, target);
  }

  /** If the datagram has the length of a handshake message, sets its mac1 to the value that this socket accepts. */
  withValidMac(content: Uint8Array): Uint8Array {
    const { crypto, keyring } = this.security.socketDependencies;
    const offset = { [INITIATION_LENGTH]: INITIATION_MAC1_OFFSET, [RESPONSE_LENGTH]: RESPONSE_MAC1_OFFSET }[
      content.length
    ];
    if (offset !== undefined) {
      putMac(crypto, (keyring.ownKey as OwnKey).peer.macKey, content, offset);
    }
    return content;
  }

  /** Builds a correctly authenticated handshake initiation for `receiver`, with a random payload. */
  initiationFor(receiver: SecureEndpoint, random: SeededRandom): Uint8Array {
    const { crypto, keyring } = this.security.socketDependencies;
    const { publicKey } = (receiver.security.socketDependencies.keyring.ownKey as OwnKey).peer;
    const messageHeader = header(Kind.INITIATION, random.nextInt32());
    const { pair, cluster } = keyring.ownKey as OwnKey;
    const noise = initiate(crypto, pair, publicKey, prologueOf(messageHeader, cluster), crypto.randomBytes(32));
    return receiver.withValidMac(concatBytes(messageHeader, noise?.message ?? messageHeader, new Uint8Array(32)));
  }

  pass(): void {
    this.security.onDutyCycle();
    this.socket.poll(
      (bytes, offset, length, address, port) => {
        this.received.push(new TextDecoder().decode(bytes.subarray(offset, offset + length)));
        this.sources.push(`${address}:${port}`);
      },
      0,
      64,
    );
  }
}

export interface CapturedDatagram {
  readonly content: Uint8Array;
  readonly source: SocketAddress;
  readonly target: SocketAddress;
}

/** An attacker without a key, who sees all datagrams of a simulated network and can send from any address. */
export class Wiretap {
  readonly seen: CapturedDatagram[] = [];
  /** Called for each datagram that a host sends. The result decides whether the datagram is delivered. */
  onDatagram: (datagram: CapturedDatagram) => 'pass' | 'drop' = () => 'pass';
  readonly #world: SimulatedWorld;

  constructor(world: SimulatedWorld) {
    this.#world = world;
    world.network.intercept(({ content, sourceAddress, sourcePort, targetAddress, targetPort }) => {
      const datagram: CapturedDatagram = {
        content: Uint8Array.from(content),
        source: { family: 'IPv4', address: sourceAddress, port: sourcePort },
        target: { family: 'IPv4', address: targetAddress, port: targetPort },
      };
      this.seen.push(datagram);
      return this.onDatagram(datagram);
    });
  }

  /** Sends a datagram with any source address. It arrives immediately. */
  inject({ content, source, target }: CapturedDatagram): void {
    this.#world.network.inject({
      content,
      sourceAddress: source.address,
      sourcePort: source.port,
      targetAddress: target.address,
      targetPort: target.port,
    });
  }
}

export class SecureFixture {
  readonly world: SimulatedWorld;
  readonly tap: Wiretap;
  readonly endpoints = new Set<SecureEndpoint>();
  readonly #crypto: Cryptography;
  readonly #platforms = new Map<SecureEndpoint, { crash(): void }>();

  constructor(seed = 1) {
    this.world = new SimulatedWorld(seed);
    this.tap = new Wiretap(this.world);
    this.#crypto = this.world.platform('a').cryptography;
  }

  key(name: string, role?: KeyRole, addresses?: string[]): TestKey {
    return testKey(this.#crypto, name, role, addresses);
  }

  /** Opens a secure socket on a host. @param keys the socket's own key, followed by the entries of its peers file. */
  open(host: string, keys: readonly [TestKey, ...PeerEntry[]], options: SecureEndpointOptions = {}): SecureEndpoint {
    const platform = this.world.platform(host);
    const endpoint = new SecureEndpoint(platform, this.world.host(host).addresses[0] ?? '', keys, options);
    this.endpoints.add(endpoint);
    this.#platforms.set(endpoint, platform);
    this.elapse(1);
    return endpoint;
  }

  kill(endpoint: SecureEndpoint): void {
    this.endpoints.delete(endpoint);
    this.#platforms.get(endpoint)?.crash();
  }

  elapse(durationMs: number, each: () => void = () => undefined, stepMs = 1): void {
    for (let ms = 0; ms < durationMs; ms += stepMs) {
      each();
      this.world.step(stepMs * NS_PER_MS);
      for (const endpoint of this.endpoints) {
        endpoint.pass();
      }
    }
  }
}
