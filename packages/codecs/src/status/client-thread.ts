// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a driver detect immediately that a client exited without closing: killed, crashed, or terminated as a worker
 * thread.
 *
 * The client stores two values in the reference id of its heartbeat counter: its thread id, and the PID namespace in
 * which that id is valid. Java Aeron leaves the field 0, so a driver that finds 0 relies on the heartbeat alone.
 *
 *     reference id (int64):  | PID namespace (high word) | thread id (low word) |
 */
import { COUNTER_REFERENCE_ID_OFFSET, type CountersReader, counterOffset, type Host } from '@aeron/core/internal';

const LOW_32_BITS_MASK = 0xffff_ffffn;

/**
 * Tells the driver which thread a client runs in.
 * @param host the `Host` object of the client's thread.
 */
export function putClientThread(
  counters: CountersReader,
  heartbeatCounterId: number,
  { threadId, pidNamespace }: Pick<Host, 'threadId' | 'pidNamespace'>,
): void {
  const referenceId = BigInt.asIntN(64, (BigInt(pidNamespace) << 32n) | BigInt(threadId));
  const offset = counterOffset(heartbeatCounterId) + COUNTER_REFERENCE_ID_OFFSET;
  // Store the id atomically, because the driver may read it at any time. After a torn read, the driver would look for a
  // thread that does not exist.
  counters.valuesBuffer.putBigInt64Release(offset, referenceId);
}

/**
 * Whether a client's thread has exited.
 *
 * @param host the host on which the driver runs.
 * @returns true if the thread has exited. False if the thread still runs, or if the driver can't tell, because the
 * client did not store its thread id or runs in another PID namespace.
 */
export function hasClientThreadExited(
  counters: CountersReader,
  heartbeatCounterId: number,
  host: Pick<Host, 'pidNamespace' | 'isProcessAlive'>,
): boolean {
  const threadId = clientThreadIdOf(counters, heartbeatCounterId, host);
  return threadId !== 0 && !host.isProcessAlive(threadId);
}

/** Whether a client's thread certainly exists and can run again. False if the driver can't tell. */
export function canClientThreadRun(
  counters: CountersReader,
  heartbeatCounterId: number,
  host: Pick<Host, 'pidNamespace' | 'canThreadRun'>,
): boolean {
  const threadId = clientThreadIdOf(counters, heartbeatCounterId, host);
  return threadId !== 0 && host.canThreadRun(threadId);
}

/**
 * Whether a client runs in its driver's process. Such a client needs no heartbeat, because the driver sees when the
 * client's thread exits.
 *
 * @param host the `Host` object of the driver.
 */
export function isClientInProcess(
  counters: CountersReader,
  heartbeatCounterId: number,
  host: Pick<Host, 'pidNamespace' | 'isOwnThread'>,
): boolean {
  const threadId = clientThreadIdOf(counters, heartbeatCounterId, host);
  return threadId !== 0 && host.isOwnThread(threadId);
}

/** Returns the id of a client's thread, or 0 if it is unknown or in another PID namespace. */
function clientThreadIdOf(
  counters: CountersReader,
  heartbeatCounterId: number,
  host: Pick<Host, 'pidNamespace'>,
): number {
  const referenceId = counters.getCounterReferenceIdBigInt(heartbeatCounterId);
  return Number((referenceId >> 32n) & LOW_32_BITS_MASK) === host.pidNamespace
    ? Number(referenceId & LOW_32_BITS_MASK)
    : 0;
}
