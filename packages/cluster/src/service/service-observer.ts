// SPDX-License-Identifier: Apache-2.0
/** An observer sees the inputs and outputs of a service, which must be identical on all members. */

/** The kinds of output of a service: its calls that have an effect, and `throw` for a callback that failed. */
export type OutputKind = 'send' | 'offer' | 'scheduleTimer' | 'cancelTimer' | 'closeSession' | 'digest' | 'throw';

/** An entry of the log, as the service gets it. */
export interface ObservedEntry {
  readonly callback: CallbackName;
  readonly logPosition: number;
  readonly timestamp: number;
  /** The id of the session, timer or leadership term; -1 for a message that a service sent. */
  readonly id: number | bigint;
  /** The entry's payload. It is valid only during the call of `onEntry`. */
  readonly payload: Uint8Array;
}

export interface ServiceObserver {
  /** @param logPosition the position of the snapshot that the service loads; 0 if there is no snapshot. */
  onStart(logPosition: number): void;
  onEntry(entry: ObservedEntry): void;
  /** @param id the id of the session or timer; -1 for `offer`. */
  onOutput(kind: OutputKind, id: number | bigint, payload: Uint8Array): void;
  onEntryEnd(): void;
  onSnapshotBegin(): void;
  onSnapshotMessage(payload: Uint8Array): void;
  /** Not called for a failed snapshot. */
  onSnapshotEnd(logPosition: number): void;
}

/** Whether each callback handles an entry of the log. */
export const HANDLES_ENTRY = {
  onStart: false,
  onSessionOpen: true,
  onSessionClose: true,
  onSessionMessage: true,
  onTimerEvent: true,
  onNewLeadershipTerm: true,
  onQuery: false,
  onValidate: false,
  onStandbyQuery: false,
  onTakeSnapshot: false,
  onRoleChange: false,
  onTerminate: false,
  doBackgroundWork: false,
} as const;

export type CallbackName = keyof typeof HANDLES_ENTRY;
