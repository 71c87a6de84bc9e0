// SPDX-License-Identifier: Apache-2.0
/**
 * No long command reaches the log before its schema has ended within the timeout. The client here writes its own
 * requests, because ours would run the schema itself. See docs/internals/typed-services.md#validation.
 */
import { DATA_HEADER_FRAME_LENGTH_OFFSET, DATA_HEADER_TERM_OFFSET_OFFSET } from '@aeron/codecs/internal';
import { fail } from '@aeron/core/internal';
import { Wiretap } from '@aeron/driver/testing/security-harness';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { decode, encode } from '../../../packages/service-protocol/src/wire/encoding.ts';
import { isList } from '../../../packages/service-protocol/src/wire/envelope.ts';
import { SEED } from '../../support/seed.ts';
import { commitPositionOf } from '../cluster-nodes/admission-fixture.ts';

const LENGTH = 20_000;
const SECRET = 7;
const HONEST = 'a'.repeat(LENGTH);
/** The pattern never ends for this string. */
const HOSTILE = `${HONEST}!`;
const SLOW_PATTERN = /^(a+)+$/;
const Name = v.pipe(v.string(), v.regex(SLOW_PATTERN));

const service = defineService({ version: 1, state: { rows: table<number>() } })
  .command('put', Name, (_, name) => name.length)
  .command('open', v.void(), ({ state }) => state.rows.set('open', 1))
  .command('guarded', Name, (_, name) => name.length)
  .command('ping', v.void(), () => 'pong')
  .command('echo', v.object({ zeros: v.instance(Uint8Array), name: Name }), (_, { name }) => name)
  .query('get', Name, (_, name) => name.length)
  .allow('guarded', ({ state }) => state.rows.has('open'));
const OPTIONS = {
  uncheckedPatterns: [SLOW_PATTERN],
  seed: SEED,
  service,
  properties: { 'aeron.term.buffer.length': '1m' },
};

it('rejects a slow long input before the log, in each form, and keeps the order of the others', () =>
  simulateService(OPTIONS, async ({ cluster, connect }) => {
    const [honest, raw] = [await connect(), await cluster.connect()];
    const responses = new Map<unknown, unknown[]>();
    raw.on('message', ({ data }) => {
      const message = decode(data);
      for (const [id, ...outcome] of (isList(message) ? message : [message]) as unknown[][]) {
        responses.set(id, outcome);
      }
    });
    const send = (message: unknown) => raw.offerAsync(encode(message).slice());
    const responseTo = async (id: number | null) => {
      await cluster.until(() => responses.has(id));
      const response = responses.get(id) as unknown[];
      responses.delete(id);
      return response;
    };
    await send([0, 0, 1, SECRET]);
    const [, clientId] = await responseTo(0);
    const command = (id: number, name: unknown, ...input: unknown[]) => [
      1,
      id,
      clientId,
      SECRET,
      0,
      null,
      name,
      ...input,
    ];

    // An early validation rejects nothing, because it may not see the command that gives the permission.
    await Promise.all([send(command(1, 'open')), send(command(2, 'guarded', HONEST)), send(command(3, 'put', HONEST))]);
    expect([await responseTo(2), await responseTo(3)]).toEqual(Array(2).fill([null, LENGTH]));

    const startPosition = commitPositionOf(cluster);
    const tooSlow = ['INVALID_INPUT', expect.stringContaining('validation took too long'), 'not-logged'];
    await send(command(4, 'put', HOSTILE));
    expect(await responseTo(4)).toEqual(tooSlow);
    await send([command(5, 'put', HOSTILE)]);
    expect(await responseTo(5)).toEqual(tooSlow);
    await send([command(6, 'aeron.publish'), command(7, 'put', HOSTILE)]);
    expect((await responseTo(null))[0]).toBe('INVALID_MESSAGE');
    await send([2, 8, 'get', HOSTILE]);
    expect((await responseTo(8)).slice(0, 2)).toEqual(tooSlow.slice(0, 2));
    expect(await honest.ping()).toBe('pong');
    expect(commitPositionOf(cluster) - startPosition).toBeLessThan(LENGTH);
    expect(await honest.put(HONEST)).toBe(LENGTH);
  }));

it('appends the long command that it has validated, although the client tries to overwrite it in the image', () =>
  simulateService(OPTIONS, async ({ cluster }) => {
    const [leader, raw] = [await cluster.awaitLeader(), await cluster.connect()];
    const responses: unknown[][] = [];
    raw.on('message', ({ data }) => responses.push(decode(data) as unknown[]));
    await raw.offerAsync(encode([0, 0, 1, SECRET]).slice());
    await cluster.until(() => responses.length === 1);

    const tap = new Wiretap(cluster.world);
    // The attack makes this name invalid. With a longer one, it would hang the members.
    const name = 'a'.repeat(16);
    const { entryCount } = cluster;
    leader.pause('service');
    const input = { zeros: new Uint8Array(LENGTH), name };
    await raw.offerAsync(encode([1, 1, responses[0]?.[2], SECRET, 0, null, 'echo', input]).slice());
    await cluster.advance(100);

    // This packet starts in the middle of another frame, where the term has zeros.
    const last = tap.seen.find(({ content }) => Buffer.from(content).includes(name)) ?? fail('no last fragment');
    const original = Buffer.from(last.content);
    const nameOffset = original.indexOf(name);
    const start = 32 * Math.floor(nameOffset / 32) - 64;
    const content = Buffer.concat([original.subarray(0, 32), original.subarray(start + 32)]);
    content.writeInt32LE(content.length, DATA_HEADER_FRAME_LENGTH_OFFSET);
    content.writeInt32LE(original.readInt32LE(DATA_HEADER_TERM_OFFSET_OFFSET) + start, DATA_HEADER_TERM_OFFSET_OFFSET);
    content.write('!', nameOffset - start + name.length - 1);
    tap.inject({ ...last, content });
    await cluster.advance(100);
    leader.resume();

    await cluster.until(() => responses.length === 2);
    await cluster.advance(100);
    expect(responses[1]).toContain(name);
    expect(cluster.entryCount).toBe(entryCount + 1);
  }));

it('does not wait for a commit after each long command of a session', () =>
  simulateService(OPTIONS, async ({ cluster, connect }) => {
    const client = await connect();
    const durationOf = async (act: () => Promise<unknown>) => {
      const startMs = cluster.nowMs;
      await act();
      return cluster.nowMs - startMs;
    };
    const count = 20;
    const oneByOneMs = await durationOf(async () => {
      for (let i = 0; i < count; i++) {
        await client.put(HONEST);
      }
    });
    const togetherMs = await durationOf(() => Promise.all(Array.from({ length: count }, () => client.put(HONEST))));
    expect(togetherMs).toBeLessThan(oneByOneMs / 2);
  }));
