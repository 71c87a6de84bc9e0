// SPDX-License-Identifier: Apache-2.0
/** The system calls for memory mapping, which POSIX and Windows implement differently. */

/** Functions of the C library. Addresses are bigints. Failures are returned, not thrown. */
export interface NativeMemory {
  /**
   * Maps a range of a file into memory.
   *
   * @param fixedAddress an address from `reserveAddresses`. The mapping replaces the reserved pages at that address.
   * @returns the address of the mapping, or undefined after a failure. See `errorCode` for the reason.
   */
  map(
    length: number,
    access: { readonly isWritable: boolean },
    descriptor: number,
    offset: number,
    fixedAddress?: bigint,
  ): bigint | undefined;
  /** Reserves an inaccessible address range that uses no memory. If unsupported, it is absent or returns undefined. */
  reserveAddresses?(length: number): bigint | undefined;
  unmap(address: bigint, length: number): boolean;
  /**
   * Replaces mapped pages by empty private ones at the same address. The file is released immediately, and views of the
   * memory stay valid, but read zeros.
   *
   * @param memory address or buffer of the mapping.
   * @returns false if the platform can't do that.
   */
  release(memory: bigint | Buffer, length: number): boolean;
  /** Punches a hole in the mapped file. Absent where the platform has no such call. */
  discard?(memory: bigint | Uint8Array, length: number): boolean;
  sync(address: bigint, length: number): boolean;
  /**
   * Reserves disk space for a range of the file, and extends the file if it is too short.
   *
   * @returns undefined on success, else an error code such as `ENOSPC`, or `unsupported`.
   */
  reserve(descriptor: number, offset: number, length: number): string | undefined;
  view(address: bigint, length: number): ArrayBuffer;
  pageSize(): number;
  /** Name of the last error (`EINVAL`). Call this method directly after the function that failed. */
  errorCode(): string;
}
