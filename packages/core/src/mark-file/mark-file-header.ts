// SPDX-License-Identifier: Apache-2.0
/**
 * The mark file header fields that record who owns the server's directory, and whether that owner is alive.
 *
 * Java Aeron detects an owner by its activity timestamp alone. In this implementation, the owner also locks the file,
 * and records that fact with a marker (`lockMark`) in unused header bytes. If the header has that marker but the lock
 * is free, the owner's process has exited. A restart then need not wait until the timestamp is old.
 */

import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { INT64_MAX_AS_NUMBER } from '../buffer/int64.ts';
import type { Host } from '../platform/platform.ts';

/**
 * The byte offsets of the fields in a mark file. Take the offsets from the generated codecs. The offset of a 64-bit
 * field must be a multiple of 8.
 */
export interface MarkFileLayout {
  /** The offset of the semantic version (int32). The version is 0 until the first startup has completed. */
  readonly version: number;
  /**
   * The offset of the last heartbeat (int64, epoch ms). It is -1 after a clean shutdown, and the maximum int64 while a
   * Java component starts.
   */
  readonly activityTimestamp: number;
  /** The offset of the owner's start time (int64, epoch ms). */
  readonly startTimestamp: number;
  /** The offset of the owner's process id (int64). */
  readonly pid: number;
  /** The offset of the marker that shows that the owner locked the file. It takes 8 bytes unused by Java Aeron. */
  readonly lockMark: number;
  /** The offset of the error log, which extends to the end of the file. */
  readonly errorLog: number;
}

const CLOSED_TIMESTAMP = -1;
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
    return this.#buffer.getRoundedInt64Volatile(this.#layout.pid);
  }

  get activityTimestampMs(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#layout.activityTimestamp);
  }

  /** Whether a Java Aeron component has claimed the file and is still starting. */
  get isJavaOwnerStarting(): boolean {
    return this.activityTimestampMs === INT64_MAX_AS_NUMBER;
  }

  /** Whether the last owner exited cleanly, or its last heartbeat is too old. */
  isOwnerGone(nowMs: number, livenessTimeoutMs: number): boolean {
    const activityMs = this.activityTimestampMs;
    return activityMs <= 0 || nowMs - activityMs >= livenessTimeoutMs;
  }

  /**
   * Claims the file if its timestamp is still `expectedMs`. The claim is atomic, even if a process of another Aeron
   * implementation tries to claim the file too.
   */
  tryClaim(expectedMs: number, nowMs: number): boolean {
    // Use BigInts for the compare-and-swap, because a corrupt timestamp may exceed the safe integer range.
    const { bigInt64 } = this.#buffer;
    const index = this.#layout.activityTimestamp / bigInt64.BYTES_PER_ELEMENT;
    const currentTimestamp = Atomics.load(bigInt64, index);
    const claimTimestamp = BigInt(Math.floor(nowMs) + STARTUP_GRACE_MS);
    return (
      this.activityTimestampMs === expectedMs &&
      Atomics.compareExchange(bigInt64, index, currentTimestamp, claimTimestamp) === currentTimestamp
    );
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
      buffer.putInt64(this.#layout.lockMark, this.#computeLockMarker(lockScope));
    }
  }

  /**
   * Whether the stored lock marker shows that the owner locked the file on the kernel that `lockScope` identifies (see
   * `lockScopeOf`). If another Aeron implementation has since claimed the file, it has changed the owner's fields, so
   * the marker no longer matches them.
   */
  hasMatchingLockMarker(lockScope: string): boolean {
    return (
      !this.isJavaOwnerStarting &&
      this.#buffer.getRoundedInt64Volatile(this.#layout.lockMark) === this.#computeLockMarker(lockScope)
    );
  }

  putStarting(nowMs: number): void {
    this.putActive(nowMs + STARTUP_GRACE_MS);
  }

  putActive(nowMs: number): void {
    this.#buffer.putInt64Volatile(this.#layout.activityTimestamp, nowMs);
  }

  putClosed(): void {
    this.putActive(CLOSED_TIMESTAMP);
  }

  /** Computes the marker that shows the file is locked: a hash (1 to 2^52) of lock scope, process id and start time. */
  #computeLockMarker(lockScope: string): number {
    const startMs = this.#buffer.getRoundedInt64Volatile(this.#layout.startTimestamp);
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

/** Length of the header that precedes each SBE message. A mark file starts with such a header too. */
export const MESSAGE_HEADER_LENGTH = 8;
/** Offset of the schema id in the SBE message header. */
export const SCHEMA_ID_OFFSET = 4;
