// SPDX-License-Identifier: Apache-2.0
/** The live log of a leader, and what a follower receives of it. */
import { EntryLog } from './log-entry.ts';

export class Publication {
  readonly sessionId: number;
  readonly leaderMemberId: number;
  readonly log: EntryLog;
  /** 'ended': closed gracefully, so that followers see the end of the stream. 'lost': nothing comes any more. */
  state: 'open' | 'ended' | 'lost' = 'open';

  constructor(sessionId: number, leaderMemberId: number, position: number) {
    this.sessionId = sessionId;
    this.leaderMemberId = leaderMemberId;
    this.log = new EntryLog(position);
  }
}

export interface LogImage {
  readonly publication: Publication;
  hasCatchup: boolean;
  hasLiveLog: boolean;
  lastContactMs: number;
}
