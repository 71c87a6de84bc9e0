// SPDX-License-Identifier: Apache-2.0
/**
 * The HTTP routes for shared consumers. Each `take` request acts as a separate worker, which gets one lease and stops.
 * The cluster keeps the lease, and each message's receipt identifies that lease. So a client can acknowledge, fail or
 * extend a message through any gateway. See docs/internals/typed-services.md#the-gateway.
 */
import { randomInt } from 'node:crypto';
import { fail, mixHashString } from '@aeron/base/internal';
import {
  between,
  bufferOf,
  CallError,
  type CallInput,
  COUNT,
  decodeRecord,
  either,
  FLAG,
  type Leased,
  listOf,
  MAX_DURATION_MS,
  MAX_ERROR_LENGTH,
  matching,
  oneOf,
  REDELIVERY_REASONS,
  recordEndOf,
  SIMPLE_NAME,
  stringUpTo,
  type WorkReport,
} from '@aeron/service-protocol/internal';
import { rejection, rejectionMessage } from '../access/rejection.ts';
import { messagesSchemaOf, messageToJson, text } from './messages.ts';
import type { Steps } from './packed-json.ts';
import {
  duration,
  longPoll,
  objectOf,
  optional,
  POSITION,
  parseMs,
  parsePosition,
  type RouteCall,
  route,
  WAIT,
} from './route.ts';
import { TOPIC_PARAMETERS } from './topic-routes.ts';

const MAX_MESSAGES_PER_REQUEST = 1000;
/** The receipts in one request may come from at most this many `take` requests, since each needs its own command. */
const MAX_TAKES_PER_REPORT = 100;
/** The minimum wait of a `take`. Even if messages are available, the leader may first have to replicate the lease. */
const MIN_WAIT_MS = 250;
const CONSUMER_PATH = '/topics/{topic}/consumers/{consumer}';
const ANY_DURATION = duration(0, MAX_DURATION_MS);
const RECEIPT = matching('the receipt of a message', /^([0-9]{1,16}-){3}[0-9]{1,10}$/);
const CONSUMER_PARAMETERS = { ...TOPIC_PARAMETERS, consumer: { in: 'path', kind: SIMPLE_NAME } } as const;
const RECEIPT_PARAMETERS = {
  ...CONSUMER_PARAMETERS,
  receipts: { in: 'body', kind: listOf(MAX_MESSAGES_PER_REQUEST, RECEIPT) },
} as const;
const DEADLINE = {
  in: 'body',
  kind: duration(100, MAX_DURATION_MS),
  default: '30s',
  doc: 'Time allowed for processing a message. The message is redelivered unless the worker calls ack, fail or extend within this time.',
} as const;

/** The input of a worker's final `aeron.take`, which stops it without requesting messages or renewing a lease. */
const FINAL_TAKE_INPUT = {
  received: 0,
  isStopping: true,
  concurrency: MAX_MESSAGES_PER_REQUEST,
  prefetchCount: 0,
  keyBatchLength: 1,
  maxBytes: 0,
  leaseMs: 1,
  clockMs: 0,
  done: [],
  failed: [],
  released: [],
  extended: [],
};

type ConsumerRef = Pick<CallInput<'aeron.take'>, 'topic' | 'consumer'>;
type Worker = ConsumerRef & { readonly instance: number };
type LeasedReceipt = { readonly lease: number; readonly id: number };

/**
 * Returns a hash of incarnation, topic and consumer, which is part of each receipt. Message ids repeat across consumers
 * and incarnations. Without this hash, a receipt that is sent to the wrong consumer or incarnation could complete an
 * unrelated message.
 */
function receiptScopeHashOf({ transport }: RouteCall, { topic, consumer }: ConsumerRef): number {
  return mixHashString(0, `${transport.incarnationId()} ${topic} ${consumer}`) >>> 0;
}

const take = route({
  id: 'take',
  method: 'POST',
  path: `${CONSUMER_PATH}/take`,
  doc: 'Fetches messages from a shared consumer, at most one per key, and creates the consumer if it does not exist.',
  isQuery: false,
  parameters: {
    ...CONSUMER_PARAMETERS,
    limit: { in: 'body', kind: between(1, MAX_MESSAGES_PER_REQUEST), default: 1, doc: 'Maximum number of messages.' },
    wait: { in: 'body', kind: WAIT, default: '10s', doc: 'Maximum time to wait for the first message.' },
    deadline: DEADLINE,
    from: { in: 'body', kind: POSITION, default: 'start', doc: 'Where a new consumer starts.' },
    maxDeliveries: optional(
      'body',
      between(1),
      'Number of failures after which a message becomes a dead letter. Send this parameter with each take request.',
    ),
    backoff: optional(
      'body',
      ANY_DURATION,
      'Retry delay after the first failure. Send this parameter with each take request.',
    ),
    maxBackoff: optional('body', ANY_DURATION, 'Maximum retry delay. Send this parameter with each take request.'),
  },
  result: objectOf({
    messages: messagesSchemaOf({
      receipt: text('Identifies this delivery. Pass it to the ack, fail and extend routes.'),
      deliveryCount: COUNT.schema,
      isLastDelivery: FLAG.schema,
      redeliveryReason: { enum: [...REDELIVERY_REASONS, null] },
    }),
  }),
  async run(call, { topic, consumer, limit, wait, deadline, from, maxDeliveries = null, backoff, maxBackoff }) {
    const { link, signal, exchange } = call;
    const worker = { topic, consumer, instance: randomInt(2 ** 48 - 1) };
    const leaseMs = parseMs(deadline);
    const joinInput = {
      ...worker,
      host: `http ${exchange.address}`,
      pid: 0,
      maxDeliveries,
      backoffMs: backoff === undefined ? null : parseMs(backoff),
      maxBackoffMs: maxBackoff === undefined ? null : parseMs(maxBackoff),
    };
    // The commands get no abort signal. They must continue after the client disconnects, so that any leased messages
    // are released.
    await link.withStart(topic, parsePosition(from) ?? fail('position was not validated'), signal, (start) =>
      link.command('aeron.join', { ...joinInput, from: start }),
    );
    const scope = receiptScopeHashOf(call, worker);
    const fetchInput = {
      ...FINAL_TAKE_INPUT,
      isStopping: false,
      concurrency: limit,
      maxBytes: link.batchLength,
      leaseMs,
    };
    let leased: Leased | undefined;
    try {
      await link.command('aeron.take', { ...worker, ...fetchInput });
      leased = await longPoll(call, Math.max(MIN_WAIT_MS, parseMs(wait)), async (reader, pollOptions) => {
        for (;;) {
          const received = await link.query(
            'aeron.receive',
            { ...worker, received: 0, isLimitKnown: true, reader },
            pollOptions,
          );
          if (received.leased !== null || received.isUnknown) {
            return received.leased ?? undefined;
          }
          await link.command('aeron.take', { ...worker, ...fetchInput });
        }
      });
    } finally {
      if (leased === undefined) {
        await link.command('aeron.take', { ...worker, ...FINAL_TAKE_INPUT });
      }
    }
    const messages = leased === undefined ? [] : await confirmLease(call, worker, leased, leaseMs, scope);
    await exchange.respondInSteps(leased?.records.length ?? 0, takenToJson(messages));
  },
});

function* takenToJson(messages: readonly Steps<string>[]): Steps<string> {
  const texts: string[] = [];
  for (const message of messages) {
    texts.push(yield* message);
  }
  return `{"messages":[${texts.join()}]}`;
}

/** Sends one `aeron.take` that confirms and extends the lease, and stops the worker. @returns the leased messages. */
async function confirmLease({ link }: RouteCall, worker: Worker, leased: Leased, leaseMs: number, scope: number) {
  const { lease, ids, hidden, unread, offsets, timesMs, maxDeliveries } = leased;
  const redeliveries = new Map(leased.redeliveries.map((redelivery) => [redelivery.index, redelivery]));
  const visibleIds = [...ids.entries()].filter(([index]) => !hidden.includes(index));
  const { lost } = await link.command('aeron.take', {
    ...worker,
    ...FINAL_TAKE_INPUT,
    received: lease,
    done: [{ lease, ids: ids.filter((_, index) => hidden.includes(index)) }],
    released: [{ lease, ids: unread }],
    // The response's `lost` lists the messages that were reassigned to other workers in the meantime. `isIsolated`
    // marks a possible poison message: if this worker disappears, that counts as a failure of the message, so that it
    // can become a dead letter.
    extended: visibleIds.map(([index, id]) => ({
      lease,
      id,
      durationMs: leaseMs,
      isIsolated: !!redeliveries.get(index)?.isPossiblePoison,
    })),
  });
  const records = bufferOf(leased.records);
  let start = 0;
  return visibleIds.flatMap(([index, id]) => {
    const record = decodeRecord(records, start);
    const { deliveryCount = 1, isLast = maxDeliveries === 1, reason = null } = redeliveries.get(index) ?? {};
    start = recordEndOf(records, start);
    const cursor = { offset: offsets[index] as number, timeMs: timesMs[index] as number };
    const extraFields = {
      receipt: [worker.instance, lease, id, scope].join('-'),
      deliveryCount,
      isLastDelivery: isLast,
      redeliveryReason: reason,
    };
    return lost.includes(id) ? [] : [messageToJson(worker.topic, record, cursor, extraFields)];
  });
}

/**
 * Acknowledges, fails or extends messages. It sends one command for each worker that took some of them, so that the
 * cluster can remove the workers that are done.
 *
 * @returns the receipts of the messages whose leases were lost.
 */
async function report(
  call: RouteCall,
  { topic, consumer, receipts }: ConsumerRef & { readonly receipts: readonly string[] },
  reportOf: (leases: LeasedReceipt[]) => Partial<WorkReport>,
): Promise<string[]> {
  const byWorker = new Map<number, Map<string, LeasedReceipt>>();
  const expectedScopeHash = receiptScopeHashOf(call, { topic, consumer });
  for (const receipt of receipts) {
    const [instance = 0, lease = 0, id = 0, scope] = receipt.split('-').map(Number);
    if (scope !== expectedScopeHash) {
      throw rejection('FENCED', `the receipt is from another consumer, or from before a restore: receipt=${receipt}`);
    }
    byWorker.set(instance, (byWorker.get(instance) ?? new Map()).set(receipt, { lease, id }));
  }
  if (byWorker.size > MAX_TAKES_PER_REPORT) {
    const details = `count=${byWorker.size} maxCount=${MAX_TAKES_PER_REPORT}`;
    throw rejection('INVALID_INPUT', `the receipts are from too many different take requests: ${details}`);
  }
  const reports = Array.from(byWorker, async ([instance, leases]) => {
    const input = { topic, consumer, instance, ...FINAL_TAKE_INPUT, ...reportOf([...leases.values()]) };
    const { lost } = await call.link.command('aeron.take', input);
    return [...leases].filter(([, { id }]) => lost.includes(id)).map(([receipt]) => receipt);
  });
  const settled = await Promise.allSettled(reports);
  const mayHaveApplied = settled.some((each) => each.status === 'fulfilled' || each.reason.outcome === 'unknown');
  return Promise.all(reports).then(
    (lists) => lists.flat(),
    (error) =>
      Promise.reject(
        mayHaveApplied ? new CallError(error.code, rejectionMessage(error), { outcome: 'unknown' }) : error,
      ),
  );
}

export const WORK_ROUTES = [
  take,
  route({
    id: 'ack',
    method: 'POST',
    path: `${CONSUMER_PATH}/ack`,
    doc: 'Acknowledges messages, even after their deadline. The call is idempotent.',
    isQuery: false,
    parameters: RECEIPT_PARAMETERS,
    result: objectOf({}),
    async run(call, input) {
      await report(call, input, (leases) => ({ done: leases.map(({ lease, id }) => ({ lease, ids: [id] })) }));
      return {};
    },
  }),
  route({
    id: 'fail',
    method: 'POST',
    path: `${CONSUMER_PATH}/fail`,
    doc: 'Reports that messages failed. They are redelivered or become dead letters. The call is idempotent.',
    isQuery: false,
    parameters: {
      ...RECEIPT_PARAMETERS,
      error: { in: 'body', kind: stringUpTo(MAX_ERROR_LENGTH), default: 'the worker gave no reason' },
      retry: optional(
        'body',
        either(oneOf('never'), ANY_DURATION),
        'When the messages are redelivered. Default: after the backoff.',
      ),
    },
    result: objectOf({}),
    async run(call, { error, retry = null, ...input }) {
      const next = retry === null || retry === 'never' ? retry : parseMs(retry);
      await report(call, input, (leases) => ({
        failed: leases.map((each) => ({ ...each, reason: 'failed', error, next })),
      }));
      return {};
    },
  }),
  route({
    id: 'extend',
    method: 'POST',
    path: `${CONSUMER_PATH}/extend`,
    doc: 'Extends the deadline of messages, counting from now. Stop processing the messages that the response reports as lost.',
    isQuery: false,
    parameters: { ...RECEIPT_PARAMETERS, deadline: DEADLINE },
    result: objectOf({ lost: { type: 'array', items: RECEIPT.schema } }),
    async run(call, { deadline, ...input }) {
      const extension = { durationMs: parseMs(deadline), isIsolated: false };
      return {
        lost: await report(call, input, (leases) => ({ extended: leases.map((each) => ({ ...each, ...extension })) })),
      };
    },
  }),
];
