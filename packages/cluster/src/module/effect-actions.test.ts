// SPDX-License-Identifier: Apache-2.0
import { ComponentLogger } from '@aeron/core/internal';
import { testLogger } from '@aeron/core/internal-testing';
import type { Input } from '../consensus/inputs.ts';
import { EffectActions, type EffectTargets } from './effect-actions.ts';
import type { LogDependencies } from './log/log-dependencies.ts';

it('a snapshot ends although the member joins the live log meanwhile', () => {
  const inputs: Input[] = [];
  const errors: string[] = [];
  const dependencies = {
    recordingLog: { terms: [] },
    platform: { clock: { nanoTime: () => 0 } },
    logger: new ComponentLogger('consensus', testLogger()),
    streams: {},
    counters: { failedSnapshots: { increment: () => undefined } },
    submit: (input: Input) => inputs.push(input),
    onError: ({ message }: Error) => errors.push(message),
  };
  const targets = { state: { sessions: { refresh: () => undefined } } };
  const actions = new EffectActions(dependencies as unknown as LogDependencies, targets as unknown as EffectTargets);
  actions.execute({
    type: 'takeSnapshot',
    isLast: false,
    leadershipTermId: 3,
    logPosition: 640,
    snapshotRecordingIds: [7],
  });
  actions.execute({ type: 'addLiveLog' });
  actions.poll();
  expect(inputs).toEqual([{ type: 'snapshotEnded' }]);
  expect(errors).toEqual([expect.stringContaining('leadershipTermId=3')]);
});
