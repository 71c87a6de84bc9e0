// SPDX-License-Identifier: Apache-2.0
/** Small bounds of the exhaustive search. `npm run nightly` has larger ones. */
import * as addresses from '@aeron/cluster/consensus/addresses';
import { Member, Votes } from '@aeron/cluster/consensus/member';
import { variants } from '../../../support/variants.ts';
import { forgetEmptyTerms } from '../forget-empty-terms.ts';
import { search } from './search.ts';

afterEach(() => jest.restoreAllMocks());

const SEARCHES = [
  { concurrency: 'pairs', terms: 3, entries: 1 },
  { concurrency: 'all', terms: 2, entries: 0 },
  { concurrency: 'pairs', terms: 2, entries: 0, roles: 'vvvv' },
  { concurrency: 'pairs', terms: 3, entries: 0, roles: 'vvv', moves: true },
] as const;
const searches = variants(SEARCHES, (bounds) => bounds.concurrency === 'pairs' && !('moves' in bounds));

it.each(searches)('finds every state safe: %j', (bounds) => {
  expect(search(bounds)).toBeGreaterThan(10_000);
});

it('finds the loss if a vote is no promise @nightly', () => {
  jest.spyOn(Votes.prototype, 'promise').mockImplementation();
  expect(() => search({ concurrency: 'all', terms: 2, entries: 1 })).toThrow('without a committed entry');
});

it('finds the loss if empty terms are forgotten @nightly', () => {
  forgetEmptyTerms();
  expect(() => search({ concurrency: 'pairs', terms: 4, entries: 1 })).toThrow('without a committed entry');
});

it('finds two quorums if a leader changes the members before a quorum has stored its term @nightly', () => {
  jest.spyOn(Member.prototype, 'mayChangeMembers', 'get').mockImplementation(function (this: Member) {
    return this.role.name === 'LEADER';
  });
  expect(() => search({ concurrency: 'pairs', terms: 2, entries: 0, roles: 'vvvv' })).toThrow(
    'elected by different voters',
  );
});

it('finds a member that ends by an undone move, if addresses outlive their change @nightly', () => {
  const { withMovesOf } = addresses;
  jest
    .spyOn(addresses, 'withMovesOf')
    .mockImplementation((base, other, id) => withMovesOf(base, { ...other, changeTermId: base.changeTermId }, id));
  expect(() => search({ concurrency: 'pairs', terms: 3, entries: 0, roles: 'vvv', moves: true })).toThrow(
    'a member ends',
  );
});
