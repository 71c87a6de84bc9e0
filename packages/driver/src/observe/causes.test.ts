// SPDX-License-Identifier: Apache-2.0
import { groupByCause } from './causes.ts';
import { groupIntoClusters } from './clusters.ts';
import type { DriverState, Finding } from './driver-state.ts';

function memberDriver(memberId: number, status: string, electionState: string): DriverState {
  const members = [{ clusterId: 0, incarnationId: 'a', memberId, electionState, followers: [], problems: [] }];
  return { id: `m${memberId}`, status, members, errors: [] } as unknown as DriverState;
}

const finding = (code: string, driverId: string) => ({ code, driverId, severity: 'warning', text: code }) as Finding;
const publisher = (id: string, streamId: number) => ({ key: id, driver: { id }, source: { streamId }, readers: [] });

function group(electionState: string): Finding[] {
  const clusters = groupIntoClusters([memberDriver(0, 'stopped', 'CLOSED'), memberDriver(1, 'running', electionState)]);
  const findings = [finding('DRIVER_STOPPED', 'm0'), finding('SHORT_SENDS', 'client'), finding('SHORT_SENDS', 'feed')];
  const flows = [publisher('client', 101), publisher('feed', 1001)];
  return groupByCause(findings, clusters, flows as unknown as Parameters<typeof groupByCause>[2]);
}

it("lists the failed sends of a cluster's client under the member that is down, and no others", () => {
  const [cause, ...others] = group('CLOSED');
  expect(cause?.symptoms?.map(({ driverId }) => driverId)).toEqual(['client']);
  expect(others.map(({ driverId }) => driverId)).toEqual(['feed']);
});

it.each([
  ['CLOSED', false],
  ['CANVASS', true],
])('says whether the cluster has no leader, if the election state of the survivor is %s', (state, hasNoLeader) => {
  expect(group(state)[0]?.text.includes('no leader')).toBe(hasNoLeader);
});

it("lists the errors of an archive's shutdown under its stop, but not the error that caused it", () => {
  const logged = (reportedCode: string) => ({
    ...finding('ERROR_LOGGED', 'driver'),
    component: 'archive',
    reportedCode,
    text: reportedCode,
  });
  const errors = [logged('CLOSED'), logged('TERMINATED')];
  const reason = logged('CONDUCTOR_SERVICE_TIMEOUT');
  const stop = finding('ARCHIVE_STOPPED', 'driver');
  expect(groupByCause([stop, ...errors, reason], [], [])).toEqual([{ ...stop, symptoms: errors }, reason]);
});
