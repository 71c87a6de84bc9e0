// SPDX-License-Identifier: Apache-2.0
/**
 * For tests: a client that sends single messages to an archive, and keeps every message that it gets. It lets a test
 * break the protocol in any way.
 */
import {
  type Aeron,
  type ExclusivePublication,
  errorString,
  FragmentAssembler,
  type Subscription,
} from '@aeron/client';
import {
  ARCHIVE_SCHEMA,
  AuthConnectRequestFlyweight,
  ControlResponseCode,
  type ControlResponseFields,
} from '@aeron/codecs/internal-archive';
import { type SbeFlyweight, type SbeMessageOf, SbeRouter } from '@aeron/codecs/sbe';
import { AtomicBuffer } from '@aeron/core';
import type { ArchiveFixture } from './archive-fixture.ts';

type Messages = (typeof ARCHIVE_SCHEMA)['messages'];
type MessageName = keyof Messages;
type FieldsOf<Name extends MessageName> = ReturnType<SbeMessageOf<Messages, Name>['toObject']>;

const CONTROL_CHANNEL = 'aeron:ipc?term-length=64k';
const CONTROL_STREAM_ID = 10;
const RESPONSE_CHANNEL = 'aeron:ipc?term-length=64k';
const BUFFER_LENGTH = 16 * 1024;
const NO_CREDENTIALS = new Uint8Array(0);
const RESPONSE_MESSAGE_NAMES = [
  'ControlResponse',
  'Challenge',
  'RecordingDescriptor',
  'RecordingSubscriptionDescriptor',
  'RecordingSignalEvent',
  'Ping',
] as const satisfies readonly (keyof Messages)[];
const PROTOCOL_VERSION = 0x10c00;
const FRAGMENT_LIMIT = 100;

export interface ReceivedMessage<Name extends MessageName = MessageName> {
  readonly name: Name;
  readonly fields: FieldsOf<Name>;
}

/** The Aeron client and the channels with which a client on another host connects to the archive. */
export interface RawRoute {
  readonly aeron: Aeron;
  readonly requestChannel: string;
  readonly responseChannel: string;
}

export interface RawClientOptions {
  readonly route?: RawRoute;
  readonly version?: number;
  readonly encodedCredentials?: Uint8Array;
  readonly responseChannel?: string;
  /** The control stream id, for connecting to an archive that does not use the default one. */
  readonly controlStreamId?: number;
}

export class RawArchiveClient {
  readonly aeron: Aeron;
  /** The messages received from the archive, oldest first. */
  readonly received: ReceivedMessage[] = [];
  controlSessionId = -1;
  readonly #fixture: ArchiveFixture;
  readonly #requests: ExclusivePublication;
  readonly #responses: Subscription;
  readonly #buffer = AtomicBuffer.allocate(BUFFER_LENGTH);
  readonly #router = new SbeRouter<Messages, void, void>(
    ARCHIVE_SCHEMA,
    Object.fromEntries(
      RESPONSE_MESSAGE_NAMES.map((name) => [name, (message: SbeFlyweight) => this.#onMessage(name, message)]),
    ),
  );
  readonly #assembler = new FragmentAssembler((buffer, offset, length) => this.#router.route(buffer, offset, length));

  private constructor(
    fixture: ArchiveFixture,
    aeron: Aeron,
    { requests, responses }: { readonly requests: ExclusivePublication; readonly responses: Subscription },
  ) {
    this.aeron = aeron;
    this.#fixture = fixture;
    this.#requests = requests;
    this.#responses = responses;
  }

  /** Creates a client with a control session that the archive has accepted. */
  static async connect(fixture: ArchiveFixture, options: RawClientOptions = {}): Promise<RawArchiveClient> {
    const client = await RawArchiveClient.open(fixture, options.controlStreamId, options.route);
    const response = await client.sendConnect(options);
    expectOk(response);
    client.controlSessionId = Number(response.relevantId);
    client.send('KeepAliveRequest', {});
    return client;
  }

  /** Creates a client without a session. */
  static async open(
    fixture: ArchiveFixture,
    controlStreamId: number = CONTROL_STREAM_ID,
    { aeron, requestChannel, responseChannel }: RawRoute = {
      aeron: fixture.connect(),
      requestChannel: CONTROL_CHANNEL,
      responseChannel: RESPONSE_CHANNEL,
    },
  ): Promise<RawArchiveClient> {
    const requests = await fixture.settle(aeron.addExclusivePublication(requestChannel, controlStreamId));
    // Each client has its own response stream, as real archive clients do.
    const responseStreamId = aeron.nextCorrelationId();
    const responses = await fixture.settle(aeron.addSubscription(responseChannel, responseStreamId));
    await fixture.until(() => requests.isConnected);
    return new RawArchiveClient(fixture, aeron, { requests, responses });
  }

  /** Connects with the older `ConnectRequest` message, as aeron-go does. @returns the first response. */
  sendLegacyConnect(correlationId: number | bigint): Promise<ControlResponseFields> {
    const response = { responseStreamId: this.#responses.streamId, responseChannel: RESPONSE_CHANNEL };
    this.send('ConnectRequest', { correlationId, version: PROTOCOL_VERSION, ...response });
    return this.responseTo(correlationId);
  }

  /** @returns the first response to the connect request. */
  async sendConnect(options: RawClientOptions = {}): Promise<ControlResponseFields> {
    return this.responseTo(this.offerConnect(options));
  }

  /** Sends a connect request. @returns its correlation id. */
  offerConnect(options: RawClientOptions = {}): number {
    const correlationId = this.aeron.nextCorrelationId();
    const message = new AuthConnectRequestFlyweight().wrapAndApplyHeader(this.#buffer, 0).set({
      correlationId,
      responseStreamId: this.#responses.streamId,
      version: options.version ?? PROTOCOL_VERSION,
      responseChannel: options.responseChannel ?? this.#responses.channel,
      encodedCredentials: options.encodedCredentials ?? NO_CREDENTIALS,
      clientInfo: 'name=raw',
    });
    this.#offer(message);
    return correlationId;
  }

  /** Sends a request. Fields that are left out are 0 or empty. @returns the request's correlation id. */
  send<Name extends MessageName>(name: Name, fields: Partial<FieldsOf<Name>>): number {
    const correlationId = this.aeron.nextCorrelationId();
    this.#offer(this.#encode(name, { correlationId, ...fields }));
    return correlationId;
  }

  /** Like `send`, but does not throw if the offer fails. @returns whether the request was sent. */
  trySend<Name extends MessageName>(name: Name, fields: Partial<FieldsOf<Name>>): boolean {
    const { encodedLength } = this.#encode(name, { correlationId: this.aeron.nextCorrelationId(), ...fields });
    return this.#requests.offer(this.#buffer, 0, encodedLength) > 0;
  }

  /** Sends any bytes as if they were a request. */
  sendBytes(message: AtomicBuffer): void {
    this.#requests.offer(message);
  }

  #encode<Name extends MessageName>(name: Name, fields: object): SbeFlyweight {
    const message = new ARCHIVE_SCHEMA.messages[name].Flyweight();
    this.#buffer.setMemory(0, this.#buffer.capacity, 0);
    message.wrapAndApplyHeader(this.#buffer, 0);
    Object.assign(message, { controlSessionId: this.controlSessionId, ...fields });
    return message;
  }

  /** Sends a request and waits for its response, which may be an error. */
  request<Name extends MessageName>(name: Name, fields: Partial<FieldsOf<Name>>): Promise<ControlResponseFields> {
    return this.responseTo(this.send(name, fields));
  }

  /** Sends a request that must succeed. @returns the `relevantId` of the response. */
  async requestOk<Name extends MessageName>(name: Name, fields: Partial<FieldsOf<Name>> = {}): Promise<number> {
    const response = await this.request(name, fields);
    expectOk(response);
    return Number(response.relevantId);
  }

  async responseTo(correlationId: number | bigint): Promise<ControlResponseFields> {
    return this.messageFor('ControlResponse', correlationId);
  }

  challengeTo(correlationId: number | bigint): Promise<FieldsOf<'Challenge'>> {
    return this.messageFor('Challenge', correlationId);
  }

  /** Waits for a message with this name and correlation id, and removes it from `received`. */
  async messageFor<Name extends MessageName>(name: Name, correlationId: number | bigint): Promise<FieldsOf<Name>> {
    const find = (): number =>
      this.received.findIndex(
        (message) =>
          message.name === name && 'correlationId' in message.fields && message.fields.correlationId === correlationId,
      );
    await this.#fixture.until(() => {
      this.poll();
      return find() >= 0;
    });
    const [message] = this.received.splice(find(), 1);
    return message?.fields as FieldsOf<Name>;
  }

  closeResponses(): void {
    this.#responses.close();
  }

  /** Reads what the archive has sent. */
  poll(): number {
    return this.#responses.poll(this.#assembler.onFragment, FRAGMENT_LIMIT);
  }

  #offer({ encodedLength }: SbeFlyweight): void {
    const result = this.#requests.offer(this.#buffer, 0, encodedLength);
    if (result < 0) {
      throw new Error(`request was not sent: ${errorString(result)}`);
    }
  }

  #onMessage(name: MessageName, message: SbeFlyweight): void {
    this.received.push({ name, fields: message.toObject() } as ReceivedMessage);
  }
}

function expectOk({ code, relevantId, errorMessage }: ControlResponseFields): void {
  if (code !== ControlResponseCode.OK) {
    throw new Error(`request failed: code=${code} relevantId=${relevantId} errorMessage=${errorMessage}`);
  }
}
