// SPDX-License-Identifier: Apache-2.0
/**
 * The mark file header fields that record who owns the server's directory, and whether that owner is alive.
 *
 * Java Aeron detects an owner by its activity timestamp alone. Here the owner also locks the file, and records that
 * fact with a marker (`lockMark`) in unused header bytes. If the header has that marker but the lock is free, the
 * owner's process has exited. A restart then need not wait until the timestamp is old.
 */

import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { INT64_MAX_AS_NUMBER } from '../buffer/int64.ts';
import type { Host } from '../platform/platform.ts';

/**
 * The byte offsets of the fields in a mark file. Take the offsets from the generated codecs. The offset of a 64-bit
 * field must be a multiple of 8.
 */
export interface MarkFileLayout {
  /** Semantic version, int32. 0 until the first start has completed. */
  readonly version: number;
  /** Last heartbeat, epoch ms, int64. -1 after a clean shutdown; the largest int64 while a Java component starts. */
  readonly activityTimestamp: number;
  /** Epoch ms, int64. */
  readonly startTimestamp: number;
  /** Process id, int64. */
  readonly pid: number;
  /**
   * The offset of the marker that shows that the owner has locked the file. The marker takes 8 bytes that Java Aeron
   * doesn't use.
   */
  readonly lockMark: number;
  /** The distinct error log, up to the end of the file. */
  readonly errorLog: number;
}

const CLOSED = -1;
/**
 * How far in the future a starting owner sets its activity timestamp. Other implementations treat a future time as
 * recent activity, so they do not claim the file during a long start.
 */
const STARTUP_GRACE_MS = 60_000;

export class MarkFileHeader {
  readonly #buffer: AtomicBuffer;
  readonly #layout: MarkFileLayout;

  constructor(buffer: AtomicBuffer, layout: MarkFileLayout) {
    this.#buffer = buffer;
    this.#layout = layout;
  }

  get version(): number {
    return this.#buffer.getInt32Volatile(this.#layout.version);
  }

  set version(version: number) {
    this.#buffer.putInt32Release(this.#layout.version, version);
  }

  get pid(): number {
    return this.#buffer.getInt64Volatile(this.#layout.pid);
  }

  get activityTimestampMs(): number {
    return this.#buffer.getInt64Volatile(this.#layout.activityTimestamp);
  }

  /** Whether a Java component has claimed the file and not completed its start. */
  get isStartingElsewhere(): boolean {
    return this.activityTimestampMs === INT64_MAX_AS_NUMBER;
  }

  /** Whether the last owner exited cleanly, or its last heartbeat is too old. */
  isFree(nowMs: number, livenessTimeoutMs: number): boolean {
    const activityMs = this.activityTimestampMs;
    return activityMs <= 0 || nowMs - activityMs >= livenessTimeoutMs;
  }

  /**
   * Claims the file if its timestamp is still `expectedMs`. The claim is atomic, even if a process of another Aeron
   * implementation tries to claim the file too.
   */
  tryClaim(expectedMs: number, nowMs: number): boolean {
    // The exchange uses BigInts, because a corrupt timestamp may have more bits than a number holds.
    const { bigInt64 } = this.#buffer;
    const index = this.#layout.activityTimestamp / bigInt64.BYTES_PER_ELEMENT;
    const exact = Atomics.load(bigInt64, index);
    const claim = BigInt(Math.floor(nowMs) + STARTUP_GRACE_MS);
    return this.activityTimestampMs === expectedMs && Atomics.compareExchange(bigInt64, index, exact, claim) === exact;
  }

  /**
   * Writes the owner's fields. @param lockScope the result of `lockScopeOf`, or undefined if the owner holds no lock.
   */
  putOwner(pid: number, nowMs: number, lockScope: string | undefined): void {
    const buffer = this.#buffer;
    buffer.putInt64(this.#layout.lockMark, 0);
    buffer.putInt64(this.#layout.pid, pid);
    buffer.putInt64(this.#layout.startTimestamp, nowMs);
    if (lockScope !== undefined) {
      buffer.putInt64(this.#layout.lockMark, this.#lockMark(lockScope));
    }
  }

  /**
   * Whether the owner that the header names has locked the file within this lock scope. A lock scope identifies a
   * kernel (see `lockScopeOf`). If another implementation claims the file, that claim changes the owner's fields, and
   * the stored mark no longer matches them.
   */
  isLockMarked(lockScope: string): boolean {
    return (
      !this.isStartingElsewhere && this.#buffer.getInt64Volatile(this.#layout.lockMark) === this.#lockMark(lockScope)
    );
  }

  putStarting(nowMs: number): void {
    this.putActive(nowMs + STARTUP_GRACE_MS);
  }

  putActive(nowMs: number): void {
    this.#buffer.putInt64Volatile(this.#layout.activityTimestamp, nowMs);
  }

  putClosed(): void {
    this.putActive(CLOSED);
  }

  /** Computes the marker that shows the file is locked: a hash (1 to 2^52) of lock scope, process id and start time. */
  #lockMark(lockScope: string): number {
    const startMs = this.#buffer.getInt64Volatile(this.#layout.startTimestamp);
    const text = `${lockScope} ${this.pid} ${startMs}`;
    return hash(text, 0x811c9dc5) * 2 ** 20 + (hash(text, 0x01000193) >>> 12) + 1;
  }
}

/**
 * Identifies the kernel whose file locks this process sees, because a network file system may not share locks between
 * machines. Containers share the boot id of their kernel. Without a boot id, the host name identifies the machine.
 */
export function lockScopeOf({ bootId, hostName }: Pick<Host, 'bootId' | 'hostName'>): string {
  return bootId ?? `host ${hostName}`;
}

/** FNV-1a. @returns 0 to 2^32 - 1. */
function hash(text: string, seed: number): number {
  let value = seed;
  for (let i = 0; i < text.length; i++) {
    value = Math.imul(value ^ text.charCodeAt(i), 0x01000193);
  }
  return value >>> 0;
}

/** Length of the header in front of each SBE message, also in a mark file. */
export const MESSAGE_HEADER_LENGTH = 8;
/** Offset of the schema id in that header. */
export const SCHEMA_ID_OFFSET = 4;
