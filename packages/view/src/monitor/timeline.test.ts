// SPDX-License-Identifier: Apache-2.0
import type { DriverState } from '@aeron/driver/internal-findings';
import { Timeline } from './monitor.ts';

function leaderIn(termId: number): DriverState[] {
  const member = {
    clusterId: 0,
    memberId: 0,
    termId,
    role: 'LEADER',
    electionState: 'CLOSED',
    elections: { rate: termId },
  };
  return [{ id: 'driver', status: 'running', members: [member] } as unknown as DriverState];
}

it.each([
  [1000, ['leader', 'election', 'leader']],
  [60_000, ['leader', 'leader']],
])('an election between samples %i ms apart gives %j', (gapMs, phases) => {
  const timeline = new Timeline();
  timeline.add(0, leaderIn(0));
  timeline.add(gapMs, leaderIn(1));
  expect(timeline.spans.map(({ phase }) => phase)).toEqual(phases);
});
