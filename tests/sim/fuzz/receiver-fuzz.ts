// SPDX-License-Identifier: Apache-2.0
/** Sends mutated datagrams of each type to a receiver, and counts the errors that it must report. */
import { SeededRandom } from '@aeron/core/internal-testing';
import {
  FuzzSocket,
  MAX_DATAGRAM_LENGTH,
  MAX_PENDING_DATAGRAMS,
  pushMutated,
  randomReceiverDatagram,
} from '@aeron/driver/testing/datagram-fuzz';
import { MS, ReceiverHarness } from '@aeron/driver/testing/receiver-harness';
import { expectThat } from '../model/expect.ts';
import { receiverOutcome } from './expected-counts.ts';

const CORPUS_LENGTH = 4096;
const SESSION_LIMIT = 64;
const IMAGE_LIMIT = 40;
const BATCH_NS = 100_000;

export function fuzzReceiver(seed: number, count: number): void {
  const random = new SeededRandom(seed);
  const socket = new FuzzSocket();
  socket.random = random;
  const view = new DataView(socket.bytes.buffer);
  const corpus = Array.from({ length: CORPUS_LENGTH }, () => randomReceiverDatagram(random));
  const harness = new ReceiverHarness({ seed, config: { streamSessionLimit: SESSION_LIMIT } });
  harness.platform.datagrams.open = () => socket;
  harness.open();
  harness.addInterest();
  harness.run(1 * MS);
  for (let done = 0; done < count; done += MAX_PENDING_DATAGRAMS) {
    let [certain, possible] = [0, 0];
    for (let i = 0; i < MAX_PENDING_DATAGRAMS; i++) {
      pushMutated(socket, corpus, random);
      const outcome = receiverOutcome(view, i * MAX_DATAGRAM_LENGTH, socket.lengths[i] as number);
      certain += outcome === 'invalid' ? 1 : 0;
      possible += outcome === 'valid' ? 0 : 1;
    }
    if (harness.images.length >= IMAGE_LIMIT) {
      harness.imageOptions = undefined; // like a conductor without memory: it never responds
    }
    const before = harness.counter('INVALID_PACKETS');
    harness.world.step(BATCH_NS);
    while (socket.waitingCount > 0) {
      harness.work();
    }
    const counted = harness.counter('INVALID_PACKETS') - before;
    expectThat(
      counted >= certain && counted <= possible,
      () => `invalid packets: counted=${counted} certain=${certain} possible=${possible} after ${done} datagrams`,
    );
    for (const command of harness.conductorCommands.splice(0)) {
      const isProblem = command.kind === 'agent-error' && !command.message.startsWith('exceeded session limit');
      expectThat(!isProblem, () => `the receiver reported: ${JSON.stringify(command)}`);
    }
  }
  expectThat(socket.sentCount <= 2 * count, () => `more was sent than received: sent=${socket.sentCount}`);
  expectThat(harness.images.length <= SESSION_LIMIT, () => `images=${harness.images.length}`);
  harness.receiver.onClose();
}
