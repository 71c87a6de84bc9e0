// SPDX-License-Identifier: Apache-2.0
/** Skips each sync one at a time. The other tests of this directory show that the scripts pass with all syncs. */
import { RECORDING_SCRIPTS, SEGMENT_SCRIPTS } from './archive-scripts.ts';
import { MEMBER_SCRIPTS } from './member-scripts.ts';
import { NODE_SCRIPTS } from './node-scripts.ts';
import { PowerCuts } from './power-cuts.ts';
import { STORAGE_SCRIPTS } from './storage-scripts.ts';
import { findSyncCalls, leaveOut } from './sync-calls.ts';

const SCRIPTS = [...STORAGE_SCRIPTS, ...RECORDING_SCRIPTS, ...SEGMENT_SCRIPTS, ...MEMBER_SCRIPTS, ...NODE_SCRIPTS];
const CALLS = findSyncCalls().filter(({ hasReason }) => !hasReason);

it('each sync has a script that needs it, or a comment that says "No power failure needs this sync" and why', () => {
  expect([...new Set(SCRIPTS.flatMap(({ needs }) => needs))].sort()).toEqual(CALLS.map(({ name }) => name).sort());
});

it.each(CALLS.map((call) => [call.name, call] as const))(
  'a power failure causes loss without %s',
  async (name, call) => {
    const cuts = new PowerCuts();
    const undo = leaveOut(call, cuts);
    try {
      await SCRIPTS.find(({ needs }) => needs.includes(name))?.run(cuts);
    } finally {
      undo();
    }
    expect(cuts.violation).toBeDefined();
  },
);
