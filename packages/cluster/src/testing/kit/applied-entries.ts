// SPDX-License-Identifier: Apache-2.0
/**
 * Records what one service does with each log entry. The first member that applies an entry creates its record. All
 * other members, and all replays after a restart, must match that record.
 */
import { versionsDivergedText } from '../../divergence/divergence-error.ts';
import type { ObservedEntry, OutputKind, ServiceObserver } from '../../service/service-observer.ts';

const EXCERPT_LENGTH = 160;
const CONTEXT_LENGTH = 60;

/** A member's actions, as one string for each call or snapshot message. */
interface ActionLog {
  readonly author: string;
  readonly appVersion: number;
  readonly lines: readonly string[];
}

interface EntryActionLog extends ActionLog {
  readonly logPosition: number;
  readonly entry: string;
}

/** Records form a linked list. It branches only if `permitsLoss` let a new leadership term replace applied entries. */
interface EntryRecord extends EntryActionLog {
  /** Number of entries up to and including this one. */
  readonly count: number;
  readonly previous: EntryRecord | undefined;
  readonly next: EntryRecord[];
}

export class AppliedEntries {
  permitsLoss = false;
  readonly #serviceId: number;
  readonly #checksDeterminism: boolean;
  readonly #fail: (error: Error) => void;
  /** The newest record, initially a sentinel for the empty log. */
  #lastRecord: EntryRecord = {
    author: '',
    appVersion: 0,
    lines: [],
    logPosition: 0,
    entry: '',
    count: 0,
    previous: undefined,
    next: [],
  };
  readonly #newTermEntries = new Set<string>();
  /** For each log position, the first snapshot that each service version took there, as their formats may differ. */
  readonly #snapshots = new Map<number, { readonly after: EntryRecord; readonly actionLogs: ActionLog[] }>();
  /** The last entry that each member has applied or restored from a snapshot, by member id. */
  readonly #lastAppliedByMember = new Map<number, EntryRecord>();

  constructor(serviceId: number, checksDeterminism: boolean, fail: (error: Error) => void) {
    this.#serviceId = serviceId;
    this.#checksDeterminism = checksDeterminism;
    this.#fail = fail;
  }

  get entryCount(): number {
    return this.#lastRecord.count;
  }

  appliedCount(memberId: number): number {
    return this.#lastAppliedByMember.get(memberId)?.count ?? 0;
  }

  /** Creates the observer that records a service's actions on one member, until the service restarts. */
  observer(memberId: number, appVersion: number): ServiceObserver {
    let author = `member ${memberId}`;
    let logPosition = 0;
    let entry = '';
    let lines: string[] = [];
    let snapshotLines: string[] = [];
    let after = this.#lastRecord;
    this.#lastAppliedByMember.delete(memberId);
    return {
      onStart: (position) => {
        author += position > 0 ? ` (started from the snapshot at ${position})` : '';
        this.#lastAppliedByMember.set(memberId, this.#snapshots.get(position)?.after ?? this.#recordAt(position));
      },
      onEntry: (observed) => {
        logPosition = observed.logPosition;
        entry = describeEntry(observed);
        lines = [];
      },
      onOutput: (kind, id, payload) => lines.push(describeOutput(kind, id, payload)),
      onEntryEnd: () => this.#onEntry(memberId, { author, appVersion, logPosition, entry, lines }),
      onSnapshotBegin: () => {
        snapshotLines = [];
        after = this.#lastAppliedBy(memberId);
      },
      onSnapshotMessage: (payload) => snapshotLines.push(describeBytes(payload)),
      onSnapshotEnd: (position) => this.#onSnapshot(position, after, { author, appVersion, lines: snapshotLines }),
    };
  }

  #recordAt(logPosition: number): EntryRecord {
    let record = this.#lastRecord;
    while (record.logPosition > logPosition && record.previous !== undefined) {
      record = record.previous;
    }
    return record;
  }

  #lastAppliedBy(memberId: number): EntryRecord {
    return this.#lastAppliedByMember.get(memberId) ?? this.#recordAt(0);
  }

  #add(previous: EntryRecord, record: EntryActionLog): void {
    const [replaced] = previous.next;
    const isNewTermEntry = record.entry.startsWith('onNewLeadershipTerm');
    const isDuplicate = isNewTermEntry && this.#newTermEntries.has(record.entry);
    if (isDuplicate || (replaced !== undefined && !(this.permitsLoss && isNewTermEntry))) {
      const finding = this.permitsLoss || isDuplicate ? 'members diverged' : 'the cluster lost part of its log';
      const other = { ...record, author: replaced?.author ?? 'others', lines: replaced ? [replaced.entry] : [] };
      this.#failIfDifferent(`service ${this.#serviceId} received different entries, so ${finding}`, other, {
        ...record,
        lines: [record.entry],
      });
    }
    if (isNewTermEntry) {
      this.#newTermEntries.add(record.entry);
    }
    const { author, appVersion, lines, logPosition, entry } = record;
    this.#lastRecord = { author, appVersion, lines, logPosition, entry, count: previous.count + 1, previous, next: [] };
    previous.next.push(this.#lastRecord);
  }

  #onEntry(memberId: number, record: EntryActionLog): void {
    const previous = this.#lastAppliedBy(memberId);
    const existing = previous.next.find(({ entry }) => entry === record.entry);
    if (existing === undefined) {
      this.#add(previous, record);
    } else if (this.#checksDeterminism) {
      const finding =
        existing.appVersion === record.appVersion
          ? `service ${this.#serviceId} is not deterministic`
          : `${versionsDivergedText(existing.appVersion, record.appVersion)}: service ${this.#serviceId} acts differently`;
      this.#failIfDifferent(`${finding} in ${excerpt(existing.entry, 0)}`, existing, record);
    }
    this.#lastAppliedByMember.set(memberId, existing ?? this.#lastRecord);
  }

  #onSnapshot(logPosition: number, after: EntryRecord, actionLog: ActionLog): void {
    const existing = this.#snapshots.get(logPosition);
    const sameVersionSnapshot = existing?.actionLogs.find(({ appVersion }) => appVersion === actionLog.appVersion);
    if (existing === undefined || (this.permitsLoss && existing.after !== after)) {
      this.#snapshots.set(logPosition, { after, actionLogs: [actionLog] });
    } else if (sameVersionSnapshot === undefined) {
      existing.actionLogs.push(actionLog);
    } else if (this.#checksDeterminism) {
      this.#failIfDifferent(
        `service ${this.#serviceId} is not deterministic: its snapshots differ: logPosition=${logPosition}`,
        sameVersionSnapshot,
        actionLog,
      );
    }
  }

  #failIfDifferent(title: string, a: ActionLog, b: ActionLog): void {
    const index = indexOfFirstDifference(a.lines, b.lines);
    if (index >= 0) {
      const column = indexOfFirstDifference(a.lines[index] ?? '', b.lines[index] ?? '');
      const excerpts = [a, b].map(({ author, lines }) => `  ${author}: ${excerpt(lines[index] ?? 'nothing', column)}`);
      this.#fail(new Error([title, ...excerpts].join('\n')));
    }
  }
}

/** Returns the index of the first difference, or -1. */
function indexOfFirstDifference(a: ArrayLike<string>, b: ArrayLike<string>): number {
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    if (a[i] !== b[i]) {
      return i;
    }
  }
  return -1;
}

/** The part of a long string around a column. */
function excerpt(text: string, column: number): string {
  const start = text.length > EXCERPT_LENGTH ? Math.max(0, column - CONTEXT_LENGTH) : 0;
  const end = start + EXCERPT_LENGTH;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}

function describeEntry({ callback, logPosition, timestamp, id, payload }: ObservedEntry): string {
  const message = callback === 'onSessionMessage' ? ` message=${describeBytes(payload)}` : '';
  return `${callback}: logPosition=${logPosition} timestamp=${timestamp} id=${id}${message}`;
}

function describeOutput(kind: OutputKind, id: number | bigint, payload: Uint8Array): string {
  return `${kind}${kind === 'offer' ? '' : ` id=${id}`}${payload.length > 0 ? ` ${describeBytes(payload)}` : ''}`;
}

/** Formats bytes as text if they are printable, otherwise as hex. Different bytes always give different results. */
function describeBytes(payload: Uint8Array): string {
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const text = bytes.toString();
  return /[\p{Cc}\ufffd]/u.test(text) ? `0x${bytes.toString('hex')}` : `'${text}'`;
}
