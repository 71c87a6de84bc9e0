// SPDX-License-Identifier: Apache-2.0
/** Text that identifies a counter in a comparison. The owner is included only if the counter ends with it. */

// Counters of publications, which outlive their clients.
const SHARED_TYPE_IDS: ReadonlySet<number> = new Set([1, 12, 10_002]);

export function describeCounter(typeId: number, registrationId: number, ownerId: number): string {
  const owner = SHARED_TYPE_IDS.has(typeId) ? '' : ` ownerId=${ownerId}`;
  return `typeId=${typeId} registrationId=${registrationId}${owner}`;
}
