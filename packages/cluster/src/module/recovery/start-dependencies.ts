// SPDX-License-Identifier: Apache-2.0
/** The dependencies shared by the components that start or repair a member. */

import type { ArchiveSession } from '@aeron/archive/low-level';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ExchangeState } from '../peers/configuration-exchange.ts';
import type { MemberInbox } from '../peers/member-inbox.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import type { RecoveryProbe } from './recovery-probe.ts';

/** The key under which a repair is reported to `Readiness`, from its detection until the member has caught up. */
export const REPAIR_SUBJECT = 'repair';

/** The text for a repair that a full disk caused. No data is corrupt, but the member may need more space to recover. */
export const DISK_FULL_REASON = 'the member cannot catch up: disk full';

export type DiskAccess = ModuleDependencies & { readonly archive: ArchiveSession };

/** The components through which a member talks to the other members. They exist for the member's whole lifetime. */
export interface Peers {
  readonly inbox: MemberInbox;
  readonly links: MemberLinks;
  readonly recoveryProbe: RecoveryProbe;
  readonly exchangeState: ExchangeState;
}
