// SPDX-License-Identifier: Apache-2.0
/** Test fixtures for the flow class of each kind of stream. Each fixture has a log and counters, but no conductor. */
import { AtomicBuffer, AtomicCounter } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { ImageFlow } from '../conductor/image-flow.ts';
import { IpcFlow } from '../conductor/ipc-flow.ts';
import type { LogReservation } from '../conductor/log-reservation.ts';
import { PeerBudgets } from '../conductor/peer-budgets.ts';
import { PublicationFlow } from '../conductor/publication-flow.ts';
import { resolveDriverConfig } from '../config/driver-config.ts';
import { SharedImageState } from '../shared/shared-image-state.ts';
import { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { createStateMemory, stateSlot } from '../shared/state-table.ts';
import { type CongestionControl, StaticWindowCongestionControl } from '../strategies/congestion-control.ts';
import { StaticDelayGenerator } from '../strategies/feedback-delay.ts';
import { LossDetector } from '../strategies/loss-detector.ts';
import { IpcLog, TERM_LENGTH } from './ipc-log.ts';

export const WINDOW = TERM_LENGTH / 2;
export const FRAME = 1024;
/** The initial term id of the image. */
export const TERM_ID = 9;

/** Returns the memory reservation of a non-sparse log, which imposes no limit. */
export function wholeLogReservation(): LogReservation {
  const platform = new SimulatedWorld(1).platform('host');
  const counter = new AtomicCounter(AtomicBuffer.allocate(128), 0);
  const config = resolveDriverConfig({}, platform);
  const resources = { config, platform, limitCounters: () => counter, onError: () => undefined };
  const requirements = { termLength: TERM_LENGTH, isSparse: false, minWindowLength: WINDOW };
  return new PeerBudgets(resources, platform.clock).admitLocal(requirements);
}

export function ipcFlowFixture(start?: IpcLog['start'], reservation?: LogReservation) {
  const log = new IpcLog(start);
  const publisherPosition = log.newCounter();
  const publisherLimit = log.newCounter();
  const flow = new IpcFlow({
    log: log.mapped,
    initialTermId: log.start.initialTermId,
    windowLength: WINDOW,
    publisherPosition,
    publisherLimit,
    reservation,
  });
  const subscribe = () => {
    const position = log.newCounter();
    position.set(flow.joinPosition());
    flow.addSubscriber(position);
    return position;
  };
  return { log, flow, publisherPosition, publisherLimit, subscribe };
}

export function publicationFlowFixture(
  start?: IpcLog['start'],
  termLength = TERM_LENGTH,
  spiesSimulateConnection = false,
) {
  const log = new IpcLog(start, false, termLength);
  const publisherPosition = log.newCounter();
  const publisherLimit = log.newCounter();
  const senderPosition = log.newCounter();
  const state = new SharedPublicationState(stateSlot(createStateMemory(), 0));
  const flow = new PublicationFlow({
    log: log.mapped,
    initialTermId: log.start.initialTermId,
    windowLength: WINDOW,
    publisherPosition,
    publisherLimit,
    senderPosition,
    state,
    spiesSimulateConnection,
  });
  return { log, flow, publisherPosition, publisherLimit, senderPosition, state };
}

export class ImageFlowFixture {
  readonly terms = [0, 1, 2].map(() => AtomicBuffer.allocate(TERM_LENGTH));
  readonly state = new SharedImageState(stateSlot(createStateMemory(), 0));
  readonly hwm: AtomicCounter;
  readonly rebuild: AtomicCounter;
  readonly gaps: [termId: number, offset: number, length: number][] = [];
  readonly flow: ImageFlow;
  readonly #values = AtomicBuffer.allocate(128 * 16);
  #counters = 0;

  constructor(joinPosition = 0, congestionControl: CongestionControl = new StaticWindowCongestionControl(WINDOW)) {
    this.hwm = this.counter();
    this.rebuild = this.counter();
    this.flow = new ImageFlow({
      terms: this.terms,
      termLength: TERM_LENGTH,
      initialTermId: TERM_ID,
      joinPosition,
      congestionControl,
      hwmPosition: this.hwm,
      rebuildPosition: this.rebuild,
      state: this.state,
      lossDetector: new LossDetector(new StaticDelayGenerator(0, 100), (...gap) => this.gaps.push(gap)),
    });
  }

  counter(): AtomicCounter {
    return new AtomicCounter(this.#values, this.#counters++);
  }

  subscribe(): AtomicCounter {
    const position = this.counter();
    position.set(this.flow.joinPosition());
    this.flow.addSubscriber(position);
    return position;
  }

  /** Throws unless the frame at the position has this length. The test runner's `expect` would be too slow here. */
  expectFrame(position: number, length: number): void {
    const actual = this.#termOf(position).getInt32(position % TERM_LENGTH);
    if (actual !== length) {
      throw new Error(`unexpected frame: position=${position} length=${actual} expected=${length}`);
    }
  }

  receive(position: number): void {
    const term = this.#termOf(position);
    const offset = position % TERM_LENGTH;
    term.setMemory(offset, FRAME, 0x77);
    term.putInt32(offset + 8, offset);
    term.putInt32(offset + 20, TERM_ID + Math.floor(position / TERM_LENGTH));
    term.putInt32Release(offset, FRAME);
    this.hwm.proposeMaxRelease(position + FRAME);
  }

  get scheduled(): { readonly position: number; readonly windowLength: number; readonly change: number } {
    const change = this.state.readStatusMessage();
    return { position: this.state.smPosition, windowLength: this.state.smWindowLength, change };
  }

  #termOf(position: number): AtomicBuffer {
    return this.terms[Math.floor(position / TERM_LENGTH) % 3] as AtomicBuffer;
  }
}
