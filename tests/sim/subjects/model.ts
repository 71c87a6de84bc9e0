// SPDX-License-Identifier: Apache-2.0
/** What readers of subjects must observe, given what the publishers did. */

/** A message, whose number counts the messages of all publishers, or a removal. */
export interface Event {
  /** The index of the channel. */
  readonly server: number;
  readonly subject: string;
  readonly number: number | 'removed';
  readonly isKept?: boolean;
}

/** One run of a publisher. */
interface Instance {
  readonly server: number;
  /** Its part of the history. It has no end while it runs. */
  readonly start: number;
  end?: number;
}

/** What a subscription got from one listed publisher, or with `failover` from all. */
export interface Observed {
  readonly pattern: string;
  servers: readonly number[];
  /** What the reader got, split at each gap. */
  readonly segments: Event[][];
  /** The length of the history when it was asked for, and when it was confirmed. */
  readonly calledAt: number;
  resolvedAt: number;
  /** Whether it was read to the end. */
  isComplete: boolean;
}

function matches(pattern: string, subject: string): boolean {
  return new RegExp(`^${pattern.replaceAll('.', '\\.').replaceAll('*', '[^.]+').replace('>', '.+')}$`).test(subject);
}

const textOf = (events: readonly Event[]): string =>
  events.map(({ subject, number, isKept }) => `${subject}=${number}${isKept ? '*' : ''};`).join('');

/** The last values after some events, in the order of their last change. */
function stateAfter(events: readonly Event[]): Event[] {
  const state = new Map<string, Event>();
  for (const event of events) {
    state.delete(event.subject);
    state.set(event.subject, event);
  }
  return [...state.values()].filter(({ number }) => number !== 'removed');
}

export class Model {
  readonly history: Event[] = [];
  readonly #instances: Instance[] = [];
  readonly #keepLast: boolean;

  constructor(keepLast: boolean) {
    this.#keepLast = keepLast;
  }

  onStarted(server: number): void {
    for (const instance of this.#instances.filter((each) => each.server === server)) {
      instance.end ??= this.history.length;
    }
    this.#instances.push({ server, start: this.history.length });
  }

  /** Each segment is one instance's kept values at some moment, and then all its events. No update comes twice. */
  checkOrdered({ pattern, servers, segments, calledAt, resolvedAt, isComplete }: Observed): string | undefined {
    const { history } = this;
    let earliest = calledAt;
    for (const [index, segment] of segments.entries()) {
      const mustBeWhole = isComplete && index === segments.length - 1;
      const ends = this.#instances.flatMap(({ server, start, end: stop }) => {
        const end = stop ?? history.length;
        const latest = Math.min(index === 0 ? resolvedAt : end, end);
        const found: number[] = [];
        for (let cut = Math.max(earliest, start); cut <= latest; cut++) {
          const state = this.#keepLast ? stateAfter(this.#matching(pattern, server, start, cut)) : [];
          const updates = this.#matching(pattern, server, cut, end);
          const expected = textOf([...state.map((each) => ({ ...each, isKept: true })), ...updates]);
          const lastRead = updates[segment.length - state.length - 1];
          const isWhole = expected === textOf(segment) && stop === undefined && servers.includes(server);
          if (mustBeWhole ? isWhole : expected.startsWith(textOf(segment))) {
            found.push(lastRead === undefined ? cut : history.indexOf(lastRead) + 1);
          }
        }
        return found;
      });
      if (ends.length === 0) {
        return `segment ${index} of ${pattern} is no run of the history: ${textOf(segment)}`;
      }
      earliest = Math.min(...ends);
    }
    return undefined;
  }

  /** The last segment ends on the final values of a running instance. @param connectedAt when it last connected. */
  checkLatest(observed: Observed, connectedAt: number, mayRepeat: boolean): string | undefined {
    const { pattern, servers, segments, isComplete } = observed;
    const violation = segments.map((each) => this.#checkValues(pattern, each, mayRepeat)).find(Boolean);
    const events = segments.at(-1) as Event[];
    const sorted = (state: Event[]) =>
      textOf(state.map((each) => ({ ...each, isKept: false })).sort((a, b) => a.subject.localeCompare(b.subject)));
    const isRight = ({ server, start, end }: Instance): boolean => {
      const owed = this.#matching(pattern, server, this.#keepLast ? start : connectedAt);
      const isOwed = ({ subject }: Event) => this.#keepLast || owed.some((each) => each.subject === subject);
      const isOwn = (each: Event) => each.server === server && (each.number === 'removed' || each.number >= start);
      const isRunning = end === undefined && servers.includes(server);
      return isRunning && events.every(isOwn) && sorted(stateAfter(events).filter(isOwed)) === sorted(stateAfter(owed));
    };
    const hasEndedRight = !isComplete || this.#instances.some(isRight);
    return violation ?? (hasEndedRight ? undefined : `${pattern} ended with ${sorted(stateAfter(events))}`);
  }

  /** No value is older than an earlier one. A removal is real, and follows the final value. */
  #checkValues(pattern: string, events: readonly Event[], mayRepeat: boolean): string | undefined {
    const newest = new Map<string, number>();
    for (const { server, subject, number, isKept } of events) {
      const previous = newest.get(subject) ?? -1;
      const later = this.#matching(pattern, server, previous + 1).filter((each) => each.subject === subject);
      const isNew = (previous < 0 || number !== 'removed' ? later : later.slice(0, 1)).some(
        (each) => each.number === number,
      );
      if (!(isNew || (mayRepeat && isKept && number === previous)) || (isKept && !this.#keepLast)) {
        return `${pattern} got ${subject}=${number} after ${previous}`;
      }
      newest.set(subject, number === 'removed' ? previous : number);
    }
    return undefined;
  }

  #matching(pattern: string, server: number, from: number, to?: number): Event[] {
    return this.history.slice(from, to).filter((each) => each.server === server && matches(pattern, each.subject));
  }
}

/**
 * `onCaughtUp` comes once at first and once after gaps, and no kept value follows it.
 *
 * @param log a letter for each gap (g), `onCaughtUp` (c), kept value (k), other message (m), and for each event that
 * brings kept values without a gap (n).
 */
export function checkCallbacks(log: string, isComplete: boolean): string | undefined {
  const isWrong = /c[^g]*c/.test(log) || /^[^n]*cm*k/.test(log) || (isComplete && !/c[^g]*$/.test(log));
  return isWrong ? `the callbacks are out of order: ${log}` : undefined;
}
