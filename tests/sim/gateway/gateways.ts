// SPDX-License-Identifier: Apache-2.0
/** Real relays and thin clients on a simulated cluster. Pipes with a delay stand in for their WebSockets. */
import type { ClusterConnectOptions } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import type { SimulatedPlatform } from '@aeron/core/testing';
import {
  type ClientHost,
  createClient,
  type Definition,
  decodeControlFrame,
  encodeControlFrame,
  type OpenFrameSocket,
  openGatewayTransport,
  type ServiceCalls,
  type Shape,
} from '@aeron/services/internal';
import { Relay } from '@aeron/typed/gateway/relay/relay';
import type { Connection } from '@aeron/typed/gateway/relay/relay-dependencies';
import { GatewayUpstream } from '@aeron/typed/launcher/gateway-upstream';

const CONNECT_TIMEOUT_MS = 60_000;
const DELAY_MS = 2;

type SocketListener = Parameters<OpenFrameSocket>[0];

function hostOf({ clock, host, scheduler }: SimulatedPlatform, report: (error: Error) => void): ClientHost {
  return {
    nowMs: () => clock.nanoTime() / 1e6,
    epochMs: () => clock.epochMs(),
    randomInt32: () => host.randomInt32(),
    hostName: host.hostName,
    pid: host.pid,
    after(delayMs, run) {
      const timer = scheduler.after(delayMs, run, false);
      return () => scheduler.cancel(timer);
    },
    turns: { due: () => undefined, pass: (result) => result },
    report,
  };
}

/** One direction of a connection. The receiver's own timers deliver, so a blocked or dead process gets nothing. */
class Pipe {
  length = 0;
  #isPaused = false;
  #isPlanned = false;
  /** Null is the end of the connection. */
  readonly #frames: (Uint8Array | null)[] = [];
  readonly #receiver: SimulatedPlatform;
  readonly #deliver: (frame: Uint8Array | null) => void;

  constructor(receiver: SimulatedPlatform, deliver: (frame: Uint8Array | null) => void) {
    this.#receiver = receiver;
    this.#deliver = deliver;
  }

  write(frame: Uint8Array | null): void {
    this.#frames.push(frame && Buffer.from(frame));
    this.length += frame?.length ?? 0;
    this.setPaused(this.#isPaused);
  }

  /** Loses what is on its way. */
  reset(): void {
    this.#frames.splice(0, this.#frames.length, null);
    this.setPaused(false);
  }

  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused;
    if (!isPaused && !this.#isPlanned && this.#receiver.process.isAlive) {
      this.#isPlanned = true;
      this.#receiver.scheduler.after(DELAY_MS, () => this.#read(), false);
    }
  }

  #read(): void {
    this.#isPlanned = false;
    while (!this.#isPaused && this.#frames.length > 0) {
      const frame = this.#frames.shift() ?? null;
      this.length -= frame?.length ?? 0;
      this.#deliver(frame);
    }
  }
}

/** A connection to a gateway. Its token is the name of its caller. */
class SimulatedSocket {
  readonly client: SimulatedPlatform;
  readonly toGateway: Pipe;
  readonly toClient: Pipe;
  #connection: Connection | undefined;
  #isClosedAtGateway = false;
  #isClosedAtClient = false;

  constructor(gateway: SimulatedGateway, client: SimulatedPlatform, listener: SocketListener) {
    this.client = client;
    this.toGateway = new Pipe(gateway.platform, (frame) => this.#onFrame(gateway, frame));
    this.toClient = new Pipe(client, (frame) => {
      if (this.#isClosedAtClient) {
        return;
      }
      if (frame === null) {
        this.#isClosedAtClient = true;
        listener.onClose(new Error('the connection has ended'));
      } else {
        listener.onFrame(frame);
      }
    });
    gateway.sockets.add(this);
    client.scheduler.after(DELAY_MS, () => this.#isClosedAtClient || listener.onOpen(), false);
  }

  get bufferedLength(): number {
    return this.toGateway.length;
  }

  send(frame: Uint8Array): void {
    this.toGateway.write(frame);
  }

  close(): void {
    this.#isClosedAtClient = true;
    this.toGateway.write(null);
  }

  reset(): void {
    this.toGateway.reset();
    this.toClient.reset();
  }

  #onFrame({ relay, sockets }: SimulatedGateway, frame: Uint8Array | null): void {
    const { toClient, toGateway } = this;
    const control = frame === null ? undefined : decodeControlFrame(frame);
    if (frame === null || this.#isClosedAtGateway) {
      this.#isClosedAtGateway = true;
      this.#connection?.close();
      sockets.delete(this);
    } else if (control?.type === 'open') {
      const caller = control.token ?? '';
      toClient.write(encodeControlFrame({ type: 'accepted', caller, expiresInMs: null }));
      this.#connection ??= relay.accept(caller, {
        get bufferedLength() {
          return toClient.length;
        },
        send: (answer) => toClient.write(answer),
        pause: () => toGateway.setPaused(true),
        resume: () => toGateway.setPaused(false),
        close: () => {
          toClient.write(null);
          toGateway.reset();
        },
      });
    } else {
      this.#connection?.onFrame(frame);
    }
  }
}

class SimulatedGateway {
  readonly platform: SimulatedPlatform;
  readonly relay: Relay;
  readonly sockets = new Set<SimulatedSocket>();
  readonly reports: string[] = [];

  constructor(cluster: SimulatedCluster, options: ClusterConnectOptions = {}) {
    const platform = cluster.world.platform('clients', { minTimerMs: () => DELAY_MS });
    const host = hostOf(platform, ({ message }) => this.reports.push(message));
    const connect = (signal: AbortSignal) => cluster.connect({ platform, ...options, signal });
    this.platform = platform;
    this.relay = new Relay(host, (listener) => new GatewayUpstream(host, listener, connect));
  }

  /** @param isSilent whether its machine has gone, so that nobody resets the connections. */
  kill({ isSilent = false } = {}): void {
    this.platform.crash();
    for (const socket of isSilent ? [] : this.sockets) {
      socket.reset();
    }
  }
}

/** Gateways behind a load balancer, and their clients. */
export class Gateways {
  readonly all: SimulatedGateway[];
  /** The process of each client. */
  readonly platforms = new WeakMap<object, SimulatedPlatform>();
  readonly #cluster: SimulatedCluster;
  #connectCount = 0;

  constructor(cluster: SimulatedCluster, count: number, options?: ClusterConnectOptions) {
    this.#cluster = cluster;
    this.all = Array.from({ length: count }, () => new SimulatedGateway(cluster, options));
  }

  get sockets(): SimulatedSocket[] {
    return this.all.flatMap(({ sockets }) => [...sockets]);
  }

  open(listener: SocketListener, client = this.#cluster.world.platform('clients')): SimulatedSocket {
    return new SimulatedSocket(this.all[this.#connectCount++ % this.all.length] as SimulatedGateway, client, listener);
  }

  async connect<S extends Shape>({ rules }: Definition<S>, caller?: string): Promise<ServiceCalls<S>> {
    const platform = this.#cluster.world.platform('clients');
    const timeoutMs = CONNECT_TIMEOUT_MS;
    const transport = await openGatewayTransport({
      open: (listener) => this.open(listener, platform),
      host: hostOf(platform, ({ message }) => this.#cluster.note(`a thin client: ${message}`)),
      token: caller,
      timeoutMs,
    });
    const client = await createClient<S>(rules, transport, { timeoutMs });
    this.platforms.set(client, platform);
    return client;
  }

  /** Kills the process of a client. Its kernel resets the connection. */
  crash(platform: SimulatedPlatform): void {
    platform.crash();
    for (const socket of this.sockets.filter(({ client }) => client === platform)) {
      socket.reset();
    }
  }

  /** Causes one fault, which heals by itself. @returns its name. */
  strike(): string {
    const { random } = this.#cluster;
    const kind = random.pick(['gateway-killed', 'gateway-vanished', 'connections-reset']);
    const index = random.nextInt(this.all.length);
    this.#cluster.note(kind);
    if (kind === 'connections-reset') {
      this.all[index]?.sockets.forEach((socket) => void socket.reset());
    } else {
      this.all[index]?.kill({ isSilent: kind === 'gateway-vanished' });
      this.all[index] = new SimulatedGateway(this.#cluster);
    }
    return kind;
  }
}
