// SPDX-License-Identifier: Apache-2.0
/**
 * Delays the response to an `AwaitPositionRequest` until the position is reached, so that clients need not poll. See
 * docs/internals/archive.md#syncs.
 */

import { CounterWatch } from '@aeron/client/internal';
import { PeerQuotas } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { type PositionReport, TRUNCATED_MESSAGE } from '../../common/position-report.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { ControlSession } from '../control/control-session.ts';
import { requireRecording } from '../rules/recording-rules.ts';
import type { Recordings } from './recordings.ts';

/** This timeout also cleans up abandoned waits, because a client that gives up does not tell the archive. */
const LONG_POLL_TIMEOUT_NS = 1_000_000_000;
/**
 * The maximum number of waits per recording, counted separately for durable and recorded positions. It also applies to
 * members and local clients. Further requests get an immediate response.
 */
const MAX_WAIT_COUNT = 10_000;

interface Wait {
  readonly request: ControlRequest;
  readonly position: number;
  /** The recording's `truncationCount` when the request arrived. */
  readonly truncationCount: number;
}

interface WaitTarget {
  readonly recordingId: number;
  readonly isDurable: boolean;
}

export class PositionWaits {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  readonly #waitsByTarget = new Map<string, RecordingWaits>();
  readonly #quota: WaitQuota;

  constructor(dependencies: ConductorDependencies, recordings: Recordings) {
    this.#dependencies = dependencies;
    this.#recordings = recordings;
    this.#quota = new WaitQuota(new PeerQuotas('POSITION_WAITS', dependencies.counters.limits.POSITION_WAITS));
  }

  /** Responds with the position, now or when the wait ends. @throws ArchiveError UNKNOWN_RECORDING. */
  add(request: ControlRequest, recordingId: number, position: number, isDurable: boolean): void {
    const target = { recordingId, isDurable };
    const report = positionReport(this.#dependencies, this.#recordings, target);
    if (report.position < position) {
      const waits = this.#waitsFor(target);
      if (!waits.isFull && this.#quota.tryTake(request)) {
        waits.add({ request, position, truncationCount: report.truncationCount });
        return;
      }
    }
    const needsSync = isDurable && report.position < position;
    const response = needsSync ? positionReport(this.#dependencies, this.#recordings, target, true) : report;
    request.session.responses.positionReport(request.correlationId, response);
  }

  #waitsFor(target: WaitTarget): RecordingWaits {
    const key = `${target.recordingId} ${target.isDurable}`;
    return this.#waitsByTarget.getOrInsertComputed(key, () => {
      const onClosed = (): void => void this.#waitsByTarget.delete(key);
      const waits = new RecordingWaits(this.#dependencies, this.#recordings, this.#quota, target, onClosed);
      this.#dependencies.sessions.add(waits);
      return waits;
    });
  }
}

/** Builds a wait's response. @throws ArchiveError UNKNOWN_RECORDING, or GENERIC if `isDurable` and a sync failed. */
function positionReport(
  { catalog, durability }: ConductorDependencies,
  recordings: Recordings,
  { recordingId, isDurable }: WaitTarget,
  shouldStartSync = false,
): PositionReport {
  const { stopPosition, sessionId } = requireRecording(catalog, recordingId);
  const position = isDurable
    ? recordings.durablePosition(recordingId, shouldStartSync)
    : (recordings.find(recordingId)?.position ?? stopPosition);
  return { position, stopPosition, truncationCount: durability.revisionOf(recordingId), sessionId };
}

/**
 * Counts the waits of each client against the client's quota. A wait still counts while its response is queued because
 * the client's response stream is back pressured. A queued response takes as much memory as the wait did.
 */
class WaitQuota {
  readonly #quotas: PeerQuotas;
  /** For each session, the number of waits whose responses were queued because the session was back pressured. */
  readonly #unsentCounts = new Map<ControlSession, number>();

  constructor(quotas: PeerQuotas) {
    this.#quotas = quotas;
  }

  tryTake({ identity }: ControlRequest): boolean {
    for (const [session, count] of this.#unsentCounts) {
      if (session.isDone || !session.isBlocked) {
        this.#quotas.release(session.info.image.identity, count);
        this.#unsentCounts.delete(session);
      }
    }
    return this.#quotas.tryAcquire(identity) === undefined;
  }

  /** Stops counting a wait, or defers that if its response is still queued. Call it after sending the response. */
  release({ identity, session }: ControlRequest): void {
    if (session.isBlocked) {
      this.#unsentCounts.set(session, (this.#unsentCounts.get(session) ?? 0) + 1);
    } else {
      this.#quotas.release(identity);
    }
  }
}

class RecordingWaits implements Session {
  /** Needs no polling: the position counter, the recorder's replies and sync completions all wake the conductor. */
  readonly isDormant = true;
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  readonly #quota: WaitQuota;
  readonly #target: WaitTarget;
  readonly #onClosed: () => void;
  readonly #deadlineNs: number;
  readonly #removeSyncEndListener: () => void;
  readonly #counterWatch: CounterWatch;
  #waits: Wait[] = [];
  #lowestAwaitedPosition = Number.POSITIVE_INFINITY;
  #syncRequestedPosition = -1;

  constructor(
    dependencies: ConductorDependencies,
    recordings: Recordings,
    quota: WaitQuota,
    target: WaitTarget,
    onClosed: () => void,
  ) {
    this.#quota = quota;
    this.#dependencies = dependencies;
    this.#recordings = recordings;
    this.#target = target;
    this.#onClosed = onClosed;
    this.#deadlineNs = dependencies.platform.clock.nanoTime() + LONG_POLL_TIMEOUT_NS;
    this.#counterWatch = new CounterWatch(dependencies.aeron, dependencies.sessions.job);
    this.#removeSyncEndListener = dependencies.platform.files.onSyncEnd(() => dependencies.sessions.job?.wake());
  }

  get isDone(): boolean {
    return this.#waits.length === 0;
  }

  get isFull(): boolean {
    return this.#waits.length >= MAX_WAIT_COUNT;
  }

  add(wait: Wait): void {
    this.#waits.push(wait);
    this.#lowestAwaitedPosition = Math.min(this.#lowestAwaitedPosition, wait.position);
  }

  doWork(nowNs: number): number {
    try {
      return this.#poll(nowNs);
    } catch (error) {
      if (!(error instanceof ArchiveError)) {
        throw error;
      }
      this.fail(error); // The recording was purged, or a sync has failed. Tell the waiting clients, but log nothing.
      return 1;
    }
  }

  #poll(nowNs: number): number {
    const { recordingId, isDurable } = this.#target;
    const activeRecording = this.#recordings.find(recordingId);
    this.#counterWatch.follow(activeRecording?.positionCounter?.id);
    const recordedPosition =
      activeRecording?.position ?? requireRecording(this.#dependencies.catalog, recordingId).stopPosition;
    const needsSync =
      isDurable &&
      recordedPosition >= this.#lowestAwaitedPosition &&
      this.#syncRequestedPosition < this.#lowestAwaitedPosition;
    if (needsSync) {
      this.#syncRequestedPosition = recordedPosition;
    }
    const report = positionReport(this.#dependencies, this.#recordings, this.#target, needsSync);
    const isTimedOut = nowNs >= this.#deadlineNs;
    if (!isTimedOut && activeRecording !== undefined && report.position < this.#lowestAwaitedPosition) {
      return needsSync ? 1 : 0;
    }
    const endPosition = activeRecording === undefined ? recordedPosition : Number.POSITIVE_INFINITY;
    return this.#respond(report, isTimedOut ? report.position : endPosition) + (needsSync ? 1 : 0);
  }

  fail(error: Error): void {
    for (const { request } of this.#waits.splice(0)) {
      if (!request.session.isDone) {
        request.fail(error);
      }
      this.#quota.release(request);
    }
  }

  close(): void {
    this.#counterWatch.close();
    this.#removeSyncEndListener();
    this.#onClosed();
  }

  /** Responds to each wait whose position is reached or is beyond `endPosition`. @returns the response count. */
  #respond(report: PositionReport, endPosition: number): number {
    const waits = this.#waits;
    this.#waits = [];
    this.#lowestAwaitedPosition = Number.POSITIVE_INFINITY;
    for (const wait of waits) {
      if (wait.position > report.position && wait.position <= endPosition) {
        this.add(wait);
      } else {
        this.#send(wait, report);
        this.#quota.release(wait.request);
      }
    }
    return waits.length - this.#waits.length;
  }

  #send({ request, truncationCount }: Wait, report: PositionReport): void {
    if (request.session.isDone) {
      return;
    }
    if (truncationCount === report.truncationCount) {
      request.session.responses.positionReport(request.correlationId, report);
    } else {
      request.fail(
        new ArchiveError('GENERIC', withFields`${TRUNCATED_MESSAGE}: recordingId=${this.#target.recordingId}`),
      );
    }
  }
}
