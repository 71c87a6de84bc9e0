// SPDX-License-Identifier: Apache-2.0
/** Reads the snapshots and the log of a restore point. A backup checks each point with the code that a restore uses. */
import { assembleMessages, type StoredMessage, type StoredRecording } from '@aeron/archive/internal';
import { CLUSTER_SCHEMA, ClusterTimeUnit } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, SCHEMA_ID_OFFSET, type Task, withFields } from '@aeron/core/internal';
import { DISK_STEP } from '../files/file-block-reader.ts';
import type { NewTerm } from '../files/recording-log.ts';
import type { FileLists, ListedFile } from '../files/service-file-list.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { listedFilesOf, ownerAt, readStoredSnapshot } from '../recordings/snapshot-format.ts';
import { nowMsOf } from '../service/cluster-time.ts';
import type { ClockRegression, PointRecording, PointSnapshot } from './manifest.ts';
import type { PartStore } from './part-store.ts';
import { readPartFrames, storedRecordingOf } from './recording-parts.ts';
import { isFirstVersionMessage, isTypedSnapshot } from './service-kind.ts';

const BYTES_PER_TASK_STEP = 1024 * 1024;
const timeUnitName = enumNames(ClusterTimeUnit);

type StoredSnapshot = Omit<PointSnapshot, keyof PointRecording> & { readonly recording: StoredRecording };

/** Reads a set of snapshots and the log after it, and collects the values that a member's record needs. */
export class SnapshotAndLogReader {
  /** The files that the snapshots list. */
  readonly fileLists: FileLists;
  /** The leadership terms that were found so far, oldest first. */
  readonly terms: Omit<NewTerm, 'recordingId'>[] = [];
  /** The application version that services need to load the snapshots and apply the log. */
  appVersion = 1;
  /** Whether the data belongs to a typed service. */
  isTyped = false;
  /** The end position of the last entry that was read. `timeMs` is its timestamp. */
  logPosition = 0;
  timeMs = 0;
  startTimeMs = 0;
  /** The timestamp of the first entry that `readEntries` left unread because it is later than `untilMs`. */
  nextTimeMs = Number.POSITIVE_INFINITY;
  /** The entries with an earlier time than their predecessor. A Java leader writes them if its clock is behind. */
  readonly clockRegressions: ClockRegression[] = [];
  #hasReadEntry = false;
  #timeUnit: number = ClusterTimeUnit.MILLIS;

  /** @throws AeronError SNAPSHOT_UNUSABLE; FILE_ACCESS. */
  constructor(snapshots: readonly StoredSnapshot[]) {
    this.fileLists = snapshots.map((snapshot, index) => this.#readSnapshot(snapshot, index)).slice(1);
    const [module] = snapshots;
    if (module !== undefined) {
      const { leadershipTermId, termBaseLogPosition, timestamp } = module;
      this.terms.push({ leadershipTermId, termBaseLogPosition, timestamp });
      this.logPosition = module.logPosition;
      this.timeMs = this.#msOf(timestamp);
      this.startTimeMs = this.timeMs;
    }
  }

  /** Reads further entries, and stops before the first entry that is later than `untilMs`. */
  *readEntries(entries: Iterable<StoredMessage>, untilMs = Number.POSITIVE_INFINITY): Task<void> {
    const timeOf = ({ timestamp }: { readonly timestamp: number | bigint }): number => this.#msOf(Number(timestamp));
    let isFromService = false;
    const router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, void, number>(CLUSTER_SCHEMA, {
      SessionMessageHeader: (header) => {
        isFromService = header.clusterSessionId < 0;
        return timeOf(header);
      },
      SessionOpenEvent: timeOf,
      SessionCloseEvent: timeOf,
      TimerEvent: timeOf,
      ClusterActionRequest: timeOf,
      NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition, timestamp, timeUnit, appVersion }) => {
        this.#timeUnit = timeUnit;
        if (this.#msOf(timestamp) <= untilMs) {
          this.terms.push({ leadershipTermId, termBaseLogPosition, timestamp });
          // During a rolling restart, the leader may run an older patch version than the member that wrote the
          // snapshot.
          const isOlderPatch = appVersion >> 8 === this.appVersion >> 8 && appVersion < this.appVersion;
          this.appVersion = isOlderPatch ? this.appVersion : appVersion;
        }
        return this.#msOf(timestamp);
      },
    });
    let nextYieldPosition = this.logPosition + BYTES_PER_TASK_STEP;
    for (const { buffer, offset, length, position } of entries) {
      const isExtension = buffer.getUint16(offset + SCHEMA_ID_OFFSET) !== CLUSTER_SCHEMA.id;
      const timeMs = (isExtension ? undefined : router.route(buffer, offset, length, undefined)) ?? this.timeMs;
      if (timeMs > untilMs) {
        this.nextTimeMs = timeMs;
        return;
      }
      if (isFromService) {
        isFromService = false;
        this.isTyped ||= isFirstVersionMessage(
          buffer.subarray(offset + SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH),
        );
      }
      if (!this.#hasReadEntry) {
        // The snapshot of a lagging follower can have a later timestamp than the log entries that follow it.
        this.startTimeMs = Math.min(this.startTimeMs || timeMs, timeMs);
      } else if (timeMs < this.timeMs) {
        this.clockRegressions.push({ position, timeMs });
      }
      this.logPosition = position;
      this.timeMs = timeMs;
      this.#hasReadEntry = true;
      if (position >= nextYieldPosition) {
        nextYieldPosition = position + BYTES_PER_TASK_STEP;
        yield DISK_STEP;
      }
    }
  }

  #readSnapshot(snapshot: StoredSnapshot, index: number): ListedFile[] {
    const stored = readStoredSnapshot(snapshot.recording, ownerAt(index));
    const { label, body } = stored;
    // A snapshot at position 0 was seeded from an earlier log, and its label may have any position, so skip that check.
    if (snapshot.serviceId !== index - 1 || (snapshot.logPosition > 0 && label.logPosition !== snapshot.logPosition)) {
      const details = withFields`serviceId=${snapshot.serviceId} logPosition=${label.logPosition} expected=${snapshot.logPosition}`;
      throw new AeronError('SNAPSHOT_UNUSABLE', withFields`a snapshot does not belong to its snapshot set: ${details}`);
    }
    const [first] = body;
    this.isTyped ||= first !== undefined && isTypedSnapshot(first.data);
    this.appVersion = label.appVersion;
    this.#timeUnit = index === 0 ? label.timeUnit : this.#timeUnit;
    return listedFilesOf(stored).filter(({ length }) => length > 0);
  }

  #msOf(time: number): number {
    return nowMsOf({ time, timeUnit: timeUnitName(this.#timeUnit) });
  }
}

export class PointReader extends SnapshotAndLogReader {
  readonly #store: PartStore;

  constructor(store: PartStore, snapshots: readonly PointSnapshot[]) {
    super(snapshots.map((each) => ({ ...each, recording: storedRecordingOf(store, each) })));
    this.#store = store;
  }

  readLog(log: PointRecording, untilMs?: number): Task<void> {
    return this.readEntries(assembleMessages(readPartFrames(this.#store, log, this.logPosition)), untilMs);
  }
}
