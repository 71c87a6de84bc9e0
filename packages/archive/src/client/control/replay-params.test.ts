// SPDX-License-Identifier: Apache-2.0
import { replayFields } from './replay-params.ts';

it.each([
  ['5s', '5000000000'],
  ['250ms', '250000000'],
  ['10us', '10000'],
  ['7ns', '7'],
  ['7', '7'],
])('sends linger=%s of a replay channel as a number of ns, which every archive understands', (linger, lingerNs) => {
  const { replayChannel } = replayFields(0, `aeron:udp?endpoint=localhost:0|linger=${linger}`, 1, {});
  expect(replayChannel).toBe(`aeron:udp?endpoint=localhost:0|linger=${lingerNs}`);
});

it('leaves a linger that is no duration to the archive, which reports what is wrong', () => {
  expect(replayFields(0, 'aeron:ipc?linger=5 s', 1, {}).replayChannel).toBe('aeron:ipc?linger=5 s');
});
