// SPDX-License-Identifier: Apache-2.0

import { PeerQuotas } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA } from '@aeron/codecs/internal-cluster';
import type { AtomicBuffer } from '@aeron/core';
import type { ClusterMember } from '../../config/cluster-members.ts';
import { initialMembersOf } from '../../consensus/addresses.ts';
import { planMembers } from '../../launcher/port-plan.ts';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../../protocol/message-writer.ts';
import { CurrentMembership } from '../base/current-membership.ts';
import { MemberInbox } from './member-inbox.ts';
import { ClusterTrailer, type TrailerSettings } from './peer-gate.ts';

type PeerSettings = TrailerSettings & {
  readonly members: readonly ClusterMember[];
  readonly changeTermId: number;
  readonly incarnationId?: number;
};

const members = planMembers(['a', 'b', 'c']);
const OWN: PeerSettings = {
  members,
  changeTermId: -1,
  membersCheck: 'endpoints',
  clusterId: 0,
  appVersion: 1,
  isAppVersionStrict: true,
  timeUnit: 'MILLIS',
};
const POLICY = { authenticator: 0, authorisation: 0, maxSessions: 10, peerMaxSessions: 0 };
const COMMIT = { leadershipTermId: 1, logPosition: 640, leaderMemberId: 1 };
const VOTE_REQUEST = {
  logLeadershipTermId: 0,
  logPosition: 0,
  candidateTermId: 1,
  candidateMemberId: 1,
  protocolVersion: 1 << 16,
};
const READ = { leadershipTermId: 1, round: 1, memberId: 1 };
const REPORT = {
  correlationId: 1,
  memberId: 1,
  diskId: 1,
  incarnationId: 0,
  candidateTermId: 0,
  logStartPosition: 0,
  logLeadershipTermId: 0,
  logPosition: 640,
  initialTermId: 0,
  termBufferLength: 65_536,
  mtuLength: 8192,
  isRejoining: false,
  hasLostData: false,
  isBootstrapping: false,
  hasJavaPeer: false,
  sourceId: 0,
  initialMembers: [],
  snapshots: [],
};
const NO_FORMAT = { termBufferLength: 0, mtuLength: 0 };
const SNAPSHOT = {
  recordingId: 1,
  leadershipTermId: 0,
  termBaseLogPosition: 0,
  logPosition: 640,
  timestamp: 0,
  serviceId: 0,
};
const UNFRAGMENTED = 0xc0;

/** @param sender its settings; left out for a Java member, which sends no trailer. */
function encode<Name extends ClusterMessageName>(
  name: Name,
  fields: ClusterMessageFields<Name>,
  sender?: Partial<PeerSettings>,
): AtomicBuffer {
  const settings = { ...OWN, ...sender };
  const trailer = new ClusterTrailer(settings, POLICY);
  trailer.setConfiguration({ ...initialMembersOf(settings.members), changeTermId: settings.changeTermId });
  trailer.setIncarnation(settings);
  const writer = new MessageWriter(sender && trailer.buffer);
  return writer.buffer.slice(0, writer.encode(name, fields));
}

/** Receives the messages of one peer. */
function receive(...received: AtomicBuffer[]) {
  return receiveAs({}, ...received);
}

function receiveAs(
  { changeTermId = -1, incarnationId }: Partial<PeerSettings>,
  ...received: AtomicBuffer[]
): { errors: string[]; types: string[] } {
  const header = { flags: UNFRAGMENTED, context: { sourceIdentity: 'b:1', identity: 'address:b' } };
  const pollBatched = (onFragment: (...fragment: unknown[]) => void): void => {
    for (const buffer of received) {
      onFragment(buffer, 0, buffer.capacity, header);
    }
  };
  const errors: string[] = [];
  const types: string[] = [];
  const inbox = new MemberInbox(
    { images: [{ pollBatched }] } as never,
    {
      config: OWN,
      policy: POLICY,
      memberFiles: { record: { incarnationId } },
      membership: new CurrentMembership(
        { change: () => undefined, changeWithOneSync: () => undefined, isStoring: false },
        { memberId: 0, configuration: { ...initialMembersOf(members), changeTermId } },
      ),
      onError: ({ message }) => errors.push(message),
    },
    new PeerQuotas('CONSENSUS_ASSEMBLY', { increment: () => undefined }),
  );
  const keep =
    (prefix: string) =>
    ({ type, isFromJava }: { type: string; isFromJava?: boolean }) =>
      types.push(prefix + type + (isFromJava ? ' of Java' : ''));
  inbox.poll({
    owners: { rules: keep(''), recoveryProbe: keep(''), reads: keep('reads: '), backups: keep('backups: ') },
    onOtherConfiguration: (memberId) => types.push(`another configuration: ${memberId}`),
    knownTermId: () => Number.POSITIVE_INFINITY,
  });
  if (inbox.hasJavaPeer && types.some((type) => type.startsWith('backups'))) {
    errors.push('a backup counts as a Java member');
  }
  types.push(...[0, 1, 2, 9].filter((id) => inbox.lastContact(id)?.hasStopped).map((id) => `stopped: ${id}`));
  return { errors, types };
}

describe('the inbox', () => {
  it('gives each message to its owner, and drops one without an owner', () => {
    const fields = { correlationId: 1, responseStreamId: 2, version: 3, logPosition: 4, responseChannel: 'aeron:ipc' };
    const query = encode('BackupQuery', { ...fields, encodedCredentials: new Uint8Array(0) });
    expect(
      receive(
        encode('ReadHeartbeat', READ, {}),
        encode('NoServiceDigest', { memberId: 1, serviceId: 0, logPosition: 0 }, {}),
        query.slice(0, query.capacity - 4), // as applications written for Java Aeron send it
        encode('CommitPosition', COMMIT, {}),
      ),
    ).toEqual({ errors: [], types: ['reads: ReadHeartbeat', 'backups: BackupQuery', 'CommitPosition'] });
  });

  it("hides an announced stop from the rules, accepts it only from another member, and clears it at that member's next message", () => {
    const stop = (memberId: number, sender = {}) => encode('MemberStopping', { memberId }, sender);
    expect(receive(stop(1)).types).toEqual(['stopped: 1']);
    expect(receive(stop(1), encode('CommitPosition', COMMIT, {})).types).toEqual(['CommitPosition']);
    expect([stop(0), stop(9), stop(1, { clusterId: 1 })].flatMap((each) => receive(each).types)).toEqual([]);
    expect(receiveAs({ incarnationId: 7 }, stop(1, { incarnationId: 8 })).types).toEqual([]);
  });

  it('defers the messages of a peer with another configuration, but only until it has the same', () => {
    expect(
      receive(encode('RequestVote', VOTE_REQUEST, { changeTermId: 0 }), encode('CommitPosition', COMMIT, {})),
    ).toEqual({
      errors: [],
      types: ['another configuration: 1', 'CommitPosition'],
    });
  });

  it.each([-1, 2, 4])('accepts nothing from the configuration of term %i after a change in term 3', (changeTermId) => {
    const sender = { changeTermId };
    const messages = [
      encode('RequestVote', VOTE_REQUEST, sender),
      encode('ReadHeartbeatAck', READ, sender),
      encode('LogStateReport', REPORT, sender),
    ];
    expect(receiveAs({ changeTermId: 3 }, ...messages).types).toEqual(Array(3).fill('another configuration: 1'));
  });

  it('accepts nothing from a Java member after a change of the members', () => {
    expect(receiveAs({ changeTermId: 0 }, encode('RequestVote', VOTE_REQUEST)).types).toEqual([]);
  });

  it.each([8, 10])('of incarnation 9 accepts only the recovery probe from incarnation %i', (incarnationId) => {
    const commit = encode('CommitPosition', COMMIT, { incarnationId });
    expect(
      receiveAs({ incarnationId: 9 }, commit, commit, encode('LogStateReport', REPORT, { incarnationId })),
    ).toEqual({
      errors: [expect.stringContaining('belongs to another cluster')],
      types: ['LogStateReport'],
    });
  });

  it('skips an invalid message, and continues', () => {
    const corrupt = encode('CommitPosition', COMMIT);
    corrupt.putUint16(4, CLUSTER_SCHEMA.id + 1);
    expect(receive(corrupt, encode('CommitPosition', COMMIT))).toEqual({
      errors: [expect.stringContaining('schemaId')],
      types: ['CommitPosition of Java'],
    });
  });

  it.each<[string, Partial<ClusterMessageFields<'LogStateReport'>>]>([
    ['termBufferLength=100000', { termBufferLength: 100_000 }],
    ['termBufferLength=0', { ...NO_FORMAT, snapshots: [SNAPSHOT] }],
    ['mtuLength=32', { mtuLength: 32 }],
    ['mtuLength=1400', { mtuLength: 1400 }],
    ['mtuLength=8224', { mtuLength: 8224 }],
    ['mtuLength=65536', { termBufferLength: 2 ** 24, mtuLength: 65_536 }],
  ])('skips a log state report with %s, and continues', (item, invalid) => {
    const reports = [invalid, {}, NO_FORMAT].map((fields) => encode('LogStateReport', { ...REPORT, ...fields }, {}));
    expect(receive(...reports)).toEqual({
      errors: [expect.stringContaining(`memberId=1 ${item}`)],
      types: ['LogStateReport', 'LogStateReport'],
    });
  });

  it.each<[string, Partial<PeerSettings> | undefined]>([
    ['the same settings', {}],
    ['no trailer', undefined],
    ['another patch version', { appVersion: 5 }],
    ['other endpoints on purpose', { members: planMembers(['a', 'b', 'd']), membersCheck: 'ids' }],
  ])('admits a peer with %s', (_, sender) => {
    expect(receive(encode('CommitPosition', COMMIT, sender))).toEqual({
      errors: [],
      types: [sender ? 'CommitPosition' : 'CommitPosition of Java'],
    });
  });

  it.each([
    ['a different cluster id', encode('CommitPosition', COMMIT, { clusterId: 1 })],
    ['different ids', encode('CommitPosition', COMMIT, { members: members.slice(0, 2), membersCheck: 'ids' })],
    ['different consensus endpoints', encode('CommitPosition', COMMIT, { members: planMembers(['a', 'b', 'd']) })],
    ['an incompatible time unit', encode('CommitPosition', COMMIT, { timeUnit: 'NANOS' })],
    ['an incompatible app version', encode('CommitPosition', COMMIT, { appVersion: 1 << 16 })],
    ['a different minor app version', encode('CommitPosition', COMMIT, { appVersion: 1 << 8 })],
    ['a different protocol version', encode('RequestVote', { ...VOTE_REQUEST, protocolVersion: 2 << 16 })],
    ['an id that matches none of the other members', encode('CommitPosition', { ...COMMIT, leaderMemberId: 7 })],
    ['an id that matches none of the other members', encode('CommitPosition', { ...COMMIT, leaderMemberId: 0 })],
    ['an id that matches none of the other members', encode('ReadHeartbeatAck', { ...READ, memberId: 7 }, {})],
    [
      'an id that matches none of the other members',
      encode('NoServiceDigest', { memberId: 0, serviceId: 0, logPosition: 0 }, {}),
    ],
    ['sent a term or position out of range', encode('ReadHeartbeat', { ...READ, leadershipTermId: 2 ** 60 }, {})],
    ['sent a term or position out of range', encode('RequestVote', { ...VOTE_REQUEST, candidateTermId: 2 ** 60 })],
    ['sent a term or position out of range', encode('RequestVote', { ...VOTE_REQUEST, logLeadershipTermId: 2 ** 60 })],
    ['sent a term or position out of range', encode('CommitPosition', { ...COMMIT, logPosition: 2 ** 60 })],
    ['sent a term or position out of range', encode('CommitPosition', { ...COMMIT, logPosition: -2 })],
  ])('rejects a peer that has %s, and reports it once', (reason, message) => {
    expect(receive(message, message, encode('CommitPosition', COMMIT))).toEqual({
      errors: [expect.stringContaining(`the peer at b:1 was rejected: it has ${reason}`)],
      types: [],
    });
  });
});
