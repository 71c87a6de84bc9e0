// SPDX-License-Identifier: Apache-2.0
/**
 * Tries each built-in call, for each kind of caller, on each kind of subject, and by each way in. `NEEDS` says which
 * ability a call needs, and `CALLERS` says who has it. Both are written by hand from the rules of ADR 254. They must
 * never read the rights in `BUILT_IN_CALLS`.
 */

import { type Definition, defineService } from '@aeron/services/definition/service-definition';
import { BUILT_IN_CALLS, type BuiltInName } from '@aeron/services/wire/built-in-calls';
import type { Grant, TopicAccess, TopicAction, TopicInfo, TopicRight } from '@aeron/services/wire/topic-values';
import * as v from 'valibot';
import { topicSections } from '../../topics/store/topic-snapshot.ts';
import { type Credentials, codeOf, MEMBER, TestService } from './fixtures/test-service.ts';
import { CALL_NAMES, emptyLossOf, messageFor, valid } from './fixtures/valid-inputs.ts';

/** The consumers that begin with `my` belong to the caller, and those with `their` to another client. */
const SUBJECTS = {
  service: {},
  topic: { topic: 'orders' },
  newConsumer: { topic: 'orders', consumer: 'new' },
  mySingle: { topic: 'orders', consumer: 'mySingle' },
  myShared: { topic: 'orders', consumer: 'myShared' },
  theirSingle: { topic: 'orders', consumer: 'theirSingle' },
  theirShared: { topic: 'orders', consumer: 'theirShared' },
  myDead: { topic: 'orders/myShared/dead' },
  theirDead: { topic: 'orders/theirShared/dead' },
  newOnMyDead: { topic: 'orders/myShared/dead', consumer: 'new' },
  theirsOnMyDead: { topic: 'orders/myShared/dead', consumer: 'theirAudit' },
  newOnTheirDead: { topic: 'orders/theirShared/dead', consumer: 'new' },
  events: { topic: '$events' },
  newEventConsumer: { topic: '$events', consumer: 'new' },
  myEventSingle: { topic: '$events', consumer: 'mySingle' },
  myEventShared: { topic: '$events', consumer: 'myShared' },
  theirEventSingle: { topic: '$events', consumer: 'theirSingle' },
  theirEventShared: { topic: '$events', consumer: 'theirShared' },
  myEventDead: { topic: '$events/myShared/dead' },
  theirEventDead: { topic: '$events/theirShared/dead' },
  newOnTheirEventDead: { topic: '$events/theirShared/dead', consumer: 'new' },
} as const;

/** What a caller can do with the topic `orders`. The two that begin with `use` are about its consumers. */
type TopicAbility = 'create' | 'see' | 'publish' | 'read' | 'useMine' | 'useTheirs' | 'manage';
type ServiceAbility = 'useMyEvents' | 'useTheirEvents' | 'admin' | 'announce';
type Ability = TopicAbility | ServiceAbility | 'readEvents';
type Need = 'anybody' | 'nobody' | Ability | `${Ability} ${'or' | 'and'} ${Ability}`;
type Needs = Partial<Record<keyof typeof SUBJECTS, Need>>;

const NEW: Needs = { newConsumer: 'useMine', newEventConsumer: 'useMyEvents' };
const SINGLE: Needs = {
  mySingle: 'useMine',
  theirSingle: 'useTheirs',
  myEventSingle: 'useMyEvents',
  theirEventSingle: 'useTheirEvents',
};
const SHARED: Needs = {
  myShared: 'useMine',
  theirShared: 'useTheirs',
  myEventShared: 'useMyEvents',
  theirEventShared: 'useTheirEvents',
};
const MANAGED: Needs = { myShared: 'manage', theirShared: 'manage', myEventShared: 'admin', theirEventShared: 'admin' };
const ON_DEAD_LETTERS: Needs = {
  newOnMyDead: 'useMine',
  theirsOnMyDead: 'useTheirs',
  newOnTheirDead: 'useTheirs',
  newOnTheirEventDead: 'useTheirEvents',
};
const EVENTS: Needs = { events: 'readEvents', myEventDead: 'useMyEvents', theirEventDead: 'useTheirEvents' };
const READING: Needs = { topic: 'read', myDead: 'read', theirDead: 'read', ...EVENTS };

/** The calls that a caller may make run in this order, so those that take something away come last. */
const NEEDS: Record<BuiltInName, Needs> = {
  hello: { service: 'anybody' },
  status: { service: 'anybody' },
  announce: { service: 'announce' },
  activate: { service: 'admin' },
  setLimit: { service: 'admin' },
  'aeron.topics': { service: 'anybody' },
  'aeron.topic': { topic: 'see', myDead: 'read or manage', theirDead: 'read or manage', ...EVENTS },
  'aeron.consumers': READING,
  'aeron.locate': READING,
  'aeron.follow': READING,
  'aeron.read': { ...READING, ...SINGLE },
  'aeron.await': SINGLE,
  'aeron.receive': SHARED,
  'aeron.stop': { service: 'anybody' },
  'aeron.grants': { service: 'admin' },
  'aeron.callers': { service: 'admin' },
  'aeron.verify': { service: 'admin' },
  'aeron.acceptLoss': { service: 'admin' },
  'aeron.grant': { service: 'admin' },
  'aeron.revoke': { service: 'admin' },
  'aeron.removeCaller': { service: 'admin' },
  'aeron.create': { topic: 'create and see' },
  'aeron.configure': { topic: 'manage', myDead: 'manage', theirDead: 'manage', events: 'nobody', myEventDead: 'admin' },
  'aeron.declare': { topic: 'manage', myDead: 'manage', theirDead: 'manage', events: 'nobody', myEventDead: 'admin' },
  'aeron.publish': { topic: 'publish', myDead: 'nobody', events: 'nobody', myEventDead: 'nobody' },
  'aeron.inspect': MANAGED,
  'aeron.retryNow': MANAGED,
  'aeron.skip': MANAGED,
  'aeron.acquire': { ...SINGLE, ...ON_DEAD_LETTERS },
  'aeron.commit': SINGLE,
  'aeron.commitLate': SINGLE,
  'aeron.join': { ...NEW, ...SHARED },
  'aeron.take': SHARED,
  'aeron.finish': SHARED,
  'aeron.redeliver': SHARED,
  'aeron.evict': MANAGED,
  'aeron.reset': { ...SINGLE, ...SHARED },
  'aeron.dropConsumer': { ...NEW, ...SINGLE },
  'aeron.delete': {
    myDead: 'manage or useMine',
    theirDead: 'manage or useTheirs',
    topic: 'manage',
    ...EVENTS,
    events: 'nobody',
  },
};
const REFUSED_AT_FULL_DISK: readonly BuiltInName[] = ['aeron.publish', 'aeron.finish', 'activate'];

interface Caller {
  /** By default, it has a key with the name `eve` and the role client. */
  readonly is?: Credentials;
  readonly grant?: Grant;
  /** The access lists of the topic. */
  readonly access?: TopicAccess;
  /** Who has created the topic. By default, another client has. */
  readonly owner?: Credentials;
  readonly service?: Definition;
  /** What it can do with the topic. */
  readonly may: readonly TopicAbility[];
  /** What is left of that while the topic does not exist. By default, all of it is. */
  readonly ifMissing?: readonly TopicAbility[];
  /** What else it can do. By default, it can use its own consumers of the events. */
  readonly also?: readonly ServiceAbility[];
  /** By default, it may read the events. */
  readonly readsEvents?: false;
}

const EVE: Credentials = { name: 'eve', key: 'client' };
const REPLICA: Credentials = { name: 'eve', key: 'replica' };
const KEYLESS: Credentials = { name: '', key: 'keyless' };
const ACTIONS = ['publish', 'read', 'consume', 'share', 'manage'] as const;
const READER = ['see', 'read'] as const;
const OWNER = [...READER, 'publish', 'useMine', 'useTheirs', 'manage'] as const;
const EVERYTHING = [...OWNER, 'create'] as const;
const OPENED = [...READER, 'create', 'publish', 'useMine'] as const;
const OPERATOR = ['useMyEvents', 'useTheirEvents', 'admin'] as const;
const AS_MEMBER = { may: EVERYTHING, also: [...OPERATOR, 'announce'] } as const;
const AS_REPLICA = { is: REPLICA, may: READER, also: [] } as const;
const AS_KEYLESS = { is: KEYLESS, also: ['useMyEvents', 'announce'] } as const;

const granted = (...rights: TopicRight[]) => ({ grant: { caller: 'eve', topics: 'orders', rights } });
const allGranted = (topics = '*', caller = 'eve') => ({
  grant: { caller, topics, rights: ['create', ...ACTIONS] } as const,
});
const listed = (name: string, ...actions: TopicAction[]) => ({
  access: Object.fromEntries(actions.map((action) => [action, ['somebody', name]])),
  ifMissing: [],
});

const shape = { version: 1, topics: true, events: { placed: v.null() } } as const;
const plain = defineService(shape).command('place', v.null(), ({ emit }) => emit('placed', null));
const yes = (name: 'topics' | 'consumers' | 'admin' | '*') => ({ service: plain.allow(name, () => true) });
const no = (name: 'topics' | 'consumers' | 'admin' | '*') => ({ service: plain.allow(name, () => false) });
const topicsBut = (right: TopicRight) => ({
  service: plain.allow(
    'topics',
    ({ caller }, asked) => caller === 'eve' && asked.topic === 'orders' && asked.action !== right,
  ),
});
const permissive = yes('topics')
  .service.allow('consumers', () => true)
  .allow('admin', () => true);
const refusing = defineService({ ...shape, limits: { whenEventsFull: 'refuse' } });

const CALLERS: Record<string, Caller> = {
  'a key without a right': { may: [] },
  'a grant of create': { ...granted('create'), may: ['create'] },
  'a grant of publish': { ...granted('publish'), may: ['see', 'publish'] },
  'a grant of read': { ...granted('read'), may: READER },
  'a grant of consume': { ...granted('consume'), may: [] },
  'a grant of share': { ...granted('share'), may: [] },
  'a grant of manage': { ...granted('manage'), may: ['see', 'manage'] },
  'a grant of create and publish': { ...granted('create', 'publish'), may: ['create', 'see', 'publish'] },
  'a grant of read and consume': { ...granted('read', 'consume'), may: [...READER, 'useMine'] },
  'a grant of read and share': { ...granted('read', 'share'), may: READER },
  'a grant of consume and share': { ...granted('consume', 'share'), may: [] },
  'a grant of read, consume and share': {
    ...granted('read', 'consume', 'share'),
    may: [...READER, 'useMine', 'useTheirs'],
  },
  'all rights on all topics': { ...allGranted(), may: EVERYTHING },
  'all rights by a pattern': { ...allGranted('ord*'), may: EVERYTHING },
  'all rights by a pattern that does not match': { ...allGranted('orders.*'), may: [] },
  'all rights on the start of the name': { ...allGranted('ord'), may: [] },
  'all rights for every caller': { ...allGranted('orders', '*'), may: EVERYTHING },
  'all rights for another caller': { ...allGranted('*', 'ev*'), may: [] },

  'the list for publish': { ...listed('eve', 'publish'), may: ['see', 'publish'] },
  'the list for read': { ...listed('eve', 'read'), may: READER },
  'the list for consume': { ...listed('eve', 'consume'), may: [] },
  'the list for share': { ...listed('eve', 'share'), may: [] },
  'the list for manage': { ...listed('eve', 'manage'), may: ['see', 'manage'] },
  'the lists for read and consume': { ...listed('eve', 'read', 'consume'), may: [...READER, 'useMine'] },
  'all lists, as every caller': { ...listed('*', ...ACTIONS), may: OWNER },
  'lists that name only others': { ...listed('bob', ...ACTIONS), may: [] },
  'a list for read, and a grant of consume': {
    ...listed('eve', 'read'),
    ...granted('consume'),
    may: [...READER, 'useMine'],
  },
  'a grant of read, and an empty list': { ...granted('read'), access: { read: [] }, may: READER },

  'the owner': { owner: EVE, ...listed('bob', ...ACTIONS), may: OWNER },
  'a client with the name of the member that owns the topic': { owner: { name: 'eve', key: 'member' }, may: [] },
  'a client whose key is called member': { is: { name: 'member', key: 'client' }, may: [] },
  'a member': { is: MEMBER, access: { read: [] }, ...AS_MEMBER },
  'a replica without a right': { ...AS_REPLICA, may: [] },
  'a replica with all grants': { ...AS_REPLICA, ...allGranted() },
  'a replica with the name of the owner': { ...AS_REPLICA, owner: EVE, ifMissing: [] },
  'a replica that all permissions allow': { ...AS_REPLICA, service: permissive },
  'a keyless client, where every caller has all rights': {
    ...AS_KEYLESS,
    ...allGranted('*', '*'),
    ...listed('*', ...ACTIONS),
    may: [],
  },
  'a keyless client, on a topic from before the keys': { ...AS_KEYLESS, owner: { name: '' }, may: [] },
  'a keyless client with a principal and a grant': {
    is: { name: 'eve', key: 'keyless' },
    ...granted('read'),
    may: READER,
  },
  'a keyless client with the principal member': { is: { name: 'member', key: 'keyless' }, ...AS_MEMBER },
  'anybody in a cluster without keys': { is: { name: '' }, ...AS_MEMBER },
  'the principal member': { is: { name: 'member' }, ...AS_MEMBER },
  'a principal without a right': { is: { name: 'eve' }, may: [] },
  'a principal with a grant': { is: { name: 'eve' }, ...granted('publish'), may: ['see', 'publish'] },

  "'topics' allows": { ...yes('topics'), may: OPENED },
  "'topics' allows a keyless client": { ...yes('topics'), ...AS_KEYLESS, may: OPENED },
  "'topics' allows, but the lists do not": {
    ...yes('topics'),
    ...listed('bob', ...ACTIONS),
    may: ['create'],
    ifMissing: OPENED,
  },
  "'topics' allows all but create": { ...topicsBut('create'), may: [...READER, 'publish', 'useMine'] },
  // This caller may read any name that has no list, so it can tell a missing topic from one whose lists keep it out.
  "'topics' allows all but create, but the lists do not": {
    ...topicsBut('create'),
    ...listed('bob', ...ACTIONS),
    may: [],
    ifMissing: [...READER, 'publish', 'useMine'],
  },
  "'topics' allows all but read": { ...topicsBut('read'), may: ['create', 'see', 'publish'] },
  "'topics' forbids a granted share": { ...topicsBut('share'), ...allGranted(), may: [...OPENED, 'manage'] },
  "'topics' forbids an owner with all grants": { ...no('topics'), ...allGranted(), owner: EVE, may: [] },
  "'topics' forbids a member": { ...no('topics'), is: MEMBER, ...AS_MEMBER, may: [] },
  "'consumers' allows": { ...yes('consumers'), may: [], also: ['useMyEvents', 'useTheirEvents'] },
  "'consumers' allows by name": { service: plain.allow('consumers', (_, name) => !name.startsWith('their')), may: [] },
  "'consumers' forbids": { ...no('consumers'), ...allGranted(), may: EVERYTHING, also: [] },
  "'consumers' forbids a member": { ...no('consumers'), is: MEMBER, ...AS_MEMBER },
  "'admin' allows": { ...yes('admin'), may: [], also: OPERATOR },
  "'admin' forbids a member": {
    ...no('admin'),
    is: MEMBER,
    may: EVERYTHING,
    also: ['useMyEvents', 'useTheirEvents', 'announce'],
  },
  "'*' allows": { ...yes('*'), may: [] },
  "'*' allows a grant of read": { ...yes('*'), ...granted('read'), may: READER },
  "'*' forbids all grants": { ...no('*'), ...allGranted(), may: [], also: [], readsEvents: false },
  "'*' forbids, but 'topics' allows": {
    service: no('*').service.allow('topics', () => true),
    may: OPENED,
    also: [],
    readsEvents: false,
  },
  'a client, where consumers hold back the events': { service: refusing, may: [], also: [] },
  'a member, where consumers hold back the events': { service: refusing, is: MEMBER, ...AS_MEMBER },
  'a client of a service without events': {
    service: defineService({ version: 1, topics: true }),
    may: [],
    also: [],
    readsEvents: false,
  },
  'a member of a service without events': {
    service: defineService({ version: 1, topics: true }),
    is: MEMBER,
    ...AS_MEMBER,
  },
  'all rights in a service that makes no topics': {
    service: defineService({ ...shape, topics: false }),
    ...allGranted(),
    may: OWNER,
  },
};

interface Case {
  readonly title: string;
  readonly name: BuiltInName;
  readonly subject: { readonly topic?: string; readonly consumer?: string };
  readonly need: Need;
}

const CASES = Object.entries(NEEDS).flatMap(([name, needs]) =>
  Object.entries(needs).map(
    ([subject, need]): Case => ({
      title: `${name} on ${subject}`,
      name: name as BuiltInName,
      subject: SUBJECTS[subject as keyof Needs],
      need,
    }),
  ),
);
const ABOUT_THE_TOPIC = CASES.filter(({ subject }) => subject.topic?.startsWith('orders'));

function fulfils(abilities: readonly Ability[], need: string): boolean {
  const has = (ability: string) => ability === 'anybody' || abilities.includes(ability as Ability);
  return need.split(' or ').some((way) => way.split(' and ').every(has));
}

/** Makes all of `SUBJECTS`, and then connects the caller. */
function prepare({ is = EVE, owner, grant, access = {}, service: code = plain }: Caller, { hasTopic = true } = {}) {
  const service = new TestService(plain);
  const member = service.connect(MEMBER);
  // A consumer belongs to a name. As members, these two need no right that would have to be taken back.
  const makers = {
    my: service.connect({ ...MEMBER, name: is.name }),
    their: service.connect({ ...MEMBER, name: 'ann' }),
  };
  if (hasTopic) {
    const creating = { caller: '*', rights: ['create'] };
    member.call(...valid('aeron.grant', creating));
    service.connect(owner ?? 'otto').call(...valid('aeron.create', { settings: { access } }));
    member.call(...valid('aeron.revoke', creating));
    member.call(...valid('aeron.publish'));
    member.call('place', null);
    for (const topic of ['orders', '$events']) {
      for (const [whose, maker] of Object.entries(makers)) {
        const single = { topic, consumer: `${whose}Single` };
        const { epoch } = maker.call<{ epoch: number }>(...valid('aeron.acquire', single));
        // The name is free, so that a wait for it is answered.
        maker.call(...valid('aeron.commit', { ...single, epoch, offset: 0, isLast: true }));
        maker.call(...valid('aeron.join', { topic, consumer: `${whose}Shared`, instance: 2 }));
      }
    }
    makers.their.call(...valid('aeron.acquire', SUBJECTS.theirsOnMyDead));
  }
  if (grant !== undefined) {
    member.call('aeron.grant', grant);
  }
  service.replaceCode(code);
  return { state: service.state, client: service.connect(is) };
}

type Scene = ReturnType<typeof prepare>;

function messageOf({ state, client }: Scene, { name, subject }: Case) {
  if (name === 'aeron.acceptLoss') {
    return messageFor(client, name, { loss: emptyLossOf(state.topics.all.get('orders')) });
  }
  const consumer = state.topics.all.get(subject.topic ?? '')?.consumers.get(subject.consumer ?? '');
  const needsEpoch = 'epoch' in BUILT_IN_CALLS[name].fields && consumer?.kind === 'single';
  return messageFor(client, name, needsEpoch ? { ...subject, epoch: consumer.epoch } : subject);
}

/** A refusal in the log changes only the hash of the results, and the stored answers of its caller. */
function stateOf({ state: { topics, scalars, announcements } }: Scene): string {
  return JSON.stringify([topicSections(topics), { ...scalars, resultHash: 0 }, [...announcements]]);
}

/** Sends the call by each way in. The log comes last, because only it may change something. */
function observe(scene: Scene, each: Case) {
  const { client, state } = scene;
  const message = messageOf(scene, each);
  const [screening, fullDisk] = [false, true].map((isDiskFull) => {
    const { passes, outcome } = client.screen(message, { isDiskFull });
    return passes ? 'passes' : codeOf(outcome);
  });
  const leader = codeOf(client.askLeader(message));
  const standby = codeOf(client.askStandby(message));
  const { outcome, isJunk } = client.log(message);
  const log = each.name === 'announce' && state.announcements.size > 0 ? 'ok' : codeOf(outcome);
  // Whether a hello is junk is no matter of rights. See screening.test.ts.
  return { screening, fullDisk, leader, standby, log, isJunk: isJunk && each.name !== 'hello' };
}

/** @param code `ok`, or that of the refusal. */
function expectationOf({ name, subject }: Case, code: string): ReturnType<typeof observe> {
  if (BUILT_IN_CALLS[name].kind === 'query' || name === 'status') {
    const standby = code === 'ok' && subject.consumer !== undefined ? 'READ_ONLY' : code;
    return { screening: code, fullDisk: code, leader: code, standby, log: code, isJunk: true };
  }
  const asQuery = { leader: 'INVALID_MESSAGE', standby: 'READ_ONLY' };
  if (code === 'ok') {
    const fullDisk = REFUSED_AT_FULL_DISK.includes(name) ? 'DISK_FULL' : 'passes';
    return { screening: 'passes', fullDisk, ...asQuery, log: 'ok', isJunk: false };
  }
  const refusal = name === 'announce' ? 'no answer' : code;
  return { screening: refusal, fullDisk: refusal, ...asQuery, log: refusal, isJunk: true };
}

/** There are thousands of cases, and `expect` takes longer than one of them. So it only reports a difference. */
function expectSame({ title }: Case, actual: unknown, expected: unknown): void {
  if (JSON.stringify(actual) !== JSON.stringify(expected)) {
    expect({ [title]: actual }).toEqual({ [title]: expected });
  }
}

function check(scene: Scene, each: Case, code: string): void {
  expectSame(each, observe(scene, each), expectationOf(each, code));
}

it('each built-in call has expectations', () => {
  expect(new Set(CASES.map(({ name }) => name))).toEqual(new Set(CALL_NAMES));
});

describe.each(Object.entries(CALLERS))('%s', (_, caller) => {
  const { may, ifMissing = may, also = ['useMyEvents'], readsEvents = true } = caller;
  const isAllowed = ({ need }: Case) =>
    fulfils([...may, ...also, ...(readsEvents ? (['readEvents'] as const) : [])], need);

  it('can make the expected calls, and the others change nothing', () => {
    const scene = prepare(caller);
    const before = stateOf(scene);
    const names = scene.client.call<TopicInfo[]>(...valid('aeron.topics')).map(({ name }) => name);
    expect(names).toEqual([readsEvents && '$events', may.includes('see') && 'orders'].filter(Boolean));
    for (const each of CASES.filter((one) => !isAllowed(one))) {
      check(scene, each, 'FORBIDDEN');
    }
    expect(stateOf(scene)).toBe(before);
    for (const each of CASES.filter(isAllowed)) {
      check(scene, each, 'ok');
    }
  });

  it('learns that the topic is missing only if it could create it, or could make the call', () => {
    const scene = prepare(caller, { hasTopic: false });
    const mayCreate = ifMissing.includes('create');
    for (const each of ABOUT_THE_TOPIC.filter(({ need }) => !need.includes('useTheirs'))) {
      if (each.name === 'aeron.create') {
        check(prepare(caller, { hasTopic: false }), each, mayCreate ? 'ok' : 'FORBIDDEN');
      } else if (['aeron.await', 'aeron.receive'].includes(each.name) && fulfils(ifMissing, each.need)) {
        // A standby refuses each wait for a consumer before it looks for the topic.
        expectSame(each, observe(scene, each), { ...expectationOf(each, 'UNKNOWN_TOPIC'), standby: 'READ_ONLY' });
      } else {
        check(scene, each, mayCreate || fulfils(ifMissing, each.need) ? 'UNKNOWN_TOPIC' : 'FORBIDDEN');
      }
    }
  });

  if (may.length === 0 && ifMissing.length === 0) {
    it('gets the same words whether or not the topic exists', () => {
      const scenes = [true, false].map((hasTopic) => prepare(caller, { hasTopic }));
      for (const each of ABOUT_THE_TOPIC) {
        const [withTopic, without] = scenes.map((scene) => scene.client.log(messageOf(scene, each)).outcome);
        expectSame(each, withTopic, without);
      }
    });
  }
});
