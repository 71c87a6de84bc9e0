// SPDX-License-Identifier: Apache-2.0
/** What a service has done between two snapshots, as hashes, and where two members first differ. See ADR 67. */

/** The rolling hashes behind an entry. */
export interface Checkpoint {
  readonly logPosition: number;
  readonly entryHash: number;
  readonly outputHash: number;
}

export interface ServiceDigest {
  readonly serviceId: number;
  /** Of the snapshot before; 0 without one. */
  readonly startPosition: number;
  /** Of the snapshot. */
  readonly logPosition: number;
  /** Number of entries from one checkpoint to the next. */
  readonly stride: number;
  readonly snapshotHash: number;
  readonly checkpoints: readonly Checkpoint[];
}

/** Compares two digests of one snapshot. @returns the first difference in words; undefined if there is none. */
export function firstDifference(own: ServiceDigest, other: ServiceDigest): string | undefined {
  // The hashes begin at different positions if the snapshot before has failed on one member.
  const inLog = own.startPosition === other.startPosition ? differenceInLog(own, other) : undefined;
  return inLog ?? (own.snapshotHash === other.snapshotHash ? undefined : 'they wrote different snapshots');
}

function differenceInLog(own: ServiceDigest, other: ServiceDigest): string | undefined {
  if (own.stride !== other.stride) {
    return `they applied different entries after logPosition=${own.startPosition}`;
  }
  let equalPosition = own.startPosition;
  for (let i = 0; i < Math.max(own.checkpoints.length, other.checkpoints.length); i++) {
    const [a, b] = [own.checkpoints[i], other.checkpoints[i]];
    if (a === undefined || a.entryHash !== b?.entryHash) {
      return `they applied different entries after logPosition=${equalPosition}`;
    }
    if (a.outputHash !== b.outputHash) {
      const place = own.stride === 1 ? 'the entry at' : `one of the entries after logPosition=${equalPosition} up to`;
      return `they first acted differently on ${place} logPosition=${a.logPosition}`;
    }
    equalPosition = a.logPosition;
  }
  return undefined;
}
