// SPDX-License-Identifier: Apache-2.0
/** Holds the answers to `AwaitDurableRequest`, so that clients need not poll. */
import { CounterWatch } from '@aeron/client/internal';
import { Ledger } from '@aeron/codecs/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { ControlSession } from '../control/control-session.ts';
import { knownRecording } from '../rules/recording-rules.ts';
import type { Recordings } from './recordings.ts';

/**
 * A client that gives up does not say so. After this time all waits of a recording are answered, and their clients ask
 * again.
 */
const HOLD_NS = 1_000_000_000;
/** The limit for one recording, which also holds for members and local clients. Further requests are answered at once. */
const MAX_WAIT_COUNT = 10_000;

interface Wait {
  readonly request: ControlRequest;
  readonly position: number;
}

export class DurableWaits {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  readonly #byRecordingId = new Map<number, RecordingWaits>();
  readonly #places: Places;

  constructor(dependencies: ConductorDependencies, recordings: Recordings) {
    this.#dependencies = dependencies;
    this.#recordings = recordings;
    this.#places = new Places(new Ledger('DURABLE_WAITS', dependencies.counters.limits.DURABLE_WAITS));
  }

  /** Answers with the durable position, now or later. @throws ArchiveError UNKNOWN_RECORDING. */
  add(request: ControlRequest, recordingId: number, position: number): void {
    knownRecording(this.#dependencies.catalog, recordingId);
    let waits = this.#byRecordingId.get(recordingId);
    if (waits === undefined) {
      const onClosed = (): void => void this.#byRecordingId.delete(recordingId);
      waits = new RecordingWaits(this.#dependencies, this.#recordings, this.#places, recordingId, onClosed);
      this.#byRecordingId.set(recordingId, waits);
      this.#dependencies.sessions.add(waits);
    }
    if (!waits.isFull && this.#places.tryTake(request)) {
      waits.add({ request, position });
    } else {
      request.ok(this.#recordings.durablePosition(recordingId));
    }
  }
}

/** An answer that waits for a client takes as much memory as its wait did, so it keeps the place of that wait. */
class Places {
  readonly #ledger: Ledger;
  /** The number of waits that were answered while their session had no room. */
  readonly #unsentCounts = new Map<ControlSession, number>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  tryTake({ identity }: ControlRequest): boolean {
    for (const [session, count] of this.#unsentCounts) {
      if (session.isDone || !session.isBlocked) {
        this.#ledger.release(session.facts.image.identity, count);
        this.#unsentCounts.delete(session);
      }
    }
    return this.#ledger.tryTake(identity) === undefined;
  }

  /** Call it after the answer. */
  release({ identity, session }: ControlRequest): void {
    if (session.isBlocked) {
      this.#unsentCounts.set(session, (this.#unsentCounts.get(session) ?? 0) + 1);
    } else {
      this.#ledger.release(identity);
    }
  }
}

class RecordingWaits implements Session {
  /** The counter of the recording, the replies of the recorder and the end of a sync all wake the conductor. */
  readonly isDormant = true;
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  readonly #places: Places;
  readonly #recordingId: number;
  readonly #onClosed: () => void;
  readonly #deadlineNs: number;
  readonly #stopListening: () => void;
  readonly #counterWatch: CounterWatch;
  #waits: Wait[] = [];
  #lowestPosition = Number.POSITIVE_INFINITY;
  /** A sync has been requested up to here. */
  #requestedPosition = -1;

  constructor(
    dependencies: ConductorDependencies,
    recordings: Recordings,
    places: Places,
    recordingId: number,
    onClosed: () => void,
  ) {
    this.#places = places;
    this.#dependencies = dependencies;
    this.#recordings = recordings;
    this.#recordingId = recordingId;
    this.#onClosed = onClosed;
    this.#deadlineNs = dependencies.platform.clock.nanoTime() + HOLD_NS;
    this.#counterWatch = new CounterWatch(dependencies.aeron, dependencies.sessions.job);
    this.#stopListening = dependencies.platform.files.onSyncEnd(() => dependencies.sessions.job?.wake());
  }

  get isDone(): boolean {
    return this.#waits.length === 0;
  }

  get isFull(): boolean {
    return this.#waits.length >= MAX_WAIT_COUNT;
  }

  add(wait: Wait): void {
    this.#waits.push(wait);
    this.#lowestPosition = Math.min(this.#lowestPosition, wait.position);
  }

  doWork(nowNs: number): number {
    try {
      return this.#poll(nowNs);
    } catch (error) {
      if (!(error instanceof ArchiveError)) {
        throw error;
      }
      this.fail(error); // a purge or a failed sync: only the clients need to know
      return 1;
    }
  }

  #poll(nowNs: number): number {
    const active = this.#recordings.find(this.#recordingId);
    this.#counterWatch.follow(active?.positionCounter?.id);
    const recorded = active?.position ?? knownRecording(this.#dependencies.catalog, this.#recordingId).stopPosition;
    const needsSync = recorded >= this.#lowestPosition && this.#requestedPosition < this.#lowestPosition;
    if (needsSync) {
      this.#requestedPosition = recorded;
    }
    const durablePosition = this.#recordings.durablePosition(this.#recordingId, needsSync);
    const isOver = nowNs >= this.#deadlineNs;
    if (!isOver && active !== undefined && durablePosition < this.#lowestPosition) {
      return needsSync ? 1 : 0;
    }
    const endPosition = active === undefined ? recorded : Number.POSITIVE_INFINITY;
    return this.#answer(durablePosition, isOver ? durablePosition : endPosition) + (needsSync ? 1 : 0);
  }

  fail(error: Error): void {
    for (const { request } of this.#waits.splice(0)) {
      if (!request.session.isDone) {
        request.fail(error);
      }
      this.#places.release(request);
    }
  }

  close(): void {
    this.#counterWatch.close();
    this.#stopListening();
    this.#onClosed();
  }

  /** Keeps the waits after `durablePosition`, up to `endPosition`. @returns the number of waits that were answered. */
  #answer(durablePosition: number, endPosition: number): number {
    const waits = this.#waits;
    this.#waits = [];
    this.#lowestPosition = Number.POSITIVE_INFINITY;
    for (const wait of waits) {
      if (wait.position > durablePosition && wait.position <= endPosition) {
        this.add(wait);
      } else {
        if (!wait.request.session.isDone) {
          wait.request.ok(durablePosition);
        }
        this.#places.release(wait.request);
      }
    }
    return waits.length - this.#waits.length;
  }
}
