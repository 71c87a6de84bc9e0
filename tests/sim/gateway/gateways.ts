// SPDX-License-Identifier: Apache-2.0
/** Real relays and thin clients on a simulated cluster. Pipes with a delay stand in for their WebSockets. */
import type { ClusterClient, ClusterConnectOptions } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import type { SimulatedPlatform } from '@aeron/core/internal-testing';
import { type Definition, decodeControlFrame, encodeControlFrame, type Shape } from '@aeron/service-protocol/internal';
import {
  type ClientHost,
  createClient,
  type OpenFrameSocket,
  openGatewayTransport,
  type ServiceCalls,
} from '@aeron/thin-client/internal';
import { LIVENESS_INTERVAL_MS, Liveness } from '@aeron/typed/gateway/listener/liveness';
import { Relay } from '@aeron/typed/gateway/relay/relay';
import type { Connection } from '@aeron/typed/gateway/relay/relay-dependencies';
import { GatewayUpstream } from '@aeron/typed/launcher/gateway-upstream';

const CONNECT_TIMEOUT_MS = 60_000;
const DELAY_MS = 2;
const SLOW_STEP_MS = 0.3;
const SLOW_MS = 3000;
/** The guarantees of the guides. Of the 15 s for a spare, one is left for the cluster. */
const LEAVE_GATEWAY_MS = 5000;
const NOTICE_DEAD_CLIENT_MS = 14_000;
const MAX_PROVIDER_OUTAGE_MS = 20_000;
/** The token of a client whose caller has no name. */
const ANONYMOUS = '-';

type SocketListener = Parameters<OpenFrameSocket>[0];

export function hostOf({ clock, host, scheduler }: SimulatedPlatform, report: (error: Error) => void): ClientHost {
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
    yielder: { yieldIfDue: () => undefined, settleFairly: (result) => result },
    report,
  };
}

/** One direction of a connection. The receiver's own timers deliver, so a blocked or dead process gets nothing. */
class Pipe {
  length = 0;
  isPaused = false;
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
    this.setPaused(this.isPaused);
  }

  /** Loses what is in flight. */
  reset(): void {
    this.#frames.splice(0, this.#frames.length, null);
    this.setPaused(false);
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    if (!isPaused && !this.#isPlanned && this.#receiver.process.isAlive) {
      this.#isPlanned = true;
      this.#receiver.scheduler.after(DELAY_MS, () => this.#read(), false);
    }
  }

  #read(): void {
    this.#isPlanned = false;
    while (!this.isPaused && this.#frames.length > 0) {
      const frame = this.#frames.shift() ?? null;
      this.length -= frame?.length ?? 0;
      this.#deliver(frame);
    }
  }
}

/** A connection to a gateway. Its token is the name of its caller. */
export class SimulatedSocket {
  readonly client: SimulatedPlatform;
  readonly toGateway: Pipe;
  readonly toClient: Pipe;
  #connection: Connection | undefined;
  isClosedAtGateway = false;
  isClosedAtClient = false;
  #segmentCount = 0;
  /** The kernel of a living client sends a keep-alive between any two checks. */
  readonly #liveness = new Liveness({
    isProxied: false,
    isPaused: () => this.toGateway.isPaused,
    segmentCount: () => (this.client.process.isAlive ? ++this.#segmentCount : this.#segmentCount),
    ping: () => undefined,
  });

  constructor(gateway: SimulatedGateway, client: SimulatedPlatform, listener: SocketListener) {
    this.client = client;
    this.toGateway = new Pipe(gateway.platform, (frame) => this.#onFrame(gateway, frame));
    this.toClient = new Pipe(client, (frame) => {
      if (this.isClosedAtClient) {
        return;
      }
      if (frame === null) {
        this.isClosedAtClient = true;
        listener.onClose(new Error('the connection has ended'));
      } else {
        listener.onFrame(frame);
      }
    });
    gateway.sockets.add(this);
    this.#review(gateway);
    client.scheduler.after(DELAY_MS, () => this.isClosedAtClient || listener.onOpen(), false);
  }

  get bufferedLength(): number {
    return this.toGateway.length;
  }

  send(frame: Uint8Array): void {
    // The promises of a crashed program still run in a simulation.
    if (this.client.process.isAlive) {
      this.toGateway.write(frame);
    }
  }

  close(): void {
    this.isClosedAtClient = true;
    this.toGateway.write(null);
  }

  reset(): void {
    this.toGateway.reset();
    this.toClient.reset();
  }

  #review(gateway: SimulatedGateway): void {
    if (!this.#liveness.check()) {
      this.reset();
    } else if (!this.isClosedAtGateway && gateway.platform.process.isAlive) {
      gateway.host.after(LIVENESS_INTERVAL_MS, () => this.#review(gateway));
    }
  }

  #onFrame({ relay, sockets, rejectsUntilMs, host }: SimulatedGateway, frame: Uint8Array | null): void {
    const { toClient, toGateway } = this;
    this.#liveness.onData();
    const control = frame === null ? undefined : decodeControlFrame(frame);
    if (frame === null || this.isClosedAtGateway) {
      this.isClosedAtGateway = true;
      this.#connection?.close();
      sockets.delete(this);
    } else if (control?.type === 'open' && host.nowMs() < rejectsUntilMs) {
      const message = 'the provider has issued no new token yet';
      toClient.write(encodeControlFrame({ type: 'rejected', code: 'UNAUTHENTICATED', message, reason: 'expired' }));
    } else if (control?.type === 'open') {
      const caller = control.token === ANONYMOUS ? '' : (control.token ?? '');
      toClient.write(encodeControlFrame({ type: 'accepted', caller, expiresInMs: null }));
      this.#connection ??= relay.accept(caller, {
        get bufferedLength() {
          return toClient.length;
        },
        send: (response) => toClient.write(response),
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

export class SimulatedGateway {
  readonly platform: SimulatedPlatform;
  readonly relay: Relay;
  readonly sockets = new Set<SimulatedSocket>();
  readonly reports: string[] = [];
  /** Until this time, the relay's work takes time by its own clock, so its callers use up their time slices. */
  slowUntilMs = 0;
  readonly host: ClientHost;
  /** Until then, all tokens count as expired. */
  rejectsUntilMs = Number.NEGATIVE_INFINITY;

  static beside(cluster: SimulatedCluster, options: ClusterConnectOptions = {}): SimulatedGateway {
    const platform = cluster.world.platform('clients', { minTimerMs: () => DELAY_MS });
    return new SimulatedGateway(platform, (signal) => cluster.connect({ platform, ...options, signal }));
  }

  constructor(platform: SimulatedPlatform, connect: (signal: AbortSignal) => Promise<ClusterClient>) {
    const real = hostOf(platform, ({ message }) => this.reports.push(message));
    let workedMs = 0;
    const nowMs = (): number => {
      workedMs += real.nowMs() < this.slowUntilMs ? SLOW_STEP_MS : 0;
      return real.nowMs() + workedMs;
    };
    const host = { ...real, nowMs };
    this.platform = platform;
    this.host = real;
    this.relay = new Relay(host, (listener) => new GatewayUpstream(host, listener, connect));
  }

  /** @param isSilent whether its machine has gone, so that the connections are not reset. */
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
  /** When the event loop of a client has last run again after a block. */
  readonly #unblockedMs = new WeakMap<SimulatedPlatform, number>();
  #fail: (error: Error) => void = () => undefined;
  /** Rejects when a client or a gateway notices an unreachable peer too late. */
  readonly failed = new Promise<never>((_, reject) => {
    this.#fail = reject;
  });

  constructor(cluster: SimulatedCluster, count: number, options?: ClusterConnectOptions) {
    this.#cluster = cluster;
    this.all = Array.from({ length: count }, () => SimulatedGateway.beside(cluster, options));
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
      token: () => caller ?? ANONYMOUS,
      timeoutMs,
    });
    const client = await createClient<S>(rules, transport, { timeoutMs });
    this.platforms.set(client, platform);
    return client;
  }

  /** Kills a client. Either its kernel resets the connection, or its whole machine has gone. */
  crash(platform: SimulatedPlatform): void {
    platform.crash();
    for (const gateway of this.all) {
      for (const socket of [...gateway.sockets].filter(({ client }) => client === platform)) {
        if (this.#cluster.random.chance(0.7)) {
          socket.reset();
        } else {
          this.#cluster.note('client-vanished');
          const isNoticed = () => socket.isClosedAtGateway;
          this.#expect(gateway.platform, NOTICE_DEAD_CLIENT_MS, isNoticed, 'a gateway keeps a dead client');
        }
      }
    }
  }

  /** Blocks the event loop of a client. @returns a function that lets it run again. */
  block(platform: SimulatedPlatform): () => void {
    const goOn = platform.block();
    return () => {
      this.#unblockedMs.set(platform, this.#cluster.nowMs);
      goOn();
    };
  }

  /** Causes one fault, which heals automatically. @returns its name. */
  strike(): string {
    const { random } = this.#cluster;
    const kind = random.pick([
      'gateway-killed',
      'gateway-vanished',
      'connections-reset',
      'provider-away',
      'gateway-slow',
    ]);
    const index = random.nextInt(this.all.length);
    const gateway = this.all[index] as SimulatedGateway;
    this.#cluster.note(kind);
    if (kind === 'provider-away') {
      const durationMs = random.nextInt(MAX_PROVIDER_OUTAGE_MS);
      for (const each of this.all) {
        each.rejectsUntilMs = each.host.nowMs() + durationMs;
      }
    }
    if (kind === 'connections-reset' || kind === 'provider-away') {
      gateway.sockets.forEach((socket) => void socket.reset());
    } else if (kind === 'gateway-slow') {
      gateway.slowUntilMs = gateway.host.nowMs() + SLOW_MS;
    } else {
      gateway.kill({ isSilent: kind === 'gateway-vanished' });
      this.all[index] = SimulatedGateway.beside(this.#cluster);
      for (const socket of gateway.sockets) {
        this.#expect(socket.client, LEAVE_GATEWAY_MS, () => socket.isClosedAtClient, 'a client keeps a dead gateway');
      }
    }
    return kind;
  }

  /** Fails the run unless the condition holds after the delay. A process that dies or is blocked is exempt. */
  #expect(platform: SimulatedPlatform, delayMs: number, holds: () => boolean, problem: string): void {
    const sinceMs = this.#cluster.nowMs;
    const check = (): void => {
      if (!holds() && (this.#unblockedMs.get(platform) ?? -1) < sinceMs) {
        this.#fail(new Error(`${problem}: sinceMs=${sinceMs} waitedMs=${delayMs}`));
      }
    };
    if (platform.process.isAlive) {
      platform.scheduler.after(delayMs, check, false);
    }
  }
}
