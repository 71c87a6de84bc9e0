// SPDX-License-Identifier: Apache-2.0
/** Judges the numbered messages of one cell. It knows nothing of Aeron, so every row has the same contract. */

/** An object continues this soon after its peer is back. */
export const CONTINUE_MS = 5000;
/** A supervisor starts a process again after this time. */
export const RESTART_DELAY_MS = 1000;
/** A message may be on its way for this long, and a reader may take this long to connect. */
const IN_FLIGHT_MS = 1000;

/** These reports say that messages may be missing. Any other error excuses no loss. */
const LOSS_REPORTS = [
  'CLIENT_TIMEOUT',
  'CONDUCTOR_SERVICE_TIMEOUT',
  'DRIVER_TIMEOUT',
  'IMAGE_LOST',
  'NOT_DELIVERED',
  'NOT_RECORDED',
  'STREAM_GAP',
  'onGap',
  'skippedBytes',
];

/**
 * Which messages the readers must get.
 *
 * - `live`: each reader gets all from the time that it has joined, in order.
 * - `values`: the same, in any order and any number of times, because each is the current value of its own subject.
 * - `last`: each reader gets them in order, and ends on the last one.
 * - `stored`: each reader gets all from the first one, in order.
 * - `shared`: the readers together get each one once.
 */
export type Delivery = 'live' | 'values' | 'last' | 'stored' | 'shared';

export type Violation = 'loses' | 'repeats' | 'reorders' | 'invents' | 'stalls' | 'fails';

export interface Promises {
  readonly delivery: Delivery;
  /** Whether the success of a call says that its message has arrived. Otherwise it can die with its sender. */
  readonly isConfirmed?: boolean;
}

/** One run of a program that sends or reads. */
export interface Run {
  readonly program: string;
  readonly startMs: number;
  endMs?: number;
  /** Whether it was killed, or has failed. */
  hasCrashed?: boolean;
}

interface Sent {
  readonly number: number;
  readonly sender: Run;
  readonly sentMs: number;
  succeededMs?: number;
}

interface Read {
  readonly message: Sent;
  readonly atMs: number;
  readonly isMarkedAsRedelivery: boolean;
}

export interface Verdict {
  /** The first example of each violation. */
  readonly violations: Map<Violation, string>;
  /** What the application was told: error codes, gaps, and `redelivery`. */
  readonly reports: Set<string>;
}

export class Oracle {
  readonly #promises: Promises;
  readonly #nowMs: () => number;
  readonly #sent: Sent[] = [];
  readonly #readers = new Map<Run, Read[]>();
  readonly #reports: { readonly code: string; readonly atMs: number }[] = [];
  readonly #violations = new Map<Violation, string>();

  constructor(promises: Promises, nowMs: () => number) {
    this.#promises = promises;
    this.#nowMs = nowMs;
  }

  /** @returns the text of the next message. */
  send(sender: Run): string {
    return String(this.#sent.push({ number: this.#sent.length, sender, sentMs: this.#nowMs() }) - 1);
  }

  succeed(text: string): void {
    (this.#sent[Number(text)] as Sent).succeededMs = this.#nowMs();
  }

  addReader(reader: Run): void {
    this.#readers.set(reader, []);
  }

  read(reader: Run, text: string, isMarkedAsRedelivery = false): void {
    const message = /^\d+$/.test(text) ? this.#sent[Number(text)] : undefined;
    if (message === undefined) {
      this.violate('invents', `nobody has sent ${JSON.stringify(text)}`);
    } else {
      this.#readers.get(reader)?.push({ message, atMs: this.#nowMs(), isMarkedAsRedelivery });
    }
  }

  /** The application under test has got an error, or was told of a gap. */
  report(code: string): void {
    this.#reports.push({ code, atMs: this.#nowMs() });
  }

  violate(violation: Violation, example: string): void {
    this.#violations.getOrInsert(violation, example);
  }

  /** When a message that was sent since `sinceMs` had arrived from each of the senders, or else infinity. */
  flowsAgainMs(senders: readonly string[], sinceMs: number): number {
    const arrivals = this.#promises.isConfirmed
      ? this.#sent.map((message) => ({ message, atMs: message.succeededMs ?? Number.POSITIVE_INFINITY }))
      : [...this.#readers.values()].flat();
    const firstMs = (program: string): number =>
      Math.min(
        ...arrivals
          .filter(({ message }) => message.sender.program === program && message.sentMs >= sinceMs)
          .map(({ atMs }) => atMs),
      );
    return Math.max(...senders.map(firstMs));
  }

  /** Messages flow soon after the peer is back, or soon after the one error with which the application finds out. */
  checkProgress(senders: readonly string[], backMs: number): void {
    const flowsMs = this.flowsAgainMs(senders, backMs);
    const errorMs = this.#reports.find(({ atMs }) => atMs >= backMs && atMs <= flowsMs)?.atMs;
    if (flowsMs > (errorMs === undefined ? backMs : errorMs + RESTART_DELAY_MS) + CONTINUE_MS) {
      const hasFailedAgain = errorMs !== undefined && this.#reports.some(({ atMs }) => atMs > errorMs + CONTINUE_MS);
      this.violate(hasFailedAgain ? 'fails' : 'stalls', `backMs=${backMs} errorMs=${errorMs} flowsMs=${flowsMs}`);
    }
  }

  /** Whether a message has reached no reader so far, although readers share them. */
  isMissingMessages(): boolean {
    const arrived = new Set([...this.#readers.values()].flat().map(({ message }) => message));
    return this.#promises.delivery === 'shared' && this.#promised().some((message) => !arrived.has(message));
  }

  /** Call it when nothing is in flight any more. */
  verdict(): Verdict {
    const reports = new Set(this.#reports.map(({ code }) => code));
    if (this.#promises.delivery === 'shared') {
      this.#checkShared(reports);
    } else {
      for (const [reader, reads] of this.#readers) {
        this.#checkOrder(reads);
        this.#checkLoss(this.#owedTo(reader, reads), reads);
      }
      this.#checkThatSomebodyListened();
    }
    return { violations: this.#violations, reports };
  }

  /** A new run may get again what an earlier one had not finished. The cell must state that. */
  #checkShared(reports: Set<string>): void {
    const firstReaders = new Map<Sent, Run>();
    const reads = [...this.#readers].flatMap(([reader, own]) => own.map((read) => ({ ...read, reader })));
    for (const { message, reader, isMarkedAsRedelivery } of reads.sort((a, b) => a.atMs - b.atMs)) {
      const first = firstReaders.get(message);
      if (first === undefined) {
        firstReaders.set(message, reader);
      } else if (isMarkedAsRedelivery || (first.endMs ?? Number.POSITIVE_INFINITY) <= reader.startMs) {
        reports.add('redelivery');
      } else {
        this.violate('repeats', `number=${message.number}`);
      }
    }
    this.#checkLoss(this.#promised(), reads);
  }

  #checkOrder(reads: readonly Read[]): void {
    const newest = new Map<Run, number>();
    const seen = new Set<Sent>();
    for (const { message } of this.#promises.delivery === 'values' ? [] : reads) {
      const { number, sender } = message;
      if (number <= (newest.get(sender) ?? -1)) {
        this.violate(seen.has(message) ? 'repeats' : 'reorders', `number=${number} after=${newest.get(sender)}`);
      }
      newest.set(sender, number);
      seen.add(message);
    }
  }

  #checkLoss(owed: readonly Sent[], reads: readonly Read[]): void {
    const arrived = new Set(reads.map(({ message }) => message));
    const lastReportMs = this.#reports.findLast(({ code }) => LOSS_REPORTS.includes(code))?.atMs ?? -1;
    const lost = owed.filter((message) => !arrived.has(message) && message.sentMs > lastReportMs);
    if (lost.length > 0) {
      this.violate('loses', `count=${lost.length} first=${lost[0]?.number} sentMs=${lost[0]?.sentMs}`);
    }
  }

  /** A confirmed message may die with its reader, but it must have had one. */
  #checkThatSomebodyListened(): void {
    const readers = [...this.#readers.keys()];
    const hadReader = ({ sentMs, succeededMs = sentMs }: Sent): boolean =>
      readers.some(({ startMs, endMs = sentMs }) => startMs <= succeededMs && endMs + IN_FLIGHT_MS >= sentMs);
    const unheard = this.#promised().find((message) => !hadReader(message));
    if (this.#promises.delivery === 'live' && this.#promises.isConfirmed && unheard !== undefined) {
      this.violate('loses', `nobody was listening: number=${unheard.number}`);
    }
  }

  #promised(): Sent[] {
    const mayHaveDied = ({ sender, sentMs }: Sent): boolean =>
      !this.#promises.isConfirmed && sender.hasCrashed === true && sentMs + IN_FLIGHT_MS >= (sender.endMs ?? 0);
    return this.#sent.filter((message) => message.succeededMs !== undefined && !mayHaveDied(message));
  }

  #owedTo(reader: Run, reads: readonly Read[]): Sent[] {
    const { delivery } = this.#promises;
    if (delivery === 'last') {
      return reader.endMs === undefined ? this.#promised().slice(-1) : [];
    }
    // A reader that has ended is owed only what it has passed over.
    const untilMs =
      reader.endMs === undefined ? Number.POSITIVE_INFINITY : (reads.at(-1)?.message.sentMs ?? 0) - IN_FLIGHT_MS;
    const hasJoined = ({ sender, number }: Sent): boolean =>
      sender.startMs >= reader.startMs + IN_FLIGHT_MS ||
      number > (reads.find(({ message }) => message.sender.program === sender.program)?.message.number ?? number);
    return this.#promised().filter((each) => each.sentMs < untilMs && (delivery === 'stored' || hasJoined(each)));
  }
}
