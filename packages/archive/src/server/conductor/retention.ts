// SPDX-License-Identifier: Apache-2.0
/**
 * Applies the configured limits on age and count, and the limits of a client's request. Each pass runs
 * in small steps, so that the conductor is not blocked. It deletes with the same operations that serve a client's
 * purge. These operations refuse to delete data that is being recorded or replayed.
 */

import { NULL_VALUE } from '@aeron/client/low-level';
import { type RetentionRequestFlyweight, RetentionResultFlyweight } from '@aeron/codecs/internal-archive';
import {
  type ComponentLogger,
  type LogCode,
  type MessageText,
  NS_PER_MS,
  plainText,
  toError,
  withFields,
} from '@aeron/core/internal';
import { segmentBasePosition } from '../../common/segment-files.ts';
import type { ArchiveConfig } from '../../config/archive-config.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import {
  planRetention,
  type RetainedRecording,
  type RetentionDeletion,
  type RetentionLimits,
  retainedRecording,
} from '../../storage/retention-plan.ts';
import { TimeIndex } from '../../storage/time-index.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { DeletionClient } from '../recording/deletions.ts';
import { subjectOf, toOwnedResource } from '../rules/permissions.ts';
import { actionIdsOf } from './request-permissions.ts';
import type { PurgeOptions } from './segments.ts';
import type { ServerOperations } from './server-operations.ts';

export const RETENTION_INTERVAL_NS = 60_000_000_000;
const result = new RetentionResultFlyweight();

interface RetentionRules extends RetentionLimits {
  /** The streams to which the limits apply. Undefined means all streams. */
  readonly streamIds: readonly number[] | undefined;
  readonly isDryRun: boolean;
  /** Selects the recordings that may be deleted; by default all. Other recordings don't count towards the limits. */
  readonly mayDelete?: (recording: RecordingDescriptor) => boolean;
}

interface RetentionOutcome extends RetentionDeletion {
  readonly isDeleted: boolean;
  /** The reason why the archive could not delete the data. */
  readonly problem?: string;
}

export const WAITING_FOR_DISK = 'WAITING';

/** One run over all recordings. Each step yields the outcome of a deletion, `WAITING_FOR_DISK` or undefined. */
type RetentionPass = Generator<RetentionOutcome | typeof WAITING_FOR_DISK | undefined, undefined>;

/**
 * Whether a recording is a cluster's log or snapshot. A member rejects a limit for such a stream only when it next
 * records that stream, and the older recordings must survive until then.
 */
export function belongsToCluster(
  { catalog, store }: ServerOperations['dependencies'],
  recording: RecordingDescriptor,
): boolean {
  const { recordingId, startPosition, strippedChannel } = recording;
  // An application may use the same alias, but only a cluster's recordings have no time index.
  return (
    /[?|]alias=(log|snapshot)(\||$)/.test(strippedChannel) &&
    catalog.commitRecords.get(recordingId) !== undefined &&
    store.timeFileLength(recordingId, segmentBasePosition(recording, startPosition)) === 0
  );
}

function* retentionPass(archive: ServerOperations, rules: RetentionRules): RetentionPass {
  const { catalog } = archive.dependencies;
  const { segmentTimes } = archive;
  // Segments and descriptors are read in the same step. Otherwise a recording could grow in between, and its new
  // segments would be deleted with the old ones.
  const segments = segmentTimes.list();
  const allRecordings = [...catalog.matching()];
  const notBeforeMs = segmentTimes.notBeforeMs(allRecordings);
  const descriptors = allRecordings
    .filter(({ streamId }) => rules.streamIds?.includes(streamId) !== false)
    .filter(
      (recording) => rules.mayDelete?.(recording) !== false && !belongsToCluster(archive.dependencies, recording),
    );
  const recordings = new Map<number, RetainedRecording>();
  for (const descriptor of descriptors) {
    const { recordingId, startPosition } = descriptor;
    const timesOf = (basePosition: number) =>
      segmentTimes.timesOf(recordingId, basePosition, notBeforeMs.get(recordingId));
    if (catalog.find(recordingId)?.startPosition === startPosition) {
      recordings.set(recordingId, {
        ...retainedRecording(descriptor, segments.get(recordingId), timesOf),
        startsBehind: segmentTimes.startsBehind(descriptor),
      });
    }
    yield;
  }
  const retained = [...recordings.values()];
  for (const deletion of planRetention(retained, effectiveLimits(archive, rules, retained), segmentTimes.nowMs)) {
    // Skip a deletion that is out of date. Between the steps, a client may have extended, truncated or purged the
    // recording.
    const { recordingId } = deletion;
    if (recordings.get(recordingId)?.descriptor.stopPosition === catalog.find(recordingId)?.stopPosition) {
      yield rules.isDryRun ? { ...deletion, isDeleted: false } : yield* applyDeletion(archive, deletion);
    }
  }
}

/** Returns the limits to apply. Omits the age limit for an hour after startup if the wall clock seems far ahead. */
function effectiveLimits(
  { dependencies, segmentTimes }: ServerOperations,
  limits: RetentionLimits,
  recordings: readonly RetainedRecording[],
): RetentionLimits {
  const writtenMs = recordings.flatMap(({ segments }) => segments.map(({ modifiedMs }) => modifiedMs));
  const gapMs = limits.maxAgeMs === undefined ? 0 : segmentTimes.suspectedClockJumpMs(writtenMs);
  if (gapMs === 0) {
    return limits;
  }
  if (!segmentTimes.isSuspensionLogged) {
    segmentTimes.isSuspensionLogged = true;
    dependencies.logger.log(
      'RETENTION_DELAYED',
      withFields`age-based retention is suspended for one hour after startup, because the system clock may be ahead. According to the clock, no data was recorded for more than a day: gapMs=${gapMs}. If the clock is ahead, correct it now. Otherwise no action is needed`,
    );
  }
  return { ...limits, maxAgeMs: undefined };
}

/**
 * Applies one planned deletion, and returns once the catalog change is durable. The files are deleted afterwards, and
 * errors at that stage are logged. An eviction returns only when the files are gone.
 */
export function* applyDeletion(
  { segments }: ServerOperations,
  deletion: RetentionDeletion,
  options: PurgeOptions = {},
): Generator<typeof WAITING_FOR_DISK, RetentionOutcome> {
  let outcome: RetentionOutcome | undefined;
  const onDeleted = (): void => {
    outcome ??= { ...deletion, isDeleted: true };
  };
  const client: DeletionClient = {
    ok: options.isEviction ? () => undefined : onDeleted,
    fail: (error) => {
      outcome ??= { ...deletion, isDeleted: false, problem: toError(error).message };
    },
    signal: onDeleted,
  };
  try {
    if (deletion.newStartPosition === undefined) {
      segments.purge(client, deletion.recordingId, options);
    } else {
      segments.purgeSegments(client, deletion.recordingId, deletion.newStartPosition, options);
    }
  } catch (error) {
    client.fail(error);
  }
  while (outcome === undefined) {
    yield WAITING_FOR_DISK;
  }
  return outcome;
}

export function hasRetention(config: ArchiveConfig): boolean {
  return config.retentionMaxAgeNs !== undefined || config.retentionMaxCount !== undefined;
}

/** Logs what retention does, without repeating the last message about a recording. */
export class RetentionLog {
  readonly #logger: ComponentLogger;
  readonly #lastMessages = new Map<number, string>();

  constructor(logger: ComponentLogger) {
    this.#logger = logger;
  }

  add(outcome: RetentionOutcome): void {
    const { recordingId, problem, isDeleted } = outcome;
    this.logOnce(recordingId, problem === undefined ? 'RETENTION' : 'RETENTION_DELAYED', formatOutcome(outcome));
    if (isDeleted) {
      this.#lastMessages.delete(recordingId);
    }
  }

  logOnce(recordingId: number, code: LogCode, text: MessageText): void {
    if (this.#lastMessages.get(recordingId) !== plainText(text)) {
      this.#lastMessages.set(recordingId, plainText(text));
      this.#logger.log(code, text);
    }
  }
}

/** Periodically applies the configured limits on age and count, and logs each deletion. */
export class Retention implements Session {
  readonly isDone = false;
  readonly #archive: ServerOperations;
  readonly #log: RetentionLog;
  #nextPassNs: number | undefined;
  #pass: RetentionPass | undefined;

  constructor(archive: ServerOperations, logger: ComponentLogger) {
    this.#archive = archive;
    this.#log = new RetentionLog(logger);
  }

  get isDormant(): boolean {
    return this.#pass === undefined;
  }

  /** Runs one step. The first pass waits one interval, so an operator can fix wrong limits before data is deleted. */
  doWork(nowNs: number): number {
    this.#nextPassNs ??= nowNs + RETENTION_INTERVAL_NS;
    if (this.#pass === undefined && nowNs < this.#nextPassNs) {
      return 0;
    }
    this.#pass ??= retentionPass(this.#archive, retentionRules(this.#archive.dependencies.config));
    try {
      const { value, done } = this.#pass.next();
      if (value === WAITING_FOR_DISK) {
        return 0;
      }
      if (value !== undefined) {
        this.#log.add(value);
      }
      if (done !== true) {
        return 1;
      }
      this.#warnSlowStreams();
    } catch (error) {
      // An error aborts only this pass. The next pass runs as usual.
      this.#archive.dependencies.onError(toError(error));
    }
    this.#pass = undefined;
    this.#nextPassNs = nowNs + RETENTION_INTERVAL_NS;
    return 1;
  }

  close(): void {
    this.#pass = undefined;
  }

  /**
   * Warns about active recordings that have data older than the age limit. This happens to slow streams, because the
   * last segment of an active recording can't be deleted. See docs/internals/archive.md#retention.
   */
  #warnSlowStreams(): void {
    const { config, catalog, store, platform } = this.#archive.dependencies;
    const { maxAgeMs, streamIds } = retentionRules(config);
    if (maxAgeMs === undefined) {
      return;
    }
    const activeRecordings = this.#archive.recordings.subscriptions.flatMap(({ recordings }) => [...recordings]);
    for (const { recordingId, position } of activeRecordings) {
      const recording = catalog.find(recordingId);
      if (recording === undefined || streamIds?.includes(recording.streamId) === false) {
        continue;
      }
      const index = new TimeIndex(store, recording, position);
      const expiredUpToPosition = index.positionAt(platform.clock.epochMs() - maxAgeMs);
      if (expiredUpToPosition > Math.max(segmentBasePosition(recording, position), recording.startPosition)) {
        const problem = withFields`retention cannot delete expired data because it is in the last segment of an active recording: recordingId=${recordingId}`;
        const advice = 'Have the publisher start a new recording regularly, or use a topic from @aeron/topics';
        this.#log.logOnce(recordingId, 'RETENTION_DELAYED', withFields`${problem}. ${advice}`);
      }
    }
  }
}

function retentionRules(config: ArchiveConfig): RetentionRules {
  return {
    maxAgeMs: config.retentionMaxAgeNs === undefined ? undefined : config.retentionMaxAgeNs / NS_PER_MS,
    maxCount: config.retentionMaxCount,
    streamIds: config.retentionStreamIds?.map(Number),
    isDryRun: config.retentionDryRun,
  };
}

function formatOutcome(outcome: RetentionOutcome): MessageText {
  const { recordingId, newStartPosition, deletedBytes, isDeleted, problem } = outcome;
  const part = newStartPosition === undefined ? 'all' : `before position ${newStartPosition}`;
  const fields = withFields`recordingId=${recordingId} part=${part} bytes=${deletedBytes}`;
  if (problem !== undefined) {
    return withFields`retention failed to delete, will retry: ${fields}: ${problem}`;
  }
  return withFields`retention ${isDeleted ? 'deleted' : 'would delete'}: ${fields}`;
}

/** Applies a request's retention limits, and lists the affected recordings. @throws ArchiveError ACTIVE_LISTING. */
export function startRetention(
  message: RetentionRequestFlyweight,
  archive: ServerOperations,
  request: ControlRequest,
): void {
  const limits = [message.maxAgeMs, message.maxBytes, message.maxCount].map((limit) => (limit < 0 ? undefined : limit));
  if (limits.every((limit) => limit === undefined)) {
    request.ok();
    return;
  }
  request.session.checkNotListing();
  const [maxAgeMs, maxBytes, maxCount] = limits;
  const streamIds = message.applyStreamId ? [message.streamId] : undefined;
  const mayDelete = (recording: RecordingDescriptor): boolean =>
    request.permissions.mayChange(toOwnedResource(recording)) &&
    actionIdsOf('RetentionRequest').every((actionId) => request.session.isAuthorised(actionId, subjectOf(recording)));
  const rules = { maxAgeMs, maxBytes, maxCount, streamIds, isDryRun: message.isDryRun, mayDelete };
  archive.dependencies.sessions.add(new RetentionRequestSession(request, retentionPass(archive, rules)));
}

/** Runs a client's retention pass. Pauses under back pressure, and stops when the client disconnects. */
class RetentionRequestSession implements Session {
  readonly #request: ControlRequest;
  readonly #pass: RetentionPass;
  #unsentOutcome: RetentionOutcome | undefined;
  #isComplete = false;

  constructor(request: ControlRequest, pass: RetentionPass) {
    this.#request = request;
    this.#pass = pass;
    request.session.isListing = true;
  }

  get isDone(): boolean {
    return this.#isComplete || this.#request.session.isDone;
  }

  doWork(): number {
    if (this.isDone || (this.#unsentOutcome !== undefined && !this.#trySend(this.#unsentOutcome))) {
      return 0;
    }
    const { value, done } = this.#pass.next();
    this.#unsentOutcome = value === WAITING_FOR_DISK ? undefined : value;
    if (done === true) {
      this.#isComplete = true;
      this.#request.ok();
    }
    return value === WAITING_FOR_DISK ? 0 : 1;
  }

  fail(error: Error): void {
    this.#request.fail(error);
  }

  close(): void {
    this.#request.session.isListing = false;
  }

  #trySend({ recordingId, newStartPosition = NULL_VALUE, deletedBytes, isDeleted }: RetentionOutcome): boolean {
    const { session, correlationId } = this.#request;
    const fields = { correlationId, recordingId, newStartPosition, deletedBytes, isDeleted };
    return session.responses.tryDescriptor(
      (buffer, controlSessionId) =>
        result.wrapAndApplyHeader(buffer, 0).set({ controlSessionId, ...fields }).encodedLength,
    );
  }
}
