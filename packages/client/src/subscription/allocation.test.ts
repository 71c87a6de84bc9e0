// SPDX-License-Identifier: Apache-2.0
import { allocationPerCall } from '@aeron/core/testing/allocation';
import { bytes, SubscriptionFixture } from '../testing/subscription-fixture.ts';
import {
  ControlledFragmentAssembler,
  FragmentAssembler,
  ImageControlledFragmentAssembler,
  ImageFragmentAssembler,
} from './fragment-assemblers.ts';
import type { BlockHandler, FragmentHandler, RawBlockHandler } from './handlers.ts';
import { ControlledAction } from './handlers.ts';

const TERM_LENGTH = 512 * 1024;
const MESSAGE_COUNT = TERM_LENGTH / 64;
/** As many messages as the other polls take per call. */
const BLOCK_LENGTH = 256;
/** A number that is boxed in each poll takes 12 bytes or more. */
const LESS_THAN_A_NUMBER = 8;

describe('polling allocates nothing', () => {
  const fixture = new SubscriptionFixture();
  const { image, log } = fixture.addImage({ termLength: TERM_LENGTH });
  const payload = bytes(32);
  for (let i = 0; i < MESSAGE_COUNT; i++) {
    log.append({ payload });
  }
  let sum = 0;
  const handler: FragmentHandler = (buffer, offset, length, header) => {
    sum = (sum + buffer.getInt32(offset) + length + header.termOffset) | 0;
  };
  const commit = (): typeof ControlledAction.COMMIT => ControlledAction.COMMIT;
  const assembler = new FragmentAssembler(handler);
  const onBlock: BlockHandler = (buffer, offset, length) => {
    sum = (sum + buffer.getInt32(offset) + length) | 0;
  };
  const onRawBlock: RawBlockHandler = (_path, fileOffset, _buffer, _offset, length) => {
    sum = (sum + fileOffset + length) | 0;
  };
  function readNext(): number {
    const header = image.peekFrame();
    if (header !== undefined) {
      image.advanceTo(header.position);
      return 1;
    }
    return 0;
  }

  const rewind = (): void => fixture.counters.putInt64(image.subscriberPositionId * 128, 0);

  it.each<[string, () => number]>([
    ['Subscription.poll', () => fixture.subscription.poll(handler, 4)],
    ['Image.controlledPoll', () => image.controlledPoll(commit, 4)],
    ['Image.boundedPoll', () => image.boundedPoll(handler, TERM_LENGTH, 4)],
    ['Image.boundedControlledPoll', () => image.boundedControlledPoll(commit, TERM_LENGTH, 4)],
    ['Image.blockPoll', () => image.blockPoll(onBlock, BLOCK_LENGTH)],
    ['Image.rawPoll', () => image.rawPoll(onRawBlock, BLOCK_LENGTH)],
    ['Image.peekFrame and advanceTo', readNext],
    ['FragmentAssembler', () => fixture.subscription.poll(assembler.onFragment, 4)],
  ])('%s', (_name, poll) => {
    const pollOrRewind = (): void => {
      if (poll() === 0) {
        rewind();
      }
    };
    expect(allocationPerCall(pollOrRewind)).toBeLessThan(LESS_THAN_A_NUMBER);
    expect(sum).toBe(sum | 0);
  });
});

describe('assembling fragments allocates nothing', () => {
  const fixture = new SubscriptionFixture();
  const { image, log } = fixture.addImage({ termLength: TERM_LENGTH });
  const payload = bytes(32);
  const fragmentFlags = [0x80, 0, 0x40] as const; // starts, continues, ends
  const messageCount = Math.floor(MESSAGE_COUNT / fragmentFlags.length);
  for (let i = 0; i < messageCount; i++) {
    for (const flags of fragmentFlags) {
      log.append({ payload, flags });
    }
  }
  let messages = 0;
  const handler: FragmentHandler = () => {
    messages++;
  };
  const goOn = (): typeof ControlledAction.CONTINUE => {
    messages++;
    return ControlledAction.CONTINUE;
  };
  const assembler = new FragmentAssembler(handler);
  const controlled = new ControlledFragmentAssembler(goOn);
  const ofImage = new ImageFragmentAssembler(handler);
  const controlledOfImage = new ImageControlledFragmentAssembler(goOn);
  const rewind = (): void => fixture.counters.putInt64(image.subscriberPositionId * 128, 0);

  it.each<[string, () => number]>([
    ['FragmentAssembler', () => image.poll(assembler.onFragment, 4)],
    ['ControlledFragmentAssembler', () => image.controlledPoll(controlled.onFragment, 4)],
    ['ImageFragmentAssembler', () => image.poll(ofImage.onFragment, 4)],
    ['ImageControlledFragmentAssembler', () => image.controlledPoll(controlledOfImage.onFragment, 4)],
  ])('%s', (_name, poll) => {
    const pollOrRewind = (): void => {
      if (poll() === 0) {
        rewind();
      }
    };
    messages = 0;
    rewind();
    while (poll() > 0) {
      // Reads all messages.
    }
    expect(messages).toBe(messageCount);
    expect(allocationPerCall(pollOrRewind)).toBeLessThan(LESS_THAN_A_NUMBER);
  });
});
