// SPDX-License-Identifier: Apache-2.0
/**
 * The paths that receivers opened to this driver. A publication with a `path-id` sends from the socket at which that id
 * arrived, to the address from which the id came. So the publication's datagrams pass every NAT and firewall that the
 * receiver's probes have passed. The receiver's counterpart is receiver/path-keepalive.ts. Runs in the sender. See ADR
 * 276.
 *
 * A source address can be forged. So a path is validated as in QUIC: the path's address gets little traffic until the
 * receiver there has echoed a random number. That challenge is an RTT measurement for stream 0 and session 0.
 *
 * @hot
 */
import {
  FRAME_PROTOCOL_VERSION,
  FrameType,
  isGroupTagValid,
  RTT_MEASUREMENT_BLOCK_LENGTH,
  RTT_MEASUREMENT_REPLY_FLAG,
  RttMeasurementFlyweight,
  STATUS_MESSAGE_BLOCK_LENGTH,
  STATUS_MESSAGE_GROUP_TAG_OFFSET,
  type StatusMessageFlyweight,
} from '@aeron/codecs/internal';
import { AtomicBuffer, type CycleTime, type DatagramSocket, type SocketAddress } from '@aeron/core/internal';
import { PATH_PROBE_INTERVAL_NS, routeIdOf } from '../channels/udp-channel.ts';
import { socketAddress } from '../security/link.ts';
import { SecureSocket } from '../security/secure-socket.ts';

/**
 * A path may switch to another route once its current route has been inactive for this long, which means two missed
 * probes. A route is one of this driver's addresses, to which the receiver sends its probes.
 */
const ROUTE_TIMEOUT_NS = 2.5 * PATH_PROBE_INTERVAL_NS;
/**
 * The maximum number of unused paths to keep, since any host can open paths. A path that is evicted at this limit is
 * created again when its next probe arrives.
 */
export const MAX_UNUSED_PATHS = 16_384;
/** This many unused paths are checked for each new one, so inactive paths are removed faster than paths are added. */
const PATHS_CHECKED_PER_SWEEP = 2;
/** The bytes that may be sent to an unvalidated address, per status message byte received from it. */
const MAX_AMPLIFICATION_FACTOR = 3;
/** The maximum credit of an unvalidated address. The credit is the number of bytes that may be sent to that address. */
const MAX_CREDIT_BYTES = 4096;

/** The path to one receiver. `User` is the type of the send endpoint that uses the path. */
export class ReplyPath<User> {
  readonly name: string;
  /** The name of the receiver's security key. It is empty if the channel uses no keys. */
  readonly keyName: string;
  readonly idLow: number;
  readonly idHigh: number;
  user: User | undefined = undefined;
  /** The socket at which the receiver's probes arrive. Undefined until the receiver has made contact. */
  socket: DatagramSocket | undefined = undefined;
  /** The receiver's address. Undefined until the first probe arrives, and after another receiver has taken it over. */
  address: SocketAddress | undefined = undefined;
  /** Identifies the address that the receiver probes. A receiver may know this driver by several addresses. */
  routeId = 0;
  lastContactNs = Number.NEGATIVE_INFINITY;
  /** The random number in the path challenge, and the destination to which the challenge was sent. */
  nonce = 0n;
  challengedAddress: SocketAddress | undefined = undefined;
  hasResponded = false;
  /** The bytes that may still be sent while the path is not validated. */
  creditBytes = 0;

  constructor(name: string, keyName: string, id: bigint) {
    this.name = name;
    this.keyName = keyName;
    this.idLow = Number(BigInt.asIntN(32, id));
    this.idHigh = Number(BigInt.asIntN(32, id >> 32n));
  }

  /**
   * The address to send to. With encryption, peers with different keys share the socket, so this is undefined unless
   * the current session at that address uses the receiver's key.
   */
  get target(): SocketAddress | undefined {
    const { socket, address } = this;
    const hasOtherKey = socket instanceof SecureSocket && address && socket.keyNameAt(address) !== this.keyName;
    return hasOtherKey ? undefined : address;
  }

  /**
   * The actual destination of datagrams. It can differ from `address`, because an encrypted socket transparently
   * follows its peer to a new address. Each change produces a new object.
   */
  get destination(): SocketAddress | undefined {
    const { socket, address } = this;
    return socket instanceof SecureSocket && address ? socket.destinationOf(address) : address;
  }

  get isValidated(): boolean {
    return this.hasResponded && this.challengedAddress === this.destination;
  }

  /** Whether a datagram may be sent. If the path is not validated, `length` is deducted from `creditBytes`. */
  trySpendCredit(length: number): boolean {
    if (this.isValidated) {
      return true;
    }
    const hasCredit = length <= this.creditBytes;
    this.creditBytes -= hasCredit ? length : 0;
    return hasCredit;
  }

  matchesPathIdOf({ buffer, offset }: StatusMessageFlyweight): boolean {
    const at = offset + STATUS_MESSAGE_GROUP_TAG_OFFSET;
    return buffer.getInt32(at) === this.idLow && buffer.getInt32(at + 4) === this.idHigh;
  }
}

export class ReplyPaths<User> {
  readonly #now: CycleTime;
  readonly #byName = new Map<string, ReplyPath<User>>();
  /** The paths by the receiver's address and UDP port. Each socket of a receiver has one path. */
  readonly #bySource = new Map<string, Map<number, ReplyPath<User>>>();
  /** The paths that no endpoint uses, in the order in which `#sweep` checks them. */
  readonly #unusedPaths = new Set<ReplyPath<User>>();
  readonly #randomInt32: () => number;
  readonly #challengeFrame = new RttMeasurementFlyweight().wrap(AtomicBuffer.allocate(RTT_MEASUREMENT_BLOCK_LENGTH), 0);

  constructor(now: CycleTime, randomInt32: () => number) {
    this.#randomInt32 = randomInt32;
    this.#now = now;
  }

  get size(): number {
    return this.#byName.size;
  }

  /** Assigns a path to a new endpoint. The receiver's first probe may arrive before or after this call. @cold */
  take(keyName: string, id: bigint, user: User): ReplyPath<User> {
    const path = this.#getOrCreate(keyName, id);
    path.user = user;
    this.#unusedPaths.delete(path);
    return path;
  }

  /** @cold */
  release(path: ReplyPath<User>, user: User): void {
    if (path.user === user) {
      path.user = undefined;
      this.#unusedPaths.add(path);
    }
  }

  /** @cold */
  onSocketClosed(socket: DatagramSocket): void {
    for (const path of this.#byName.values()) {
      if (path.socket === socket) {
        this.#releaseAddress(path);
        path.socket = undefined;
      }
    }
  }

  /**
   * Finds the endpoint for a control frame that has arrived at a socket that accepts paths, and updates the path.
   *
   * @param status the frame, if it is a status message.
   * @returns the endpoint that the frame is for. Undefined for a probe.
   */
  route(socket: DatagramSocket, address: string, port: number, status?: StatusMessageFlyweight): User | undefined {
    const keyName = socket instanceof SecureSocket ? (socket.sender?.name ?? '') : '';
    const pathAtSource = this.#bySource.get(address)?.get(port);
    let path = pathAtSource?.socket === socket && pathAtSource.keyName === keyName ? pathAtSource : undefined;
    if (status === undefined || !status.hasGroupTag || !isGroupTagValid(status)) {
      return path?.user;
    }
    const isProbe = status.sendSetupFlag && status.streamId === 0;
    if (path === undefined || !path.matchesPathIdOf(status)) {
      path = this.#getOrCreate(keyName, status.groupTag);
      if (isProbe && !this.#shouldMove(path, socket, status.sessionId)) {
        return undefined;
      }
      this.#move(path, socket, socketAddress(address, port));
    }
    path.lastContactNs = this.#now.ns;
    if (isProbe) {
      path.routeId = status.sessionId;
    }
    if (!path.isValidated) {
      this.#sendChallenge(path, socket);
    }
    return isProbe ? undefined : path.user;
  }

  /** Validates the path at this address, if the frame echoes its challenge. @cold */
  onEcho(address: string, port: number, frame: RttMeasurementFlyweight): void {
    const path = this.#bySource.get(address)?.get(port);
    // An unchanged copy of the challenge, as an echo server would send, does not validate the path.
    if (path !== undefined && !path.hasResponded && !frame.replyFlag) {
      path.hasResponded = frame.echoTimestampNs === path.nonce;
    }
  }

  /** @cold */
  #sendChallenge(path: ReplyPath<User>, socket: DatagramSocket): void {
    const { destination, target } = path;
    if (path.challengedAddress !== destination) {
      path.challengedAddress = destination;
      path.hasResponded = false;
      path.nonce = (BigInt(this.#randomInt32()) << 32n) | BigInt(this.#randomInt32() >>> 0);
    }
    path.creditBytes = Math.min(
      path.creditBytes + MAX_AMPLIFICATION_FACTOR * STATUS_MESSAGE_BLOCK_LENGTH,
      MAX_CREDIT_BYTES,
    );
    if (target !== undefined && path.trySpendCredit(RTT_MEASUREMENT_BLOCK_LENGTH)) {
      const { buffer } = Object.assign(this.#challengeFrame, {
        frameLength: RTT_MEASUREMENT_BLOCK_LENGTH,
        version: FRAME_PROTOCOL_VERSION,
        type: FrameType.RTTM,
        flags: RTT_MEASUREMENT_REPLY_FLAG,
        echoTimestampNs: path.nonce,
      });
      try {
        socket.send(buffer.bytes, 0, RTT_MEASUREMENT_BLOCK_LENGTH, target);
      } catch {
        // Sending can fail if the address is forged and unroutable. The next status message triggers a new challenge.
      }
    }
  }

  /**
   * Whether to move the path to the new address from which a probe came. The path moves if the probe took the path's
   * current route: a new source address on the same route means that a NAT has changed its mapping. The path also moves
   * if the current route is inactive.
   *
   * A direct route to this socket's address is preferred to one through a load balancer, but only while the path is
   * unused, so that a running stream stays on a route that works.
   *
   * @cold
   */
  #shouldMove(path: ReplyPath<User>, { localAddress }: DatagramSocket, routeId: number): boolean {
    const isDirect = localAddress !== undefined && routeId === routeIdOf(localAddress);
    return routeId === path.routeId || this.#isInactive(path) || (isDirect && path.user === undefined);
  }

  #isInactive({ address, lastContactNs }: ReplyPath<User>): boolean {
    return address === undefined || this.#now.ns - lastContactNs > ROUTE_TIMEOUT_NS;
  }

  /** @cold */
  #getOrCreate(keyName: string, id: bigint): ReplyPath<User> {
    const name = `${id} ${keyName}`;
    let path = this.#byName.get(name);
    if (path === undefined) {
      this.#sweep();
      path = new ReplyPath(name, keyName, id);
      this.#byName.set(name, path);
      this.#unusedPaths.add(path);
    }
    return path;
  }

  /** @cold */
  #sweep(): void {
    for (let i = 0; i < PATHS_CHECKED_PER_SWEEP && this.#unusedPaths.size > 0; i++) {
      const path = this.#unusedPaths.values().next().value as ReplyPath<User>;
      const shouldEvict = this.#isInactive(path) || this.#unusedPaths.size >= MAX_UNUSED_PATHS;
      this.#unusedPaths.delete(path);
      if (shouldEvict) {
        this.#releaseAddress(path);
        this.#byName.delete(path.name);
      } else {
        this.#unusedPaths.add(path);
      }
    }
  }

  /** @cold */
  #move(path: ReplyPath<User>, socket: DatagramSocket, source: SocketAddress): void {
    const { address, port } = source;
    this.#releaseAddress(path);
    this.#releaseAddress(this.#bySource.get(address)?.get(port));
    this.#bySource.set(address, (this.#bySource.get(address) ?? new Map()).set(port, path));
    path.socket = socket;
    path.address = source;
  }

  /** @cold */
  #releaseAddress(path: ReplyPath<User> | undefined): void {
    if (path?.address !== undefined) {
      const { address, port } = path.address;
      const ports = this.#bySource.get(address);
      ports?.delete(port);
      if (ports?.size === 0) {
        this.#bySource.delete(address);
      }
      path.address = undefined;
    }
  }
}
