// SPDX-License-Identifier: Apache-2.0
import { SharedImageState } from './shared-image-state.ts';
import { createStateMemory, GAP_RING_CAPACITY, StateSlots, stateSlot } from './state-table.ts';

const CONDUCTOR_SAYS: Readonly<Record<string, (state: SharedImageState) => unknown>> = {
  'a status message': (state) => state.scheduleStatusMessage({ value: 64 }, 1024),
  'a loss': (state) => state.scheduleLoss(1, 64, 32),
  'one of several gaps': (state) => state.offerGap(1, 64, 32),
  'the end of the stream': (state) => {
    state.isSendingEos = true;
  },
  'a measurement': (state) => state.requestRtt(),
  'that it gives the image up': (state) => {
    state.isClosing = true;
  },
};

const RECEIVER_SAYS: Readonly<Record<string, (state: SharedImageState) => void>> = {
  'where the stream ends': (state) => state.endStream(),
  'that it was revoked': (state) => {
    state.isRevoked = true;
  },
  'that nobody wants it': (state) => {
    state.isDeactivated = true;
  },
  'how long a round trip takes': (state) => state.onRtt(1000),
};

function twoHalves() {
  const memory = createStateMemory();
  return [new SharedImageState(stateSlot(memory, 3)), new SharedImageState(stateSlot(memory, 3))] as const;
}

describe('the shared state of an image', () => {
  it.each(Object.entries(CONDUCTOR_SAYS))('signals an update to the receiver: %s', (_what, say) => {
    const [conductor, receiver] = twoHalves();
    const before = [receiver.conductorChangeNumber(0), receiver.receiverChangeNumber(0)];
    say(conductor);
    expect(receiver.conductorChangeNumber(0)).not.toBe(before[0]);
    expect(receiver.receiverChangeNumber(0)).toBe(before[1]);
  });

  it.each(Object.entries(RECEIVER_SAYS))('signals an update to the conductor: %s', (_what, say) => {
    const [conductor, receiver] = twoHalves();
    const before = [conductor.conductorChangeNumber(0), conductor.receiverChangeNumber(0)];
    say(receiver);
    expect(conductor.receiverChangeNumber(0)).not.toBe(before[1]);
    expect(conductor.conductorChangeNumber(0)).toBe(before[0]);
  });

  it('transfers gaps in order, up to its capacity', () => {
    const [conductor, receiver] = twoHalves();
    let [offered, taken] = [0, 0];
    for (let round = 0; round < 5; round++) {
      while (conductor.offerGap(offered - 7, 32 * offered, offered)) {
        offered++;
      }
      expect(offered - taken).toBe(GAP_RING_CAPACITY);
      while (taken < offered - round && receiver.takeGap()) {
        const { lossTermId, lossTermOffset, lossLength } = receiver;
        expect([lossTermId + 7, lossTermOffset / 32, lossLength]).toEqual([taken, taken, taken]);
        taken++;
      }
      expect(taken).toBe(offered - round);
    }
    expect(receiver.readLoss()).toBe(0);
  });

  it('has its own gaps', () => {
    const memory = createStateMemory();
    const [one, other] = [new SharedImageState(stateSlot(memory, 3)), new SharedImageState(stateSlot(memory, 4))];
    while (one.offerGap(7, 64, 32)) {}
    expect(other.takeGap()).toBe(false);
    expect(other.offerGap(8, 96, 64)).toBe(true);
    expect([one.takeGap(), one.lossTermId, other.takeGap(), other.lossTermId]).toEqual([true, 7, true, 8]);
  });

  it('has its own slot, which is zeroed before another image uses it', () => {
    const memory = createStateMemory();
    const slots = new StateSlots(memory);
    const [first, second] = [slots.allocate(), slots.allocate()];
    const state = new SharedImageState(stateSlot(memory, first));
    const other = new SharedImageState(stateSlot(memory, second));
    state.scheduleStatusMessage({ value: 64 }, 1024);
    state.endStream();
    expect([other.conductorChangeNumber(0), other.isEndOfStream]).toEqual([0, false]);
    other.isRevoked = true;
    expect(state.isRevoked).toBe(false);
    slots.free(first);
    expect(slots.allocate()).toBe(first);
    expect([state.conductorChangeNumber(0), state.isEndOfStream, other.isRevoked]).toEqual([0, false, true]);
  });
});
