// SPDX-License-Identifier: Apache-2.0
/** Sees what goes into a service and what comes out of it. All of that must be the same on all members. */

/** The calls by which a service acts, and the failure of a callback. */
export type OutputKind = 'send' | 'offer' | 'scheduleTimer' | 'cancelTimer' | 'closeSession' | 'digest' | 'throw';

/** An entry of the log, as the service gets it. */
export interface ObservedEntry {
  readonly callback: CallbackName;
  readonly logPosition: number;
  readonly timestamp: number;
  /** Id of the session, timer or leadership term; -1 for a message of a service. */
  readonly id: number | bigint;
  /** Valid only during the call. */
  readonly payload: Uint8Array;
}

export interface ServiceObserver {
  /** @param logPosition of the snapshot that the service loads; 0 without one. */
  onStart(logPosition: number): void;
  onEntry(entry: ObservedEntry): void;
  /** @param id of the session or timer; -1 for `offer`. */
  onOutput(kind: OutputKind, id: number | bigint, payload: Uint8Array): void;
  onEntryEnd(): void;
  onSnapshotBegin(): void;
  onSnapshotMessage(payload: Uint8Array): void;
  /** Not called for a snapshot that has failed. */
  onSnapshotEnd(logPosition: number): void;
}

// The callbacks of a service.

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
