// SPDX-License-Identifier: Apache-2.0
/** Makes calls to a simulated disk fail: selected calls, calls on forbidden paths, or calls at random. */
import type { SeededRandom } from './seeded-random.ts';
import { systemError } from './system-error.ts';

/**
 * The kinds of disk operation. `create` opens a file that does not exist or creates a directory; `stat` queries the
 * kind, length, time, link count or free space; `sync` covers files, directories and mapped memory.
 */
export type DiskOperation =
  'open' | 'create' | 'stat' | 'read' | 'write' | 'truncate' | 'allocate' | 'sync' | 'delete' | 'rename' | 'list';

/** The access that processes have to a path. */
export type Permission = 'none' | 'read-only' | 'read-write';

/** Selects the disk operations that fail. An omitted property matches all operations. */
export interface FaultTarget {
  readonly operation?: DiskOperation;
  readonly pathIncludes?: string;
  /** The number of matching operations that succeed before the first failure; default 0. */
  readonly after?: number;
  /** Number of calls that fail; default 1. */
  readonly count?: number;
}

interface Fault {
  readonly target: FaultTarget;
  readonly code: string;
  /** For a torn write, the number of bytes that still reach the file. */
  readonly keptLength: number;
  successesLeft: number;
  failuresLeft: number;
}

const MUTATING_OPERATIONS: ReadonlySet<DiskOperation> = new Set([
  'write',
  'truncate',
  'allocate',
  'delete',
  'rename',
  'create',
]);

/** Whether an operation of this kind can change the state of the disk after a crash. */
export function changesDisk(operation: DiskOperation): boolean {
  return operation === 'sync' || MUTATING_OPERATIONS.has(operation);
}

/** The injected faults of one disk. They affect all processes of its host. */
export class DiskFaults {
  /** Probability that a call fails with EIO. */
  errorRate = 0;
  /**
   * Writes and syncs in this directory fail with EROFS, even for files that are already open. This simulates a
   * read-only remount after a device error.
   */
  readOnlyDirectory: string | undefined;
  /** Virtual time that a sync takes. Infinity stalls syncs until the value is lowered. */
  syncMs = 1;
  /** Returns an extra delay in ms for the sync of a path, so that syncs can complete out of order. @internal */
  extraSyncMs = (_path: string): number => 0;
  /** Whether a failed sync marks the data as clean, as Linux does. It stays readable, but no later sync stores it. */
  failedSyncDropsData = false;
  /** Called before each disk operation takes effect. If this callback throws, the operation throws the same error. */
  onCall: ((operation: DiskOperation, path: string) => void) | undefined;
  readonly #random: SeededRandom;
  readonly #permissions = new Map<string, Permission>();
  #faults: Fault[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** Whether some scheduled failures have not happened yet. */
  get isPending(): boolean {
    return this.#faults.length > 0;
  }

  /** Cancels the failures that have not happened yet. */
  clear(): void {
    this.#faults = [];
    this.readOnlyDirectory = undefined;
  }

  /** Sets the access permission for the path and everything below it. */
  permit(path: string, permission: Permission): void {
    this.#permissions.set(path, permission);
  }

  /** Makes the next matching calls fail with an error code of the operating system. */
  failNext(target: FaultTarget, code: string): void {
    this.#add(target, code, 0);
  }

  /** Makes the next write store only its first bytes, then fail with EIO. */
  tearNextWrite(keptLength: number, pathIncludes = ''): void {
    this.#add({ operation: 'write', pathIncludes }, 'EIO', keptLength);
  }

  /** @throws SystemError EACCES if the permissions of the path or of a directory above it forbid the operation. */
  checkPermission(operation: DiskOperation, path: string, isWrite = MUTATING_OPERATIONS.has(operation)): void {
    for (let prefix = path; ; prefix = prefix.slice(0, prefix.lastIndexOf('/'))) {
      const permission = this.#permissions.get(prefix === '' ? '/' : prefix);
      if (permission === 'none' || (permission === 'read-only' && isWrite)) {
        throw systemError('EACCES', operation, path);
      }
      if (prefix === '' || prefix === '/') {
        return;
      }
    }
  }

  /**
   * Throws the fault that is scheduled for this disk operation, if there is one.
   *
   * @param writeTornPrefix a function that writes the first bytes of a torn write.
   * @throws SystemError if this call is to fail.
   */
  injectFault(operation: DiskOperation, path: string, writeTornPrefix?: (keptLength: number) => void): void {
    this.onCall?.(operation, path);
    const isReadOnly = this.readOnlyDirectory !== undefined && `${path}/`.startsWith(`${this.readOnlyDirectory}/`);
    if (isReadOnly && changesDisk(operation)) {
      throw systemError('EROFS', operation, path);
    }
    const fault = this.#takeMatchingFault(operation, path);
    if (fault !== undefined) {
      writeTornPrefix?.(fault.keptLength);
      throw systemError(fault.code, operation, path);
    }
    if (this.#random.chance(this.errorRate)) {
      throw systemError('EIO', operation, path);
    }
  }

  #add(target: FaultTarget, code: string, keptLength: number): void {
    const { after: successesLeft = 0, count: failuresLeft = 1 } = target;
    this.#faults.push({ target, code, keptLength, successesLeft, failuresLeft });
  }

  #takeMatchingFault(operation: DiskOperation, path: string): Fault | undefined {
    const fault = this.#faults.find(
      ({ target }) => (target.operation ?? operation) === operation && path.includes(target.pathIncludes ?? ''),
    );
    if (fault === undefined) {
      return undefined;
    }
    if (fault.successesLeft > 0) {
      fault.successesLeft--;
      return undefined;
    }
    fault.failuresLeft--;
    this.#faults = this.#faults.filter(({ failuresLeft }) => failuresLeft > 0);
    return fault;
  }
}
