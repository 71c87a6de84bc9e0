// SPDX-License-Identifier: Apache-2.0
/** What one member shows of its service: metrics, warnings and spans. None of it is replicated. See ADR 202. */
import type { Counter } from '@aeron/client';
import { AeronError, AgentTerminationError } from '@aeron/core';
import {
  currentTracer,
  EVENTS_TOPIC,
  hasContext,
  heapProblem,
  isTopicCommand,
  type Outcome,
  parentOf,
  type Rules,
  SPAN,
} from '@aeron/services/internal';
import type { Execution, Usage } from '../../machine/budgets.ts';
import type { Cluster } from '../../service/cluster.ts';
import { deadLetterCountOf } from '../../topics/store/topics.ts';
import type { Resource, ServiceState } from '../state/service-state.ts';
import type { Call } from './requests.ts';
import { isJunk } from './screening.ts';

/** The label of such a counter is a sample in the text format of Prometheus, without the prefix and the value. */
export const SERVICE_METRIC_TYPE_ID = 10_030;

/** Counters hold times in nanoseconds. */
export const SERVICE_METRICS = {
  calls_total: ['counter', 'Commands, queries and timers that this member has run since its start.'],
  errors_total: ['counter', 'Those that have failed, by the code of the error.'],
  call_seconds: ['histogram', 'The time that their handlers took.'],
  consumer_lag_messages: [
    'gauge',
    'Messages that a named consumer has not done, for the 100 that are furthest behind.',
  ],
  consumer_lag_seconds: ['gauge', 'The age of the oldest of them.'],
  consumer_dead_letters: [
    'gauge',
    'Its dead letters that have not been sent back. Consumers with some are shown first.',
  ],
  topic_messages_total: ['counter', 'Messages that were published to a topic, for the 100 largest.'],
  topic_bytes: ['gauge', 'What the files of a topic take on this member.'],
  rows: ['gauge', 'Rows of a table.'],
  used: ['gauge', 'How much of a limit is used. Where each caller has a share, by the caller that is nearest to it.'],
  limit: ['gauge', 'How much may be used.'],
  version: ['gauge', 'The version whose rules apply.'],
} as const;

const BUCKET_ENDS_S = [0.0001, 0.001, 0.01, 0.1, 1, Number.POSITIVE_INFINITY];
/** Each sample takes a counter of the media driver. */
const SHOWN_COUNT = 100;
/** A lag in seconds grows while nothing happens. */
const LAG_INTERVAL_MS = 1000;
const INTERVAL_MS = 250;
/** A warning comes at the first share of a limit. It can come again after the usage was below the second. */
const WARNING_SHARE = 0.8;
const RELIEF_SHARE = 0.5;
const HEAP_WARNING = 'heap';
const CONSEQUENCES: Readonly<Record<Resource | 'eventDiskLength', string>> = {
  tableMemoryLength:
    'commands that add rows or timers are refused. Delete rows, or raise it with cluster-tool set-limit',
  keyMemoryLength: 'idempotency keys are dropped after keyTtlMs, and if that is not enough, new ones are refused',
  answerMemoryLength: 'the longest silent clients are forgotten',
  eventDiskLength: 'whenEventsFull applies. Start the consumer that is behind, or remove it with dropConsumer',
  topicNames: 'new topics are refused',
  consumerNames: 'new consumer names are refused',
};

type Tally = { sumNs: number; readonly buckets: number[]; readonly errors: Map<string, number> };

export class Observer {
  readonly #cluster: Cluster;
  readonly #state: ServiceState;
  readonly #rules: () => Rules;
  readonly #tallies = new Map<string, Tally>();
  readonly #warned = new Set<string>();
  #counters = new Map<string, Promise<Counter | undefined>>();
  #timer: unknown;
  #lagTimer: unknown;
  readonly #onLagTimer = (): void => {
    this.#lagTimer = undefined;
    this.onChange();
  };
  /** The rules whose limits were last compared with this member's heap. */
  #checkedRules: Rules | undefined;

  constructor(cluster: Cluster, state: ServiceState, rules: () => Rules) {
    this.#cluster = cluster;
    this.#state = state;
    this.#rules = rules;
    this.onChange();
  }

  run(call: Call, execute: () => Execution): Execution {
    const { clock } = this.#cluster.aeron.platform;
    // Clients choose names, and must not be able to add counters.
    const name =
      this.#rules()[call.kind].has(call.name) || (call.kind === 'commands' && isTopicCommand(call.name))
        ? call.name
        : '?';
    const startNs = clock.nanoTime();
    const execution = this.#trace(name, call, execute);
    const durationNs = clock.nanoTime() - startNs;
    let tally = this.#tallies.get(name);
    if (tally === undefined) {
      tally = { sumNs: 0, buckets: BUCKET_ENDS_S.map(() => 0), errors: new Map() };
      this.#tallies.set(name, tally);
    }
    tally.sumNs += durationNs;
    let bucket = 0;
    while (durationNs > (BUCKET_ENDS_S[bucket] as number) * 1e9) {
      bucket++;
    }
    (tally.buckets[bucket] as number)++;
    const { code } = execution.outcome;
    if (
      name !== '?' &&
      (code === null || !isJunk(execution.outcome)) &&
      code !== 'NOT_STARTED' &&
      execution.isRepeated !== true
    ) {
      this.#cluster.noteCall(name, durationNs);
    }
    if (code !== null) {
      tally.errors.set(code, (tally.errors.get(code) ?? 0) + 1);
    }
    this.onChange();
    return execution;
  }

  /** Admission takes a call for a costly one until it has a price. Junk is cheap, and must not lower that. */
  runTopicQuery(name: string, answer: () => Outcome | undefined): Outcome | undefined {
    const { clock } = this.#cluster.aeron.platform;
    const startNs = clock.nanoTime();
    const outcome = answer();
    if (outcome === undefined || !isJunk(outcome)) {
      this.#cluster.noteCall(name, clock.nanoTime() - startNs);
    }
    return outcome;
  }

  /** The counters follow soon. An idle service has no timer. */
  onChange(): void {
    this.#timer ??= this.#cluster.aeron.platform.scheduler.after(INTERVAL_MS, () => this.#publish(), false);
  }

  close(): void {
    this.#cluster.aeron.platform.scheduler.cancel(this.#timer);
    this.#cluster.aeron.platform.scheduler.cancel(this.#lagTimer);
  }

  /** All members run each command, and again at a restart. Only the leader's run is recorded. */
  #trace(name: string, { traceparent, caller }: Call, execute: () => Execution): Execution {
    const tracer = currentTracer();
    if (tracer === undefined || !hasContext()) {
      return execute();
    }
    const { logPosition } = this.#cluster;
    let isLeader = false;
    // Reading `cluster.role` would weaken the comparison of answers between the members.
    this.#cluster.asQuery(() => (isLeader = true));
    const options = { kind: SPAN.server, attributes: { 'aeron.caller': caller, 'aeron.log_position': logPosition } };
    return tracer.startActiveSpan(name, options, parentOf(traceparent, isLeader), (span) => {
      const execution = execute();
      if (execution.outcome.code !== null) {
        span.setStatus({ code: SPAN.error, message: execution.outcome.code });
      }
      span.end();
      return execution;
    });
  }

  #publish(): void {
    const { aeron, context } = this.#cluster;
    const onFailure = (error: Error): undefined => {
      if (!aeron.isClosed) {
        context.onError(error);
      }
    };
    const earlier = this.#counters;
    this.#timer = undefined;
    this.#checkHeap();
    let samples: Map<string, number>;
    try {
      samples = new Map(this.#samples());
    } catch (error) {
      // A lag is read from a file. If that is damaged, the container knows it, and restarts the member.
      if (!(error instanceof AgentTerminationError)) {
        onFailure(error as Error);
      }
      return;
    }
    this.#counters = new Map();
    for (const [label, value] of samples) {
      const added = earlier.get(label) ?? aeron.addCounter(SERVICE_METRIC_TYPE_ID, { label }).catch(onFailure);
      earlier.delete(label);
      this.#counters.set(label, added);
      void added.then((counter) => counter?.isClosed === false && counter.set(Math.round(value)));
    }
    earlier.forEach((added) => void added.then((counter) => counter?.close()));
  }

  #checkHeap(): void {
    const { aeron, context } = this.#cluster;
    const rules = this.#rules();
    if (rules === this.#checkedRules) {
      return;
    }
    this.#checkedRules = rules;
    const problem = heapProblem(rules, aeron.platform.host.heapLength);
    if (problem !== undefined) {
      this.#warned.add(HEAP_WARNING);
      context.onError(new AeronError('CLUSTER', problem, { category: 'WARN' }));
    } else if (this.#warned.delete(HEAP_WARNING)) {
      context.notice('the limits of the service have been lowered, and now fit the heap of this member');
    }
  }

  /** How much of `eventDiskLength` the slowest consumer lacks, if all events are of the same length. */
  #eventUsage(): Usage & { readonly consumer: string | undefined } {
    const { log, consumers } = this.#state.topics.get(EVENTS_TOPIC);
    const [slowest] = [...consumers.values()].sort((a, b) => a.offset - b.offset);
    const share =
      slowest === undefined || log.isEmpty ? 0 : (log.nextOffset - slowest.offset) / (log.nextOffset - log.firstOffset);
    const used = Math.round(Math.min(1, share) * log.length);
    return {
      identity: slowest?.owner ?? '',
      used,
      limit: this.#rules().limits.eventDiskLength,
      consumer: slowest?.name,
    };
  }

  *#topicSamples(): Generator<readonly [label: string, value: number]> {
    const { topics } = this.#state;
    const all = [...topics.all.values()].filter(({ log, consumers }) => log.nextOffset > 0 || consumers.size > 0);
    for (const { name, log } of all.sort((a, b) => b.log.length - a.log.length).slice(0, SHOWN_COUNT)) {
      yield [labelOf('topic_messages_total', { topic: name }), log.nextOffset];
      yield [labelOf('topic_bytes', { topic: name }), log.length];
    }
    const ranked = all.flatMap((topic) =>
      Array.from(topic.consumers.values(), (consumer) => {
        const dead = topics.deadLettersOf(topic, consumer.name);
        const isDead = dead !== undefined && deadLetterCountOf(dead) > 0;
        const count =
          topic.log.nextOffset - consumer.offset + (consumer.kind === 'shared' ? consumer.deliveries.count : 0);
        return { topic, consumer, rank: isDead ? Number.MAX_SAFE_INTEGER : count };
      }),
    );
    const nowMs = this.#cluster.aeron.platform.clock.epochMs();
    for (const { topic, consumer } of ranked.sort((a, b) => b.rank - a.rank).slice(0, SHOWN_COUNT)) {
      const { lagMessages, lagMs, deadLetterCount } = topics.consumerInfo(topic, consumer, nowMs);
      const labels = { topic: topic.name, consumer: consumer.name };
      yield [labelOf('consumer_lag_messages', labels), lagMessages];
      yield [labelOf('consumer_lag_seconds', labels), 1e6 * lagMs];
      if (consumer.kind === 'shared') {
        yield [labelOf('consumer_dead_letters', labels), deadLetterCount];
      }
      if (lagMessages > 0) {
        this.#lagTimer ??= this.#cluster.aeron.platform.scheduler.after(LAG_INTERVAL_MS, this.#onLagTimer, false);
      }
    }
  }

  *#samples(): Generator<readonly [label: string, value: number]> {
    const { scalars, tables } = this.#state;
    const rules = this.#rules();
    yield ['version', scalars.version];
    for (const [name, { sumNs, buckets, errors }] of this.#tallies) {
      let count = 0;
      for (const [index, endS] of BUCKET_ENDS_S.entries()) {
        count += buckets[index] as number;
        yield [labelOf('call_seconds_bucket', { name, le: Number.isFinite(endS) ? endS : '+Inf' }), count];
      }
      yield [labelOf('call_seconds_sum', { name }), sumNs];
      yield [labelOf('call_seconds_count', { name }), count];
      yield [labelOf('calls_total', { name }), count];
      yield* Array.from(errors, ([code, value]) => [labelOf('errors_total', { name, code }), value] as const);
    }
    for (const [table, { size }] of Object.entries(tables.view(rules.tables.keys()))) {
      yield [labelOf('rows', { table }), size];
    }
    yield* this.#topicSamples();
    // The limits are known only when the first version has begun.
    const usage =
      scalars.version === 0 ? {} : { ...this.#state.usage(rules.limits), eventDiskLength: this.#eventUsage() };
    for (const [name, { identity, used, limit }] of Object.entries<Usage>(usage)) {
      yield [labelOf('used', { name }), used];
      yield [labelOf('limit', { name }), limit];
      if (used < RELIEF_SHARE * limit) {
        if (this.#warned.delete(name)) {
          this.#cluster.context.notice(
            `a limit of the service is no longer near: name=${name} used=${used} limit=${limit}`,
          );
        }
      } else if (used >= WARNING_SHARE * limit && !this.#warned.has(name)) {
        const consumer = name === 'eventDiskLength' ? ` consumer=${this.#eventUsage().consumer}` : '';
        const facts = `name=${name} used=${used} limit=${limit}${identity === undefined ? '' : ` caller=${identity}`}${consumer}`;
        const text = `a limit of the service is near: ${facts}. At the limit, ${CONSEQUENCES[name as Resource]}`;
        this.#warned.add(name);
        this.#cluster.context.onError(new AeronError('CLUSTER', text, { category: 'WARN' }));
      }
    }
  }
}

/** The label of a counter is short, and has only ASCII. Other characters are escaped as in a URL, so names stay distinct. */
function labelOf(metric: string, labels: Readonly<Record<string, string | number>>): string {
  const plain = (value: unknown): string => `${value}`.replace(/[^ -~]|["%\\]/gu, encodeURIComponent).slice(0, 160);
  return `${metric}{${Object.entries(labels).map(([name, value]) => `${name}="${plain(value)}"`)}}`;
}
