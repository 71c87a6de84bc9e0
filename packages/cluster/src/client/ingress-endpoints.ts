// SPDX-License-Identifier: Apache-2.0
/**
 * The list that says where each member accepts clients: `0=host:port,1=host:port`. This format occurs both in settings
 * and in messages from the cluster.
 */

/** Endpoints by member id, in the order of the list. */
export type IngressEndpoints = ReadonlyMap<number, string>;

const ENTRY_PATTERN = /^(\d+)=([^,=]+:\d+)$/;

/** @returns a description of what is wrong with the list, or undefined if it is valid. */
export function endpointsProblem(list: string): string | undefined {
  const malformed = list.split(',').find((entry) => !ENTRY_PATTERN.test(entry.trim()));
  return malformed === undefined ? undefined : `expected a list such as 0=host:port,1=host:port, found "${malformed}"`;
}

/** Parses a list such as `0=host:port,1=host:port`. Entries of any other form are left out. */
export function parseEndpoints(list: string): IngressEndpoints {
  const endpoints = new Map<number, string>();
  for (const entry of list.split(',')) {
    const [, memberId, endpoint] = ENTRY_PATTERN.exec(entry.trim()) ?? [];
    if (memberId !== undefined && endpoint !== undefined) {
      endpoints.set(Number(memberId), endpoint);
    }
  }
  return endpoints;
}
