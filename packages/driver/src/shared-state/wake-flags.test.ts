// SPDX-License-Identifier: Apache-2.0
import { SharedImageState } from './shared-image-state.ts';
import { SharedPublicationState } from './shared-publication-state.ts';
import { createStateMemory, STATE_SLOT_COUNT, stateSlot, WakeList } from './state-table.ts';
import { WakeFlags, Waker } from './wake-flags.ts';

function fixture(list: WakeList = WakeList.CONDUCTOR_IMAGES, slotCount = 16) {
  const memory = createStateMemory(slotCount);
  const flags = new WakeFlags(memory, list);
  const waker = (index: number) => new Waker(stateSlot(memory, index), list);
  return { memory, flags, waker };
}

describe('waking an agent', () => {
  it('sets a flag, which is cleared when it is read', () => {
    const { flags, waker } = fixture();
    expect(flags.begin()).toBe(false);
    waker(3).wake();
    waker(3).wake();
    expect([flags.begin(), flags.begin()]).toEqual([true, false]);
    expect([2, 3, 4, 3].map((index) => flags.take(index))).toEqual([false, true, false, false]);
  });

  it('is not lost while flags are read', () => {
    const { flags, waker } = fixture();
    waker(3).wake();
    expect([flags.begin(), flags.take(3)]).toEqual([true, true]);
    waker(3).wake();
    waker(2).wake();
    expect([flags.begin(), flags.take(2), flags.take(3)]).toEqual([true, true, true]);
  });

  it('changes only the flags of its own list', () => {
    for (const list of Object.values(WakeList)) {
      const { memory, waker } = fixture(list, STATE_SLOT_COUNT);
      waker(0).wake();
      waker(STATE_SLOT_COUNT - 1).wake();
      const heard = Object.values(WakeList).filter((other) => new WakeFlags(memory, other).begin());
      expect(heard).toEqual([list]);
      const { gapsOffset } = stateSlot(memory, STATE_SLOT_COUNT - 1);
      expect(new Uint8Array(memory, 0, gapsOffset + 12 * 16).every((byte) => byte === 0)).toBe(true);
    }
  });

  it.each<[string, WakeList, (image: SharedImageState) => void]>([
    [
      'a status message is scheduled',
      WakeList.RECEIVER_IMAGES,
      (image) => image.scheduleStatusMessage({ value: 64 }, 1024),
    ],
    ['a loss is scheduled', WakeList.RECEIVER_IMAGES, (image) => image.scheduleLoss(1, 64, 32)],
    ['a gap is offered', WakeList.RECEIVER_IMAGES, (image) => image.offerGap(1, 64, 32)],
    ['the image is given up', WakeList.RECEIVER_IMAGES, (image) => Object.assign(image, { isClosing: true })],
    ['the stream ends', WakeList.CONDUCTOR_IMAGES, (image) => image.endStream()],
    ['it is deactivated', WakeList.CONDUCTOR_IMAGES, (image) => Object.assign(image, { isDeactivated: true })],
    ['data comes', WakeList.CONDUCTOR_IMAGES, (image) => image.wakeConductor()],
  ])('happens when %s', (_what, list, say) => {
    const { memory, flags } = fixture(list);
    say(new SharedImageState(stateSlot(memory, 5)));
    expect([flags.begin(), flags.take(5)]).toEqual([true, true]);
  });

  it('happens when receivers come and go', () => {
    const { memory, flags } = fixture(WakeList.CONDUCTOR_PUBLICATIONS);
    new SharedPublicationState(stateSlot(memory, 5)).hasReceivers = true;
    expect([flags.begin(), flags.take(5)]).toEqual([true, true]);
  });
});
