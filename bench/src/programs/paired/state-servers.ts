// SPDX-License-Identifier: Apache-2.0
/** The servers of the workloads with much state, and their clients. */
import * as topics from '@aeron/topics';
import { connect, defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';
import { ours, topicServer } from '../../contenders/contender.ts';
import type { Command } from '../../contenders/program.ts';
import type { Size } from '../../paired/workloads.ts';
import { text } from '../arguments.ts';
import { lengthOf } from './messages.ts';

export type StateKind = 'table' | 'indexes' | 'topic';

const SMALL_ROW_LENGTH = 32;
const FILL_BYTES_PER_CALL = 64 * 1024;
const CONNECT_OPTIONS = { connectTimeoutMs: 120_000 };

/** The keys and the indexed fields arrive in no order. */
export function stateRow(index: number, size: Size) {
  const scattered = Math.imul(index, 0x9e3779b1) >>> 0;
  const name = `Name ${index} `.padEnd(lengthOf(size, index) - SMALL_ROW_LENGTH, 'text ');
  return [`user-${scattered}`, { name, balance: scattered % 100_000, tags: ['a', 'b'] }] as [string, Row];
}

export function meanLengthOf(size: Size): number {
  return size === 'mixed' ? 1500 : size;
}

interface Row {
  readonly name: string;
  readonly balance: number;
  readonly tags: readonly string[];
}

function serviceOf(kind: StateKind) {
  const plain = table<Row>();
  const users = kind === 'indexes' ? plain.index('byName', ['name']).index('byBalance', ['-balance']) : plain;
  const range = v.object({ from: v.number(), to: v.number(), size: v.union([v.number(), v.literal('mixed')]) });
  return defineService({ version: 1, state: { users: users as typeof plain } }).command(
    'fill',
    range,
    ({ state }, { from, to, size }) => {
      for (let index = from; index < to; index++) {
        state.users.set(...stateRow(index, size));
      }
    },
  );
}

export function stateServer(kind: StateKind, options: Readonly<Record<string, string>>): Command {
  return kind === 'topic'
    ? topicServer(Object.entries(options).map(([name, value]) => `--${name}=${value}`))
    : { ...ours.program('responder', { system: 'state', kind, ...options }, {}), endsBySignal: true };
}

export async function serveState(): Promise<void> {
  const member = await serve(serviceOf(text('kind') as StateKind), {
    self: text('self'),
    members: text('members').split(','),
    directory: text('directory'),
    health: text('health'),
  });
  process.once('SIGTERM', member.close);
}

/** @returns the client, a function that adds the rows or messages, and a small call that changes the state. */
export async function connectState(kind: StateKind, members: readonly string[]) {
  const { client, put } = await (kind === 'topic' ? connectTopic(members) : connectTable(kind, members));
  const fill = async (count: number, size: Size): Promise<void> => {
    const step = Math.ceil(FILL_BYTES_PER_CALL / meanLengthOf(size));
    for (let from = 0; from < count; from += step) {
      await put(from, Math.min(from + step, count), size);
    }
  };
  return { client, fill, call: () => put(0, 1, SMALL_ROW_LENGTH) };
}

async function connectTable(kind: StateKind, members: readonly string[]) {
  const client = await connect(serviceOf(kind), { members, ...CONNECT_OPTIONS });
  return { client, put: (from: number, to: number, size: Size): Promise<unknown> => client.fill({ from, to, size }) };
}

async function connectTopic(members: readonly string[]) {
  const client = await topics.connect({ members, ...CONNECT_OPTIONS });
  const topic = await client.topic('messages');
  const put = (from: number, to: number, size: Size): Promise<unknown> =>
    Promise.all(
      Array.from({ length: to - from }, (_, index) => topic.publish(JSON.stringify(stateRow(from + index, size)))),
    );
  return { client, put };
}
