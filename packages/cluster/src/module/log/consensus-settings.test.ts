// SPDX-License-Identifier: Apache-2.0
import { consensusSettings } from './consensus-settings.ts';

it('the window of the live log follows the term length that a replication gives an empty log', () => {
  const log = { format: { initialTermId: 0, termBufferLength: 64 * 1024 * 1024, mtuLength: 1408 } };
  const settings = consensusSettings({ config: {}, membership: {} } as never, log, () => 0);
  log.format = { ...log.format, termBufferLength: 256 * 1024 };
  expect(settings.liveLogWindow).toBe(64 * 1024);
});
