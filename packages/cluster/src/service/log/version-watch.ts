// SPDX-License-Identifier: Apache-2.0
/** Warns when this version of a service applies what was logged under another one. That can change past results. */
import { formatVersion } from '@aeron/codecs/internal';
import { AeronError, type ErrorHandler } from '@aeron/core/internal';
import type { Readiness } from '../../status/readiness.ts';

const TOPIC = 'version';
/** A rolling restart must not go on before the other members could vote on the results. */
const VOTE_DURATION_NS = 2e9;

export class VersionWatch {
  /** Version of the leader of the current term, or of the snapshot that was loaded. */
  logVersion: number;
  readonly #ownVersion: number;
  readonly #onError: ErrorHandler;
  #isNewlyReported = false;
  #readyAtNs = Number.POSITIVE_INFINITY;
  #reportedVersion: number | undefined;

  constructor(ownVersion: number, onError: ErrorHandler) {
    this.logVersion = ownVersion;
    this.#ownVersion = ownVersion;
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

  /** Before each message and timer. */
  check(logPosition: number): void {
    if (this.logVersion !== this.#ownVersion && this.logVersion !== this.#reportedVersion) {
      this.#reportedVersion = this.logVersion;
      this.#isNewlyReported = true;
      const versions = `appVersion=${formatVersion(this.#ownVersion)} logVersion=${formatVersion(this.logVersion)}`;
      const text =
        `the service applies entries of another version: ${versions} logPosition=${logPosition}. ` +
        'If its rules have changed, confirmed results change. Then go back to the old version, ' +
        'end the cluster with "cluster-tool shutdown", which takes a snapshot, and upgrade all members';
      this.#onError(new AeronError('CLUSTER', text, { category: 'WARN' }));
    }
  }
}
