// SPDX-License-Identifier: Apache-2.0
/** Secures one agent's sockets. It wraps the datagram API, so protocol code is unaware of encryption. See ADR 120. */
import { AeronError, type DatagramOptions, type Datagrams, NS_PER_MS, type Schedule } from '@aeron/core/internal';
import type { ChannelSecurity } from '../channels/udp-channel.ts';
import { TICK_MS } from './limits.ts';
import { LinkTable } from './link-table.ts';
import { SecureSocket } from './secure-socket.ts';
import { SecureSocketDependencies, type SecurityDependencies } from './secure-socket-dependencies.ts';

/** The part of the datagram API that opens sockets. */
export type SocketFactory = Pick<Datagrams, 'open'>;

export class TransportSecurity {
  readonly socketDependencies: SecureSocketDependencies;
  readonly #datagrams: Datagrams;
  #sockets: SecureSocket[] = [];
  #nextTickMs = 0;
  #isHandshaking = false;

  constructor(dependencies: SecurityDependencies) {
    this.socketDependencies = new SecureSocketDependencies(dependencies);
    this.#datagrams = dependencies.platform.datagrams;
    this.onDutyCycle();
  }

  /**
   * Returns a socket factory for a channel. The sockets are encrypted unless `security` is `off`.
   *
   * @param security the channel's `security` parameter; undefined for the default.
   * @param keyName if given, the name of the only key with which the sockets communicate.
   */
  sockets(security: ChannelSecurity | undefined, isPublisher: boolean, keyName?: string): SocketFactory {
    if (security === 'off') {
      return this.#datagrams;
    }
    return {
      open: (options: DatagramOptions) => {
        if (options.multicast !== undefined) {
          throw new AeronError('SECURITY', MULTICAST_UNSUPPORTED_TEXT, { category: 'ERROR' });
        }
        const policy = { audience: security ?? 'members', isPublisher, keyName };
        const socket = new SecureSocket(
          new LinkTable(this.socketDependencies, this.#datagrams.open(options), policy, options.connect),
        );
        this.#sockets.push(socket);
        return socket;
      },
    };
  }

  /** Updates the clock and runs the timers. Call it at the start of each duty cycle. */
  onDutyCycle(): void {
    const { socketDependencies } = this;
    socketDependencies.readClock();
    if (socketDependencies.nowMs >= this.#nextTickMs) {
      this.#nextTickMs = socketDependencies.nowMs + TICK_MS;
      this.#tick();
    }
  }

  /** How long the agent may sleep before its next duty cycle. The time is short while a handshake is in progress. */
  maxSleepNs(schedule: Schedule, slackNs: number): number {
    const tickNs = TICK_MS * NS_PER_MS;
    const mayIdle = !this.#isHandshaking && schedule.watches?.isWoken === true;
    return mayIdle ? schedule.alignedIntervalNs(Math.max(2 * slackNs, tickNs), slackNs) : tickNs;
  }

  #tick(): void {
    const { sharedKeys, keyring, counters, dropReporter, nowMs } = this.socketDependencies;
    const keys = sharedKeys.readIfChanged();
    if (keys !== undefined) {
      keyring.update(keys);
      counters.trustedKeys.set(keyring.size);
    }
    if (this.#sockets.some(isClosed)) {
      this.#sockets = this.#sockets.filter((socket) => !isClosed(socket));
    }
    this.#isHandshaking = false;
    for (const socket of this.#sockets) {
      socket.onTick(keys !== undefined);
      this.#isHandshaking ||= socket.isHandshaking;
    }
    if (keyring.ownKey !== undefined) {
      dropReporter.onTick(nowMs, keyring.ownKey.peer);
    }
  }
}

export const MULTICAST_UNSUPPORTED_TEXT =
  'transport security does not support multicast, use a multi-destination channel or add security=off';

function isClosed({ state }: SecureSocket): boolean {
  return state === 'closed' || state === 'failed';
}
