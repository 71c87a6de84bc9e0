// SPDX-License-Identifier: Apache-2.0
/**
 * Hashes what passes through a service. The hashes begin anew at each snapshot, so a member that starts from one gets
 * the same as the others. All members make digests at the same positions without talking to each other: after the last
 * entry of each period of cluster time, at each snapshot and failure, and where the log pauses.
 */

import { continueCrc32 } from '@aeron/archive/internal';
import { digestBytes, digestLong, digestWord } from '@aeron/core/internal';
import type { ServiceDigest } from '../divergence/service-digest.ts';
import { UNITS_PER_MS } from '../state/cluster-clock.ts';
import type { LogState } from '../state/service-log-state.ts';
import type { OutputKind } from './service-observer.ts';

const PERIOD_MS = 500;
/** Cluster time stands still after the leader's clock was set back. */
const PERIOD_LENGTH = 16 * 1024 ** 2;
const PAUSE_NS = 200_000_000;
/** A digest covers all earlier ones since the snapshot, so the oldest may be dropped. */
const MAX_WAITING_COUNT = 64;
/** From this length on, the call of native code saves more than it costs. */
const NATIVE_LENGTH = 256;

type Origin = Pick<ServiceDigest, 'serviceId' | 'appVersion'>;

export class DigestBuilder {
  knowsRole = false;
  knowsMemberId = false;
  knowsLeaderId = false;
  readonly #origin: Origin;
  readonly #state: LogState;
  readonly #onDigest: (digest: ServiceDigest) => void;
  #startPosition = 0;
  #logPosition = 0;
  #postedPosition = 0;
  #periodEndTime = 0;
  #periodEndPosition = 0;
  #polledPosition = 0;
  #pausedSinceNs = 0;
  #entryHash = 0;
  #actionHash = 0;
  #answerHash = 0;
  #roleHash = 0;
  #snapshotHash = 0;
  /** Set while a snapshot is being written. Later digests wait, so that all come in the order of their positions. */
  #beforeSnapshot: ServiceDigest | undefined;
  readonly #waiting: ServiceDigest[] = [];

  constructor({ serviceId, appVersion }: Origin, state: LogState, onDigest: (digest: ServiceDigest) => void) {
    this.#origin = { serviceId, appVersion };
    this.#state = state;
    this.#onDigest = onDigest;
  }

  /** The empty digest tells the module that this service takes part, and from where. */
  onStart(logPosition: number): void {
    this.#beginAt(logPosition);
    this.#onDigest(this.#digest());
  }

  onEntry(id: number | bigint, bytes: Uint8Array, offset: number, length: number): void {
    const { logPosition, time, role } = this.#state;
    if (time >= this.#periodEndTime || logPosition >= this.#periodEndPosition) {
      this.#post();
      this.#periodEndTime = nextMultiple(time, PERIOD_MS * UNITS_PER_MS[this.#state.timeUnit ?? 'MILLIS']);
      this.#periodEndPosition = nextMultiple(logPosition, PERIOD_LENGTH);
    }
    this.#logPosition = logPosition;
    this.#entryHash = digestOf(
      digestLong(digestLong(digestWord(this.#entryHash, logPosition | 0), time), id),
      bytes,
      offset,
      length,
    );
    if (role === 'LEADER') {
      this.#roleHash = digestWord(this.#roleHash, logPosition | 0);
    }
  }

  onOutput(kind: OutputKind, id: number | bigint, bytes: Uint8Array, offset: number, length: number): void {
    // The first letter is enough to tell apart the kinds that share a hash.
    const hash = digestOf(digestLong(digestWord(this.#logPosition | 0, kind.charCodeAt(0)), id), bytes, offset, length);
    // Sums, because the order within an entry may follow that of a Map, which loading a snapshot can change.
    if (kind === 'send' || kind === 'closeSession') {
      this.#answerHash = (this.#answerHash + hash) | 0;
    } else {
      this.#actionHash = kind === 'offer' ? digestWord(this.#actionHash, hash) : (this.#actionHash + hash) | 0;
    }
  }

  /** A failure ends its entry, and is compared at once. @returns false if that is not possible now. */
  onFailure(): boolean {
    this.#post();
    return this.#postedPosition === this.#logPosition;
  }

  onSnapshotBegin(): void {
    this.#logPosition = this.#state.logPosition;
    this.#beforeSnapshot = this.#digest();
    this.#snapshotHash = 0;
    this.#beginAt(this.#logPosition);
  }

  onSnapshotMessage(bytes: Uint8Array): void {
    this.#snapshotHash = (this.#snapshotHash + digestOf(0, bytes, 0, bytes.length)) | 0;
  }

  onSnapshotEnd(hasSnapshot: boolean): void {
    if (this.#beforeSnapshot !== undefined) {
      this.#onDigest({ ...this.#beforeSnapshot, hasSnapshot, snapshotHash: this.#snapshotHash });
      this.#beforeSnapshot = undefined;
      for (const digest of this.#waiting.splice(0)) {
        this.#onDigest(digest);
      }
    }
  }

  /** Notices a pause of the log. */
  poll(nowNs: number): void {
    if (this.#polledPosition !== this.#logPosition) {
      this.#polledPosition = this.#logPosition;
      this.#pausedSinceNs = nowNs;
    } else if (nowNs - this.#pausedSinceNs >= PAUSE_NS) {
      this.#post();
    }
  }

  #beginAt(logPosition: number): void {
    this.#startPosition = logPosition;
    this.#logPosition = logPosition;
    this.#postedPosition = logPosition;
    this.#entryHash = 0;
    this.#actionHash = 0;
    this.#answerHash = 0;
    this.#roleHash = 0;
  }

  #post(): void {
    if (this.#logPosition > this.#postedPosition) {
      this.#postedPosition = this.#logPosition;
      if (this.#beforeSnapshot === undefined) {
        this.#onDigest(this.#digest());
      } else if (this.#waiting.push(this.#digest()) > MAX_WAITING_COUNT) {
        this.#waiting.shift();
      }
    }
  }

  #digest(): ServiceDigest {
    return {
      ...this.#origin,
      startPosition: this.#startPosition,
      logPosition: this.#logPosition,
      entryHash: this.#entryHash,
      actionHash: this.#actionHash,
      answerHash: this.#answerHash,
      roleHash: this.#roleHash,
      snapshotHash: 0,
      hasSnapshot: false,
      knowsRole: this.knowsRole || (this.knowsMemberId && this.knowsLeaderId),
      knowsMemberId: this.knowsMemberId,
    };
  }
}

/** A CRC is a bijection of its start value too, so two hashes that differ never meet again on equal input. */
export function digestOf(hash: number, bytes: Uint8Array, offset: number, length: number): number {
  return length < NATIVE_LENGTH
    ? digestBytes(hash, bytes, offset, length)
    : digestWord(continueCrc32(hash >>> 0, bytes.subarray(offset, offset + length)) | 0, length);
}

function nextMultiple(value: number, step: number): number {
  return (Math.floor(value / step) + 1) * step;
}
