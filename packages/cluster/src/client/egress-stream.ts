// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the messages that the cluster sends to one session, and passes them to a listener. Clients that share an egress
 * channel also receive each other's messages, so the messages of other sessions are skipped.
 *
 * @source aeron-cluster/EgressAdapter, aeron-cluster/ControlledEgressAdapter
 */
import type { Header, Image, Subscription } from '@aeron/client';
import { ControlledAction, ControlledFragmentAssembler } from '@aeron/client/low-level';
import {
  AdminResponseCode,
  type AdminResponseFlyweight,
  CLUSTER_SCHEMA,
  EventCode,
  type RelayEventFields,
  type SessionEventFlyweight,
  SessionMessageHeaderFlyweight,
} from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import {
  AeronError,
  type AtomicBuffer,
  checkArgument,
  checkListener,
  checkSynchronous,
  Expect,
  toExactNumber,
  withFields,
} from '@aeron/core/internal';
import { enumNames } from '../protocol/enum-names.ts';
import { isSessionMessage, SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';

const FRAGMENT_LIMIT = 10;
const eventCodeName = enumNames(EventCode);
const adminResponseCodeName = enumNames(AdminResponseCode);

/** Receives the session's lifecycle events. The image belongs to the member that sent the event. */
export interface SessionObserver {
  onSessionEvent(event: ClusterSessionEvent, image: Image): void;
  onNewLeader(leader: NewLeader, image: Image): void;
}

/** Receives the cluster's events and messages for the client sessions that a gateway relays. */
export interface RelayListener {
  onEvent(event: RelayEventFields): void;
  /** @param message is valid only during the call. */
  onMessage(clusterSessionId: number, message: Uint8Array): void;
}

export class EgressStream {
  relayListener: RelayListener | undefined;
  readonly subscription: Subscription;
  readonly #clusterSessionId: number;
  readonly #listener: EgressListener;
  readonly #readFromStandby: boolean;
  /** The last image whose sender passed the role check in `#onMessage`. It saves a check for each message. */
  #lastAuthorizedImage: unknown;
  #isControlled = false;
  readonly #assembler: ControlledFragmentAssembler;
  readonly #formerLeaderImages = new Set<Image>();
  readonly #message = new SessionMessageHeaderFlyweight();
  readonly #router: SbeRouter<typeof CLUSTER_SCHEMA.messages, Image>;

  constructor(
    subscription: Subscription,
    clusterSessionId: number,
    listener: EgressListener,
    observer: SessionObserver,
    readFromStandby = false,
  ) {
    this.#readFromStandby = readFromStandby;
    this.subscription = subscription;
    this.#clusterSessionId = clusterSessionId;
    this.#listener = listener;
    this.#assembler = new ControlledFragmentAssembler((buffer, offset, length, header) =>
      this.#onMessage(buffer, offset, length, header),
    );
    const forThisSession =
      <Message extends { readonly clusterSessionId: number }>(handle: (message: Message, image: Image) => void) =>
      (message: Message, image: Image): void =>
        message.clusterSessionId === clusterSessionId ? handle(message, image) : undefined;
    this.#router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, Image>(CLUSTER_SCHEMA, {
      SessionEvent: forThisSession((message, image) => observer.onSessionEvent(sessionEventOf(message), image)),
      NewLeaderEvent: forThisSession(({ leadershipTermId, leaderMemberId, ingressEndpoints }, image) =>
        observer.onNewLeader({ leadershipTermId, leaderMemberId, ingressEndpoints }, image),
      ),
      RelayEvent: forThisSession((message) => this.relayListener?.onEvent(message.toObject())),
      AdminResponse: forThisSession((message) => listener.onAdminResponse?.(adminResponseOf(message))),
    });
  }

  /**
   * @param isControlled whether the listener's return value is used as a `ControlledAction`.
   * @returns the number of fragments read.
   */
  poll(isControlled: boolean): number {
    this.#isControlled = isControlled;
    const { images } = this.subscription;
    let count = 0;
    for (let i = 0; i < images.length; i++) {
      count += (images[i] as Image).pollBatched(this.#assembler.onFragment, FRAGMENT_LIMIT);
    }
    return count;
  }

  /** Frees the reassembly buffers of former leaders' closed images. An open image may still deliver fragments. */
  onLeaderReplaced(formerImage: Image): void {
    for (const image of this.#formerLeaderImages.add(formerImage)) {
      if (image.isClosed) {
        this.#formerLeaderImages.delete(image);
        this.#assembler.freeSessionBuffer(image.sessionId);
      }
    }
  }

  #onMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledAction {
    if (header.context !== this.#lastAuthorizedImage) {
      // Messages from a peer with the role `replica` are ignored. A replica knows all sessions from the log, but must
      // not respond in place of the leader.
      if (!this.#readFromStandby && (header.context as Image).identity.startsWith('replica:')) {
        return ControlledAction.CONTINUE;
      }
      this.#lastAuthorizedImage = header.context;
    }
    const { header: sbe, id } = CLUSTER_SCHEMA;
    if (isSessionMessage(buffer, offset, length)) {
      const message = this.#message.wrap(buffer, offset);
      if (message.clusterSessionId !== this.#clusterSessionId) {
        const start = offset + SESSION_HEADER_LENGTH;
        this.relayListener?.onMessage(message.clusterSessionId, buffer.bytes.subarray(start, offset + length));
        return ControlledAction.CONTINUE;
      }
      const { timestamp } = message;
      const messageLength = length - SESSION_HEADER_LENGTH;
      const result = this.#listener.onMessage(
        this.#clusterSessionId,
        timestamp,
        buffer,
        offset + SESSION_HEADER_LENGTH,
        messageLength,
        header,
      );
      return this.#actionOf(result);
    }
    if (length >= sbe.length && sbe.schemaId(buffer, offset) !== id) {
      if (this.#listener.onForeignMessage === undefined) {
        const details = withFields`schemaId=${sbe.schemaId(buffer, offset)} expected=${id}`;
        throw new AeronError(
          'CLUSTER',
          withFields`received a message whose SBE schema is not the cluster protocol's. Handling such a message requires an onForeignMessage listener: ${details}`,
        );
      }
      return this.#actionOf(this.#listener.onForeignMessage(buffer, offset, length, header));
    }
    this.#router.route(buffer, offset, length, header.context as Image);
    return ControlledAction.CONTINUE;
  }

  /** Ignores the listener's result in an uncontrolled poll, as arrow functions often return a number by accident. */
  #actionOf(result: unknown): ControlledAction {
    return this.#isControlled ? (result as ControlledAction) : ControlledAction.CONTINUE;
  }
}

/** @throws AeronError INVALID_ARGUMENT if a callback is not a function, or if one that is passed a buffer is async. */
export function checkEgressListener(listener: EgressListener): void {
  checkArgument('listener', listener, Expect.object('a listener with an onMessage method', 'onMessage'));
  checkListener(listener, {
    onMessage: Expect.required(Expect.function),
    onSessionEvent: Expect.function,
    onNewLeader: Expect.function,
    onAdminResponse: Expect.function,
    onForeignMessage: Expect.function,
  });
  checkSynchronous('onMessage', listener.onMessage);
  checkSynchronous('onForeignMessage', listener.onForeignMessage);
}

export function sessionEventOf(message: SessionEventFlyweight): ClusterSessionEvent {
  const { correlationId, clusterSessionId, leadershipTermId, leaderMemberId, detail } = message;
  const code = eventCodeName(message.code) ?? 'ERROR';
  return { correlationId, clusterSessionId, leadershipTermId, leaderMemberId, code, detail };
}

function adminResponseOf(message: AdminResponseFlyweight): ClusterAdminResponse {
  const { correlationId, responseCode, message: text, payload } = message;
  const code = adminResponseCodeName(responseCode) ?? 'ERROR';
  return { correlationId, code, message: text, payload: payload.slice() };
}

/** A message from the cluster. Its data is a copy, which the application may keep. */
export class ClusterMessage {
  readonly data: Buffer;
  readonly #timestamp: number | bigint;

  /** @internal */
  constructor(data: Buffer, timestamp: number | bigint) {
    this.data = data;
    this.#timestamp = timestamp;
  }

  /**
   * Cluster time at which the service sent the message, in the time unit of the cluster.
   *
   * @throws RangeError if a number would round it, which is possible only for the nanoseconds of a Java leader.
   */
  get timestamp(): number {
    return typeof this.#timestamp === 'number' ? this.#timestamp : toExactNumber(this.#timestamp, 'timestampExact');
  }

  /** The timestamp with all 64 bits. */
  get timestampExact(): bigint {
    return BigInt(this.#timestamp);
  }

  /** Decodes the payload as UTF-8. */
  text(): string {
    return this.data.toString('utf8');
  }

  /** A short description for logs. */
  toString(): string {
    return `ClusterMessage{length=${this.data.length} timestamp=${this.#timestamp}}`;
  }

  /** The string for `console.log`. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}

// The messages and events that a client receives from the cluster.

/** A change of the session, reported by the cluster. */
export interface ClusterSessionEvent {
  readonly correlationId: number | bigint;
  readonly clusterSessionId: number;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  readonly code: keyof typeof EventCode;
  readonly detail: string;
}

/** The cluster has a new leader. */
export interface NewLeader {
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
  /** The endpoints at which the members accept clients. */
  readonly ingressEndpoints: string;
}

/** The cluster's response to an administrative request. */
export interface ClusterAdminResponse {
  readonly correlationId: number | bigint;
  readonly code: keyof typeof AdminResponseCode;
  /** The reason why the request was rejected. */
  readonly message: string;
  readonly payload: Uint8Array;
}

/**
 * Receives what the cluster sends to a session. Buffers are valid only during the call. So `onMessage` and
 * `onForeignMessage` must not be async. `pollEgress` ignores what they return. `controlledPollEgress` treats the return
 * value as a `ControlledAction`: with ABORT the same message is redelivered.
 *
 * @source aeron-cluster/EgressListener, aeron-cluster/ControlledEgressListener, aeron-cluster/EgressListenerExtension
 */
export interface EgressListener {
  /**
   * A message from a service.
   *
   * @param timestamp cluster time at which the service sent the message, in the time unit of the cluster. If that unit
   *   is nanoseconds, the value loses precision. `buffer.getBigInt64(offset - 8)` gives the exact value.
   */
  onMessage(
    clusterSessionId: number,
    timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): unknown;
  /** The cluster closed the session, or reports an error. */
  onSessionEvent?(event: ClusterSessionEvent): void;
  /** The session continues with a new leader. */
  onNewLeader?(leader: NewLeader): void;
  /** The response to a snapshot request. */
  onAdminResponse?(response: ClusterAdminResponse): void;
  /**
   * Receives a message of another SBE schema, which an extension of the consensus module has sent. The bytes start with
   * the SBE message header. Without this method, such a message is an error.
   */
  onForeignMessage?(buffer: AtomicBuffer, offset: number, length: number, header: Header): unknown;
}
