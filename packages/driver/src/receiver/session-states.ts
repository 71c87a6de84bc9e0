// SPDX-License-Identifier: Apache-2.0
/**
 * The state machine of one session of a subscribed stream at a receive channel endpoint. The tables define it; the
 * dispatcher executes it.
 *
 * ```
 *             data, wanted                     SETUP, wanted
 *   (unknown) -----------> PENDING_SETUP_FRAME -------------> INIT_IN_PROGRESS -----> ACTIVE
 *       |                        | 1 s                              | rejected           | no packets
 *       | not wanted             v                                  v                    v
 *       +-> NO_INTEREST      (unknown)                          (unknown)          ON_COOL_DOWN -> (unknown)
 * ```
 */
import type { SetupFlyweight } from '@aeron/codecs/internal';
import { assert } from '@aeron/core/internal';

/** @source aeron-driver/DataPacketDispatcher.SessionState */
export type SessionState = 'PENDING_SETUP_FRAME' | 'INIT_IN_PROGRESS' | 'ACTIVE' | 'ON_COOL_DOWN' | 'NO_INTEREST';

/** UNKNOWN represents a session without an entry. */
export type SessionStateOrUnknown = SessionState | 'UNKNOWN';

/**
 * What the dispatcher does with a packet. For a session that no subscription wants, `elicit` and `create` are skipped,
 * and the session enters NO_INTEREST.
 */
export type DataAction = 'insert' | 'elicit' | 'ignore';
export type SetupAction = 'create' | 'connect' | 'ignore';

/** The action for each kind of packet in each state. */
export const SESSION_ACTIONS: Readonly<
  Record<SessionStateOrUnknown, { readonly data: DataAction; readonly setup: SetupAction }>
> = {
  UNKNOWN: { data: 'elicit', setup: 'create' },
  PENDING_SETUP_FRAME: { data: 'ignore', setup: 'create' },
  INIT_IN_PROGRESS: { data: 'ignore', setup: 'ignore' },
  ACTIVE: { data: 'insert', setup: 'connect' },
  ON_COOL_DOWN: { data: 'ignore', setup: 'ignore' },
  NO_INTEREST: { data: 'ignore', setup: 'ignore' },
};

/** The allowed transitions. Any session can also be removed. */
export const SESSION_TRANSITIONS: Readonly<Record<SessionStateOrUnknown, readonly SessionState[]>> = {
  // UNKNOWN can become ACTIVE, because the conductor may finish creating an image after its session was removed. That
  // happens if a subscription was closed and added again in the meantime.
  UNKNOWN: ['PENDING_SETUP_FRAME', 'INIT_IN_PROGRESS', 'NO_INTEREST', 'ACTIVE'],
  PENDING_SETUP_FRAME: ['INIT_IN_PROGRESS', 'ACTIVE'],
  INIT_IN_PROGRESS: ['ACTIVE'],
  ACTIVE: ['ACTIVE', 'ON_COOL_DOWN'],
  ON_COOL_DOWN: ['ACTIVE'],
  NO_INTEREST: [],
};

/** The part of an image's interface that the dispatcher uses. */
export interface DispatchedImage<Datagram> {
  readonly correlationId: number;
  readonly streamId: number;
  readonly sessionId: number;
  readonly isEndOfStream: boolean;
  /** Inserts a packet. @param isValidated true if `canInsertAsOnePacket` has just validated its frames. */
  insertPacket(datagram: Datagram, isValidated?: boolean): void;
  /** Whether these datagrams may be passed to `insertPacket` as one packet. */
  canInsertAsOnePacket(datagram: Datagram): boolean;
  /** Called for each SETUP frame. It may arrive on a new transport, or from a new sender address. */
  onSetup(datagram: Datagram, setup: SetupFlyweight): void;
  onRttMeasurement(datagram: Datagram): void;
  /** The bytes of all data packets that have arrived, including duplicates, modulo 2^32. */
  readonly wireLength: number;
  onRttRequest(datagram: Datagram): void;
  /** Called when no more packets will follow. */
  deactivate(): void;
}

/** One session. Only `enter` changes its state. */
export class DispatcherSession<Image> {
  readonly sessionId: number;
  state: SessionStateOrUnknown = 'UNKNOWN';
  /** The session's image. It is set only in the state ACTIVE. */
  image: Image | undefined = undefined;
  /** When a pending SETUP times out. */
  deadlineNs = 0;
  /** The peer that sent the SETUP, in state INIT_IN_PROGRESS. */
  identity = '';

  constructor(sessionId: number) {
    this.sessionId = sessionId;
  }

  /** Changes the state. @throws AssertionError if `SESSION_TRANSITIONS` does not allow the transition. */
  enter(state: SessionState): void {
    const isAllowed = SESSION_TRANSITIONS[this.state].includes(state);
    assert(isAllowed, `invalid state transition: sessionId=${this.sessionId} from=${this.state} to=${state}`);
    this.state = state;
  }
}
