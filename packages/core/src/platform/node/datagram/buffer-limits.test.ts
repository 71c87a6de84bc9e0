// SPDX-License-Identifier: Apache-2.0
import { probeBufferLimits } from './buffer-limits.ts';

it('concurrent calls share a probe, and a later call measures again', async () => {
  const [first, second] = await Promise.all([probeBufferLimits(), probeBufferLimits()]);
  expect(second).toBe(first);
  expect(await probeBufferLimits()).not.toBe(first);
});
