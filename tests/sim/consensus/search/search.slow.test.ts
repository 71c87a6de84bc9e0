// SPDX-License-Identifier: Apache-2.0
/** Small bounds of the exhaustive search. The release check and the weekly run have larger ones. */
import * as addresses from '@aeron/cluster/consensus/addresses';
import { Member, Votes } from '@aeron/cluster/consensus/member';
import * as rejoin from '@aeron/cluster/consensus/plan-rejoin';
import * as roles from '@aeron/cluster/consensus/roles';
import { removeEmptyTerms } from '../remove-empty-terms.ts';
import { search } from './search.ts';

afterEach(() => jest.restoreAllMocks());

const BOUNDS = [
  'all,2,1',
  'pairs,3,1',
  'all,1,1,wipe',
  'all,2,0,wipe',
  'pairs,2,1,wipe',
  'pairs,2,1,wipe,slow',
  'pairs,2,1,vvl',
  'pairs,2,0,vvvv',
];

it.each(BOUNDS)('finds every state safe: %s', (bounds) => {
  expect(search(bounds)).toBeGreaterThan(10_000);
});

it('finds the loss if a vote is not binding', () => {
  jest.spyOn(Votes.prototype, 'makeBinding').mockImplementation();
  expect(() => search('all,2,1')).toThrow('without a committed entry');
});

it('finds the loss if empty terms are discarded', () => {
  removeEmptyTerms();
  expect(() => search('pairs,4,1')).toThrow('without a committed entry');
});

it('finds two quorums if a leader changes the members before a quorum has stored its term', () => {
  jest.spyOn(Member.prototype, 'mayChangeMembers', 'get').mockImplementation(function (this: Member) {
    return this.role.name === 'LEADER';
  });
  expect(() => search('pairs,2,0,vvvv')).toThrow('elected by different voters');
});

it('finds a member that terminates because of an undone move, if addresses outlive their change', () => {
  const { mergeAddresses } = addresses;
  jest
    .spyOn(addresses, 'mergeAddresses')
    .mockImplementation((base, other, id) => mergeAddresses(base, { ...other, changeTermId: base.changeTermId }, id));
  expect(() => search('pairs,3,0,vvv,moves')).toThrow('a member ends');
});

it('finds the loss if a wiped member votes like any other', () => {
  jest.spyOn(Member.prototype, 'isRejoining', 'get').mockReturnValue(false);
  expect(() => search('pairs,2,1,wipe')).toThrow('without a committed entry');
});

it('finds two leaders if a wiped member does not learn in which term it may have voted', () => {
  const { planRejoin } = rejoin;
  jest.spyOn(rejoin, 'planRejoin').mockImplementation((...args) => {
    const plan = planRejoin(...args);
    return plan && { ...plan, candidateTermId: -1 };
  });
  expect(() => search('delays,1,0,wipe')).toThrow('a term has two leaders');
});

it('finds a commit without a quorum if learners count', () => {
  const { FollowerProgress } = roles;
  jest.spyOn(roles, 'FollowerProgress').mockImplementation((memberId) => new FollowerProgress(memberId, true));
  expect(() => search('pairs,1,1,vvl')).toThrow('on no quorum of voters');
});
