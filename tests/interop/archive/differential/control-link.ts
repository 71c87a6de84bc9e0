// SPDX-License-Identifier: Apache-2.0
/** A control session that can send several requests together, and keeps all that the archive sends. */
import { setTimeout as delay } from 'node:timers/promises';
import { type Aeron, BufferClaim, type ExclusivePublication, type Subscription } from '@aeron/client';
import {
  ARCHIVE_SCHEMA,
  type ControlResponseFields,
  type RecordingDescriptorFields,
  type RecordingSignalEventFields,
  type RecordingSubscriptionDescriptorFields,
} from '@aeron/codecs/internal-archive';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AtomicBuffer } from '@aeron/core';
import { CONTROL_STREAM_ID, type Int64, type Request } from './steps.ts';

export type Message =
  | ({ readonly kind: 'response' } & ControlResponseFields)
  | ({ readonly kind: 'signal' } & RecordingSignalEventFields)
  | ({ readonly kind: 'recording' } & RecordingDescriptorFields)
  | ({ readonly kind: 'subscription' } & RecordingSubscriptionDescriptorFields);

/** So long that no poll of the archive ends at the end of a term. */
const REQUEST_CHANNEL = 'aeron:ipc?term-length=64m|sparse=true';
const RESPONSE_STREAM_ID = 21;
const PROTOCOL_VERSION = 0x10c00;
const LIMIT_MS = 20_000;

/** Correlation ids count down from the largest one. */
export const correlationIdOf = (number: number): bigint => 2n ** 63n - 1n - BigInt(number);

/** Polls until nothing is missing. @param missing names what is still awaited. */
export async function awaitAll(
  missing: () => string | false | undefined | Promise<string | false | undefined>,
): Promise<void> {
  const deadlineMs = Date.now() + LIMIT_MS;
  for (let what = await missing(); what; what = await missing()) {
    if (Date.now() > deadlineMs) {
      throw new Error(`timed out waiting for ${what}`);
    }
    await delay(1);
  }
}

export class ControlLink {
  /** Oldest first. */
  messages: Message[] = [];
  readonly #requests: ExclusivePublication;
  readonly #responses: Subscription;
  readonly #buffer = AtomicBuffer.allocate(1024);
  readonly #router = new SbeRouter(ARCHIVE_SCHEMA, {
    ControlResponse: (message) => this.messages.push({ kind: 'response', ...message.toObject() }),
    RecordingSignalEvent: (message) => this.messages.push({ kind: 'signal', ...message.toObject() }),
    RecordingDescriptor: (message) => this.messages.push({ kind: 'recording', ...message.toObject() }),
    RecordingSubscriptionDescriptor: (message) => this.messages.push({ kind: 'subscription', ...message.toObject() }),
  });
  #controlSessionId = 0;

  private constructor(requests: ExclusivePublication, responses: Subscription) {
    this.#requests = requests;
    this.#responses = responses;
  }

  static async connect(aeron: Aeron): Promise<ControlLink> {
    const requests = await aeron.addExclusivePublication(REQUEST_CHANNEL, CONTROL_STREAM_ID);
    const link = new ControlLink(requests, await aeron.addSubscription('aeron:ipc', RESPONSE_STREAM_ID));
    const response = { responseStreamId: RESPONSE_STREAM_ID, responseChannel: 'aeron:ipc?term-length=1m' };
    const [reply] = await link.query({ name: 'ConnectRequest', version: PROTOCOL_VERSION, ...response });
    link.#controlSessionId = reply?.controlSessionId ?? 0;
    await link.query({ name: 'ArchiveIdRequest' });
    link.messages = []; // the response to the connect request may have been repeated
    return link;
  }

  /** Sends requests by their correlation ids, and waits for their responses. */
  async send(requests: ReadonlyMap<Int64, Request>): Promise<void> {
    await awaitAll(() => this.#requests.availableWindow < this.#buffer.capacity && 'room for requests');
    const claims = [...requests].map(([correlationId, { name, ...fields }]) => {
      const message = new ARCHIVE_SCHEMA.messages[name].Flyweight().wrapAndApplyHeader(this.#buffer, 0);
      const { encodedLength } = message.set({
        controlSessionId: this.#controlSessionId,
        correlationId,
        ...fields,
      } as never);
      const claim = new BufferClaim();
      expect(this.#requests.tryClaim(encodedLength, claim)).toBeGreaterThan(0);
      claim.putBytes(this.#buffer, 0, encodedLength);
      return claim;
    });
    for (const claim of claims.reverse()) {
      claim.commit(); // the first one last, so that the archive sees all together
    }
    await awaitAll(() => {
      this.poll();
      return [...requests].find(([id, request]) => !this.#hasResponded(id, request))?.[1].name;
    });
  }

  /** @returns the responses, which are taken out of `messages`. */
  async query(request: Request): Promise<Message[]> {
    const id = -this.#requests.position - 2;
    await this.send(new Map([[id, request]]));
    const responses = this.responsesTo(id);
    this.messages = this.messages.filter((message) => !responses.includes(message));
    return responses;
  }

  poll(): void {
    this.#responses.poll((buffer, offset, length) => this.#router.route(buffer, offset, length), 1000);
  }

  responsesTo(id: Int64): Message[] {
    return this.messages.filter(({ correlationId }) => correlationId === id);
  }

  #hasResponded(id: Int64, { recordCount, subscriptionCount }: Request): boolean {
    const responses = this.responsesTo(id).filter(({ kind }) => kind !== 'signal');
    return (
      responses.some(({ kind }) => kind === 'response') || responses.length === (recordCount || subscriptionCount || 1)
    );
  }
}
