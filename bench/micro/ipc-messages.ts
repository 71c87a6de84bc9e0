// SPDX-License-Identifier: Apache-2.0
/**
 * What a message costs from offer to handler through the client's own classes, apart from waiting: batches are sent and
 * read alternately in one thread, the terms cleaned in between as the driver does.
 *
 *     npx --no-install tsx bench/micro/ipc-messages.ts [CASE]
 */
import { TermCleaner } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import { BufferClaim } from '../../packages/client/src/publication/buffer-claim.ts';
import { DirectBufferVector } from '../../packages/client/src/publication/direct-buffer-vector.ts';
import type { Publication } from '../../packages/client/src/publication/publication.ts';
import { PublicationFixture } from '../../packages/client/src/testing/publication-fixture.ts';

const TERM_LENGTH = 2 * 1024 * 1024;
const BYTES_PER_BATCH = 512 * 1024;
const BATCHES = 100;
const ROUNDS = 15;
const LARGEST = 64 * 1024;

type Kind = 'concurrent' | 'exclusive';
type Send = (publication: Publication, attempts: number) => void;

const atomic = AtomicBuffer.allocate(LARGEST);
const array = new Uint8Array(LARGEST);
const exact = new Uint8Array(32);
const buffer = Buffer.alloc(32, 'x');
const text = 'a message of thirty-two letters.';
const claim = new BufferClaim();
const vectors = [new DirectBufferVector(atomic, 0, 16), new DirectBufferVector(array, 64, 16)];

const BATCH_COUNT = 64;
const vectorsOfBatch = Array.from({ length: BATCH_COUNT }, (_, i) => new DirectBufferVector(atomic, i * 32, 32));
const buffersOfBatch = Array.from({ length: BATCH_COUNT }, () => Buffer.alloc(32));

let fragmentsReceived = 0;

function offering(source: AtomicBuffer | Uint8Array, length: number, offset = 0): Send {
  return (publication, attempts) => {
    for (let i = 0; i < attempts; i++) {
      publication.offer(source, offset, length);
    }
  };
}

const offerWhole: Send = (publication, attempts) => {
  for (let i = 0; i < attempts; i++) {
    publication.offer(exact);
  }
};

const offerBuffer: Send = (publication, attempts) => {
  for (let i = 0; i < attempts; i++) {
    publication.offer(buffer);
  }
};

const offerText: Send = (publication, attempts) => {
  for (let i = 0; i < attempts; i++) {
    publication.offer(text);
  }
};

const offerVectors: Send = (publication, attempts) => {
  for (let i = 0; i < attempts; i++) {
    publication.offer(vectors);
  }
};

function offeringBatches(messages: readonly (DirectBufferVector | Uint8Array)[]): Send {
  return (publication, attempts) => {
    for (let i = 0; i < attempts; i += BATCH_COUNT) {
      publication.offerBatch(messages);
    }
  };
}

function claiming(length: number): Send {
  return (publication, attempts) => {
    for (let i = 0; i < attempts; i++) {
      if (publication.tryClaim(length, claim) > 0) {
        claim.putInt32(0, i);
        claim.commit();
      }
    }
  };
}

const CASES: Record<string, [send: Send, length: number]> = {
  'offer 32': [offering(atomic, 32), 32],
  'offer between words 32': [offering(atomic, 32, 3), 32],
  'offer array 32': [offering(array, 32), 32],
  'offer whole array 32': [offerWhole, 32],
  'offer Buffer 32': [offerBuffer, 32],
  'offer string 32': [offerText, 32],
  'offer batch 32': [offeringBatches(vectorsOfBatch), 32],
  'offer batch of Buffers 32': [offeringBatches(buffersOfBatch), 32],
  'offer vectors 2 x 16': [offerVectors, 32],
  'claim 32': [claiming(32), 32],
  'offer 288': [offering(atomic, 288), 288],
  'offer array 288': [offering(array, 288), 288],
  'offer 1024': [offering(atomic, 1024), 1024],
  'offer 1344': [offering(atomic, 1344), 1344],
  'offer array 1344': [offering(array, 1344), 1344],
  'offer 65536': [offering(atomic, 65536), 65536],
};

function onFragment(): void {
  fragmentsReceived++;
}

/** CPU time, which other processes disturb less than wall-clock time. */
function cpuNs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) * 1000;
}

function measure(kind: Kind, name: string, send: Send, length: number): void {
  const fixture = new PublicationFixture({
    isExclusive: kind === 'exclusive',
    mtuLength: 1408,
    termLength: TERM_LENGTH,
  });
  const publication = kind === 'exclusive' ? fixture.exclusive() : fixture.concurrent();
  const { subscription } = fixture.subscriptions;
  const { terms } = fixture.log.logBuffers;
  const count = Math.ceil(BYTES_PER_BATCH / (length + 64));
  const cleaner = new TermCleaner('publication', terms, 0);
  let best = { send: Number.POSITIVE_INFINITY, poll: Number.POSITIVE_INFINITY };
  for (let round = 0; round < ROUNDS; round++) {
    let sendNs = 0;
    let pollNs = 0;
    for (let batch = 0; batch < BATCHES; batch++) {
      fixture.limit = publication.position + TERM_LENGTH / 2;
      const start = cpuNs();
      send(publication, count);
      const middle = cpuNs();
      while (subscription.poll(onFragment, 10) > 0) {}
      pollNs += cpuNs() - middle;
      sendNs += middle - start;
      while (cleaner.position < publication.position) {
        cleaner.clean(publication.position - cleaner.position);
      }
      subscription.poll(onFragment, 10); // padding at the end of a term takes a separate poll
    }
    best = {
      send: Math.min(best.send, sendNs / (BATCHES * count)),
      poll: Math.min(best.poll, pollNs / (BATCHES * count)),
    };
  }
  console.log(
    `${kind} ${name}`.padEnd(40),
    `${best.send.toFixed(1).padStart(8)} ns sent`,
    `${best.poll.toFixed(1).padStart(8)} ns read`,
  );
}

// One case per process keeps each as the compiler would see it in a program that does only this.
const wanted = process.argv[2];
for (const kind of ['concurrent', 'exclusive'] as const) {
  for (const [name, [send, length]] of Object.entries(CASES)) {
    if (wanted === undefined || `${kind} ${name}`.includes(wanted)) {
      measure(kind, name, send, length);
    }
  }
}
console.log(`(fragments ${fragmentsReceived})`);
