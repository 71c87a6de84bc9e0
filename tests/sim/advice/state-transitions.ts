// SPDX-License-Identifier: Apache-2.0
/** Evaluates whether each state in the log of a run starts once and ends once. */

/** The log messages that start and end a state. The group of each pattern distinguishes states of one kind. */
const STATES: Readonly<Record<string, readonly [begin: RegExp, end: RegExp]>> = {
  absence: [/peerId=(\d+).*\[MEMBER_(?:STOPPED|UNREACHABLE)\]$/, /peerId=(\d+).*\[MEMBER_REACHABLE\]$/],
  snapshot: [/logPosition=(\d+).*\[SNAPSHOT_STARTED\]$/, /logPosition=(\d+).*\[SNAPSHOT_(?:TAKEN|FAILED)\]$/s],
  suspension: [/\[SUSPENDED\]$/, /\[RESUMED\]$/],
  problem: [/: not ready, because .*?(?:\(problem=|\[)([A-Z_]+)[)\]]/s, /: problem resolved: .*problem=(\w+)/s],
};

/** @param trace of a run that ends with a healthy cluster. */
export function checkStateTransitions(trace: readonly string[]): string[] {
  const outcomes: string[] = [];
  /** For each host, the last log message of each state that has not ended. */
  const hosts = new Map<string, Map<string, string>>();
  for (const line of trace) {
    const [, event = '', host = ''] = /^ *[\d.]+ ((\w+).*)/s.exec(line) ?? [];
    const open = (/^\w+: member \d+ started/.test(event) ? undefined : hosts.get(host)) ?? new Map();
    hosts.set(host, open);
    for (const [kind, [begin, end]] of Object.entries(STATES)) {
      const [begun, ended] = [begin, end].map((pattern) => pattern.exec(event));
      const key = `${kind} ${(begun ?? ended)?.[1]}`;
      const text = event.replace(/Ms=\d+/g, '');
      if (begun) {
        outcomes.push(...(open.get(key) === text ? [`logged twice: ${line}`] : []));
        open.set(key, text);
      } else if (ended && !open.delete(key)) {
        outcomes.push(`end without a beginning: ${line}`);
      }
    }
  }
  const unended = [...hosts.values()].flatMap((open) => [...open.values()]);
  // A follower may not receive from another follower again, so only a leader's warning must end.
  return [
    ...outcomes,
    ...unended.filter((text) => !text.endsWith('[MEMBER_STOPPED]')).map((text) => `no end: ${text}`),
  ];
}
