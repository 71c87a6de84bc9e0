// SPDX-License-Identifier: Apache-2.0
/** For tests: plays a member of a cluster towards one client. The test decides what it answers. */

import type { ArchiveStage } from '@aeron/archive/testing/archive-stage';
import { type Aeron, type ExclusivePublication, FragmentAssembler, type Subscription } from '@aeron/client';
import { CLUSTER_SCHEMA, EventCode, type SessionConnectRequestFields } from '@aeron/codecs/cluster';
import { type SbeMessageOf, SbeRouter } from '@aeron/codecs/sbe';
import { AtomicBuffer } from '@aeron/core';
import { SESSION_HEADER_LENGTH } from '../session-header.ts';

type Messages = typeof CLUSTER_SCHEMA.messages;
type Fields<Name extends keyof Messages> = Parameters<SbeMessageOf<Messages, Name>['set']>[0];

const INGRESS_STREAM_ID = 101;
const FRAGMENT_LIMIT = 10;
const BUFFER_LENGTH = 2048;

export class ScriptedMember {
  readonly memberId: number;
  /** Host and port at which it accepts clients. */
  readonly endpoint: string;
  readonly connectRequests: SessionConnectRequestFields[] = [];
  readonly credentials: string[] = [];
  /** The messages of the client, as text. */
  readonly texts: string[] = [];
  keepAliveCount = 0;
  readonly #stage: ArchiveStage;
  readonly #aeron: Aeron;
  readonly #subscription: Subscription;
  readonly #assembler: FragmentAssembler;
  #egress: ExclusivePublication | undefined;

  private constructor(stage: ArchiveStage, memberId: number, aeron: Aeron, subscription: Subscription) {
    this.#stage = stage;
    this.memberId = memberId;
    this.endpoint = endpointOf(memberId);
    this.#aeron = aeron;
    this.#subscription = subscription;
    const router = new SbeRouter<Messages, number>(CLUSTER_SCHEMA, {
      SessionConnectRequest: (request) => void this.connectRequests.push(request.toObject()),
      ChallengeResponse: ({ encodedCredentials }) =>
        void this.credentials.push(Buffer.from(encodedCredentials).toString()),
      SessionKeepAlive: () => {
        this.keepAliveCount++;
      },
      SessionMessageHeader: ({ buffer, messageStart }, length) => {
        const bytes = buffer.bytes.subarray(messageStart + SESSION_HEADER_LENGTH, messageStart + length);
        this.texts.push(Buffer.from(bytes).toString());
      },
    });
    this.#assembler = new FragmentAssembler((buffer, offset, length) => router.route(buffer, offset, length, length));
  }

  static async open(stage: ArchiveStage, memberId: number): Promise<ScriptedMember> {
    const aeron = stage.connect();
    const channel = `aeron:udp?endpoint=${endpointOf(memberId)}`;
    const subscription = await stage.settle(aeron.addSubscription(channel, INGRESS_STREAM_ID));
    const member = new ScriptedMember(stage, memberId, aeron, subscription);
    stage.invoke({ invoke: () => subscription.poll(member.#assembler.onFragment, FRAGMENT_LIMIT) });
    return member;
  }

  /** Waits for the next connect request. */
  async awaitConnectRequest(): Promise<SessionConnectRequestFields> {
    await this.#stage.until(() => this.connectRequests.length > 0);
    const request = this.connectRequests.shift() as SessionConnectRequestFields;
    this.#egress?.close();
    const { responseChannel, responseStreamId } = request;
    this.#egress = await this.#stage.settle(this.#aeron.addExclusivePublication(responseChannel, responseStreamId));
    return request;
  }

  /** Opens an egress publication to the client of another member. */
  async takeOver({ responseChannel, responseStreamId }: SessionConnectRequestFields): Promise<void> {
    this.#egress = await this.#stage.settle(this.#aeron.addExclusivePublication(responseChannel, responseStreamId));
  }

  /** Answers a connect request. */
  answer(
    correlationId: number | bigint,
    code: keyof typeof EventCode,
    event: Partial<Fields<'SessionEvent'>> = {},
  ): Promise<void> {
    return this.send('SessionEvent', {
      clusterSessionId: 1,
      correlationId,
      leadershipTermId: 0,
      leaderMemberId: this.memberId,
      code: EventCode[code],
      version: 0,
      leaderHeartbeatTimeoutNs: 1e9,
      detail: '',
      ...event,
    });
  }

  /** Sends a message of a service. */
  message(text: string | Uint8Array, clusterSessionId = 1): Promise<void> {
    return this.send('SessionMessageHeader', { leadershipTermId: 0, clusterSessionId, timestamp: 1 }, text);
  }

  async send<Name extends keyof Messages>(
    name: Name,
    fields: Fields<Name>,
    payload: string | Uint8Array = '',
  ): Promise<void> {
    const buffer = AtomicBuffer.allocate(BUFFER_LENGTH);
    const message = new CLUSTER_SCHEMA.messages[name].Flyweight().wrapAndApplyHeader(buffer, 0);
    message.set(fields as never);
    const encoded = buffer.bytes.slice(0, message.encodedLength);
    await this.#stage.until(() => (this.#egress?.offer([encoded, payload]) ?? -1) > 0);
  }

  /** Ends as if the process had died, but without the wait for a timeout. */
  async close(): Promise<void> {
    this.#subscription.close();
    this.#egress?.revoke();
    await this.#stage.settle(this.#aeron.close());
  }
}

function endpointOf(memberId: number): string {
  return `localhost:${9002 + 100 * memberId}`;
}
