// SPDX-License-Identifier: Apache-2.0
/** Splits the trace of a simulated cluster into the faults that were injected, and the claims that were printed. */
import { ERROR_CODES, WARNING_CODES } from '@aeron/core';

/** A timeout can still report a fault this long after its end. The longest timeouts take 10 s. */
const FAULT_TAIL_MS = 12_000;

/** The lines with which the test kit or a script notes the beginning of each kind of fault. */
const BEGINNINGS = {
  down: /^\w+ (is killed|is stopped|loses power|loses its disk|moves to|ends$|fails:)/,
  slow: /^\w+ (is paused|has a slow CPU|has high latency|has slow syncs)/,
  network:
    /^(the network (link is down|is partitioned|is unreliable)|log replication traffic is dropped|large datagrams are dropped)/,
  corruption: /^\w+ (loses its disk|has a flipped bit)/,
  clock: /^\w+ steps its clock/,
  space: /^\w+ has a full disk/,
  keys: /^\w+ lacks a key/,
  bug: /^\w+ has a bug/,
  /** Only an operator can end this state. The script knows when it has caused it. */
  loss: /^waiting does not help/,
} as const;

type FaultKind = keyof typeof BEGINNINGS;

interface Fault {
  readonly kind: FaultKind;
  readonly hosts: readonly string[];
  readonly beginMs: number;
  endMs: number;
}

/** A warning, an error, or a reason for not being ready. */
export class Claim {
  readonly atMs: number;
  readonly host: string;
  readonly code: string;
  readonly text: string;
  readonly #faults: readonly Fault[];

  constructor(printed: Pick<Claim, 'atMs' | 'host' | 'code' | 'text'>, faults: readonly Fault[]) {
    this.atMs = printed.atMs;
    this.host = printed.host;
    this.code = printed.code;
    this.text = printed.text;
    this.#faults = faults;
  }

  /** False for a wait that is logged as `info`. */
  get isWarning(): boolean {
    return !this.text.endsWith('[WAITING]');
  }

  /** Whether any fault lasted at the time of the claim, or had just ended. */
  get hasAnyFault(): boolean {
    return this.has(Object.keys(BEGINNINGS) as FaultKind[]);
  }

  /** As `hasAnyFault`, for some kinds of fault, and optionally for one host. */
  has(kinds: readonly FaultKind[], host?: string): boolean {
    return this.#faults.some(
      ({ kind, hosts, beginMs, endMs }) =>
        kinds.includes(kind) &&
        (host === undefined || hosts.length === 0 || hosts.includes(host)) &&
        beginMs <= this.atMs &&
        this.atMs <= endMs + FAULT_TAIL_MS,
    );
  }

  /** Whether the message names members after this prefix, and the condition holds for the host of each. */
  namesOnly(prefix: string, condition: (host: string) => boolean): boolean {
    const ids = new RegExp(`${prefix}(\\d[\\d,]*)`).exec(this.text)?.[1]?.split(',');
    return ids?.every((id) => condition(`node${id}`)) ?? false;
  }
}

export function claimsOf(trace: readonly string[]): Claim[] {
  const faults: Fault[] = [];
  return trace.flatMap((line) => {
    const [, seconds, event = ''] = /^ *([\d.]+) (.*)/s.exec(line) ?? [];
    const atMs = 1000 * Number(seconds);
    for (const fault of faults.filter((each) => each.endMs > atMs && isEndOf(each, event))) {
      fault.endMs = atMs;
    }
    for (const [kind, beginning] of Object.entries(BEGINNINGS) as [FaultKind, RegExp][]) {
      if (beginning.test(event)) {
        faults.push({ kind, hosts: event.match(/\bnode\d/g) ?? [], beginMs: atMs, endMs: Number.POSITIVE_INFINITY });
      }
    }
    const [, host, text = ''] = /^(\w+)(?: reports:|: not ready, because|:) (.*)/s.exec(event) ?? [];
    const code = (/problem=(\w+)\) \[WAITING\]$/.exec(text) ?? / \[(\w+)\]$/.exec(text))?.[1] ?? '';
    const isKnown = code in ERROR_CODES || code in WARNING_CODES;
    const isClaim = isKnown || event.startsWith(`${host} reports:`);
    return host === undefined || !isClaim ? [] : new Claim({ atMs, host, code: isKnown ? code : 'NONE', text }, faults);
  });
}

function isEndOf({ kind, hosts: [host] }: Fault, event: string): boolean {
  // A member is down or corrupt until it takes part again, which may be long after its start.
  return kind === 'down' || kind === 'corruption'
    ? new RegExp(`^${host}: member \\d+ (leads|follows)`).test(event)
    : event === 'all faults have ended';
}
