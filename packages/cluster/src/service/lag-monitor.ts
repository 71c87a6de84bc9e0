// SPDX-License-Identifier: Apache-2.0
/** Reports a member as not ready while its service lags far behind the committed log. */
import { EXPECTED_WAIT_MS, type Readiness } from '../status/readiness.ts';

const READINESS_SUBJECT = 'lag';
const LAG_CHECK_INTERVAL_NS = 100_000_000;
const MAX_LAG_SECONDS = 3;
/** The member is ready again below this lag. It is lower than `MAX_LAG_SECONDS`, so that readiness does not flap. */
const CAUGHT_UP_LAG_NS = 1e9;

export class LagMonitor {
  nextCheckNs = 0;
  readonly #readiness: Readiness;
  /** The commit position at `#sampledAtNs`. The lag is the time from then until the service reaches this position. */
  #sampledCommitPosition = 0;
  #sampledAtNs = 0;
  /** The end of the startup period, in which lag is expected because of the replay. */
  #startupEndNs: number | undefined;

  constructor(readiness: Readiness) {
    this.#readiness = readiness;
  }

  /** Updates readiness. @param commitPosition undefined if the service has applied all committed entries. */
  check(nowNs: number, logPosition: number, commitPosition: number | undefined): void {
    this.nextCheckNs = nowNs + LAG_CHECK_INTERVAL_NS;
    this.#startupEndNs ??= nowNs + EXPECTED_WAIT_MS * 1e6;
    const lagNs = nowNs - this.#sampledAtNs;
    if (commitPosition === undefined || logPosition >= this.#sampledCommitPosition) {
      if (commitPosition === undefined || lagNs < CAUGHT_UP_LAG_NS) {
        this.#readiness.clear(READINESS_SUBJECT);
      }
      this.#sampledCommitPosition = commitPosition ?? 0;
      this.#sampledAtNs = nowNs;
    } else if (lagNs >= MAX_LAG_SECONDS * 1e9) {
      this.#readiness.report(
        READINESS_SUBJECT,
        'SERVICE_LAGGING',
        `its service is more than ${MAX_LAG_SECONDS} s behind the committed log`,
        nowNs < this.#startupEndNs,
      );
    }
  }
}
