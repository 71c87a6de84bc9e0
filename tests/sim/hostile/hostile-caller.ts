// SPDX-License-Identifier: Apache-2.0
/**
 * The hostile client at the level of calls. `HostileClient` attacks streams and sessions. This one has an ordinary
 * session, because it must read long answers, and repeats a few built-in calls in bulk under ever new names.
 */
import type { ClusterClient } from '@aeron/cluster';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import type { SeededRandom } from '@aeron/core/testing';
import { decode, encode } from '@msgpack/msgpack';
import {
  ACTIVATE,
  COMMAND,
  decodeAnswer,
  HELLO,
  isList,
  type Outcome,
  PROTOCOL_VERSION,
  QUERY,
  type Request,
  requestFields,
  SET_LIMIT,
  STATUS,
} from '../../../packages/cluster/src/typed/wire/envelope.ts';
import { isTopicQuery } from '../../../packages/cluster/src/typed/wire/topic-calls.ts';
import { CALL_NAMES, type CallName, chooseInput, GUESSES, type Known } from './call-inputs.ts';

const SECRET = 7;
/** This many rounds run side by side. */
const WAVE_COUNT = 40;
/** Some queries wait, and some copies get no answer. So it goes on after this much silence. */
const PATIENCE_MS = 400;
const PADDING = new Uint8Array(12_000);
const MAX_LIST_LENGTH = 28_000;
/** An attack ends at these limits, which keep a seed short. The bytes are those of both directions. */
const MAX_ATTACK_MS = 8000;
const MAX_ATTACK_LENGTH = 8 * 1024 ** 2;

/** The requests of the envelope that are no rows of the table. */
const REQUESTS = {
  hello: (id) => ({ type: HELLO, id, protocolVersion: PROTOCOL_VERSION, secret: SECRET }),
  status: (id) => ({ type: STATUS, id }),
  activate: (id) => ({ type: ACTIVATE, id, version: 1 + (id % 2) }),
  setLimit: (id) => ({ type: SET_LIMIT, id, name: 'answerMemoryLength', length: 4 * 1024 ** 2 }),
} satisfies Record<string, (id: number) => Request>;

export type Step = CallName | keyof typeof REQUESTS;
export const STEPS = [...CALL_NAMES, ...Object.keys(REQUESTS)] as Step[];
export const MUTATIONS = [
  'unknown-field',
  'padding',
  'copies',
  'keys',
  'lists',
  'kept-answers',
  'logged-queries',
] as const;

export interface Attack {
  /** The calls of one round. */
  readonly steps: readonly Step[];
  readonly roundCount: number;
  /** In both names, `#` stands for the number of the round. */
  readonly topic: string;
  readonly consumer: string;
  readonly mutations: readonly (typeof MUTATIONS)[number][];
}

export class HostileCaller {
  /** The steps that have succeeded at least once. */
  readonly successes = new Set<Step>();
  /** How often each code was the answer. */
  readonly codes = new Map<string, number>();
  /** The bytes that it has sent and received. */
  length = 0;
  readonly #cluster: SimulatedCluster;
  readonly #client: ClusterClient;
  readonly #random: SeededRandom;
  readonly #pending = new Map<number, (outcome: Outcome) => void>();
  #callerId = 0;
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
    const steps = attack.steps.map((step) => ({ step, requestOf: this.#choose(step, attack) }));
    this.#cluster.note(`an attack begins: ${JSON.stringify(attack)}`);
    await this.#exchange([this.#expect('hello', REQUESTS.hello(this.#nextId++), { ...GUESSES })], []);
    for (let left = attack.roundCount; left > 0 && goesOn(); left -= WAVE_COUNT) {
      const rounds = Array.from({ length: Math.min(left, WAVE_COUNT) }, () => {
        const number = String(this.#round++);
        return { ...GUESSES, topic: attack.topic.replace('#', number), consumer: attack.consumer.replace('#', number) };
      });
      for (const { step, requestOf } of steps) {
        if (goesOn()) {
          const requests = rounds.map((known) => this.#expect(step, requestOf(this.#nextId++, known), known));
          await this.#exchange(requests, attack.mutations);
        }
      }
    }
    this.#cluster.note(`the attack ends: length=${this.length} answers=${[...this.codes].join(' ')}`);
  }

  #choose(step: Step, { mutations }: Attack): (id: number, known: Known) => Request {
    if (step in REQUESTS) {
      return REQUESTS[step as keyof typeof REQUESTS];
    }
    const name = step as CallName;
    const inputOf = chooseInput(this.#random, name);
    const extra = mutations.includes('unknown-field') && this.#random.chance(0.5) ? { extra: PADDING } : {};
    return (id, known) => {
      const call = { id, name, traceparent: undefined, input: { ...inputOf(known), ...extra } };
      const oldestPendingId = mutations.includes('kept-answers') ? 0 : Math.max(0, id - WAVE_COUNT);
      const idempotencyKey = mutations.includes('keys') ? String(id >> 1).padEnd(255, 'k') : null;
      return isTopicQuery(name)
        ? { type: QUERY, ...call }
        : { type: COMMAND, ...call, callerId: this.#callerId, secret: SECRET, oldestPendingId, idempotencyKey };
    };
  }

  /** Lets the round learn from the answer to the request. */
  #expect(step: Step, request: Request, known: Known): Request {
    this.#pending.set((request as { id: number }).id, (outcome) => {
      if (outcome.code === null) {
        this.successes.add(step);
        this.#callerId = step === 'hello' ? (outcome.result as number) : this.#callerId;
        Object.assign(known, outcome.result);
      }
    });
    return request;
  }

  /** Sends requests of one type, and waits for their answers. */
  async #exchange(requests: readonly Request[], mutations: Attack['mutations']): Promise<void> {
    const type = requests[0]?.type;
    const isQuery = (type === QUERY || type === STATUS) && !mutations.includes('logged-queries');
    const padded = requests.map((each) => [
      ...requestFields(each),
      ...(mutations.includes('padding') ? [PADDING] : []),
    ]);
    const all = mutations.includes('copies') ? [...padded, ...padded, ...padded] : padded;
    const messages = (type === COMMAND && mutations.includes('lists') ? listsOf(all) : all).map((each) => encode(each));
    this.#progressMs = this.#cluster.nowMs;
    await this.#cluster.until(() => {
      while (messages[0] !== undefined && this.#client[isQuery ? 'offerQuery' : 'offer'](messages[0]) > 0) {
        this.length += messages.shift()?.length ?? 0;
        this.#progressMs = this.#cluster.nowMs;
      }
      return messages.length + this.#pending.size === 0 || this.#cluster.nowMs > this.#progressMs + PATIENCE_MS;
    });
    this.#pending.clear();
  }

  #onMessage(bytes: Uint8Array): void {
    const message = decode(bytes);
    this.length += bytes.length;
    this.#progressMs = this.#cluster.nowMs;
    for (const { id, outcome } of (isList(message) ? message : [message]).flatMap((each) => decodeAnswer(each) ?? [])) {
      const code = outcome.code ?? 'ok';
      this.codes.set(code, (this.codes.get(code) ?? 0) + 1);
      this.#pending.get(id)?.(outcome);
      this.#pending.delete(id);
    }
  }
}

function listsOf(commands: readonly unknown[]): unknown[] {
  const count = Math.max(1, Math.floor(MAX_LIST_LENGTH / Math.max(...commands.map((each) => encode(each).length))));
  return Array.from({ length: Math.ceil(commands.length / count) }, (_, i) =>
    commands.slice(i * count, (i + 1) * count),
  );
}
