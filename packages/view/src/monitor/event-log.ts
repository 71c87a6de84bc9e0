// SPDX-License-Identifier: Apache-2.0
/** Turns the differences between samples into events: stops, restarts, elections and gaps. Pure. */
import {
  channelParameter,
  clusterText,
  type DriverState,
  describeDriver,
  describeGaps,
  describeMember,
  describeStreams,
  groupIntoClusters,
  type RecordingState,
} from '@aeron/driver/internal-findings';
import { HOUR_MS, type RecentEvent } from '../snapshot/snapshot.ts';

const EVENTS_MAX = 200;
const MAX_NAMES = 5;
/** The recordings that resume within this time of the first have the same outage. */
const RESUME_WINDOW_MS = 30_000;

/** The state of something. It is an event if it differs from the last state of that thing. */
interface Observation {
  readonly key: string;
  readonly state: string;
  readonly driver: DriverState;
  readonly text: string;
  /** When the state began, if that is known. */
  readonly sinceMs?: number;
  /** Whether the state is an event even if it is the first that was seen. */
  readonly isAlwaysEvent?: boolean;
  /** Whether its event completes the event of that earlier state, and so replaces it. */
  readonly follows?: (state: string) => boolean;
  readonly names?: readonly string[];
}

export class EventLog {
  readonly #states = new Map<string, { state: string; seenMs: number; event: RecentEvent | undefined }>();
  #events: readonly RecentEvent[] = [];

  /** The events of the last hour, the latest first. */
  get events(): readonly RecentEvent[] {
    return this.#events;
  }

  add(timeMs: number, drivers: readonly DriverState[]): void {
    const events = new Set(this.#events.toReversed());
    for (const { key, state, driver, text, sinceMs = timeMs, names = [], ...kind } of observe(drivers, timeMs)) {
      const last = this.#states.get(key);
      let event = last?.event;
      if (last === undefined ? kind.isAlwaysEvent : last.state !== state) {
        const isSequel = kind.follows?.(last?.state ?? '');
        const beginMs = isSequel && event && events.delete(event) ? event.timeMs : sinceMs;
        // The clock of another machine may be ahead.
        event = { timeMs: Math.min(beginMs, timeMs), text, names, place: describeDriver(driver) };
        events.add(event);
      }
      this.#states.set(key, { state, seenMs: timeMs, event });
    }
    for (const [key, { seenMs }] of this.#states) {
      if (timeMs - seenMs > HOUR_MS) {
        this.#states.delete(key);
      }
    }
    this.#events = [...events]
      .reverse()
      .filter((event) => timeMs - event.timeMs <= HOUR_MS)
      .sort((a, b) => b.timeMs - a.timeMs)
      .slice(0, EVENTS_MAX);
  }
}

function* observe(drivers: readonly DriverState[], timeMs: number): Generator<Observation> {
  for (const driver of drivers.filter(({ status }) => status !== 'unreadable')) {
    yield* observeDriver(driver);
    yield* observeArchives(driver, timeMs);
  }
  for (const { key, referenceMember } of groupIntoClusters(drivers)) {
    if (referenceMember !== undefined) {
      const { driver, member } = referenceMember;
      const winner = member.role === 'LEADER' ? describeMember(member).toLowerCase() : 'a leader';
      const text = `${clusterText(key)} elected ${winner} for term ${member.termId}.`;
      yield { key: `term ${key}`, state: `${member.termId}`, driver, text };
    }
  }
}

function* observeDriver(driver: DriverState): Generator<Observation> {
  const { members, pid, startMs, status } = driver;
  const place = describeDriver(driver);
  const owner = members[0] === undefined ? '' : ` of ${describeMember(members[0]).toLowerCase()}`;
  const reason = driver.hasRestartedAfterCrash ? ', after a crash' : '';
  const text = `The driver${owner} restarted in process ${pid}${reason}.`;
  yield { key: `start ${place}`, state: `${startMs}`, driver, text, sinceMs: startMs };
  const stop = driver.hasShutDown ? 'was shut down' : 'exited or hung';
  const change = status === 'running' ? 'is responding again' : stop;
  yield {
    key: `run ${place} ${startMs}`,
    state: change,
    driver,
    text: `The driver${owner} in process ${pid} ${change}.`,
  };
}

function* observeArchives(driver: DriverState, timeMs: number): Generator<Observation> {
  for (const { id, directory, isHung, recordings, startMs, stop } of driver.archives) {
    // An archive gets a new id when it restarts. The counters of its predecessor then have no directory.
    const key = `archive ${driver.machine} ${directory ?? `${driver.directory} ${id}`}`;
    const isRunning = driver.status === 'running' && !isHung && stop === null;
    const problem = stop === 'shut down' ? 'was shut down' : 'exited or hung';
    const text = `Archive ${id} ${isRunning ? 'had an outage, and is running again' : problem}.`;
    // The event of a member's driver also stands for its archive.
    if (directory !== null && driver.members.length === 0) {
      const state = isRunning ? `${id} ${startMs}` : 'down';
      yield { key, state, driver, text, follows: (last) => last === 'down' };
    }
    for (const [sinceMs, resumed] of gapsByOutage(recordings)) {
      const text = `Archive ${id} has a gap of ${describeGaps(resumed)} in its recordings of ${describeStreams(resumed)}.`;
      const all = [...new Set(resumed.flatMap(({ channel }) => channelParameter(channel, 'alias') ?? []))].sort();
      const names = all.length > MAX_NAMES ? [...all.slice(0, MAX_NAMES), '…'] : all;
      const gaps = { key: `${key} ${sinceMs}`, state: `${resumed.length}`, driver, text, sinceMs, names };
      yield { ...gaps, isAlwaysEvent: timeMs - sinceMs <= HOUR_MS, follows: () => true };
    }
  }
}

/** The recordings that follow a gap, by the time at which the first of them started. */
function gapsByOutage(recordings: readonly RecordingState[]): Map<number, RecordingState[]> {
  let firstMs = 0;
  const resumed = recordings.filter(({ skippedBytes }) => skippedBytes > 0).sort((a, b) => a.id - b.id);
  return Map.groupBy(resumed, ({ startMs }) => {
    firstMs = startMs !== null && startMs - firstMs > RESUME_WINDOW_MS ? startMs : firstMs;
    return firstMs;
  });
}
