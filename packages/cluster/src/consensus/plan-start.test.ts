// SPDX-License-Identifier: Apache-2.0
import { memberFromAddress } from '../config/cluster-members.ts';
import { initialMembersOf, withNewAddress } from './addresses.ts';
import {
  identify,
  mayBootstrap,
  type ProbedLogState,
  planStart,
  type StartInfo,
  type StartRecord,
  type StartRule,
  type StartSettings,
} from './plan-start.ts';

const membersAt = (hosts: string) => [...hosts].map((host, id) => memberFromAddress(id, `${host}:9000`));
const initialMembers = (hosts: string) => initialMembersOf(membersAt(hosts));
const changed = (hosts: string) => ({ ...initialMembers(hosts), termId: 5, changeTermId: 4 });
const ORIGIN = { sourceId: 77, initialDiskIds: [] };

describe('which member starts', () => {
  /** @param peers one letter for each host. The capital one is this member. */
  const settings = (peers: string, more: Partial<StartSettings> = {}): StartSettings => {
    const members = membersAt(peers.toLowerCase());
    const member = members[peers.search(/[A-Z]/)] as StartSettings['member'];
    return { join: [], members, member, membersCheck: 'endpoints', ...more };
  };
  const JOIN = { join: ['x:9002'] };
  const used = { incarnationId: 9, memberId: 1 };
  const abc = { configuration: initialMembers('abc') };
  const moved = { configuration: withNewAddress(abc.configuration, memberFromAddress(2, 'm:9000')) };
  const alone = { ...used, memberId: 0, configuration: initialMembers('a') };
  const restored = { ...abc, origin: ORIGIN };

  it.each<[string, StartSettings, StartRecord, string]>([
    ['an empty initial member', settings('aBc'), {}, '1 of a,b,c'],
    ['an empty member with join', settings('B', JOIN), {}, 'join'],
    ['an initial member with data', settings('aBc'), { ...used, configuration: initialMembers('abc') }, '1 of a,b,c'],
    ['a member with old settings', settings('B'), { ...used, configuration: changed('abc') }, '1 of a,b,c'],
    ['a member at a new address', settings('X', JOIN), { ...used, configuration: changed('abc') }, '1 of a,x,c'],
    ['the disk of another member', settings('C'), { ...used, configuration: changed('abc') }, 'OTHER_OWNER'],
    ['a seeded disk elsewhere', settings('X'), { incarnationId: 9, configuration: changed('abc') }, 'NOT_IN_DIRECTORY'],
    ['an initial member with fewer peers', settings('A'), { configuration: initialMembers('abc') }, 'FEWER_MEMBERS'],
    [
      'a cluster of one with join',
      settings('A', JOIN),
      { ...used, memberId: 0, configuration: initialMembers('a') },
      'OWN_CLUSTER',
    ],
    ['a cluster of one', settings('A'), alone, '0 of a'],
    ['the last member with join', settings('A', JOIN), { ...alone, configuration: changed('a') }, '0 of a'],
    ['more peers beside Java members', settings('aBcd'), { ...abc, memberId: 1, incarnationId: 0 }, '1 of a,b,c,d'],
    ['other peers for a seeded disk', settings('xBc'), { ...moved, incarnationId: 9 }, '1 of x,b,c'],
    ['other peers, of which one has moved', settings('xBy'), { ...used, ...moved }, '1 of x,b,m'],
    ['other peers with join', settings('xBy', JOIN), { ...used, ...abc }, '1 of a,b,c'],
    ['other peers after a change', settings('xBy'), { ...used, configuration: changed('abc') }, '1 of a,b,c'],
    [
      'peers with other ids',
      settings('aB', { members: [memberFromAddress(3, 'x:9000'), ...membersAt('abc').slice(1)] }),
      { ...used, ...abc },
      '1 of a,b,c',
    ],
    ['more peers than the cluster has', settings('xByz'), { ...used, ...abc }, '1 of a,b,c'],
    ['a restored disk of another member', settings('aBc'), { ...restored, memberId: 0 }, 'OTHER_OWNER'],
    ['a restore of one elsewhere', settings('X'), { origin: ORIGIN, configuration: changed('a') }, 'NOT_IN_BACKUP'],
    ['a restore with a moved peer', settings('aBc'), { ...restored, ...moved }, '1 of a,b,m'],
    ['a restored member that moves later', settings('X'), { ...restored, ...used }, '1 of a,x,c'],
    ['a backup', settings('A'), { backedUpConfiguration: changed('abc') }, 'IS_BACKUP'],
    ['half a restore', settings('A'), { origin: ORIGIN }, 'RESTORE_INCOMPLETE'],
    ['a restored initial member', settings('A'), { origin: ORIGIN, configuration: changed('abc') }, '0 of a,b,c'],
    [
      'a restored member with join',
      settings('C', JOIN),
      { origin: ORIGIN, configuration: changed('abc') },
      '2 of a,b,c',
    ],
    ['a restore elsewhere', settings('X'), { origin: ORIGIN, configuration: changed('abc') }, 'NOT_IN_BACKUP'],
    [
      'a restore with other peers',
      settings('Axy'),
      { origin: ORIGIN, configuration: initialMembers('abc') },
      'NOT_IN_BACKUP',
    ],
    [
      'a restore whose members have their own lists',
      settings('Axy', { membersCheck: 'ids' }),
      { origin: ORIGIN, configuration: initialMembers('abc') },
      '0 of a,x,y',
    ],
    [
      'a forced member at a new address',
      settings('X'),
      { origin: ORIGIN, memberId: 0, configuration: changed('a') },
      '0 of x',
    ],
  ])('%s', (_, given, record, expected) => {
    const identity = identify(given, record);
    const { configuration, memberId } = identity.action === 'start' ? identity.membership : {};
    const hosts = configuration?.members.map(({ endpoints }) => endpoints[0]);
    expect('code' in identity ? identity.code : hosts ? `${memberId} of ${hosts}` : identity.action).toBe(expected);
  });

  it('an initial member at a new address counts a move', () => {
    const configuration = withNewAddress(abc.configuration, memberFromAddress(1, 'x:9000'));
    expect(identify(settings('aXc'), { ...used, ...abc })).toMatchObject({ membership: { configuration } });
  });

  it('a seeded disk at an unknown address reports the addresses of the stored members', () => {
    expect(identify(settings('X'), { incarnationId: 9, configuration: changed('abc') })).toMatchObject({
      code: 'NOT_IN_DIRECTORY',
      details: expect.stringContaining('storedMembers=[a:9000 b:9000 c:9000]'),
    });
  });

  it('a restored member does not take the id of another', () => {
    const configuration = withNewAddress(moved.configuration, memberFromAddress(1, 'n:9000'));
    const rejection = identify(settings('aMn'), { origin: ORIGIN, configuration });
    expect(JSON.stringify(rejection)).toMatch(/NOT_IN_BACKUP.*a:9000 n:9000 m:9000/);
  });
});

describe('what member 1 with the disk id 10 does', () => {
  const disk = (memberId: number, more: Partial<ProbedLogState> = {}): ProbedLogState => ({
    memberId,
    diskId: 100 * (memberId + 1),
    incarnationId: 0,
    candidateTermId: 3,
    hasLostData: false,
    isBootstrapping: false,
    sourceId: 0,
    initialMembers: [],
    ...more,
  });
  const restored = (memberId: number, more = {}) => disk(memberId, { sourceId: 77, isBootstrapping: true, ...more });
  const begun = (memberId: number, ...diskIds: number[]) =>
    disk(memberId, { sourceId: 77, incarnationId: 8, initialMembers: diskIds.map((diskId) => ({ diskId })) });
  const ALONE = { memberId: 0, configuration: initialMembers('a') };
  const EMPTY = { missingData: 'EMPTY' } as const;
  const CORRUPT = { missingData: 'CORRUPT' } as const;
  const RESTORED = { origin: ORIGIN };
  const FOREIGN_MEMBER = { foreignMemberAddress: 'x:1' };
  const ONE_IN_REPAIR = {
    ...EMPTY,
    probeReplies: [disk(0, { incarnationId: 9 }), disk(2, { incarnationId: 9, hasLostData: true })],
  };
  const asStandby = (hosts: string) => {
    const configuration = changed(hosts);
    const members = configuration.members.map((each) => (each.id === 1 ? { ...each, role: 'standby' as const } : each));
    return { configuration: { ...configuration, members } };
  };

  it.each<[StartRule, Partial<StartInfo>, string]>([
    ['OWN_INCARNATION', { ...ALONE, incarnationId: 9 }, 'continue 9'],
    ['OWN_INCARNATION', { incarnationId: 9, hasListened: false }, 'continue 9'],
    ['OWN_INCARNATION', { incarnationId: 9, missingData: 'CORRUPT' }, 'repair 9'],
    ['MAJORITY_LOST', { ...EMPTY, probeReplies: [disk(0, { incarnationId: 9 }), disk(2)] }, 'wait'],
    ['MAJORITY_LOST', ONE_IN_REPAIR, 'wait'],
    ['MAJORITY_LOST', { ...ONE_IN_REPAIR, leadershipTermId: 2 }, 'wait'],
    ['OTHERS_HAVE_INCARNATION', { ...ONE_IN_REPAIR, leadershipTermId: 3 }, 'repair 9'],
    [
      'OTHERS_HAVE_INCARNATION',
      { ...EMPTY, ...asStandby('abc'), probeReplies: [disk(0, { incarnationId: 9 }), disk(2)] },
      'repair 9',
    ],
    ['OTHERS_HAVE_INCARNATION', { ...EMPTY, probeReplies: [disk(0, { incarnationId: 410 }), disk(2)] }, 'repair 410'],
    [
      'OTHERS_HAVE_INCARNATION',
      { ...EMPTY, hasListened: false, probeReplies: [disk(0, { incarnationId: 9 })] },
      'repair 9',
    ],
    ['OTHERS_HAVE_INCARNATION', { probeReplies: [disk(0, { incarnationId: 9 })] }, 'join 9'],
    [
      'OTHERS_HAVE_INCARNATION',
      { probeReplies: [disk(0, { incarnationId: 9 }), disk(2, { incarnationId: 8 })] },
      'wait',
    ],
    ['OTHERS_HAVE_INCARNATION', { ...ONE_IN_REPAIR, missingData: undefined }, 'join 9'],
    ['OTHERS_HAVE_INCARNATION', { ...ONE_IN_REPAIR, incarnationId: 0 }, 'repair 9'],
    ['OTHERS_HAVE_INCARNATION', { ...ONE_IN_REPAIR, hasJavaMember: true }, 'repair 9'],
    ['LISTENING', { ...EMPTY, hasListened: false, probeReplies: [disk(0), disk(2)] }, 'wait'],
    ['LISTENING', { hasListened: false, isRejoinEnabled: false }, 'wait'],
    ['CLAIMED', { ...ALONE, ...FOREIGN_MEMBER, hasWaitedForReplies: false }, 'wait'],
    ['CLAIMED', { ...ALONE, ...FOREIGN_MEMBER }, 'CLAIMED'],
    ['CLAIMED', { ...FOREIGN_MEMBER, isRejoinEnabled: false }, 'CLAIMED'],
    ['OTHERS_RESTORED', { ...EMPTY, probeReplies: [restored(0), disk(2)] }, 'wait'],
    ['DEFERRED_INCARNATION', { isRejoinEnabled: false }, 'continue 0'],
    ['DEFERRED_INCARNATION', { incarnationId: 0, hasListened: false }, 'continue 0'],
    ['FIRST_START', { ...EMPTY, probeReplies: [disk(0), disk(2)] }, 'bootstrap 410'],
    ['FIRST_START', { ...CORRUPT, probeReplies: [disk(0), disk(2)] }, 'repair 410'],
    ['FIRST_START', { ...CORRUPT, ...FOREIGN_MEMBER, incarnationId: 0 }, 'repair 0'],
    ['FIRST_START', { ...FOREIGN_MEMBER, configuration: changed('abc') }, 'wait'],
    ['FIRST_START', ALONE, 'bootstrap 10'],
    ['FIRST_START', { ...ALONE, isRejoinEnabled: false }, 'bootstrap 10'],
    ['FIRST_START', { ...EMPTY, probeReplies: [disk(0)] }, 'wait'],
    ['FIRST_START', { ...EMPTY, configuration: changed('abc'), probeReplies: [disk(0), disk(2)] }, 'wait'],
    ['FIRST_START', { ...EMPTY, hasJavaMember: true }, 'repair 0'],
    ['FOREIGN_MEMBER', { ...RESTORED, ...ALONE, ...FOREIGN_MEMBER }, 'CLUSTER_RUNNING'],
    ['OLD_INCARNATION', { ...RESTORED, probeReplies: [disk(0, { incarnationId: 9 }), restored(2)] }, 'CLUSTER_RUNNING'],
    ['NOT_LISTENED', { ...RESTORED, ...ALONE, hasListened: false }, 'wait'],
    ['RESTORED_BESIDE_JAVA', { ...RESTORED, hasJavaMember: true }, 'join 0'],
    ['RESTORED_BESIDE_JAVA', { ...RESTORED, ...CORRUPT, hasJavaMember: true }, 'repair 0'],
    ['INITIAL_DISK', { ...RESTORED, probeReplies: [begun(0, 100, 10)] }, 'join 8 by 100,10'],
    ['LATE_DISK', { ...RESTORED, probeReplies: [begun(0, 100, 300), disk(2, { incarnationId: 8 })] }, 'repair 8'],
    ['EARLIER_RESTORE', { ...RESTORED, probeReplies: [begun(0, 100, 300), restored(2)] }, 'wait'],
    ['EARLIER_RESTORE', { ...RESTORED, probeReplies: [begun(0, 100, 5), restored(2)] }, 'CLUSTER_RUNNING'],
    ['EARLIER_RESTORE', { ...RESTORED, ...asStandby('abcd'), probeReplies: [begun(0, 100, 300), restored(3)] }, 'wait'],
    ['EARLIER_RESTORE', { ...RESTORED, ...CORRUPT, probeReplies: [begun(0, 100, 10)] }, 'wait'],
    ['MAJORITY', { ...RESTORED, ...CORRUPT, probeReplies: [restored(2)] }, 'wait'],
    ['MAJORITY', { ...RESTORED, ...asStandby('abcd'), probeReplies: [restored(2), restored(3)] }, 'wait'],
    ['MAJORITY', { ...RESTORED, probeReplies: [restored(2, { diskId: 0 })] }, 'wait'],
    ['MAJORITY', { ...RESTORED, ...ALONE }, 'bootstrap 42 by 10'],
    ['MAJORITY', { ...RESTORED, probeReplies: [restored(2)] }, 'bootstrap 42 by 10,300'],
    ['MAJORITY', { ...RESTORED, probingIds: [0, 2], probeReplies: [restored(2)] }, 'wait'],
    ['MAJORITY', { ...RESTORED, probingIds: [0, 2], probeReplies: [disk(0), restored(2)] }, 'bootstrap 42 by 10,300'],
    ['MAJORITY', { ...RESTORED, hasWaitedForReplies: false, probeReplies: [restored(2)] }, 'wait'],
    ['MAJORITY', { ...RESTORED, probeReplies: [restored(0, { diskId: 0 }), restored(2)] }, 'wait'],
    ['MAJORITY', { ...RESTORED, probeReplies: [disk(0), restored(2, { sourceId: 78 })] }, 'wait'],
  ])('%s: %j', (row, info, expected) => {
    const plan = planStart({
      memberId: 1,
      configuration: initialMembers('abc'),
      diskId: 10,
      randomId: 42,
      missingData: undefined,
      isRejoinEnabled: true,
      hasListened: true,
      hasWaitedForReplies: true,
      probeReplies: [],
      probingIds: [],
      hasJavaMember: false,
      leadershipTermId: -1,
      ...info,
    });
    const text =
      'code' in plan ? plan.code : 'incarnationId' in plan ? `${plan.action} ${plan.incarnationId}` : plan.action;
    const disks = 'initialDiskIds' in plan ? ` by ${plan.initialDiskIds}` : '';
    expect([plan.row, text + disks]).toEqual([row, expected]);
  });
});

it('a new member that was contacted by another cluster takes part in no bootstrap', () => {
  const record = { configuration: initialMembers('abc'), foreignMemberAddress: 'x:1' };
  expect([mayBootstrap(record), mayBootstrap({ ...record, incarnationId: 0 })]).toEqual([false, true]);
});
