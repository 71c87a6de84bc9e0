// SPDX-License-Identifier: Apache-2.0
/** Validation decides more than permissions. These tests cover hellos, duplicates, lists, upgrades and a full disk. */

import { DISK_EXHAUSTED } from '@aeron/cluster/consensus/disk-levels';
import { ENTRY_OVERHEAD_LENGTH } from '@aeron/cluster/protocol/session-header';
import { type Definition, defineService } from '@aeron/service-protocol/definition/service-definition';
import { table } from '@aeron/service-protocol/definition/shape';
import type { Interrupter } from '@aeron/service-protocol/internal';
import { MAX_LIST_LENGTH } from '@aeron/service-protocol/wire/envelope';
import { encodeRecord } from '@aeron/service-protocol/wire/records';
import * as v from 'valibot';
import { codeOf, MEMBER, type TestClient, TestService } from './fixtures/test-service.ts';
import { messageFor, valid } from './fixtures/valid-inputs.ts';

const shape = { version: 1, topics: true, errors: { SOLD_OUT: v.void() }, limits: { maxWork: 400_000 } } as const;
const shop = defineService(shape)
  .command('order', v.optional(v.number(), 1), (_, length) => 'x'.repeat(length))
  .command('miss', v.void(), ({ fail }) => fail('SOLD_OUT'))
  .allow('topics', () => true);
const closed = shop.allow('order', () => false);
/** The quota of the reserve is 3,000 bytes, so it has space for three such entries. */
const FULL = { isDiskFull: true, length: 1000 - ENTRY_OVERHEAD_LENGTH };

function start(definition: Definition = shop) {
  const service = new TestService(definition, { reserveBytes: 32 * 3000 });
  const ann = service.connect('ann');
  ann.call(...valid('aeron.create'));
  ann.call(...valid('aeron.join'));
  service.nowNs += 60e9;
  return { service, ann };
}

const times = <Item>(count: number, make: () => Item): Item[] => Array.from({ length: count }, make);
/** How many of 20 copies of the message get into the log. */
const passCountOf = (client: TestClient, ...validated: Parameters<TestClient['validate']>) =>
  times(20, () => client.validate(...validated)).filter(({ passes }) => passes).length;
const rejected = (code: string, text: string, data?: string) => ({
  passes: false,
  outcome: { code, message: expect.stringContaining(text), data },
});

describe('a hello', () => {
  it('passes eight times in a burst and then once a second, but always for a member', () => {
    const { service, ann } = start();
    expect(passCountOf(ann, ann.hello())).toBe(8);
    expect(ann.validate(ann.hello())).toMatchObject(rejected('LIMIT_REACHED', 'too often'));
    service.nowNs += 2e9;
    expect([ann, service.connect(MEMBER)].map((client) => passCountOf(client, client.hello()))).toEqual([2, 20]);
  });

  it('is invalid in the log if it comes too often', () => {
    const { ann } = start();
    expect(times(9, () => ann.log(ann.hello()).isInvalid).indexOf(true)).toBe(8);
  });

  it.each<[string, () => boolean, boolean]>([
    ['allows', () => true, false],
    ['forbids', () => false, true],
    ['throws for', () => JSON.parse('{'), true],
  ])("of a caller that '*' %s", (_, permission, isInvalid) => {
    const { service, ann } = start(shop.allow('*', permission));
    const { resultHash } = service.state.scalars;
    expect(ann.log(ann.hello())).toMatchObject({ outcome: { code: null }, isInvalid });
    expect(service.state.scalars.resultHash).toBe(resultHash);
  });
});

it('an announcement needs the secret, even from a member', () => {
  const member = start().service.connect(MEMBER);
  const forged = messageFor(member, 'announce', { secret: 'guess' });
  expect([member.validate(forged), member.log(forged)]).toMatchObject([
    { passes: false, responses: [] },
    { isInvalid: true },
  ]);
});

describe('a command', () => {
  it('needs a known name, and a caller of the same identity with its secret', () => {
    const { service, ann } = start();
    const clientExpired = rejected('CLIENT_EXPIRED', 'clientId=1');
    expect(ann.validate(ann.command('steal'))).toMatchObject(
      rejected('UNKNOWN_CALL', "not found in the service's commands", 'not-logged'),
    );
    expect(ann.validate(ann.command('order', 1, { secret: 1 }))).toMatchObject(clientExpired);
    expect(service.connect('eve').validate(ann.command('order'))).toMatchObject(clientExpired);
  });

  it('gets no response when its caller no longer waits for it', () => {
    const { ann } = start();
    ann.log(ann.command('order', 1, { id: 51, oldestPendingId: 50 }));
    expect(ann.validate(ann.command('order', 1, { id: 49 }))).toMatchObject({ passes: false, responses: [] });
    expect(ann.validate(ann.command('order', 1, { id: 50 })).passes).toBe(true);
  });

  it('that has run is not invalid, even if it has failed, or could not run again', () => {
    let requestCount = 0;
    const { ann } = start(shop.allow('miss', () => requestCount++ === 0));
    expect(ann.log(ann.command('miss'))).toMatchObject({ outcome: { code: 'SOLD_OUT' }, isInvalid: false });
    expect(ann.log(messageFor(ann, 'aeron.delete'))).toMatchObject({ outcome: { code: null }, isInvalid: false });
  });

  it('that is built in and fails after its checks has run, so it is not validated again', () => {
    let checkCount = 0;
    const { ann } = start(
      defineService({ ...shape, limits: { keyMemoryBytes: 3000 } }).allow('topics', () => ++checkCount > 0),
    );
    const publish = (id: string) => {
      const records = encodeRecord({ key: undefined, id, headers: {}, value: Uint8Array.of(1), isPacked: false });
      checkCount = 0;
      return { code: codeOf(ann.attempt(...valid('aeron.publish', { records }))), checkCount };
    };
    // The quota for message ids is checked only when the change is applied.
    const results = Array.from({ length: 100 }, (_, index) => publish(`id-${index}`));
    expect([results[0], results.at(-1)]).toEqual([
      { code: 'ok', checkCount: 1 },
      { code: 'LIMIT_REACHED', checkCount: 1 },
    ]);
  });

  it('that has run gets its first response without the log, after its caller has lost the permission', () => {
    const { service, ann } = start();
    const command = ann.command('order');
    ann.log(command);
    service.replaceCode(closed);
    expect(ann.validate(command)).toMatchObject({ passes: false, outcome: { code: null, result: 'x' } });
  });

  it('without a permission is tolerated a few times, if it is short and its idempotency key has a response', () => {
    const { service, ann } = start();
    const withKey = (idempotencyKey: string) => ann.command('order', 1, { idempotencyKey });
    ann.log(withKey('used'));
    service.replaceCode(closed);
    expect([passCountOf(ann, withKey('new')), passCountOf(ann, withKey('used'), { length: 8001 })]).toEqual([0, 0]);
    expect(passCountOf(ann, withKey('used'), { length: 8000 })).toBe(8);
  });
});

describe('a list', () => {
  it('passes if one of its commands does, and otherwise gets a response for each call', () => {
    const { ann } = start();
    const invalid = [ann.command('steal'), ann.hello(), messageFor(ann, 'aeron.topics'), []];
    const { passes, responses } = ann.validate(invalid);
    expect(responses.map(({ outcome }) => codeOf(outcome))).toEqual([
      'UNKNOWN_CALL',
      ...times(3, () => 'INVALID_MESSAGE'),
    ]);
    expect([passes, ann.log(invalid).isInvalid]).toEqual([false, true]);
    expect(ann.validate([...invalid, ann.command('order')])).toMatchObject({ passes: true, responses: [] });
  });

  it('has at most 1,000 commands', () => {
    const { ann } = start();
    const listOf = (count: number) => times(count, () => ann.command('order'));
    expect(ann.validate(listOf(1000)).passes).toBe(true);
    expect(ann.validate(listOf(1001))).toMatchObject(rejected('INVALID_MESSAGE', 'envelope'));
  });

  it('is left to the log when its checks have done more than the work of one handler', () => {
    const { ann } = start();
    const resets = (count: number) => times(count, () => messageFor(ann, 'aeron.reset', { consumer: 'missing' }));
    expect([3, 4].map((count) => ann.validate(resets(count)).passes)).toEqual([false, true]);
  });

  it.each([
    [MAX_LIST_LENGTH - 5, null],
    [MAX_LIST_LENGTH - 4, 'FORBIDDEN'],
  ])(
    'of duplicates whose caller has lost its permission gets a stored result of %d bytes with the code %s',
    (length, code) => {
      const { service, ann } = start();
      const command = ann.command('order', length);
      ann.log(command);
      service.replaceCode(closed);
      const { passes, responses } = ann.validate(times(100, () => command));
      expect([passes, responses.map(({ outcome }) => outcome.code)]).toEqual([false, times(100, () => code)]);
    },
  );
});

describe('early validation', () => {
  it('passes a message only if the caller may make each of its requests, and sends no response', () => {
    const { ann } = start(closed);
    const [allowed, forbidden] = [ann.command('miss'), ann.command('order')];
    const passing = [allowed, [allowed, messageFor(ann, 'aeron.take')]];
    const failing = [forbidden, [allowed, forbidden], [forbidden, allowed], ann.command('miss', 1), ann.hello()];
    expect(passing.map((message) => ann.validateEarly(message))).toEqual([true, true]);
    expect(failing.map((message) => ann.validateEarly(message))).toEqual(times(5, () => false));
    expect(ann.lateResponses).toEqual([]);
  });

  it('does not pass a list whose checks stop at the work limit', () => {
    const { ann } = start();
    const resets = (count: number) => times(count, () => messageFor(ann, 'aeron.reset'));
    expect([3, 4].map((count) => ann.validateEarly(resets(count)))).toEqual([true, false]);
  });

  it('runs no schema for a caller without permission', () => {
    let runCount = 0;
    const schema = v.custom(() => ++runCount > 0);
    const { service, ann } = start(shop.command('put', schema, () => 1).allow('put', ({ caller }) => caller === 'ann'));
    const eve = service.connect('eve');
    expect([eve.validateEarly(eve.command('put', 1)), runCount]).toEqual([false, 0]);
    expect([ann.validateEarly(ann.command('put', 1)), runCount]).toEqual([true, 1]);
  });
});

describe('before an upgrade', () => {
  const LARGE = 'a'.repeat(3000);

  /**
   * Validates a command on a member that has versions 1 to 5, while version 2 is active. Version 3 inherits its schema.
   *
   * @returns the result, and the schemas that ran. The timeout is simulated, and expires for `slowVersion`.
   */
  function validateAs(caller: string, input: string, slowVersion?: number) {
    const runs: { version: number; hasTimeout: boolean }[] = [];
    let hasTimeout = false;
    const host: Interrupter = {
      runWithTimeout(_, run) {
        hasTimeout = true;
        const result = run();
        hasTimeout = false;
        return runs.at(-1)?.version === slowVersion ? undefined : { result };
      },
    };
    // Only the schema of the active version accepts the input.
    const schemaOf = (version: number) =>
      v.custom(() => {
        runs.push({ version, hasTimeout });
        return version === 2;
      });
    const active = defineService({ version: 1 })
      .command('put', schemaOf(1), () => 1)
      .upgrade({ version: 2 })
      .command('put', schemaOf(2), () => 2)
      .allow('put', (context) => context.caller === 'ann');
    const service = new TestService(active, { host });
    service.replaceCode(
      active
        .upgrade({ version: 3 })
        .upgrade({ version: 4 })
        .command('put', schemaOf(4), () => 4)
        .upgrade({ version: 5 })
        .command('put', schemaOf(5), () => 5),
    );
    const client = service.connect(caller);
    const { passes, outcome } = client.validate(client.command('put', input));
    return { result: passes ? 'passes' : codeOf(outcome), runs };
  }

  it('a large input runs the active schema and each later schema once, with a timeout', () => {
    const runs = [2, 5, 4].map((version) => ({ version, hasTimeout: true }));
    expect(validateAs('ann', LARGE)).toEqual({ result: 'passes', runs });
  });

  it.each([4, 5])('an input is rejected if the schema of version %d times out', (slowVersion) => {
    expect(validateAs('ann', LARGE, slowVersion).result).toBe('INVALID_INPUT');
  });

  it('a small input has no timeout, so it runs no later schema', () => {
    expect(validateAs('ann', 'short')).toEqual({ result: 'passes', runs: [{ version: 2, hasTimeout: false }] });
  });

  it('a caller without permission runs no schema of any version', () => {
    expect(validateAs('eve', LARGE)).toEqual({ result: 'FORBIDDEN', runs: [] });
  });
});

describe('at a full disk', () => {
  it('a command that needs space passes only if it has run already', () => {
    const { ann } = start();
    const withKey = () => ann.command('order', 1, { idempotencyKey: 'key' });
    const messages = [ann.command('order'), messageFor(ann, 'aeron.publish')];
    for (const message of [...messages, withKey()]) {
      expect(ann.validate(message, FULL)).toMatchObject(rejected('DISK_FULL', 'need space', 'not-logged'));
      ann.log(message);
    }
    expect([...messages, withKey()].map((message) => ann.validate(message, FULL).passes)).toEqual([true, true, true]);
  });

  it('a command of the service passes if it shrinks the tables, and that trial changes nothing', () => {
    const { ann } = start(
      defineService({ ...shape, state: { carts: table<string>() } })
        .command('fill', v.string(), ({ state }, key) => void state.carts.set(key, 'apples'))
        .command('empty', v.string(), ({ state }, key) => void state.carts.delete(key))
        .allow('topics', () => true),
    );
    const passes = (name: string, key: string) => ann.validate(ann.command(name, key), { isDiskFull: true }).passes;
    ann.call('fill', 'a');
    expect([passes('fill', 'b'), passes('empty', 'b')]).toEqual([false, false]);
    expect(times(2, () => passes('empty', 'a'))).toEqual([true, true]);
  });

  it.each([
    ['take', 'DISK_FULL'],
    ['redrive', 'DISK_FULL'],
    ['reset', 'passes'],
    ['dropConsumer', 'passes'],
    ['delete', 'passes'],
  ] as const)('that is exhausted, consumers stop, but space can still be freed: %s %s', (name, expected) => {
    const { service, ann } = start();
    service.state.scalars.diskLevel = DISK_EXHAUSTED;
    const { passes, outcome } = ann.validate(messageFor(ann, `aeron.${name}`), FULL);
    expect(passes ? 'passes' : codeOf(outcome)).toBe(expected);
  });

  it('a caller has one quota of the reserve for its consumers, and one for its other calls, until a snapshot', () => {
    const { service, ann } = start();
    const usage = () => service.requests.usage().reserveLogBytes;
    const [take, deletion] = [messageFor(ann, 'aeron.take'), messageFor(ann, 'aeron.delete')];
    expect([passCountOf(ann, take), usage().used]).toEqual([20, 0]);
    expect([passCountOf(ann, take, FULL), usage()]).toEqual([3, { identity: 'ann', used: 3000, limit: 3000 }]);
    expect(ann.validate(take, FULL)).toMatchObject(rejected('DISK_FULL', 'name=reserveLogBytes', 'not-logged'));
    expect([passCountOf(ann, deletion, FULL), passCountOf(ann, ann.hello(), FULL)]).toEqual([3, 0]);
    service.requests.validation.onSnapshot();
    expect([usage().used, passCountOf(ann, deletion, FULL), usage().used]).toEqual([0, 3, 3000]);
  });

  it.each(['acquire', 'commit', 'join', 'reset', 'dropConsumer', 'redrive'] as const)(
    '%s counts for the quota of the consumers',
    (name) => {
      const { ann } = start();
      const consumer = 'exclusive';
      const { epoch } = ann.call<{ epoch: number }>(...valid('aeron.acquire', { consumer }));
      const changes: Record<string, object> = { acquire: { consumer }, commit: { consumer, epoch, offset: 0 } };
      const messages = [messageFor(ann, `aeron.${name}`, changes[name]), messageFor(ann, 'aeron.take')];
      expect(messages.map((message) => passCountOf(ann, message, FULL))).toEqual([3, 0]);
    },
  );

  it('a new session has no new quota, another caller has half of one, and a member needs none', () => {
    const { service } = start();
    const clients = ['ann', 'ann', 'bob', MEMBER].map((who) => service.connect(who));
    expect(clients.map((client) => passCountOf(client, client.hello(), FULL))).toEqual([3, 0, 2, 20]);
  });

  it('a list takes nothing from the reserve, because each of its calls is validated again', () => {
    const { ann } = start();
    const take = messageFor(ann, 'aeron.take');
    expect([passCountOf(ann, [take, take], FULL), passCountOf(ann, [take], FULL)]).toEqual([20, 3]);
  });
});

it('a command with a list of ignored fields is malformed before feature level 4, as in 0.4.0', () => {
  const definition = defineService({ version: 1 }).command('put', v.object({}), () => 1);
  const codes = [3, 4].map((featureLevel) => {
    const client = new TestService(definition, { featureLevel }).connect('ann');
    return client.log(client.command('put', { a: 1 }, { ignoredFields: ['.a'] })).outcome?.code;
  });
  expect(codes).toEqual(['INVALID_MESSAGE', null]);
});
