// SPDX-License-Identifier: Apache-2.0
/** The evaluator of diagnoses can fail, and the seeds at which it has found misleading messages stay correct. */
import { FIXES } from '@aeron/cluster/consensus/start-rejections';
import { outcomesOf } from './check-output.ts';
import { DiagnosesRun } from './diagnoses-run.ts';
import { checkStateTransitions } from './state-transitions.ts';

const KILL = '1.000 node1 is killed';
const WAITS = 'node0: not ready, because it waits for other members: memberIds=1 [WAITING_FOR_MEMBERS]';

it.each([
  [undefined, [KILL, `50.000 ${WAITS}`]],
  ['false claim', ['1.000 node2 is killed', `50.000 ${WAITS}`]],
  ['false claim', [KILL, '2.000 node1: member 1 follows member 0', `50.000 ${WAITS}`]],
  ['harmful advice', [KILL, `2.000 node0 reports: ${FIXES.FORCE} [CLUSTER_ELECTION]`]],
  ['no condition', [KILL, '2.000 clients reports: anything [CLUSTER]']],
])('the assessment is %s for %j', (outcome, trace) => {
  expect(outcomesOf(trace, 'all')[0]?.split(':')[0]).toBe(outcome);
});

const SILENT = '5.000 node0: member 1 is unreachable: peerId=1 [MEMBER_UNREACHABLE]';
const BACK = '9.000 node0: member 1 is reachable again: peerId=1 [MEMBER_REACHABLE]';

it.each([
  [undefined, [KILL, SILENT, BACK]],
  ['false claim', [SILENT, BACK]],
  ['logged twice', [KILL, SILENT, SILENT, BACK]],
  ['no end', [KILL, `2.000 ${WAITS}`]],
  ['end without a beginning', [BACK]],
])('the assessment of changes of state is %s for %j', (outcome, trace) => {
  expect([...outcomesOf(trace, 'all'), ...checkStateTransitions(trace)][0]?.split(':')[0]).toBe(outcome);
});

it.each([
  ['a late response among five new members is no loss, and a member with a bug blames no peer', 25],
  ['a correct restore with slow members needs no second one', 31],
  ['a copy that fails is no reason to salvage', 27],
  ['heavy loss is no proof of a wrong clock or MTU', 5],
  ['members with keys that start one after the other log no warning', 16],
  ['a follower does not warn when its leader gives up after graceful shutdowns of a majority', 1_798_936_312_560],
])(
  '%s @weekly',
  async (_, seed) => {
    await new DiagnosesRun(seed).run();
  },
  600_000,
);
