// SPDX-License-Identifier: Apache-2.0
/**
 * Evaluates a history by the guarantees in docs/reference/TOPICS.md. It is pure, and knows nothing of the product. See
 * docs/internals/testing.md#random-runs.
 *
 * Each restore starts an era, in which offsets are used again. So a position is an offset and the era in which it was
 * filled.
 */
import {
  type Consumer,
  FAILING_KEYS,
  type History,
  type Loop,
  type Moment,
  type Publish,
  type Remains,
  type Seen,
  type TopicPlan,
} from './history.ts';
import { isDisrupted, stepOf, WorkCheck, type WorkFindingKind } from './work-checker.ts';

export type FindingKind =
  | 'lost'
  | 'doubled'
  | 'reordered'
  | 'changed'
  | 'not-applied'
  | 'gap'
  | 'wrong start'
  | 'two instances'
  | WorkFindingKind
  | 'false error'
  | 'stalled';

export interface Finding {
  readonly kind: FindingKind;
  readonly text: string;
}

/** Retention by size deletes an eighth at a time, and a message has some bytes besides its value. */
const SURELY_KEPT_FRACTION = 0.5;
/** The clocks of a run agree this well. */
const CLOCK_TOLERANCE_MS = 100;

/** The offset that a publish reports for a message that waits outside its topic. */
const DELAYED = -1;

interface LogLocation {
  readonly era: number;
  readonly offset: number;
}

interface Entry extends LogLocation {
  readonly call: number;
  /** Undefined if it was never read. */
  timeMs: number | undefined;
}

export function checkHistory(history: History): Finding[] {
  return history.topics.flatMap((plan) => new TopicCheck(history, plan).run());
}

/** @throws Error with the first findings of each kind. */
export function requireCorrect(history: History): void {
  const findings = checkHistory(history);
  const shown = [...new Set(findings.map(({ kind }) => kind))].flatMap((kind) =>
    findings.filter((each) => each.kind === kind).slice(0, 3),
  );
  if (findings.length > 0) {
    throw new Error(`${shown.map(({ kind, text }) => `${kind}: ${text}`).join('\n')}\nfindingCount=${findings.length}`);
  }
}

/** The loops and consumers that have not reached the end of their topic. */
export function laggingConsumers(history: History, topic: string, lastCall: number): string[] {
  const isLast = (message: Seen | undefined): boolean => message?.call === lastCall;
  return [
    ...history.loops
      .filter((loop) => loop.topic === topic && loop.isOpen && !isLast(loop.messages.at(-1)))
      .map(({ isAtStandby, messages }) => `reader atStandby=${isAtStandby} offset=${messages.at(-1)?.offset}`),
    ...history.consumers
      .filter((each) => each.topic === topic && each.name !== 'shared')
      .filter(({ handlings }) => !handlings.some(({ message, done }) => done !== undefined && isLast(message)))
      .map(({ name, handlings }) => `consumer=${name} offset=${handlings.at(-1)?.message.offset}`),
  ];
}

class TopicCheck {
  readonly #history: History;
  readonly #plan: TopicPlan;
  readonly #remains: Remains;
  readonly #findings: Finding[] = [];
  readonly #byLocation = new Map<string, Entry>();
  readonly #byCall = new Map<number, Entry>();
  /** For each era, the lowest offset that was filled in it. */
  readonly #firstOffsets: number[];
  readonly #publishes: (readonly [call: number, Publish])[];

  constructor(history: History, plan: TopicPlan) {
    this.#history = history;
    this.#plan = plan;
    this.#remains = history.remains[plan.name] as Remains;
    this.#firstOffsets = [0, ...history.restores.map(() => Number.POSITIVE_INFINITY)];
    this.#publishes = [...history.publishes.entries()].filter(([, { topic }]) => topic === plan.name);
  }

  run(): Finding[] {
    const { name } = this.#plan;
    const loops = this.#history.loops.filter(({ topic }) => topic === name);
    const consumers = this.#history.consumers.filter(({ topic }) => topic === name);
    this.#collect([
      ...this.#remains.messages,
      ...this.#remains.deadLetters,
      ...loops.flatMap(({ messages }) => messages),
      ...consumers.flatMap(({ handlings }) => handlings.map(({ message }) => message)),
    ]);
    this.#collectUnseen();
    this.#checkRemains();
    this.#checkProducers();
    this.#checkDelays();
    this.#checkIds();
    this.#checkErrors();
    for (const loop of loops) {
      this.#checkLoop(loop);
    }
    for (const consumer of consumers) {
      const checks = { journal: this.#checkJournal, plain: this.#checkPlain, shared: this.#checkShared };
      checks[consumer.name].call(this, consumer);
    }
    for (const laggard of laggingConsumers(this.#history, name, this.#remains.messages.at(-1)?.call ?? -1)) {
      this.#report('stalled', `it has not reached the end: ${laggard} nextOffset=${this.#remains.nextOffset}`);
    }
    return this.#findings;
  }

  /** Everything that any client received must fit one log. */
  #collect(seen: readonly Seen[]): void {
    for (const [call, { outcome, offset, began, ended }] of this.#publishes) {
      if (outcome === 'stored' && offset !== DELAYED) {
        // If the cluster was restored during a call, only the message's timestamp shows which of the two logs got it.
        const isSure = this.#eraAt(began.timeMs) === this.#eraAt((ended as Moment).timeMs);
        const timeMs = (isSure ? ended : seen.find((each) => each.call === call))?.timeMs;
        if (timeMs !== undefined) {
          this.#add({ call, era: this.#eraAt(timeMs), offset: offset as number, timeMs: undefined });
        }
      }
    }
    for (const message of seen) {
      const { call, offset, timeMs, checksum } = message;
      const publish = this.#history.publishes[call];
      if (publish?.topic !== this.#plan.name || publish.checksum !== checksum) {
        this.#report('changed', `nobody has published this message: offset=${offset} call=${call}`);
        continue;
      }
      if (publish.outcome === 'not-applied' || publish.outcome === 'duplicate') {
        const kind = publish.outcome === 'duplicate' ? 'doubled' : 'not-applied';
        this.#report(kind, `the message is in the topic: offset=${offset} call=${call} outcome=${publish.outcome}`);
      }
      this.#add({ call, ...this.#placeOf(message), timeMs });
    }
  }

  /**
   * The first messages after a restore may be known only from their duplicates: their program has crashed, and
   * retention has deleted them unread. Such a duplicate shows that its offset was filled again. The other checks then
   * evaluate whether the backup was allowed to end there.
   */
  #collectUnseen(): void {
    const outstanding = new Set<string>();
    for (const [, { outcome, id, offset = -1, began, ended }] of this.#publishes) {
      const era = this.#eraAt((ended ?? began).timeMs);
      if (outcome === 'unknown') {
        outstanding.add(`${era} ${id}`);
      } else if (outcome === 'duplicate' && outstanding.has(`${era} ${id}`)) {
        const known = this.#at(era, offset);
        if (known !== undefined && known.era < era && this.#idOf(known) !== id) {
          this.#firstOffsets[era] = offset;
        }
      }
    }
  }

  #add(entry: Entry): void {
    const { call, era, offset, timeMs } = entry;
    const there = this.#byLocation.get(`${era} ${offset}`) ?? entry;
    const known = this.#byCall.get(call) ?? entry;
    // A restore can go back to when a delayed message still waited. `#checkDelays` checks that it has one place then.
    const isDueAgain = known.era !== era && this.#history.publishes[call]?.delayMs !== undefined;
    const same = isDueAgain ? entry : known;
    if (there.call !== call) {
      this.#report('lost', `two messages have one offset: offset=${offset} calls=${there.call},${call}`);
    } else if (same.offset !== offset || same.era !== era) {
      this.#report('doubled', `one message has two places: call=${call} offsets=${same.offset},${offset}`);
    } else if (timeMs !== (there.timeMs ?? timeMs)) {
      this.#report('changed', `one message has two times: offset=${offset} timesMs=${there.timeMs},${timeMs}`);
    }
    there.timeMs ??= timeMs;
    this.#byLocation.set(`${era} ${offset}`, there);
    this.#byCall.set(call, same === entry && there.call === call && era >= known.era ? there : known);
    this.#firstOffsets[era] = Math.min(this.#firstOffsets[era] as number, offset);
  }

  #checkRemains(): void {
    const { firstOffset, nextOffset, messages, at } = this.#remains;
    const { maxAge, maxBytes } = this.#plan;
    this.#checkSequence('the last read', messages);
    if (messages[0]?.offset !== firstOffset || messages.at(-1)?.offset !== nextOffset - 1) {
      this.#report('gap', `the last read is not the whole topic: firstOffset=${firstOffset} nextOffset=${nextOffset}`);
    }
    const remaining = new Set(messages.map(({ call }) => call));
    const keptLength = messages.reduce((sum, { call }) => sum + (this.#history.publishes[call]?.length ?? 0), 0);
    // A restore removes messages from the end, so the topic can be short although it has been full.
    const wasFull = keptLength > SURELY_KEPT_FRACTION * (maxBytes ?? keptLength / SURELY_KEPT_FRACTION);
    for (const entry of this.#byCall.values()) {
      const { call, era, offset } = entry;
      const { outcome, ended, offset: reported } = this.#history.publishes[call] as Publish;
      const timeMs = entry.timeMs ?? 0;
      const isOld = maxAge !== undefined && timeMs + maxAge <= at.timeMs + CLOCK_TOLERANCE_MS;
      const restore = this.#history.restores.find((_, index) => index >= era && !this.#isIn(entry, index + 1));
      const isExempt =
        restore === undefined
          ? remaining.has(call) || (offset < firstOffset && (isOld || wasFull))
          : outcome !== 'stored' || reported === DELAYED || (ended as Moment).step > restore.backupBegan.step;
      if (!isExempt) {
        const cause = restore === undefined ? 'the topic lacks a message' : 'the backup lacks an earlier message';
        this.#report('lost', `${cause}: offset=${offset} call=${call} outcome=${outcome} firstOffset=${firstOffset}`);
      }
    }
  }

  #checkProducers(): void {
    const newest = new Map<number, Entry>();
    for (const [call, { program, delayMs }] of this.#publishes) {
      const entry = delayMs === undefined ? this.#byCall.get(call) : undefined;
      const before = newest.get(program);
      if (entry !== undefined && before !== undefined && (entry.era - before.era || entry.offset - before.offset) < 0) {
        const details = `program=${program} calls=${before.call},${call} offsets=${before.offset},${entry.offset}`;
        this.#report('reordered', `a message has passed an earlier one of its producer: ${details}`);
      }
      if (entry !== undefined) {
        newest.set(program, entry);
      }
    }
  }

  /** An acknowledged delayed message enters its topic once, and not early, unless a restore has gone back further. */
  #checkDelays(): void {
    const { restores } = this.#history;
    const places = Map.groupBy(this.#entriesOf(restores.length), ({ call }) => call);
    for (const [call, { outcome, offset, delayMs = 0, began, ended }] of this.#publishes) {
      if (outcome !== 'stored' || offset !== DELAYED) {
        continue;
      }
      const entries = places.get(call) ?? [];
      const { step } = ended as Moment;
      const isUndone = restores.some(({ backupBegan, at }) => backupBegan.step < step && step < at.step);
      const mayBeAbsent = isUndone || this.#remains.firstOffset > 0 || began.timeMs + delayMs > this.#remains.at.timeMs;
      if (entries.length === 0 && !mayBeAbsent) {
        this.#report('lost', `a delayed message has not entered its topic: call=${call}`);
      } else if (entries.filter((entry) => entry.offset >= this.#remains.firstOffset).length > 1) {
        this.#report('doubled', `a delayed message has entered its topic twice: call=${call}`);
      } else if (
        entries.some(({ timeMs = Number.POSITIVE_INFINITY }) => timeMs + CLOCK_TOLERANCE_MS < began.timeMs + delayMs)
      ) {
        this.#report('early', `a delayed message has entered its topic before its time: call=${call}`);
      }
    }
  }

  #checkIds(): void {
    const byId = new Map<string, Entry>();
    for (const entry of this.#entriesOf(this.#history.restores.length)) {
      const { id } = this.#history.publishes[entry.call] as Publish;
      if (id !== undefined && (byId.get(id) ?? entry).call !== entry.call) {
        this.#report('doubled', `two messages have one id: id=${id} offsets=${byId.get(id)?.offset},${entry.offset}`);
      }
      byId.set(id ?? '', entry);
    }
    for (const [call, { outcome, id, offset = -1, ended }] of this.#publishes) {
      if (outcome !== 'duplicate') {
        continue;
      }
      const era = this.#eraAt((ended as Moment).timeMs);
      const first = this.#at(era, offset);
      // Retention and a restore can remove a message that no client has seen.
      const remains = offset >= this.#remains.firstOffset && this.#isIn({ era, offset }, this.#history.restores.length);
      const isWrong =
        offset === DELAYED
          ? !this.#publishes.some(([other, each]) => other !== call && each.id === id && each.delayMs !== undefined)
          : first === undefined
            ? remains
            : this.#idOf(first) !== id;
      if (isWrong) {
        const details = `calls=${first?.call},${call} offset=${offset}`;
        this.#report('lost', `a message was dropped as the duplicate of another one: ${details}`);
      }
    }
  }

  /** An error that reports a gap must have a cause. No other error may end a loop. */
  #checkErrors(): void {
    const { name, maxAge, maxBytes, keepUnread } = this.#plan;
    for (const { consumer, code, text, at } of this.#history.errors.filter(({ topic }) => topic === name)) {
      const isRestored = this.#eraAt(at.timeMs) > 0;
      const mayBeGone = (maxAge ?? maxBytes) !== undefined && !(keepUnread && consumer !== undefined && !isRestored);
      const isBeyond = code === 'INVALID_INPUT' && text.includes('past the end');
      // A consumer that runs must wait for space. Only one that starts may be rejected.
      const isStart = code === 'DISK_FULL' && /^aeron\.(join|acquire):/.test(text);
      if (
        !isStart &&
        !(code === 'MESSAGES_DELETED' ? mayBeGone : isRestored && (code === 'INCARNATION_CHANGED' || isBeyond))
      ) {
        this.#report('false error', `a loop has ended: consumer=${consumer} code=${code} timeMs=${at.timeMs}: ${text}`);
      }
    }
  }

  #checkLoop({ from, messages, isAtStandby, began }: Loop): void {
    const who = `a reader (atStandby=${isAtStandby} timeMs=${began.timeMs})`;
    const [first] = messages;
    this.#checkSequence(who, typeof from === 'object' && 'after' in from ? [from.after, ...messages] : messages);
    if (first !== undefined && !this.#isRightStart({ from, isAtStandby, began }, first)) {
      this.#report('wrong start', `${who} begins elsewhere: from=${JSON.stringify(from)} offset=${first.offset}`);
    }
  }

  #isRightStart({ from, isAtStandby, began }: Pick<Loop, 'from' | 'isAtStandby' | 'began'>, first: Seen): boolean {
    if (from === 'start') {
      return first.offset <= this.#remains.firstOffset || this.#eraAt(first.timeMs) < this.#history.restores.length;
    }
    if (from === 'now') {
      const { outcome, ended, offset } = this.#history.publishes[first.call] ?? {};
      return isAtStandby || offset === DELAYED || outcome !== 'stored' || (ended as Moment).step > began.step;
    }
    if ('timeMs' in from) {
      const before = this.#at(this.#eraAt(first.timeMs), first.offset - 1);
      return first.timeMs >= from.timeMs && (before?.timeMs ?? 0) < from.timeMs;
    }
    return !('offset' in from) || first.offset === from.offset;
  }

  #checkSequence(who: string, messages: readonly Seen[]): void {
    for (let index = 1; index < messages.length; index++) {
      const [before, next] = [messages[index - 1], messages[index]] as [Seen, Seen];
      const details = `offsets=${before.offset},${next.offset}`;
      if (next.offset !== before.offset + 1) {
        const kind = next.offset > before.offset ? 'gap' : 'doubled';
        this.#report(kind, `${who} has not got the next message: ${details}`);
      } else if (!this.#isIn(this.#placeOf(before), this.#eraAt(next.timeMs))) {
        this.#report('gap', `${who} has gone on in another incarnation without an error: ${details}`);
      }
    }
  }

  /** The effects in the store are the topic, once. Only a deleted checkpoint starts another row. */
  #checkJournal(consumer: Consumer): void {
    const { handlings, grants, resets } = consumer;
    const effects = handlings.filter(({ done }) => done !== undefined).sort((a, b) => stepOf(a.done) - stepOf(b.done));
    const borders = [0, ...resets.map(({ began }) => began.step), Number.POSITIVE_INFINITY];
    for (let index = 1; index < borders.length; index++) {
      const [start, end] = [borders[index - 1], borders[index]] as [number, number];
      const row = effects.filter(({ done }) => stepOf(done) > start && stepOf(done) < end);
      this.#checkSequence(
        'the journal',
        row.map(({ message }) => message),
      );
    }
    this.#checkNothingSkipped(consumer, []);
    for (const { epoch = 0, began, message, program } of handlings) {
      const later = grants.find((grant) => grant.epoch > epoch && grant.at.step < began.step);
      if (later !== undefined && !isDisrupted(this.#history, consumer, later.at, later.at)) {
        const details = `program=${program} offset=${message.offset} timeMs=${began.timeMs} replacedMs=${later.at.timeMs}`;
        this.#report('two instances', `an instance has begun a message after it was replaced: ${details}`);
      }
    }
  }

  #checkPlain(consumer: Consumer): void {
    this.#checkNothingSkipped(consumer, []);
  }

  #checkShared(consumer: Consumer): void {
    const { deadLetters } = this.#remains;
    new WorkCheck(this.#history, this.#plan, consumer, (kind, text) => this.#report(kind, text)).run();
    this.#checkNothingSkipped(consumer, deadLetters);
    if (consumer.resets.length === 0 && new Set(deadLetters.map(({ call }) => call)).size < deadLetters.length) {
      this.#report('doubled', `a message is a dead letter twice: offsets=${deadLetters.map(({ offset }) => offset)}`);
    }
  }

  /** Each message is done or a dead letter, unless the consumer was told of a gap and moved past it. */
  #checkNothingSkipped({ name, handlings, resets }: Consumer, deadLetters: readonly Seen[]): void {
    const done = handlings.filter((each) => each.done !== undefined).map(({ message }) => message);
    const calls = new Set([...done, ...deadLetters].map(({ call }) => call));
    const startOffset = Math.max(0, ...resets.map(({ offset }) => offset ?? 0));
    const entries = [...this.#entriesOf(this.#history.restores.length)];
    const highestOffset = entries.reduce(
      (highest, { call, offset }) => (calls.has(call) ? Math.max(highest, offset) : highest),
      -1,
    );
    // Dead letters end with the age of their topic. Each deleted one explains one message that has left the topic too.
    // So does each message that the consumer has counted as deleted while it waited.
    const { firstOffset, deletedLetterCount, expiredCount: countedCount } = this.#remains;
    const lettersExpire = name === 'shared' && this.#plan.maxAge !== undefined && !this.#plan.keepUnread;
    let expiredCount = (lettersExpire ? deletedLetterCount : 0) + (name === 'shared' ? countedCount : 0);
    for (const { call, offset } of entries) {
      const { key } = this.#history.publishes[call] as Publish;
      if (offset < startOffset || calls.has(call) || (name === 'shared' && FAILING_KEYS.includes(key))) {
        continue;
      }
      if (offset < firstOffset && expiredCount > 0) {
        expiredCount--;
      } else {
        const kind = offset > highestOffset ? 'stalled' : 'gap';
        this.#report(
          kind,
          `a consumer has not handled a message: consumer=${name} offset=${offset} call=${call} key=${key}`,
        );
      }
    }
  }

  #eraAt(timeMs: number): number {
    return this.#history.restores.filter(({ at }) => at.timeMs < timeMs).length;
  }

  #placeOf({ offset, timeMs }: Seen): LogLocation {
    return { era: this.#eraAt(timeMs), offset };
  }

  /** Whether the log of an era has this position. */
  #isIn({ era, offset }: LogLocation, laterEra: number): boolean {
    return era <= laterEra && this.#firstOffsets.slice(era + 1, laterEra + 1).every((first) => offset < first);
  }

  #at(era: number, offset: number): Entry | undefined {
    const filledIn = this.#firstOffsets.findLastIndex((first, index) => index <= era && first <= offset);
    return this.#byLocation.get(`${filledIn} ${offset}`);
  }

  #entriesOf(era: number): Entry[] {
    return [...this.#byLocation.values()].filter((entry) => this.#isIn(entry, era));
  }

  #idOf({ call }: Entry): string | undefined {
    return this.#history.publishes[call]?.id;
  }

  #report(kind: FindingKind, text: string): void {
    this.#findings.push({ kind, text: `${text} topic=${this.#plan.name}` });
  }
}
