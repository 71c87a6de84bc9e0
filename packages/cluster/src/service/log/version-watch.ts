// SPDX-License-Identifier: Apache-2.0
/**
 * A service that applies entries logged under another version can change past results. So it refuses them, or warns.
 */
import { formatVersion } from '@aeron/codecs/internal';
import { AeronError, AgentTerminationError, type ErrorHandler } from '@aeron/core/internal';
import { type AppVersionRule, hasOtherRules } from '../../config/app-version.ts';
import type { Readiness } from '../../status/readiness.ts';

const TOPIC = 'version';
const UPGRADE_ADVICE =
  'go back to the version of the log, end the cluster with "cluster-tool shutdown", which takes a snapshot, and upgrade all members';
/** A rolling restart must not go on before the other members could vote on the results. */
const VOTE_DURATION_NS = 2e9;

export class VersionWatch {
  /** Version of the leader of the current term, or of the snapshot that was loaded. */
  logVersion: number;
  readonly #rule: AppVersionRule;
  readonly #onError: ErrorHandler;
  #isNewlyReported = false;
  #readyAtNs = Number.POSITIVE_INFINITY;
  #reportedVersion: number | undefined;

  constructor(rule: AppVersionRule, onError: ErrorHandler) {
    this.logVersion = rule.appVersion;
    this.#rule = rule;
    this.#onError = onError;
  }

  poll(nowNs: number, readiness: Readiness): void {
    if (this.#isNewlyReported) {
      this.#isNewlyReported = false;
      this.#readyAtNs = nowNs + VOTE_DURATION_NS;
      readiness.report(TOPIC, 'it has just begun to apply entries of another version');
    } else if (nowNs >= this.#readyAtNs) {
      this.#readyAtNs = Number.POSITIVE_INFINITY;
      readiness.clear(TOPIC);
    }
  }

  /** Call it before an entry reaches the service. @throws AgentTerminationError if the entry is for other rules. */
  check(logPosition: number): void {
    const { appVersion } = this.#rule;
    if (this.logVersion === appVersion || this.logVersion === this.#reportedVersion) {
      return;
    }
    const facts = `appVersion=${formatVersion(appVersion)} logVersion=${formatVersion(this.logVersion)} logPosition=${logPosition}`;
    if (hasOtherRules(this.#rule, this.logVersion)) {
      throw new AgentTerminationError(
        `the service refuses entries of another minor version, because confirmed results could change: ${facts}. ` +
          `To upgrade, ${UPGRADE_ADVICE}. If the other members are upgraded and run, empty the directories of this one`,
      );
    }
    this.#reportedVersion = this.logVersion;
    this.#isNewlyReported = true;
    const text = `the service applies entries of another version: ${facts}. If its rules have changed, confirmed results change. Then ${UPGRADE_ADVICE}`;
    this.#onError(new AeronError('CLUSTER', text, { category: 'WARN' }));
  }
}
