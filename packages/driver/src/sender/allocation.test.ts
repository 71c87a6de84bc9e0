// SPDX-License-Identifier: Apache-2.0
import { allocationPerCall } from '@aeron/core/testing/allocation';
import { variants } from '../../../../tests/support/variants.ts';
import { busySender, GROUP_TAG } from '../testing/busy-sender.ts';
import { TERM_LENGTH } from '../testing/ipc-log.ts';
import { multiDestinationChannel, udpChannel } from '../testing/sender-harness.ts';

/** V8 compiles short functions late. A measurement ends as soon as it is below its limit. */
const CALLS = 300_000;

/**
 * Less than two number objects in two passes: whether one of them is shared depends on what the compiler has inlined.
 */
const ONE_NUMBER_LENGTH = 24;

/** Flow control gets a new number for the time once a millisecond, and each call here lets more time pass than that. */
const COARSE_TIME_LENGTH = 16;

/** A stream position above 2^31 is boxed where it leaves a function that is not inlined: a few times in a pass. */
const BOXED_POSITIONS_LENGTH = 2 * 64;

describe('a duty cycle of the sender allocates nothing', () => {
  it.each([
    ['to one destination', udpChannel(), 0, 0],
    [
      'to several destinations, with timestamps, at a high position',
      { ...multiDestinationChannel('dynamic'), sendTimestampOffset: 8 },
      100_000,
      BOXED_POSITIONS_LENGTH,
    ],
  ] as const)('%s', (_name, channel, termCount, boxedLength) => {
    const { prepare, passes, position } = busySender(channel, termCount);
    passes();
    expect(position.get() % TERM_LENGTH).toBe(2112);
    // The clock's own number is read once in each of the two passes.
    const limit =
      2 * allocationPerCall(prepare, CALLS, ONE_NUMBER_LENGTH) + boxedLength + ONE_NUMBER_LENGTH + COARSE_TIME_LENGTH;
    expect(allocationPerCall(passes, CALLS, limit)).toBeLessThan(limit);
  });

  const STRATEGIES = [
    ['unicast', udpChannel(), undefined],
    ['min', multiDestinationChannel('dynamic'), 'min'],
    ['tagged', multiDestinationChannel('dynamic'), `tagged,g:${GROUP_TAG}`],
  ] as const;
  const strategies = variants(STRATEGIES, ([name]) => name === 'unicast');

  // Each pass takes 16 status messages and 16 NAKs, and sends a message again for the first of these.
  it.each(strategies)('that reads what receivers send back, with %s flow control', (_name, channel, flowControl) => {
    const { prepare, passes, feedback, retransmits } = busySender(channel, 0, flowControl);
    passes();
    const limit = 2 * allocationPerCall(prepare, CALLS, ONE_NUMBER_LENGTH) + ONE_NUMBER_LENGTH + COARSE_TIME_LENGTH;
    let calls = 0;
    const countedFeedback = (): void => {
      calls++;
      feedback();
    };
    expect(allocationPerCall(countedFeedback, CALLS, limit)).toBeLessThan(limit);
    expect(retransmits.get()).toBeGreaterThan(calls / 2);
  });
});
