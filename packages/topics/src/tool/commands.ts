// SPDX-License-Identifier: Apache-2.0
/** The commands of aeron-topics that connect to a running topic server. */

import { ConfigurationError } from '@aeron/core';
import { type CommandInfo, formatBytes, isAeronError, withFields } from '@aeron/core/internal';
import { CallError, corruptionAdvice, EVERY_CALLER, parseExactJson } from '@aeron/service-protocol/internal';
import {
  parseTopicSettings as checkedSettingsOf,
  getIncarnationId,
  settingDifferencesOf,
} from '@aeron/thin-client/internal';
import type { ConsumerInfo, Message, Schema, Topic, TopicInfo, TopicPosition, TopicServerCalls } from '@aeron/typed';
import { copyTopic } from './copy-topic.ts';
import {
  callerTable,
  consumerTable,
  formatCorruptRange,
  grantTable,
  inspectionLines,
  messageLine,
  parseCount,
  parseOffset,
  parsePermissions,
  parsePosition,
  parseTopicSettings,
  toJson,
  topicTable,
} from './formatting.ts';
import type { OptionName, ToolSettings } from './tool-settings.ts';

const DEFAULT_TAIL_MESSAGE_COUNT = 10;
/** The maximum number of input lines that are published but not yet acknowledged. */
const MAX_UNACKED_PUBLISHES = 1000;
/** Accepts every value. Values published with a schema are decoded, and all others arrive as bytes. */
const ANY_SCHEMA: Schema = { '~standard': { version: 1, validate: (value) => ({ value }) } };
const TOPIC_OPTIONS: readonly OptionName[] = [
  'maxAge',
  'maxBytes',
  'keepUnread',
  'duplicateWindow',
  'encoding',
  'allowPublish',
  'allowRead',
  'allowConsume',
  'allowShare',
  'allowManage',
];

export interface ToolCall {
  readonly client: TopicServerCalls;
  /** Connects to another server, with the same security keys. */
  readonly connectTo: (members: readonly string[]) => Promise<TopicServerCalls>;
  readonly settings: ToolSettings;
  readonly isJson: boolean;
  readonly signal: AbortSignal;
  /** The lines of standard input. */
  readonly input: () => AsyncIterable<string>;
  readonly print: (lines: readonly string[]) => Promise<void>;
  /** Prints a progress line, at most once every 2 s. */
  readonly showProgress: (text: string) => void;
  readonly warn: (text: string) => void;
}

export interface Command extends CommandInfo {
  readonly options?: readonly OptionName[];
}

/** A command that runs as a client. Besides its own options, it takes the options for the connection. */
interface ClientCommand extends Command {
  run(call: ToolCall, ...args: string[]): Promise<void>;
}

export const COMMANDS: Readonly<Record<string, ClientCommand>> = {
  list: {
    group: 'Topics',
    doc: 'Lists the topics, with their sizes and settings.',
    run: async (call) => show(call, await call.client.topics({ signal: call.signal }), topicTable),
  },
  create: {
    group: 'Topics',
    usage: '<topic>',
    doc: 'Creates a topic. If the topic already exists, fails only if its settings differ.',
    options: TOPIC_OPTIONS,
    run: create,
  },
  configure: {
    group: 'Topics',
    usage: '<topic>',
    doc: 'Changes a topic’s retention, encoding or access. Applications do not override these settings when they start.',
    options: TOPIC_OPTIONS,
    async run(call, name) {
      const topic = await openExistingTopic(call, name);
      await showSettings(call, await topic.configure(parseTopicSettings(call.settings), { signal: call.signal }));
    },
  },
  delete: {
    group: 'Topics',
    usage: '<topic>',
    doc: 'Deletes a topic, with its messages, its consumers and its dead letters.',
    async run(call, name) {
      const topic = await openExistingTopic(call, name);
      // If the deletion was a mistake, the operator can pass either value to `restore --to`.
      const { existedAtMs, logPosition } = await topic.delete({ signal: call.signal });
      const existedAt = new Date(existedAtMs).toISOString();
      await show(call, [{ topic: name, isDeleted: true, existedAt, logPosition }], () => [
        `deleted topic ${name}: existedAt=${existedAt} logPosition=${logPosition}`,
      ]);
    },
  },
  publish: {
    group: 'Messages',
    usage: '<topic> [value]',
    doc: 'Publishes the value, or each line of standard input.',
    options: ['key', 'id', 'typed'],
    run: publish,
  },
  tail: {
    group: 'Messages',
    usage: '<topic>',
    doc: 'Prints the last messages, and then each new one.',
    options: ['from', 'end', 'ignoreDelays'],
    async run(call, name) {
      const { settings, signal } = call;
      const [from, end] = [settings.from, settings.end].map((text) =>
        text === undefined ? text : parsePosition(text),
      );
      const topic = await openExistingTopic(call, name);
      const { firstOffset, nextOffset } = await topic.info({ signal });
      const recentOffset = Math.max(firstOffset, nextOffset - DEFAULT_TAIL_MESSAGE_COUNT);
      await printMessages(call, topic, from ?? { offset: recentOffset }, end);
    },
  },
  copy: {
    group: 'Messages',
    usage: '<source-members> <topic> [new-name]',
    doc: "Copies a topic's messages from another server, such as one restored from a backup. The source may be a gateway URL. One token is used for both source and destination. If you run the command again, it resumes where it stopped.",
    async run(call, sourceMembers, name, newName = name) {
      await using source = await call.connectTo(sourceMembers.split(','));
      if (name === newName && getIncarnationId(source) === getIncarnationId(call.client)) {
        throw new ConfigurationError(
          withFields`the source and the destination are the same server, so the copy needs a new topic name: topic=${name}`,
        );
      }
      const onProgress = (offset: number, endOffset: number) =>
        call.showProgress(`copying: offset=${offset} endOffset=${endOffset}`);
      const count = await copyTopic({ source, target: call.client, name, newName, signal: call.signal, onProgress });
      await show(call, [{ topic: newName, count }], () => [`copied to topic ${newName}: count=${count}`]);
      const { delayedCount } = await (await openExistingTopic({ ...call, client: source }, name)).info();
      if (delayedCount !== undefined) {
        const text = withFields`the copy lacks delayed messages. Run it again when they are due: count=${delayedCount}`;
        throw new ConfigurationError(text);
      }
    },
  },
  lag: {
    group: 'Consumers',
    usage: '[topic]',
    doc: 'Shows the lag of each named consumer, in messages and in time.',
    run: async (call, name?: string) => show(call, await consumersOf(call, name), consumerTable),
  },
  why: {
    group: 'Consumers',
    usage: '[topic] [consumer]',
    doc: 'Shows why consumers are stuck. Lists their instances, and their oldest messages with attempt counts and errors.',
    run: runWhyCommand,
  },
  retry: {
    group: 'Consumers',
    usage: '<topic> <consumer> [offset]',
    doc: 'Delivers waiting messages immediately. With an offset, delivers the message at that offset. Without an offset, delivers all messages that are waiting for a retry.',
    async run(call, topic, consumer, text?: string) {
      const cursor = text === undefined ? {} : parseOffset(text);
      const count = await call.client.admin.retryNow(topic, consumer, { ...cursor, signal: call.signal });
      await show(call, [{ topic, consumer, count }], () => [`messages now due: ${count}`]);
    },
  },
  skip: {
    group: 'Consumers',
    usage: '<topic> <consumer> <offset>',
    doc: 'Makes a consumer skip a message. The message does not become a dead letter.',
    async run(call, topic, consumer, text) {
      const { offset, isRedriven } = parseOffset(text);
      await call.client.admin.skip(topic, consumer, offset, { isRedriven, signal: call.signal });
      await show(call, [{ topic, consumer, offset }], () => [`skipped: consumer=${consumer} offset=${offset}`]);
    },
  },
  evict: {
    group: 'Consumers',
    usage: '<topic> <consumer> <instance>',
    doc: 'Evicts a consumer instance and reassigns its messages to other instances. To list the instances, run "aeron-topics why".',
    async run(call, topic, consumer, text) {
      const instance = parseCount('instance', text);
      await call.client.admin.evict(topic, consumer, instance, { signal: call.signal });
      await show(call, [{ topic, consumer, instance }], () => [`evicted: consumer=${consumer} instance=${instance}`]);
    },
  },
  reset: {
    group: 'Consumers',
    usage: '<topic> <consumer> <position>',
    doc: "Resets a consumer's position. If the application stores its own checkpoint, delete that checkpoint first, and add --force.",
    options: ['force'],
    async run(call, name, consumer, cursor) {
      const to = parsePosition(cursor);
      const topic = await openExistingTopic(call, name);
      const moved = await topic.resetConsumer(consumer, to, { force: call.settings.force, signal: call.signal });
      await show(call, [moved], () => [`reset consumer ${consumer}: offset=${moved.offset} lag=${moved.lagMessages}`]);
    },
  },
  drop: {
    group: 'Consumers',
    usage: '<topic> <consumer>',
    doc: 'Removes a consumer, but keeps its dead letters.',
    async run(call, name, consumer) {
      if (!(await (await openExistingTopic(call, name)).dropConsumer(consumer, { signal: call.signal }))) {
        throw new ConfigurationError(withFields`consumer not found: topic=${name} consumer=${consumer}`);
      }
      await show(call, [{ topic: name, consumer, isDropped: true }], () => [`dropped consumer ${consumer}`]);
    },
  },
  dead: {
    group: 'Consumers',
    usage: '<topic> <consumer>',
    doc: 'Prints the dead letters of a shared consumer, except those that the redrive command has already sent back for redelivery.',
    async run(call, name, consumer) {
      const { signal } = call;
      const topic = await openExistingTopic(call, name);
      const deadLetters = topic.deadLetters(consumer);
      const info = await deadLetters.info({ signal }).catch((error) => {
        throw error?.code === 'UNKNOWN_TOPIC'
          ? new ConfigurationError(withFields`shared consumer not found: topic=${name} consumer=${consumer}`)
          : error;
      });
      const { firstOffset, nextOffset, redriveOffset = 0 } = info;
      await printMessages(call, deadLetters, { offset: Math.max(firstOffset, redriveOffset) }, { offset: nextOffset });
    },
  },
  redrive: {
    group: 'Consumers',
    usage: '<topic> <consumer>',
    doc: 'Redrives dead letters, so that they are delivered to their consumer again.',
    async run(call, name, consumer) {
      const count = await (await openExistingTopic(call, name)).redrive(consumer, { signal: call.signal });
      await show(call, [{ topic: name, consumer, count }], () => [`dead letters redriven to ${consumer}: ${count}`]);
    },
  },
  verify: {
    group: 'Corruption',
    usage: '[topic]',
    doc: 'Checks all messages on the leader for corruption, repairs corrupt ones with copies from other members, and lists the messages that remain corrupt.',
    run: verify,
  },
  'accept-loss': {
    group: 'Corruption',
    usage: '<topic>',
    doc: 'Lets readers and consumers skip the corrupt messages that the verify command lists. This accepts the loss of those messages.',
    options: ['force'],
    async run(call, name) {
      const lost = await call.client.admin.acceptLoss(name, { force: call.settings.force, signal: call.signal });
      await show(call, lost, () =>
        lost.length === 0
          ? [`no corruption found, so accept-loss has nothing to do: topic=${name}`]
          : lost.map((part) => `loss accepted: ${formatCorruptRange(part)}`),
      );
    },
  },
  grant: {
    group: 'Permissions',
    usage: '<caller> <permissions> <topics>',
    doc: "Grants permissions to a client key on a topic, or on all topics that match a pattern such as 'orders.*'.",
    async run(call, caller, permissions, topics) {
      await call.client.admin.grant(caller, parsePermissions(permissions), topics, { signal: call.signal });
      await showGrants(call, caller);
    },
  },
  revoke: {
    group: 'Permissions',
    usage: '<caller> <permissions> <topics>',
    doc: "Removes permissions from a grant, and shows the key's remaining grants.",
    async run(call, caller, permissions, topics) {
      await call.client.admin.revoke(caller, parsePermissions(permissions), topics, { signal: call.signal });
      await showGrants(call, caller);
    },
  },
  grants: {
    group: 'Permissions',
    usage: '[caller]',
    doc: 'Lists the grants.',
    run: showGrants,
  },
  callers: {
    group: 'Permissions',
    doc: 'Shows the resources that each caller (client key) owns: topics, consumers, bytes and dead letters.',
    run: async (call) => show(call, await call.client.admin.callers({ signal: call.signal }), callerTable),
  },
  'remove-caller': {
    group: 'Permissions',
    usage: '<caller>',
    doc: 'Deletes the topics, consumers, dead letters and grants of a revoked key.',
    options: ['newOwner', 'force'],
    async run(call, caller) {
      const { newOwner, force } = call.settings;
      const removed = await call.client.admin.removeCaller(caller, { newOwner, force, signal: call.signal });
      const { topicCount, consumerCount, grantCount } = removed;
      if (topicCount + consumerCount + grantCount === 0) {
        call.warn(
          `the caller had no topic, consumer or grant to remove: caller=${caller}. Check the name in the output of aeron-topics callers`,
        );
      }
      await show(call, [{ caller, newOwner, ...removed }], () => [
        `${newOwner === undefined ? 'deleted' : `transferred to ${newOwner}`}: topics=${topicCount} consumers=${consumerCount}`,
        `revoked: grants=${grantCount}`,
      ]);
    },
  },
};

async function consumersOf(call: ToolCall, name: string | undefined): Promise<ConsumerInfo[]> {
  const { client, signal } = call;
  const names = name === undefined ? (await client.topics({ signal })).map((each) => each.name) : [name];
  // The topic list also includes topics that this client may publish to but not read. Skip those with a warning.
  const listConsumers = async (each: string) =>
    (await openExistingTopic(call, each)).consumers({ signal }).catch((error) => {
      if (name !== undefined || error.code !== 'FORBIDDEN') {
        throw error;
      }
      call.warn(`this key has no read permission for this topic, so the topic's consumers are omitted: topic=${each}`);
      return [];
    });
  return (await Promise.all(names.map(listConsumers))).flat();
}

async function runWhyCommand(call: ToolCall, topic?: string, name?: string): Promise<void> {
  const consumers = (await consumersOf(call, topic))
    .filter((each) => (name === undefined ? each.lagMessages > 0 : each.name === name))
    .sort((a, b) => b.overdueMs - a.overdueMs);
  if (consumers.length === 0 && name !== undefined) {
    throw new ConfigurationError(withFields`consumer not found: topic=${topic} consumer=${name}`);
  }
  if (consumers.length === 0) {
    await show(call, [], () => ['no consumer has pending messages']);
  }
  for (const [index, each] of consumers.entries()) {
    const inspection = await call.client.admin
      .inspect(each.topic, each.name, { signal: call.signal })
      .catch((error) => {
        if (topic !== undefined || error.code !== 'FORBIDDEN') {
          throw error;
        }
        call.warn(
          `this key has no manage permission for this topic, so details are omitted: topic=${each.topic} consumer=${each.name}`,
        );
        return undefined;
      });
    const lines = inspectionLines(each, inspection);
    await show(call, [{ ...each, instances: [], messages: [], ...inspection }], () =>
      index === 0 ? lines : ['', ...lines],
    );
  }
}

async function create(call: ToolCall, name: string): Promise<void> {
  const { client, signal } = call;
  const settings = parseTopicSettings(call.settings);
  const requested = checkedSettingsOf(settings);
  const topic = await client.topic(name, { ...settings, signal });
  const info = await topic.info({ signal });
  const differences = [...settingDifferencesOf(info, requested).values()];
  if (differences.length > 0) {
    const details = withFields`topic=${name} ${differences.join(' ')}`;
    throw new ConfigurationError(
      withFields`the topic already exists with different settings: ${details}. Use aeron-topics configure`,
    );
  }
  // Call `configure` only to mark the settings as set by an operator. Ignore FORBIDDEN: the values already match.
  if (Object.keys(requested).length > 0) {
    await topic.configure(settings, { signal }).catch((error) => error.code === 'FORBIDDEN' || Promise.reject(error));
  }
  await showSettings(call, info);
}

/**
 * Shows a topic's settings, and warns if a single publisher would reach its disk quota before `maxBytes`. A topic
 * without an owner gets no warning, because its cluster has no security keys and therefore no default quota.
 */
async function showSettings(call: ToolCall, info: TopicInfo): Promise<void> {
  await show(call, [info], topicTable);
  if (info.owner === '' || info.maxBytes === null || info.redriveOffset !== undefined || call.settings.standby) {
    return;
  }
  const { topicDiskBytes } = (await call.client.status({ signal: call.signal })).diskLimits;
  if (info.maxBytes >= topicDiskBytes) {
    const details = `maxBytes=${formatBytes(info.maxBytes)} topicDiskBytes=${formatBytes(topicDiskBytes)}`;
    const advice = 'Lower --max-bytes, or raise the limit with aeron-typed CLUSTER_DIR set-limit topicDiskBytes SIZE';
    call.warn(
      `publishing will stop at the per-publisher disk quota (topicDiskBytes), before the topic reaches its maximum size: ${details}. ${advice}`,
    );
  }
}

async function verify(call: ToolCall, name?: string): Promise<void> {
  const { client, signal } = call;
  const names = name === undefined ? (await client.topics({ signal })).map((each) => each.name) : [name];
  const corrupt: string[] = [];
  for (const topic of names) {
    const parts = await client.admin.verify(topic, { signal });
    await show(call, parts, () =>
      parts.length === 0
        ? [`intact: topic=${topic}`]
        : parts.map((part) => `corrupt: ${formatCorruptRange(part)}: ${part.problem}`),
    );
    corrupt.push(...(parts.length > 0 ? [topic] : []));
  }
  if (corrupt[0] !== undefined) {
    const text = `no member supplied an intact copy of the corrupt ranges: topics=${corrupt}. ${corruptionAdvice(corrupt[0])}`;
    throw new CallError('MESSAGES_CORRUPT', text, { outcome: 'not-applied' });
  }
}

/** Shows all grants, or those of one caller. The grants for `*` are included, because they apply to that caller too. */
async function showGrants(call: ToolCall, caller?: string): Promise<void> {
  const grants = await call.client.admin.grants({ signal: call.signal });
  const shown = grants.filter((each) => caller === undefined || [caller, EVERY_CALLER].includes(each.caller));
  await show(call, shown, grantTable);
}

/** Opens an existing topic. It never creates one, because the name may be mistyped. */
function openExistingTopic({ client, signal }: ToolCall, name: string): Promise<Topic<unknown, unknown>> {
  return client.topic(name, { schema: ANY_SCHEMA, encoding: null, create: false, signal });
}

function show<Row>(call: ToolCall, rows: readonly Row[], linesOf: (rows: readonly Row[]) => string[]): Promise<void> {
  return call.print(call.isJson ? rows.map(toJson) : linesOf(rows));
}

async function printMessages(
  call: ToolCall,
  topic: Pick<Topic<unknown>, 'readBatches'>,
  from: TopicPosition,
  end: TopicPosition | undefined,
): Promise<void> {
  const { settings, signal } = call;
  for await (const batch of topic.readBatches({ from, end, ignoreDelays: settings.ignoreDelays, signal })) {
    await show<Message<unknown>>(call, batch, (messages) => messages.map(messageLine));
  }
}

async function publish(call: ToolCall, name: string, value?: string): Promise<void> {
  const { client, signal } = call;
  const { key, id } = call.settings;
  if (id !== undefined && value === undefined) {
    throw new ConfigurationError(
      `--id cannot be used when messages come from standard input, because every line would get the same id: --id=${id}`,
    );
  }
  const rawTopic = await client.topic(name, { create: false, signal });
  const { encoding } = await rawTopic.info({ signal });
  const typed = call.settings.typed || encoding === 'values';
  const topic = typed ? await openExistingTopic(call, name) : rawTopic;
  const pending: Promise<unknown>[] = [];
  let lineCount = 0;
  let acknowledgedCount = 0;
  let lastResult = { offset: -1, isDuplicate: false };
  try {
    for await (const line of value === undefined ? call.input() : [value]) {
      signal.throwIfAborted();
      lineCount++;
      if (typed && value === undefined && line.trim() === '') {
        continue; // editors and `cat` leave blank lines in JSON Lines
      }
      if (lineCount === 1 && !typed && encoding === null && /^\s*[[{]/.test(line)) {
        const problem =
          "the value looks like JSON, but publishing it as the first message would set the topic's encoding to bytes";
        const advice = `Add --typed if the topic's applications use a schema. Otherwise run aeron-topics configure ${name} --encoding bytes`;
        throw new ConfigurationError(withFields`${problem}: topic=${name}. ${advice}`);
      }
      const published = topic.publish(typed ? parseJson(line, lineCount) : line, { key, id }).then((result) => {
        acknowledgedCount++;
        lastResult = result;
      });
      published.catch(() => undefined); // avoids an unhandled rejection; the promise is awaited later
      if (pending.push(published) === MAX_UNACKED_PUBLISHES) {
        await pending.shift();
      }
    }
    await Promise.all(pending);
  } catch (error) {
    await Promise.allSettled(pending);
    if (value === undefined) {
      (error as Error).message += `. Lines published: ${acknowledgedCount}`;
    }
    throw error;
  }
  const { offset: lastOffset, isDuplicate } = lastResult;
  const result = { count: isDuplicate ? 0 : acknowledgedCount, lastOffset, isDuplicate };
  const text = isDuplicate
    ? `not published, because the topic already has a message with this id: offset=${lastOffset}`
    : `published: count=${acknowledgedCount}${acknowledgedCount === 0 ? '' : ` lastOffset=${lastOffset}`}`;
  await show(call, [result], () => [text]);
}

function parseJson(text: string, line: number): never {
  try {
    return parseExactJson(text) as never;
  } catch (cause) {
    if (isAeronError(cause)) {
      throw new ConfigurationError(withFields`${cause.message} line=${line}. Write it as a string`, { cause });
    }
    throw new ConfigurationError(
      withFields`each value must be JSON if --typed is set or the encoding of the topic is "values": line=${line}: ${(cause as Error).message}`,
      { cause },
    );
  }
}
