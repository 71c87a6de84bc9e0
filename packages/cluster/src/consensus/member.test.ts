// SPDX-License-Identifier: Apache-2.0
/** The checks that stop a member if one of its rules is wrong. No input reaches them, so the tests change its state. */
import { configurationOf, LOG_POSITION, newLeadershipTermFor, RECOVERED, SETTINGS } from '../testing/member-harness.ts';
import { ConsensusRules } from './consensus-rules.ts';
import { LogTerms } from './log-terms.ts';
import { Member } from './member.ts';
import { Follower } from './roles.ts';

type Case = [message: string, misbehave: (member: Member) => unknown];

const term = (leadershipTermId: number, termBaseLogPosition = LOG_POSITION) => ({
  leadershipTermId,
  termBaseLogPosition,
});

function canvassing(): Member {
  const member = new Member(SETTINGS, { ...RECOVERED, commitPosition: 640 });
  new ConsensusRules(member).step(0, { type: 'tick' });
  return member;
}

it.each<Case>([
  ['second vote in a term', ({ votes }) => votes.cast(2, 1, LOG_POSITION)],
  ['must start at the end of the log', ({ log }) => log.storeTerm(term(3, LOG_POSITION - 32))],
  ['must start at the end of the log', ({ log }) => log.storeTerm(term(3, LOG_POSITION + 32))],
  ['terms out of order', () => new LogTerms([term(2), term(2)])],
  ['terms out of order', () => new LogTerms([term(2), term(3, 0)])],
  ['is not in the log', ({ log }) => log.terms.termBasePositionOf(1)],
  [
    'committed entries must not be removed',
    ({ log }) => log.close({ type: 'conflictingSuffix', position: 608, leadershipTermId: 2 }),
  ],
  ['is not in the member list', (member) => member.storeConfiguration(configurationOf(0))],
])('a member rejects a wrong change of its state: %s', (message, misbehave) => {
  expect(() => misbehave(canvassing())).toThrow(message);
});

const STEPS = {
  campaign: (member) => member.campaign(),
  ballot: (member) => member.enter('CANDIDATE_BALLOT'),
  lead: (member) => member.lead(''),
  serve: (member) =>
    (['LEADER_REPLAY', 'LEADER_INIT', 'LEADER_READY', 'CLOSED'] as const).map((to) => member.enter(to)),
  follow: (member) => member.follow(new Follower(newLeadershipTermFor(3))),
  copy: (member) => member.follow(new Follower(newLeadershipTermFor(3), 2 * LOG_POSITION)),
  hearLaterTerm: ({ votes }) => votes.observe(9),
  vote: ({ votes }) => votes.cast(4, 1, LOG_POSITION),
  promise: ({ votes }) => votes.makeBinding(),
  storeTerm: ({ log }) => log.storeTerm(term(log.terms.lastTermId + 1)),
  close: ({ log }) => log.close(),
} satisfies Record<string, Case[1]>;

it.each<[string, (keyof typeof STEPS)[]]>([
  ['the next candidate term is higher than all terms in the log', ['storeTerm']],
  ['a member takes no part in an election while its log closes', ['close']],
  ['a candidate has voted for itself', ['vote', 'ballot']],
  ['a candidate campaigns in a new term', ['campaign', 'storeTerm', 'ballot']],
  ['a leader has not voted in a later term', ['campaign', 'ballot', 'lead', 'campaign']],
  ['a leader has not voted in a later term', ['vote', 'ballot', 'lead']],
  ['a leader has stored its term', ['campaign', 'ballot', 'lead', 'hearLaterTerm', 'storeTerm']],
  ['a leader serves only after it has applied all earlier terms', ['campaign', 'ballot', 'lead', 'serve']],
  ['a follower never follows a leader that its vote has fenced', ['vote', 'promise', 'storeTerm', 'follow']],
  ['a follower stores the term of its leader', ['follow']],
  ['a follower stores the term of its leader', ['hearLaterTerm', 'storeTerm', 'copy']],
  ['a follower stores the term of its leader', ['hearLaterTerm', 'storeTerm', 'storeTerm', 'follow']],
])('a member terminates unless %s: %j', (invariant, steps) => {
  const member = canvassing();
  for (const step of steps) {
    STEPS[step](member);
  }
  // This input changes nothing, so the step only checks the invariants.
  expect(() => new ConsensusRules(member).step(0, { type: 'snapshotEnded' })).toThrow(invariant);
});
