// SPDX-License-Identifier: Apache-2.0
/** Datagrams of all kinds from anyone, handed to a receiver by the thousand: it must count, bound and survive them. */

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import {
  BUSY_SESSION_COUNT,
  FuzzSocket,
  MAX_PENDING_DATAGRAMS,
  pushMutated,
  randomReceiverDatagram,
  setupDatagram,
} from '../testing/datagram-fuzz.ts';
import { dataFrame, MS, payloadOf, ReceiverHarness, SESSION_ID, TERM_LENGTH } from '../testing/receiver-harness.ts';
import { MAX_IMAGE_CREATIONS_PER_PEER } from './data-packet-dispatcher.ts';

const DATAGRAM_COUNT = 20_000;
const CORPUS_LENGTH = 4096;
/** No mutation turns a busy session into this one, because all four bytes differ. */
const VALID_SESSION_ID = ~SESSION_ID;

describe.each([11, 12].map(seedOf))('datagrams of all kinds, seed %d', (seed) => {
  const random = new SeededRandom(seed);
  const socket = new FuzzSocket();
  socket.random = random;
  const corpus = Array.from({ length: CORPUS_LENGTH }, () => randomReceiverDatagram(random));
  const harness = new ReceiverHarness({ config: { streamSessionLimit: 64 } });
  harness.platform.datagrams.open = () => socket;
  harness.open();
  harness.addInterest();
  harness.run(1 * MS);
  // The first SETUP of a session decides its term ids. After a mutated one, no frame of the corpus would fit the image.
  socket.push(setupDatagram({ sessionId: VALID_SESSION_ID }));
  for (let i = 0; i < BUSY_SESSION_COUNT; i++) {
    socket.push(setupDatagram({ sessionId: SESSION_ID + i }));
  }
  harness.run(1 * MS);

  it('are counted, and memory stays bounded', () => {
    const problems: string[] = [];
    let creationCount = 0;
    for (let count = 0; count < DATAGRAM_COUNT; count += MAX_PENDING_DATAGRAMS) {
      for (let i = 0; i < MAX_PENDING_DATAGRAMS; i++) {
        pushMutated(socket, corpus, random);
      }
      if (harness.images.length >= 100) {
        harness.imageOptions = undefined;
      }
      harness.world.step(100_000);
      while (socket.waitingCount > 0) {
        harness.work();
      }
      for (const command of harness.conductorCommands.splice(0)) {
        creationCount += command.kind === 'create-image' ? 1 : 0;
        if (command.kind === 'agent-error' && !command.message.startsWith('exceeded session limit')) {
          problems.push(command.message);
        }
      }
    }
    expect(problems).toEqual([]);
    expect(harness.counter('INVALID_PACKETS')).toBeGreaterThan(DATAGRAM_COUNT / 20);
    expect(harness.counter('HEARTBEATS_RECEIVED')).toBeGreaterThan(10);
    expect(creationCount).toBeLessThanOrEqual(100 + MAX_IMAGE_CREATIONS_PER_PEER);
    expect(socket.sentCount).toBeLessThan(DATAGRAM_COUNT);
  });

  it('leave only whole frames within their terms in every log', () => {
    expect(harness.images.length).toBeGreaterThan(3);
    let frameCount = 0;
    for (const { log, hwmPosition, spec } of harness.images) {
      const { activeTermId, termOffset: initialTermOffset, termLength, initialTermId } = spec;
      const start = ((activeTermId - initialTermId) | 0) * termLength + initialTermOffset;
      expect(hwmPosition.get()).toBeLessThanOrEqual(start + termLength / 2 + termLength / 4); // the rest of padding
      for (const term of log.terms) {
        for (let offset = 0; offset < termLength;) {
          const frameLength = term.getInt32(offset);
          const isFrame = frameLength !== 0 && term.getInt32(offset + 8) === offset;
          frameCount += isFrame ? 1 : 0;
          if (isFrame && !(frameLength >= 32 && offset + frameLength <= termLength)) {
            throw new Error(`frame outside of its term: offset=${offset} frameLength=${frameLength}`);
          }
          offset += isFrame ? Math.ceil(frameLength / 32) * 32 : 32;
        }
      }
    }
    expect(frameCount).toBeGreaterThan(100);
  });

  it('do not block a valid stream', () => {
    harness.imageOptions = {};
    const { spec, hwmPosition } = harness.images[0] as (typeof harness.images)[number];
    expect(spec.sessionId).toBe(VALID_SESSION_ID);
    expect(hwmPosition.get()).toBe(0);
    socket.push(dataFrame(TERM_LENGTH / 2 - 64, payloadOf(32, 1), { sessionId: VALID_SESSION_ID }));
    harness.work();
    expect(hwmPosition.get()).toBe(TERM_LENGTH / 2);
    harness.receiver.onClose();
  });
});
