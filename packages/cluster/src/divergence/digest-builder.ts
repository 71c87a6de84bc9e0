// SPDX-License-Identifier: Apache-2.0
/** Hashes what passes through a service. It begins anew at each snapshot, so a member that starts from one gets the same hashes as the others. */
import {
  type ObservedEntry,
  OUTPUT_KINDS,
  type OutputKind,
  type ServiceObserver,
} from '../service/observe/service-observer.ts';
import type { Checkpoint, ServiceDigest } from './service-digest.ts';

/** 4 KiB, which fits into one message of the shortest term. */
const MAX_CHECKPOINTS = 256;
const MULTIPLIER = 0x9e3779b1;
const TWO_POW_32 = 2 ** 32;

export class DigestBuilder implements ServiceObserver {
  readonly #serviceId: number;
  readonly #onDigest: (digest: ServiceDigest) => void;
  #checkpoints: Checkpoint[] = [];
  #startPosition = 0;
  #logPosition = 0;
  #stride = 1;
  #entryCount = 0;
  #entryHash = 0;
  #outputHash = 0;
  #snapshotHash = 0;

  constructor(serviceId: number, onDigest: (digest: ServiceDigest) => void) {
    this.#serviceId = serviceId;
    this.#onDigest = onDigest;
  }

  onStart(logPosition: number): void {
    this.#checkpoints = [];
    this.#startPosition = logPosition;
    this.#stride = 1;
    this.#entryCount = 0;
    this.#entryHash = 0;
    this.#outputHash = 0;
  }

  onEntry({ logPosition, timestamp, id, payload }: ObservedEntry): void {
    this.#logPosition = logPosition;
    this.#entryHash = mixBytes(mix64(mix64(mix64(this.#entryHash, logPosition), timestamp), id), payload);
  }

  onOutput(kind: OutputKind, id: number | bigint, payload: Uint8Array): void {
    const placed = mix(mix64(this.#outputHash, this.#logPosition), OUTPUT_KINDS.indexOf(kind));
    this.#outputHash = mixBytes(mix64(placed, id), payload);
  }

  onEntryEnd(): void {
    if (++this.#entryCount % this.#stride === 0) {
      this.#addCheckpoint();
    }
    if (this.#checkpoints.length === MAX_CHECKPOINTS) {
      this.#checkpoints = this.#checkpoints.filter((_, index) => index % 2 === 1);
      this.#stride *= 2;
    }
  }

  onSnapshotBegin(): void {
    this.#snapshotHash = 0;
  }

  onSnapshotMessage(payload: Uint8Array): void {
    this.#snapshotHash = mixBytes(this.#snapshotHash, payload);
  }

  onSnapshotEnd(logPosition: number): void {
    if (this.#entryCount % this.#stride !== 0) {
      this.#addCheckpoint();
    }
    this.#onDigest({
      serviceId: this.#serviceId,
      startPosition: this.#startPosition,
      logPosition,
      stride: this.#stride,
      snapshotHash: this.#snapshotHash,
      checkpoints: this.#checkpoints,
    });
    this.onStart(logPosition);
  }

  #addCheckpoint(): void {
    this.#checkpoints.push({
      logPosition: this.#logPosition,
      entryHash: this.#entryHash,
      outputHash: this.#outputHash,
    });
  }
}

/** A bijection of `hash`, so two hashes that differ never meet again on equal input. Members of all versions must use the same function. */
function mix(hash: number, word: number): number {
  const product = Math.imul((hash ^ word) + 1, MULTIPLIER);
  return product ^ (product >>> 15);
}

function mix64(hash: number, value: number | bigint): number {
  return typeof value === 'number'
    ? mix(mix(hash, value), Math.floor(value / TWO_POW_32))
    : mix(mix(hash, Number(BigInt.asIntN(32, value))), Number(value >> 32n));
}

function mixBytes(hash: number, bytes: Uint8Array): number {
  let result = mix(hash, bytes.length);
  for (let i = 0; i < bytes.length; i += 4) {
    result = mix(
      result,
      (bytes[i] ?? 0) | ((bytes[i + 1] ?? 0) << 8) | ((bytes[i + 2] ?? 0) << 16) | ((bytes[i + 3] ?? 0) << 24),
    );
  }
  return result;
}
