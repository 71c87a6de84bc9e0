// SPDX-License-Identifier: Apache-2.0
/** What one service has done with each entry of the log. The first member that gets there sets the record. All others, and all restarts, must match it. */
import type { ObservedEntry, OutputKind, ServiceObserver } from '../../service/observe/service-observer.ts';

const SHOWN_LENGTH = 160;
const CONTEXT_LENGTH = 60;

/** What a member has done, as one text for each call or snapshot message. */
interface Account {
  readonly author: string;
  readonly lines: readonly string[];
}

interface EntryRecord extends Account {
  readonly logPosition: number;
  readonly entry: string;
}

export class ServiceHistory {
  readonly #serviceId: number;
  readonly #checksDeterminism: boolean;
  readonly #fail: (error: Error) => void;
  readonly #entries: EntryRecord[] = [];
  readonly #snapshots = new Map<number, Account>();
  /** By member id: how many entries its state covers. */
  readonly #appliedCounts = new Map<number, number>();

  constructor(serviceId: number, checksDeterminism: boolean, fail: (error: Error) => void) {
    this.#serviceId = serviceId;
    this.#checksDeterminism = checksDeterminism;
    this.#fail = fail;
  }

  get entryCount(): number {
    return this.#entries.length;
  }

  appliedCount(memberId: number): number {
    return this.#appliedCounts.get(memberId) ?? 0;
  }

  /** For one start of the service on a member. */
  observer(memberId: number): ServiceObserver {
    let author = `member ${memberId}`;
    let logPosition = 0;
    let entry = '';
    let lines: string[] = [];
    let snapshotLines: string[] = [];
    this.#appliedCounts.delete(memberId);
    return {
      onStart: (position) => {
        author += position > 0 ? ` (started from the snapshot at ${position})` : '';
        this.#appliedCounts.set(memberId, this.#entries.filter((each) => each.logPosition <= position).length);
      },
      onEntry: (observed) => {
        logPosition = observed.logPosition;
        entry = describeEntry(observed);
        lines = [];
      },
      onOutput: (kind, id, payload) => lines.push(describeOutput(kind, id, payload)),
      onEntryEnd: () => this.#onEntry(memberId, { author, logPosition, entry, lines }),
      onSnapshotBegin: () => {
        snapshotLines = [];
      },
      onSnapshotMessage: (payload) => snapshotLines.push(describeBytes(payload)),
      onSnapshotEnd: (position) => this.#onSnapshot(position, { author, lines: snapshotLines }),
    };
  }

  #onEntry(memberId: number, record: EntryRecord): void {
    const index = this.appliedCount(memberId);
    this.#appliedCounts.set(memberId, index + 1);
    const known = this.#entries[index];
    if (known === undefined) {
      this.#entries.push(record);
    } else if (known.entry !== record.entry) {
      const title = `service ${this.#serviceId} gets different entries, so the cluster has lost a part of its log`;
      this.#compare(title, { ...known, lines: [known.entry] }, { ...record, lines: [record.entry] });
    } else if (this.#checksDeterminism) {
      this.#compare(`service ${this.#serviceId} is not deterministic in ${excerpt(known.entry, 0)}`, known, record);
    }
  }

  #onSnapshot(logPosition: number, account: Account): void {
    const known = this.#snapshots.get(logPosition);
    if (known === undefined) {
      this.#snapshots.set(logPosition, account);
    } else if (this.#checksDeterminism) {
      this.#compare(
        `service ${this.#serviceId} is not deterministic: its snapshots differ: logPosition=${logPosition}`,
        known,
        account,
      );
    }
  }

  #compare(title: string, a: Account, b: Account): void {
    const index = firstDifference(a.lines, b.lines);
    if (index >= 0) {
      const column = firstDifference(a.lines[index] ?? '', b.lines[index] ?? '');
      const shown = [a, b].map(({ author, lines }) => `  ${author}: ${excerpt(lines[index] ?? 'nothing', column)}`);
      this.#fail(new Error([title, ...shown].join('\n')));
    }
  }
}

/** @returns -1 if there is none. */
function firstDifference(a: ArrayLike<string>, b: ArrayLike<string>): number {
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    if (a[i] !== b[i]) {
      return i;
    }
  }
  return -1;
}

/** The part of a long text around a column. */
function excerpt(text: string, column: number): string {
  const start = text.length > SHOWN_LENGTH ? Math.max(0, column - CONTEXT_LENGTH) : 0;
  const end = start + SHOWN_LENGTH;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}

function describeEntry({ callback, logPosition, timestamp, id, payload }: ObservedEntry): string {
  const message = callback === 'onSessionMessage' ? ` message=${describeBytes(payload)}` : '';
  return `${callback}: logPosition=${logPosition} timestamp=${timestamp} id=${id}${message}`;
}

function describeOutput(kind: OutputKind, id: number | bigint, payload: Uint8Array): string {
  return `${kind}${kind === 'offer' ? '' : ` id=${id}`}${payload.length > 0 ? ` ${describeBytes(payload)}` : ''}`;
}

/** As text if it is printable, otherwise in hexadecimal. Different bytes always give different results. */
function describeBytes(payload: Uint8Array): string {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const text = bytes.toString();
  return /[\p{Cc}\ufffd]/u.test(text) ? `0x${bytes.toString('hex')}` : `'${text}'`;
}
