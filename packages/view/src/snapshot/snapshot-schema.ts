// SPDX-License-Identifier: Apache-2.0
/**
 * Validates snapshot files and the responses of other `aeron-view` processes. Unknown properties are dropped. A field
 * is optional only if a snapshot that a release saved lacks it.
 */
import { withCurrentKeys } from '@aeron/base/internal-earlier-names';
import { type DriverState, factsOf } from '@aeron/driver/internal-findings';
import * as v from 'valibot';
import { PHASES, SNAPSHOT_FORMAT, type Snapshot } from './snapshot.ts';

/** A bounded number. The range is wide enough for an int64 counter's rate, and narrow enough that sums stay finite. */
const number = v.pipe(v.number(), v.minValue(-1e24), v.maxValue(1e24));
const nullableNumber = v.nullable(number);
/** A timestamp in epoch ms, within the range of `Date`. */
const timeMs = v.pipe(v.number(), v.minValue(0), v.maxValue(1e14));
const text = v.pipe(
  v.string(),
  v.transform((value) => value.slice(0, 4096)),
);
const id = v.pipe(v.string(), v.regex(/^[\w.-]{1,64}$/));
const list = <T extends v.GenericSchema>(item: T, maxLength = 65_536) => v.pipe(v.array(item), v.maxLength(maxLength));

const reading = v.object({ value: number, rate: number });
const count = v.object({ ...reading.entries, recent: number });
const client = v.object({ id: number, name: text, pid: nullableNumber });
const subscriber = v.object({
  id: number,
  client,
  isTethered: v.boolean(),
  consumed: reading,
  backlogBytes: number,
  stalledMs: number,
  windowFullMs: number,
});
const stream = {
  id: number,
  streamId: number,
  sessionId: number,
  channel: text,
  position: reading,
  naks: count,
  memoryBytes: v.nullable(number),
  subscribers: list(subscriber),
};
const publication = v.object({
  ...stream,
  client,
  limit: number,
  sender: v.nullable(v.object({ sent: reading, limit: number, backPressure: count })),
  backPressuredMs: number,
  blockedMs: number,
  unconnectedMs: number,
  unrecordedMs: v.optional(number, 0),
});
const subjectPublisher = v.object({
  id: number,
  streamId: number,
  channel: text,
  client,
  subscribers: number,
  subscriptions: number,
  queuedBytes: number,
  keptSubjects: number,
  skippedMessages: count,
  droppedMessages: count,
  readers: v.optional(
    list(v.object({ name: text, queuedBytes: number, behindMs: number, droppedMessages: count })),
    [],
  ),
});
const recording = v.object({
  id: number,
  streamId: number,
  channel: text,
  bytes: nullableNumber,
  recorded: v.nullable(reading),
  startMs: v.optional(nullableNumber, null),
  stopMs: v.optional(nullableNumber, null),
  skippedBytes: v.optional(number, 0),
  isInterrupted: v.optional(v.nullable(v.boolean()), null),
});
const archive = v.object({
  id,
  firstId: v.optional(text, ''),
  startMs: v.optional(number, 0),
  directory: v.nullable(text),
  freeBytes: nullableNumber,
  recordedBytes: nullableNumber,
  written: reading,
  read: reading,
  sessionCount: number,
  isHung: v.optional(v.boolean(), false),
  stop: v.optional(v.nullable(v.picklist(['shut down', 'crashed'])), null),
  fullInMs: v.optional(nullableNumber, null),
  recordings: list(recording, 262_144),
  omittedCount: v.optional(number, 0),
  isCatalogTruncated: v.optional(v.boolean(), false),
  replayIds: list(number),
});
const consumer = v.object({
  topic: text,
  name: text,
  lagMessages: number,
  lagMs: number,
  overdueMs: number,
  idleMs: number,
  done: reading,
  instanceCount: number,
  retryingCount: number,
  delayedCount: number,
  deadLetterCount: nullableNumber,
});
const follower = v.pipe(
  v.record(v.string(), v.unknown()),
  v.transform(withCurrentKeys),
  v.object({
    memberId: number,
    lastContactMs: number,
    lagBytes: v.optional(nullableNumber, null),
    behindMs: v.optional(number, 0),
  }),
);
const member = v.object({
  clusterId: number,
  incarnationId: v.nullable(id),
  memberId: nullableNumber,
  directory: v.optional(text),
  role: id,
  moduleState: id,
  electionState: id,
  electionMs: number,
  elections: count,
  termId: number,
  commit: reading,
  appendPosition: nullableNumber,
  uncommittedMs: number,
  problems: list(text),
  isDiskLow: v.optional(v.boolean(), false),
  followers: list(follower),
  snapshotCount: number,
  sessions: list(v.object({ id: number, description: text, egressId: v.optional(number, 0) })),
  consumers: list(consumer),
  topics: list(v.object({ name: text, published: reading, bytes: number })),
});
const errorFacts = { codes: list(text), isFatal: v.boolean(), fields: v.record(text, number) };
const error = v.pipe(
  v.looseObject({ text }),
  v.transform((saved) => ({ ...factsOf(saved.text), ...saved })),
  v.object({ ...errorFacts, source: text, count: number, ageMs: number, text, advice: text }),
);
const driver = v.object({
  id,
  machine: text,
  directory: text,
  status: v.picklist(['running', 'stopped', 'unreadable']),
  problem: text,
  pid: number,
  startMs: v.optional(number, 0),
  timeMs: v.optional(number, 0),
  hasRestartedAfterCrash: v.optional(v.boolean(), false),
  hasExitedWithApplication: v.optional(v.boolean(), false),
  hasShutDown: v.optional(v.boolean(), false),
  strandedClients: v.optional(list(client), []),
  timedOutClients: v.optional(list(client), []),
  version: text,
  freeBytes: nullableNumber,
  counters: v.record(id, count),
  publications: list(publication),
  images: list(v.object({ ...stream, highWaterMark: number, gapMs: number, lostBytes: count })),
  subjectPublishers: v.optional(list(subjectPublisher), []),
  paths: v.optional(
    list(v.object({ host: text, rate: number, rttNs: number, lossPercent: number, limit: number })),
    [],
  ),
  agents: list(v.object({ name: text, maxCycleNs: number, slowCycles: count }), 128),
  errors: list(error),
  archives: list(archive, 32),
  archiveProblems: v.optional(list(text), []),
  members: list(member, 32),
});
const drivers = list(driver, 1000);
const snapshot = v.object({
  format: v.literal(SNAPSHOT_FORMAT),
  timeMs,
  drivers,
  unreachable: list(v.object({ machine: text, problem: text })),
  plots: v.object({
    timesMs: list(timeMs, 2000),
    series: list(v.object({ name: text, values: list(nullableNumber, 2000) })),
  }),
  timeline: list(
    v.object({
      clusterId: number,
      clusterKey: text,
      memberId: nullableNumber,
      termId: number,
      phase: v.picklist(PHASES),
      fromMs: timeMs,
      toMs: timeMs,
    }),
    5000,
  ),
  events: v.optional(list(v.object({ timeMs, text, place: text, names: v.optional(list(text), []) })), []),
});

/** Parses and validates a saved snapshot. @throws Error that names the first invalid field. */
export function parseSnapshot(json: string): Snapshot {
  return parse(snapshot, json);
}

/** Parses and validates driver states from another `aeron-view`. @throws Error that names the first invalid field. */
export function parseDrivers(json: string): DriverState[] {
  return parse(drivers, json);
}

function parse<T extends v.GenericSchema>(schema: T, json: string): v.InferOutput<T> {
  const result = v.safeParse(schema, JSON.parse(json), { abortEarly: true });
  if (!result.success) {
    throw new Error(
      `the data is not in the format ${SNAPSHOT_FORMAT}: field=${v.getDotPath(result.issues[0])?.slice(0, 100) ?? 'all'}`,
    );
  }
  return result.output;
}
