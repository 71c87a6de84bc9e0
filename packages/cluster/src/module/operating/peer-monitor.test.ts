// SPDX-License-Identifier: Apache-2.0
import { warningLogger } from '@aeron/core/internal-testing';
import type { Contact } from '../peers/member-inbox.ts';
import { PeerMonitor } from './peer-monitor.ts';

/** Restarts member 1 six times, each time unreachable for 20 s. @returns the warnings of its leader. */
function warningsOfRestarts(upMs: number, hasStopped: boolean, inSyncFollowerIds: number[]): string[] {
  const warnings: string[] = [];
  let contact: Contact | undefined;
  let nowMs = 0;
  const logger = warningLogger((line) => warnings.push(line));
  const watch = new PeerMonitor(
    { config: { leaderHeartbeatIntervalNs: 1e8 }, logger, membership: { others: [{ id: 1 }] } } as never,
    { role: 'LEADER', electionState: 'CLOSED', leaderMemberId: 0, inSyncFollowerIds } as never,
    { lastContact: () => contact } as never,
  );
  const elapse = (durationMs: number, received?: Contact): void => {
    for (const endMs = nowMs + durationMs; nowMs < endMs; nowMs += 200) {
      contact = received === undefined ? contact : { ...received };
      watch.poll(nowMs * 1e6);
    }
  };
  for (let imageId = 0; imageId < 6; imageId++) {
    elapse(upMs, { imageId, hasStopped: false, isRejoining: false });
    elapse(200, { imageId, hasStopped, isRejoining: false });
    elapse(20_000);
  }
  return warnings;
}

it.each([
  ['crashes', false],
  ['announces a stop', true],
])('a leader warns of a member that %s after each start', (_, hasStopped) => {
  expect(warningsOfRestarts(1000, hasStopped, []).join()).toContain('[MEMBER_UNREACHABLE]');
});

it.each([
  ['has caught up', 1000, [1]],
  ['has run for a minute', 61_000, []],
])('a member that %s may restart again without a warning', (_, upMs, inSyncFollowerIds) => {
  expect(warningsOfRestarts(upMs, true, inSyncFollowerIds)).toEqual([]);
});
