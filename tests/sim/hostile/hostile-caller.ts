// SPDX-License-Identifier: Apache-2.0
/**
 * The hostile client at the level of calls. `HostileClient` attacks streams and sessions. This one has an ordinary
 * session, because it must read long responses, and repeats a few built-in calls in bulk under ever new names.
 */
import type { ClusterClient } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import { MAX_LIST_HEADER_LENGTH } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';
import {
  BUILT_IN_CALLS,
  type BuiltInName,
  COMMAND,
  HELLO,
  isList,
  MAX_LIST_LENGTH,
  type Outcome,
  PROTOCOL_VERSION,
  QUERY,
  REQUEST_NAMES,
  type Received,
  requestFields,
  resultCodecOf,
} from '@aeron/service-protocol/internal';
import { decodeResponse } from '@aeron/service-protocol/wire/envelope';
import { decode, encode } from '@msgpack/msgpack';
import { chooseInput, GUESSES, type Known } from './call-inputs.ts';

const SECRET = 7;
/** This many rounds run concurrently. */
const WAVE_COUNT = 40;
/** Some queries wait, and some duplicates get no response. So it continues after this long without a response. */
const TIMEOUT_MS = 400;
const PADDING = new Uint8Array(12_000);
/** Invalid requests that share a list with a valid command. */
const STOWAWAY = [new Uint8Array(3000)];
/** The short terms of the simulation carry no longer message, so the attack leaves such a one out. */
const MAX_SENT_LENGTH = 32_000;
/** An attack ends at these limits, which keep a seed short. The bytes are those of both directions. */
const MAX_ATTACK_MS = 8000;
export const MAX_ATTACK_LENGTH = 12 * 1024 ** 2;

const HELLO_FIELDS = { protocolVersion: PROTOCOL_VERSION, secret: SECRET };

export const MUTATIONS = [
  'unknown-field',
  'padding',
  'copies',
  'keys',
  'lists',
  'stowaways',
  'retained-responses',
  'logged-queries',
] as const;
/** These make a call invalid. They hit only some steps, so that the others still build something up. */
const MUTATORS: Attack['mutations'] = ['unknown-field', 'padding', 'keys'];

export interface Attack {
  /** The calls of one round. */
  readonly steps: readonly BuiltInName[];
  readonly roundCount: number;
  /** In both names, `#` stands for the number of the round. */
  readonly topic: string;
  readonly consumer: string;
  readonly mutations: readonly (typeof MUTATIONS)[number][];
  /**
   * Whether each field gets its most costly value. A worker fills a quota only if a dozen fields suit each other, which
   * independent choices hardly ever achieve.
   */
  readonly isGreedy?: boolean;
}

/** Makes the fields of a message. */
type RequestMaker = (id: number, known: Known) => readonly unknown[];

export class HostileCaller {
  /** The calls that have succeeded, and the topics of their rounds. */
  readonly successes: { readonly name: BuiltInName; readonly topic: string }[] = [];
  /** How often each code was the response. */
  readonly codes = new Map<string, number>();
  /** The bytes that it has sent and received. */
  length = 0;
  readonly #cluster: SimulatedCluster;
  readonly #client: ClusterClient;
  readonly #random: SeededRandom;
  /** The ids that it waits for. A later response still reaches its handler. */
  readonly #pending = new Set<number>();
  readonly #handlers = new Map<number, (outcome: Outcome) => void>();
  #clientId = 0;
  #nextId = 1;
  #round = 0;
  #progressMs = 0;

  constructor(cluster: SimulatedCluster, client: ClusterClient, random: SeededRandom) {
    this.#cluster = cluster;
    this.#client = client;
    this.#random = random;
    client.on('message', ({ data }) => this.#onMessage(data));
  }

  async run(attack: Attack): Promise<void> {
    const [endMs, endLength] = [this.#cluster.nowMs + MAX_ATTACK_MS, this.length + MAX_ATTACK_LENGTH];
    const goesOn = (): boolean => this.#cluster.nowMs < endMs && this.length < endLength;
    const steps = attack.steps.map((name) => {
      const mutations = attack.mutations.filter((each) => !MUTATORS.includes(each) || this.#random.chance(0.25));
      return { name, mutations, requestOf: this.#choose(name, { ...attack, mutations }) };
    });
    this.#cluster.note(`an attack begins: ${JSON.stringify(attack)}`);
    const hello: RequestMaker = (id) => requestFields({ type: HELLO, id, ...HELLO_FIELDS });
    await this.#exchange('hello', [this.#prepare('hello', hello, { ...GUESSES })], []);
    for (let left = attack.roundCount; left > 0 && goesOn(); left -= WAVE_COUNT) {
      const rounds = Array.from({ length: Math.min(left, WAVE_COUNT) }, () => {
        const number = String(this.#round++);
        return { ...GUESSES, topic: attack.topic.replace('#', number), consumer: attack.consumer.replace('#', number) };
      });
      for (const { name, mutations, requestOf } of steps) {
        if (goesOn()) {
          const requests = rounds.map((known) => this.#prepare(name, requestOf, known));
          await this.#exchange(name, requests, mutations);
        }
      }
    }
    this.#cluster.note(`the attack ends: length=${this.length} responses=${[...this.codes].join(' ')}`);
  }

  #choose(name: BuiltInName, { mutations, isGreedy }: Attack): RequestMaker {
    const { kind } = BUILT_IN_CALLS[name];
    const inputOf = chooseInput(this.#random, name, isGreedy);
    if (kind === 'request') {
      const [type] = Object.entries(REQUEST_NAMES).find(([, each]) => each === name) ?? [];
      // With a random id, the response to this request would be mistaken for that of another call.
      return (id) => [
        Number(type),
        ...Object.entries(inputOf({ ...GUESSES, ...HELLO_FIELDS })).map(([field, value]) =>
          field === 'id' ? id : value,
        ),
      ];
    }
    const extra = mutations.includes('unknown-field') ? { extra: PADDING } : {};
    return (id, known) => {
      const call = { id, name, trace: undefined, input: { ...inputOf(known), ...extra } };
      const oldestPendingId = mutations.includes('retained-responses') ? 0 : Math.max(0, id - WAVE_COUNT);
      const idempotencyKey = mutations.includes('keys') ? String(id >> 1).padEnd(255, 'k') : null;
      return requestFields(
        kind === 'query'
          ? { type: QUERY, ...call }
          : { type: COMMAND, ...call, clientId: this.#clientId, secret: SECRET, oldestPendingId, idempotencyKey },
      );
    };
  }

  /** Makes a request, and lets the round learn from its response. */
  #prepare(name: BuiltInName, requestOf: RequestMaker, known: Known): readonly unknown[] {
    const id = this.#nextId++;
    this.#pending.add(id);
    this.#handlers.set(id, (outcome) => {
      if (outcome.code === null) {
        this.successes.push({ name, topic: known.topic });
        this.#clientId = name === 'hello' ? Number(outcome.result) : this.#clientId;
        Object.assign(known, resultCodecOf(name).unpack(outcome.result));
        const { leased } = known as Partial<Received>;
        Object.assign(
          known,
          leased && { lease: leased.lease, received: leased.lease, ids: leased.ids, id: leased.ids[0] },
        );
      }
    });
    return requestOf(id, known);
  }

  /** Sends the requests, and waits for their responses. */
  async #exchange(
    name: BuiltInName,
    requests: readonly (readonly unknown[])[],
    mutations: Attack['mutations'],
  ): Promise<void> {
    const { kind } = BUILT_IN_CALLS[name];
    const isQuery = (kind === 'query' || name === 'status') && !mutations.includes('logged-queries');
    const isPadded = mutations.includes('padding');
    const padded = requests.map((each) => (isPadded ? [...each, PADDING] : each));
    const all = mutations.includes('copies') ? [...padded, ...padded, ...padded] : padded;
    const listed = mutations.includes('stowaways') ? all.flatMap((each) => [each, STOWAWAY]) : all;
    const messages = (kind === 'command' && mutations.includes('lists') ? listsOf(listed) : all)
      .map((each) => encode(each))
      .filter(({ length }) => length <= MAX_SENT_LENGTH);
    this.#progressMs = this.#cluster.nowMs;
    await this.#cluster.until(() => {
      while (messages[0] !== undefined && this.#client[isQuery ? 'offerQuery' : 'offer'](messages[0]) > 0) {
        this.length += messages.shift()?.length ?? 0;
        this.#progressMs = this.#cluster.nowMs;
      }
      return messages.length + this.#pending.size === 0 || this.#cluster.nowMs > this.#progressMs + TIMEOUT_MS;
    });
    this.#pending.clear();
  }

  #onMessage(bytes: Uint8Array): void {
    const message = decode(bytes);
    this.length += bytes.length;
    this.#progressMs = this.#cluster.nowMs;
    for (const { id, outcome } of (isList(message) ? message : [message]).flatMap(
      (each) => decodeResponse(each) ?? [],
    )) {
      const code = outcome.code ?? 'ok';
      this.codes.set(code, (this.codes.get(code) ?? 0) + 1);
      this.#handlers.get(id)?.(outcome);
      this.#pending.delete(id);
    }
  }
}

function listsOf(commands: readonly unknown[]): unknown[] {
  const count = Math.floor(
    (MAX_LIST_LENGTH - MAX_LIST_HEADER_LENGTH) / Math.max(...commands.map((each) => encode(each).length)),
  );
  if (count === 0) {
    return [...commands];
  }
  return Array.from({ length: Math.ceil(commands.length / count) }, (_, i) =>
    commands.slice(i * count, (i + 1) * count),
  );
}
