// SPDX-License-Identifier: Apache-2.0
/**
 * The hostile client in a simulated cluster. What the members spend on it is read from their counters, and not from
 * their own accounts of the quotas.
 */
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { cncFilePath, DRIVER_COUNTERS, mapCncFile } from '@aeron/codecs/internal';
import { CountersReader, type SocketAddress } from '@aeron/core/internal';
import { SecureEndpoint, testKey } from '@aeron/driver/testing/security-harness';
import { planMembers } from '../../../packages/cluster/src/launcher/port-plan.ts';
import { expectThat } from '../model/expect.ts';
import { FIRST_HOSTILE_ID, HostileClient, type HostileOptions, MOVES, type Move } from './hostile-client.ts';

export const HOSTILE_HOST = 'hostile';
const PORT = 4000;
const KIB = 1024;
const MAX_TERM_LENGTH = 1024 * KIB;
const MAX_MEMORY = 12 * 1024 * KIB;
const MAX_STREAMS = 96;
/** A publisher can pass its limit by one message. */
const MEMORY_TOLERANCE = MAX_TERM_LENGTH;
/** Bytes to an address that never responds, for each byte of a request. */
const MAX_AMPLIFICATION = 7;
/** Its first sessions come before it has used up its streams. */
const FIRST_SESSIONS_MS = 600;
const STEP_MS = 20;

/** Limits in proportion to the short terms of a simulation. */
export const HOSTILE_PROPERTIES = {
  'aeron.driver.peer.max.term.length': String(MAX_TERM_LENGTH),
  'aeron.driver.peer.max.memory.bytes': String(MAX_MEMORY),
  'aeron.driver.peer.max.streams': String(MAX_STREAMS),
  'aeron.cluster.max.sessions': '20',
  'aeron.cluster.peer.max.sessions': '10',
};

export class HostileFixture {
  readonly client: HostileClient;
  readonly #cluster: SimulatedCluster;
  readonly #end: SecureEndpoint | undefined;
  readonly #moves: readonly Move[];
  /** Bytes that were sent to the victim. */
  victimLength = 0;
  #isOver = false;

  /** @param moves by default, the seed chooses some. */
  constructor(
    cluster: SimulatedCluster,
    hasKeys: boolean,
    payload: HostileOptions['payload'],
    moves?: readonly Move[],
  ) {
    const { world, nodes } = cluster;
    const random = cluster.random.fork();
    const platform = world.platform(HOSTILE_HOST);
    const address = world.host(HOSTILE_HOST).addresses[0] as string;
    const victim = world.host('victim').addresses[0] as string;
    const keyOf = (name: string) => testKey(platform.cryptography, name);
    const keys = [keyOf(HOSTILE_HOST), ...nodes.map(({ host }) => keyOf(host.name))] as const;
    const members = planMembers(nodes.map(({ host }) => host.addresses[0] as string));
    this.#cluster = cluster;
    this.#moves = moves ?? [
      'sessions',
      'calls',
      ...random.shuffle([...MOVES]).slice(0, random.pick([1, 2, MOVES.length])),
    ];
    this.#end = hasKeys ? new SecureEndpoint(platform, address, keys, { port: PORT }) : undefined;
    this.client = new HostileClient({
      socket: this.#end?.socket ?? platform.datagrams.open({ bind: { family: 'IPv4', address, port: PORT } }),
      random,
      endpoint: `${address}:${PORT}`,
      victim: `${victim}:${PORT}`,
      ingresses: members.map(({ ingressEndpoint }) => addressOf(ingressEndpoint)),
      archives: members.map(({ archiveEndpoint }) => addressOf(archiveEndpoint)),
      termLengths: [64 * KIB, MAX_TERM_LENGTH, MAX_TERM_LENGTH, 8 * MAX_TERM_LENGTH],
      maxCount: 40,
      payload,
    });
    world.network.intercept(({ targetAddress, content }) => {
      this.victimLength += targetAddress === victim ? content.length : 0;
      return 'pass';
    });
  }

  /** Makes this many moves, and then only keeps what it has, until `stop`. */
  async run(moveCount: number, pauseMs: number): Promise<void> {
    const cluster = this.#cluster;
    const random = cluster.random.fork();
    let nextMoveMs = cluster.nowMs + FIRST_SESSIONS_MS;
    this.client.move('sessions');
    for (let done = 0; !this.#isOver; await cluster.advance(STEP_MS)) {
      this.#end?.security.onDutyCycle();
      this.client.step(cluster.nowMs);
      if (cluster.nowMs >= nextMoveMs) {
        nextMoveMs = cluster.nowMs + random.nextInt(2 * pauseMs);
        this.#check();
        if (done++ < moveCount) {
          this.client.move(random.pick(this.#moves));
        }
      }
    }
    this.#check();
  }

  stop(): void {
    this.#isOver = true;
  }

  #check(): void {
    const { reflectedLength } = this.client;
    expectThat(
      this.victimLength <= MAX_AMPLIFICATION * reflectedLength,
      () => `requests were amplified: asked=${reflectedLength} sent=${this.victimLength}`,
    );
    for (const node of this.#cluster.nodes.filter(({ role }) => role !== undefined)) {
      const lengths = this.#logLengths(node);
      const memory = lengths.reduce((sum, length) => sum + length, 0);
      const details = `member=${node.id} streams=${lengths.length} memory=${memory}`;
      expectThat(lengths.length <= MAX_STREAMS, () => `the hostile client has too many streams: ${details}`);
      expectThat(memory <= MAX_MEMORY + MEMORY_TOLERANCE, () => `the hostile client takes too much memory: ${details}`);
    }
  }

  /** What each log holds that the member has made for the hostile client. */
  #logLengths({ host }: SimulatedNode): number[] {
    const platform = this.#cluster.world.platform(host.name);
    const cnc = mapCncFile(platform, cncFilePath('/dev/shm/aeron'));
    const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    const isHostile = (id: string | undefined): boolean => Number(id) >>> 16 === FIRST_HOSTILE_ID >>> 16;
    const lengths: number[] = [];
    for (let id = counters.nextAllocated(0); id >= 0; id = counters.nextAllocated(id + 1)) {
      if (counters.getCounterTypeId(id) === DRIVER_COUNTERS.LOG_MEMORY.typeId) {
        const [, , sessionId, streamId] = counters.getCounterLabel(id).split(' ', 4);
        lengths.push(...(isHostile(sessionId) || isHostile(streamId) ? [counters.getCounterValue(id)] : []));
      }
    }
    platform.exit();
    return lengths;
  }
}

function addressOf(endpoint: string): SocketAddress {
  const [address = '', port] = endpoint.split(':');
  return { family: 'IPv4', address, port: Number(port) };
}
