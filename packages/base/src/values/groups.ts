// SPDX-License-Identifier: Apache-2.0
/** Groups values by a key. Node 20 has no `Map.groupBy`. */

export function addToGroup<K, V>(groups: Map<K, V[]>, key: K, value: V): void {
  const group = groups.get(key) ?? [];
  group.push(value);
  groups.set(key, group);
}
