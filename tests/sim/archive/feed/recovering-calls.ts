// SPDX-License-Identifier: Apache-2.0
/** The claims and batches of a publisher with `autoRecover`. */
import type { RecoveringPublication } from '@aeron/archive';
import { AtomicBuffer, BufferClaim } from '@aeron/client';
import { toVector } from '@aeron/client/internal';
import { computeFragmentedFrameLength } from '@aeron/codecs/internal';
import type { Promised } from './feed-history.ts';
import type { Feed } from './programs.ts';

type Pause = (durationMs: number) => Promise<void>;

export class RecoveringCalls {
  readonly #publication: RecoveringPublication;
  readonly #feed: Feed;
  readonly #promised: Promised;

  constructor(publication: RecoveringPublication, feed: Feed, promised: Promised) {
    this.#publication = publication;
    this.#feed = feed;
    this.#promised = promised;
    // Calls of `offerAsync` that have waited are published by this method, before their promises resolve.
    const offerNext = publication.offerNext.bind(publication);
    publication.offerNext = (messages, from) => {
      const texts = messages.slice(from).map((message) => {
        const { buffer, offset, length } = toVector(message);
        return Buffer.from(buffer as Uint8Array).toString('utf8', offset, offset + length);
      });
      return this.#batch(texts, () => offerNext(messages, from));
    };
  }

  async makeOne(signal: AbortSignal, pause: Pause): Promise<void> {
    const publication = this.#publication;
    const { random } = this.#feed;
    const texts = this.#texts(() => random.nextInt(random.pick([100, 100, 6000])));
    const calls = {
      offerBatch: () => {
        const messages = texts.map((text) => (random.chance(0.8) ? Buffer.from(text) : text));
        this.#batch(texts, () => publication.offerBatch(messages));
      },
      offerPacked: () => {
        const length = random.nextBetween(8, random.pick([100, 3000]));
        const equal = this.#texts(() => length);
        const buffer = AtomicBuffer.allocate(equal.length * length);
        buffer.putAscii(0, equal.join(''));
        this.#batch(equal, () => publication.offerPacked(buffer, 0, length, equal.length));
      },
      'several offerAsync': () => Promise.all(texts.map((text) => publication.offerAsync(text, { signal }))),
      'overlapping claims': () => this.#claimSeveral(),
      'held claim': () => this.#holdClaim(pause),
    };
    const [name, call] = random.pick(Object.entries(calls));
    this.#feed.note(name);
    await call();
  }

  /** Some texts for the next messages of the history. */
  #texts(nextLength: () => number): string[] {
    const { history, random } = this.#feed;
    const textOf = (_: unknown, index: number): string => `${history.all.length + index} `.padEnd(nextLength(), '.');
    return Array.from({ length: random.nextBetween(1, 6) }, textOf);
  }

  #batch(texts: readonly string[], offer: () => number): number {
    let { position, maxPayloadLength } = this.#publication;
    const count = offer();
    for (const text of texts.slice(0, Math.max(count, 0))) {
      position += computeFragmentedFrameLength(text.length, maxPayloadLength);
      this.#feed.history.add(text, position, this.#promised);
    }
    return count;
  }

  /** The claims end in the reverse order, and some are aborted. */
  #claimSeveral(): void {
    const { random } = this.#feed;
    const ends: (() => void)[] = [];
    for (let count = random.nextBetween(1, 4); count > 0; count--) {
      const claim = new BufferClaim();
      const position = this.#claim(claim);
      if (position > 0) {
        ends.unshift(this.#decide(claim, position));
      }
    }
    for (const end of ends) {
      end();
    }
  }

  /** Faults hit an open claim. */
  async #holdClaim(pause: Pause): Promise<void> {
    const claim = new BufferClaim();
    const position = this.#claim(claim);
    if (position > 0) {
      await pause(this.#feed.random.nextInt(1500));
      this.#decide(claim, position)();
    }
  }

  #claim(claim: BufferClaim): number {
    return this.#publication.tryClaim(this.#feed.random.nextBetween(8, this.#publication.maxPayloadLength), claim);
  }

  /** Writes the next message of the history, or decides to abort. @returns the function that ends the claim. */
  #decide(claim: BufferClaim, position: number): () => void {
    const { history, random } = this.#feed;
    if (random.chance(0.3)) {
      return () => claim.abort();
    }
    const text = `${history.all.length} `.padEnd(claim.length, '.');
    claim.putAscii(0, text);
    history.add(text, position, this.#promised);
    return () => claim.commit();
  }
}
