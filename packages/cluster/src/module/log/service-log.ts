// SPDX-License-Identifier: Apache-2.0
/** The log as the consensus module describes it to its services. */
import type { Role } from '../../consensus/states.ts';

export interface ServiceLog {
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  /** The position at which the services begin. They have applied everything before it. */
  readonly position: number;
  readonly maxPosition: number;
  readonly isStartup: boolean;
  readonly role: Role;
}
