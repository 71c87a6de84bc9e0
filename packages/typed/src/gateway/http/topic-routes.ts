// SPDX-License-Identifier: Apache-2.0
/** Publishing and reading over HTTP. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail } from '@aeron/base/internal';
import {
  BUILT_IN_CALLS,
  between,
  type CallInput,
  FLAG,
  field,
  MAX_DURATION_MS,
  NAME,
  type OpenedTopic,
  type ReadResult,
  type Schema,
  SIMPLE_NAME,
  stringUpTo,
  TOPIC_NAME,
} from '@aeron/service-protocol/internal';
import {
  encodeMessage,
  hasCode,
  localTime,
  requireOwner,
  reusedIdError,
  splitAtDelay,
  type TopicLink,
} from '@aeron/thin-client/internal';
import { rejection } from '../access/rejection.ts';
import { RequestError } from './errors.ts';
import { JSON_TYPE, STREAM_TYPE } from './exchange.ts';
import { parseJson, parseTime } from './json.ts';
import { messagesSchemaOf, pageToJson, text } from './messages.ts';
import {
  duration,
  idempotencyKey,
  longPoll,
  objectOf,
  optional,
  POSITION,
  parseMs,
  parsePosition,
  type ReadSelection,
  type RouteCall,
  route,
  WAIT,
} from './route.ts';

const MAX_MESSAGES_PER_PAGE = 1000;
const TOPIC_CACHE_TTL_MS = 1000;
/**
 * A schema that accepts any value. The gateway need not check these values: the readers of a topic apply their own
 * schemas, and the leader checks the input of a query.
 */
export const ANY_VALUE: Schema = { '~standard': { version: 1, validate: (value) => ({ value }) } };
const LONG_STRING = stringUpTo(8192);
const EVENT_NAMES = BUILT_IN_CALLS['aeron.read'].fields.only;
const TIME = field<string>(
  'a time such as 2030-01-31T14:05:00Z',
  (value) => typeof value === 'string' && !!parseTime(value),
  {
    type: 'string',
    format: 'date-time',
  },
);

export const TOPIC_PARAMETERS = {
  topic: {
    in: 'path',
    kind: TOPIC_NAME,
    doc: 'The topic name. Use $events for the events of the service, or TOPIC%2FCONSUMER%2Fdead for the dead letters of a consumer.',
  },
} as const;

/** Caches the topic that each client opened last, so that consecutive publishes to it need only one call each. */
const lastOpenedTopicByLink = new WeakMap<TopicLink, { readonly opened: OpenedTopic; readonly untilMs: number }>();

const publish = route({
  id: 'publish',
  method: 'POST',
  path: '/topics/{topic}/messages',
  doc: 'Publishes the body, and creates the topic if it does not exist. A JSON body is stored as a structured value, unless the topic accepts only bytes.',
  isQuery: false,
  parameters: {
    ...TOPIC_PARAMETERS,
    ...idempotencyKey('The message id. The topic drops a repeated message with this id, and rejects a different one.'),
    key: optional('query', NAME, 'The message key. Messages with the same key are delivered to workers in order.'),
    headers: optional('query', LONG_STRING, 'The headers of the message, as a JSON object of strings.'),
    delay: optional(
      'query',
      duration(0, MAX_DURATION_MS),
      'Delay before the message gets its offset. The result has -1.',
    ),
    at: optional('query', TIME, 'Time at which the message is delivered.'),
    owner: optional(
      'query',
      NAME,
      'Publishes only if the named caller owns the topic. If this is set, a missing topic is not created.',
    ),
  },
  content: {
    [JSON_TYPE]: {},
    'text/plain': { type: 'string' },
    'application/octet-stream': { type: 'string', format: 'binary' },
  },
  result: objectOf({ offset: between(-1).schema, isDuplicate: FLAG.schema }),
  async run(call, { topic, 'idempotency-key': id, key, headers, delay, at, owner }) {
    const { link, signal, body, mediaType } = call;
    const { trace } = call.exchange;
    const isJson = mediaType === JSON_TYPE;
    const optionsOf = () => ({
      id,
      key,
      delay: delay === undefined ? delay : parseMs(delay),
      at: at === undefined ? at : parseTime(at),
      headers: headers === undefined ? headers : (parseJson(Buffer.from(headers), 'headers') as Record<string, string>),
    });
    // Parse the body lazily, only after the leader has opened the topic and thereby checked the caller's permission.
    let record: Uint8Array | undefined;
    const encodeRecordOnce = (): Uint8Array => {
      record ??= isJson
        ? encodeMessage(ANY_VALUE, parseJson(body), optionsOf(), trace)
        : encodeMessage(undefined, body, optionsOf(), trace);
      return record;
    };
    const send = async (opened: OpenedTopic) => {
      const { encoding } = opened.info;
      requireOwner(opened, { owner, create: owner === undefined });
      if (encoding === 'values' && !isJson) {
        throw new RequestError(
          415,
          `the topic accepts only structured values, not raw bytes: topic=${topic} content-type=${mediaType}. Send ${JSON_TYPE}`,
        );
      }
      const validatedRecord = encodeRecordOnce();
      const records =
        encoding === 'bytes' && isJson ? encodeMessage(undefined, body, optionsOf(), trace) : validatedRecord;
      const { offset, duplicates } = await link.command('aeron.publish', { topic, records }, { signal });
      if (duplicates[0]?.differs) {
        throw reusedIdError(topic, id, duplicates[0].offset);
      }
      return {
        offset: duplicates[0]?.offset ?? offset,
        isDuplicate: duplicates.some((each) => each.differs !== false),
      };
    };
    const openAndSend = async () => send(await openOrCreateTopic(call, topic, owner === undefined, encodeRecordOnce));
    const last = lastOpenedTopicByLink.get(link);
    if (last?.opened.info.name !== topic || link.nowMs() > last.untilMs) {
      return openAndSend();
    }
    return send(last.opened).catch((error) => {
      const mayHaveChanged = hasCode(error, 'UNKNOWN_TOPIC') || hasCode(error, 'INVALID_INPUT');
      return mayHaveChanged && error.outcome === 'not-applied' ? openAndSend() : Promise.reject(error);
    });
  },
});

/** Opens or creates a topic. `checkMessage` runs before a creation, so that an invalid message creates no topic. */
async function openOrCreateTopic(
  { link, signal }: RouteCall,
  topic: string,
  mayCreate: boolean,
  checkMessage: () => unknown,
): Promise<OpenedTopic> {
  const opened = await link.query('aeron.topic', { topic }, { signal }).catch((error) => {
    if (!(mayCreate && SIMPLE_NAME.accepts(topic) && hasCode(error, 'UNKNOWN_TOPIC'))) {
      throw error;
    }
    checkMessage();
    return link.command('aeron.create', { topic, settings: {} }, { signal });
  });
  lastOpenedTopicByLink.set(link, { opened, untilMs: link.nowMs() + TOPIC_CACHE_TTL_MS });
  return opened;
}

type Read = CallInput<'aeron.read'>;

const read = route({
  id: 'read',
  method: 'GET',
  path: '/topics/{topic}/messages',
  doc: `Reads a page of messages. With "accept: ${STREAM_TYPE}", it follows the topic as server-sent events.`,
  isQuery: true,
  parameters: {
    ...TOPIC_PARAMETERS,
    from: { in: 'query', kind: POSITION, default: 'start', doc: `Where to start: ${POSITION.doc}.` },
    'last-event-id': optional(
      'header',
      POSITION,
      'The position at which to resume, which overrides the "from" parameter. An EventSource sends this header when it reconnects.',
    ),
    limit: optional(
      'query',
      between(1, MAX_MESSAGES_PER_PAGE),
      `Maximum number of messages per page; default ${MAX_MESSAGES_PER_PAGE}.`,
    ),
    wait: optional('query', WAIT, 'Maximum time to wait for messages at the end of the topic; default 0.'),
    only: optional(
      'query',
      LONG_STRING,
      'Returns only the events with these comma-separated names. Applies only to the topic $events.',
    ),
  },
  result: objectOf({
    messages: messagesSchemaOf({ checkpoint: text('The position after this message.') }),
    next: text('Pass this value as the "from" parameter to read the next page. Continue until a page is empty.'),
  }),
  streamOf({ topic, from, 'last-event-id': cursor = from, limit, wait, only }) {
    if ((limit ?? wait) !== undefined) {
      throw rejection('INVALID_INPUT', `limit and wait do not apply to an event stream: limit=${limit} wait=${wait}`);
    }
    return readSelectionOf(topic, cursor, only);
  },
  async run(call, { topic, from, 'last-event-id': cursor = from, limit = MAX_MESSAGES_PER_PAGE, wait = 0, only }) {
    const input = { ...readSelectionOf(topic, cursor, only), maxBytes: 0, reader: null, consumer: null, epoch: 0 };
    call.link.readLoopCount++;
    try {
      const page = await readDuePage(call, input, parseMs(wait));
      const length = page.batches.reduce((sum, { records }) => sum + records.length, 0);
      await call.exchange.respondInSteps(length, pageToJson(topic, page, limit));
    } finally {
      call.link.readLoopCount--;
    }
  },
});

function readSelectionOf(topic: string, cursor: string, only: string | undefined): ReadSelection {
  // Validate the list before waiting for the leader, because the split list takes far more memory than its text.
  const names = only?.split(',') ?? null;
  const count = names?.length;
  if (!EVENT_NAMES.accepts(names)) {
    throw rejection('INVALID_INPUT', `invalid list of events: count=${count}. Expected ${EVENT_NAMES.doc}`);
  }
  return { topic, from: parsePosition(cursor) ?? fail('position was not validated'), only: names };
}

/** Reads the messages before the first one that is not due. If that leaves none, it uses the time to wait for it. */
async function readDuePage(call: RouteCall, input: Read, waitMs: number): Promise<ReadResult> {
  const endMs = call.link.nowMs() + waitMs;
  const { due, waitMs: holdMs } = splitAtDelay(await readPage(call, input, waitMs), localTime());
  if (due.batches.length > 0 || holdMs === undefined || call.link.nowMs() >= endMs) {
    return due;
  }
  await sleep(Math.min(holdMs, endMs - call.link.nowMs()), undefined, { signal: call.signal });
  return readDuePage(call, { ...input, from: due.next }, endMs - call.link.nowMs());
}

async function readPage(call: RouteCall, input: Read, waitMs: number): Promise<ReadResult> {
  const { link, signal } = call;
  const readAt = (from: Read['from']): Read => ({ ...input, from, maxBytes: link.readLength });
  let result = await link.query('aeron.read', readAt(input.from), { signal });
  // One read skips only a limited number of filtered events, so repeat it until it finds a message or the end.
  if (result.batches.length === 0 && result.next.offset > result.start.offset) {
    const end = await link.query('aeron.locate', { topic: input.topic, from: 'now' }, { signal });
    while (result.batches.length === 0 && result.next.offset < end.offset) {
      result = await link.query('aeron.read', readAt(result.next), { signal });
    }
  }
  if (result.batches.length === 0 && waitMs > 0) {
    await longPoll(call, waitMs, async (reader, pollOptions) => {
      while (result.batches.length === 0) {
        result = await link.query('aeron.read', { ...readAt(result.next), reader }, pollOptions);
      }
    });
  }
  return result;
}

export const TOPIC_ROUTES = [
  publish,
  read,
  route({
    id: 'listTopics',
    method: 'GET',
    path: '/topics',
    doc: 'Lists the topics that the caller may describe, sorted by name. The last page is empty.',
    isQuery: true,
    parameters: {
      after: optional('query', TOPIC_NAME, 'To get the next page, pass the last topic name of the previous page.'),
    },
    result: { type: 'array', items: { type: 'object' } },
    run: ({ link, signal }, { after = '' }) =>
      link.query('aeron.topics', { after, maxBytes: link.batchLength }, { signal }),
  }),
  route({
    id: 'describeTopic',
    method: 'GET',
    path: '/topics/{topic}',
    doc: 'Returns the settings and the offsets of a topic.',
    isQuery: true,
    parameters: TOPIC_PARAMETERS,
    result: { type: 'object' },
    run: async ({ link, signal }, input) => (await link.query('aeron.topic', input, { signal })).info,
  }),
];
