// SPDX-License-Identifier: Apache-2.0
/** The log positions that the other members have reported. Only tools use them: the rules keep their own. */
import type { MemberMessage } from '../../consensus/messages.ts';

export interface MemberProgress {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  /** The time of the monotonic clock. */
  readonly timeNs: number;
}

const UNKNOWN: MemberProgress = { leadershipTermId: -1, logPosition: -1, timeNs: 0 };

export class MemberProgresses {
  readonly #byMember = new Map<number, MemberProgress>();

  onMessage(message: MemberMessage, timeNs: number): void {
    if (message.type === 'AppendPosition') {
      const { leadershipTermId, logPosition, followerMemberId } = message;
      this.#byMember.set(followerMemberId, { leadershipTermId, logPosition, timeNs });
    } else if (message.type === 'CanvassPosition') {
      const { logLeadershipTermId, logPosition, followerMemberId } = message;
      this.#byMember.set(followerMemberId, { leadershipTermId: logLeadershipTermId, logPosition, timeNs });
    }
  }

  get(memberId: number): MemberProgress {
    return this.#byMember.get(memberId) ?? UNKNOWN;
  }
}
