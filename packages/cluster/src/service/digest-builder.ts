// SPDX-License-Identifier: Apache-2.0
/**
 * Hashes what passes through a service. The hashes begin anew at each snapshot, so a member that starts from one gets
 * the same as the others. All members make digests at the same positions without talking to each other: after the last
 * entry of each period of cluster time, at each snapshot and failure, and where the log pauses.
 */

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
    this.#entryHash = mixBytes(mix64(mix64(mix(this.#entryHash, logPosition | 0), time), id), bytes, offset, length);
    if (role === 'LEADER') {
      this.#roleHash = mix(this.#roleHash, logPosition | 0);
    }
  }

  onOutput(kind: OutputKind, id: number | bigint, bytes: Uint8Array, offset: number, length: number): void {
    // The first letter is enough to tell apart the kinds that share a hash.
    const hash = mixBytes(mix64(mix(this.#logPosition | 0, kind.charCodeAt(0)), id), bytes, offset, length);
    // Sums, because the order within an entry may follow that of a Map, which loading a snapshot can change.
    if (kind === 'send' || kind === 'closeSession') {
      this.#answerHash = (this.#answerHash + hash) | 0;
    } else {
      this.#actionHash = kind === 'offer' ? mix(this.#actionHash, hash) : (this.#actionHash + hash) | 0;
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
    this.#snapshotHash = (this.#snapshotHash + mixBytes(0, bytes, 0, bytes.length)) | 0;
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

function nextMultiple(value: number, step: number): number {
  return (Math.floor(value / step) + 1) * step;
}

// The hash of the divergence check. Members of all versions must use the same functions.

const MULTIPLIER = 0x9e3779b1;
const TWO_POW_32 = 2 ** 32;
/** From this length on, a DataView saves more than it costs to create. */
const VIEW_LENGTH = 256;

/** A bijection of `hash`, so two hashes that differ never meet again on equal input. */
function mix(hash: number, word: number): number {
  const product = Math.imul((hash ^ word) + 1, MULTIPLIER);
  return product ^ (product >>> 15);
}

function mix64(hash: number, value: number | bigint): number {
  if (typeof value === 'bigint') {
    return mix(mix(hash, Number(BigInt.asIntN(32, value))), Number(value >> 32n));
  }
  // `mix` twice, without the calls.
  const low = Math.imul((hash ^ value) + 1, MULTIPLIER);
  const high = Math.imul((low ^ (low >>> 15) ^ Math.floor(value / TWO_POW_32)) + 1, MULTIPLIER);
  return high ^ (high >>> 15);
}

export function mixBytes(hash: number, bytes: Uint8Array, offset: number, length: number): number {
  const end = offset + length;
  let result = mix(hash, length);
  let i = offset;
  if (length >= VIEW_LENGTH) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, end);
    // Two chains, which the processor computes side by side.
    let second = 0;
    for (; i + 8 <= end; i += 8) {
      result = mix(result, view.getInt32(i, true));
      second = mix(second, view.getInt32(i + 4, true));
    }
    result = mix(mix(result, 0), second);
  }
  for (; i + 4 <= end; i += 4) {
    const word =
      (bytes[i] as number) |
      ((bytes[i + 1] as number) << 8) |
      ((bytes[i + 2] as number) << 16) |
      ((bytes[i + 3] as number) << 24);
    const product = Math.imul((result ^ word) + 1, MULTIPLIER); // `mix`, without a call for each word
    result = product ^ (product >>> 15);
  }
  for (; i < end; i++) {
    const product = Math.imul((result ^ (bytes[i] as number)) + 1, MULTIPLIER); // `mix`, without a call for each byte
    result = product ^ (product >>> 15);
  }
  return result;
}
