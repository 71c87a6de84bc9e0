// SPDX-License-Identifier: Apache-2.0
import { Schedule } from '@aeron/core/internal';
import { SharedImageState } from './shared-image-state.ts';
import { SharedPublicationState } from './shared-publication-state.ts';
import { createStateMemory, STATE_SLOT_COUNT, STREAM_AGENTS, type StateSlot, stateSlot } from './state-table.ts';
import { StreamWakes, streamWakes } from './stream-wakes.ts';

const SLOTS = [0, 31, 32, STATE_SLOT_COUNT - 1];

/** @returns a function that reports which streams of which agents were woken. */
function agents(wakesOf: (agent: (typeof STREAM_AGENTS)[number]) => StreamWakes): () => string[] {
  const schedule = new Schedule({ clock: { nanoTime: () => 0 } });
  const visits: string[] = [];
  const all = STREAM_AGENTS.map((agent) => {
    const wakes = wakesOf(agent);
    for (const slot of SLOTS) {
      wakes.set(slot, schedule.add({ doWork: () => visits.push(`${agent} ${slot}`) }, { repeats: false }));
    }
    return wakes;
  });
  const woken = (): string[] => {
    all.map((wakes) => wakes.take());
    schedule.doWork();
    return visits.splice(0);
  };
  woken();
  return woken;
}

const image = (slot: StateSlot) => new SharedImageState(slot);
const publication = (slot: StateSlot) => new SharedPublicationState(slot);

describe.each(['the same thread', 'another thread'])('a half of a stream in %s', (where) => {
  const memory = createStateMemory();
  const woken = agents((agent) =>
    where === 'the same thread' ? streamWakes({ memory }, agent) : new StreamWakes(memory, agent),
  );

  it.each<[string, string, (slot: StateSlot) => unknown]>([
    ['a status message is scheduled', 'receiver', (slot) => image(slot).scheduleStatusMessage({ value: 64 }, 1024)],
    ['a loss is scheduled', 'receiver', (slot) => image(slot).scheduleLoss(1, 64, 32)],
    ['a gap is offered', 'receiver', (slot) => image(slot).offerGap(1, 64, 32)],
    ['the image is given up', 'receiver', (slot) => Object.assign(image(slot), { isClosing: true })],
    ['the stream ends', 'conductor', (slot) => image(slot).endStream()],
    ['the image is deactivated', 'conductor', (slot) => Object.assign(image(slot), { isDeactivated: true })],
    ['receivers come', 'conductor', (slot) => Object.assign(publication(slot), { hasReceivers: true })],
    ['a spy moves', 'sender', (slot) => Object.assign(publication(slot), { maxSpyPosition: 64 })],
  ])('is woken once, and alone, when %s', (_what, agent, act) => {
    for (const slot of SLOTS) {
      act(stateSlot(memory, slot));
      expect([woken(), woken()]).toEqual([[`${agent} ${slot}`], []]);
    }
  });
});
