// SPDX-License-Identifier: Apache-2.0
/** The callbacks of a service. */

/** Whether each callback handles an entry of the log. */
export const HANDLES_ENTRY = {
  onStart: false,
  onSessionOpen: true,
  onSessionClose: true,
  onSessionMessage: true,
  onTimerEvent: true,
  onNewLeadershipTerm: true,
  onQuery: false,
  onStandbyQuery: false,
  onTakeSnapshot: false,
  onRoleChange: false,
  onTerminate: false,
  doBackgroundWork: false,
} as const;

export type CallbackName = keyof typeof HANDLES_ENTRY;
