// SPDX-License-Identifier: Apache-2.0
/**
 * Reads all counters of a driver as metric samples with labels. Other processes write the counters, so a counter's key
 * may be invalid. Its sample then gets fewer labels, but no error is thrown.
 */

import { type CountersReader, isAeronError, NULL_COUNTER_ID } from '@aeron/core';
import { readCounter, requireSyncResult } from '@aeron/core/internal';
import { DRIVER_TIMEOUT_MS } from '../cnc/driver-activity.ts';
import { readArchiveId, readRecordingCounterKey } from '../status/archive-counters.ts';
import {
  CLUSTER_COUNTERS,
  ELECTION_STATE_NAMES,
  isMemberActive,
  MODULE_STATE_NAMES,
  ROLE_NAMES,
} from '../status/cluster-counters.ts';
import { clientNameInLabel } from '../status/counter-identity.ts';
import {
  readChannelCounterKey,
  readHeartbeatKey,
  readLocalSocketAddressKey,
  readStreamCounterKey,
} from '../status/counter-keys.ts';
import { DRIVER_COUNTERS } from '../status/driver-counters.ts';
import { BUCKET_BOUNDS, bucketBoundInLabel } from '../status/latency-histogram.ts';
import { subscriberInLabel } from '../status/subject-counters.ts';
import {
  CLUSTER_READY_FAMILY,
  CLUSTER_UP_FAMILY,
  type CounterFamily,
  type CounterRow,
  type CustomFamilies,
  findFamily,
  HEARTBEAT_AGE_FAMILY,
  isSystemFamily,
  STREAM_LOAD_FAMILIES,
  STREAMS_FAMILY,
  UP_FAMILY,
} from './counter-families.ts';
import { MAX_REPORTED_STREAMS, type StreamLoad, streamLoadsOf } from './stream-loads.ts';

/** The source of the counters: a connected client, or a `DriverDirectory`, which needs no client. */
export type CountersSource = (
  | { readonly countersReader: CountersReader }
  | {
      /** Calls `read` with a reader that is valid only during the call, and returns its result. */
      readCounters<T>(read: (counters: CountersReader) => T): T;
    }
) & {
  /** Time since the driver's last heartbeat. */
  readonly driverHeartbeatAgeMs?: number;
};

/** The labels of a sample. Their names follow the conventions of Prometheus. */
export type CounterLabels = Readonly<Record<string, string>>;

/** A counter value at the time of a scrape. */
export interface CounterSample {
  readonly family: CounterFamily;
  /** The value, in the unit of the sample's metric family. */
  readonly value: number;
  readonly counterId: number;
  readonly typeId: number;
  /** The Aeron counter's label: a descriptive string, unlike the Prometheus `labels`. */
  readonly label: string;
  readonly labels: CounterLabels;
  /** For a histogram sample, the suffix of its metric name. */
  readonly suffix?: 'bucket' | 'sum' | 'count';
}

/** Selects counters. @returns whether the counter is exported. */
export type CounterFilter = (sample: CounterSample) => boolean;

const DRIVER_DOWN_ERROR_CODES = new Set<string>(['CLOSED', 'CNC_NOT_READY', 'FILE_ACCESS']);

/**
 * Reads the counters of a driver. If the driver is not running, the result has no counters, and its `up` sample is 0.
 *
 * @throws AeronError CNC_VERSION for an incompatible driver.
 */
export function readSamples(source: CountersSource, custom: CustomFamilies, filter?: CounterFilter): CounterSample[] {
  try {
    const { driverHeartbeatAgeMs: ageMs } = source;
    const heartbeatAgeSamples =
      ageMs === undefined || ageMs === Infinity ? [] : [statusSample(HEARTBEAT_AGE_FAMILY, ageMs)];
    if (ageMs !== undefined && ageMs > DRIVER_TIMEOUT_MS) {
      return [statusSample(UP_FAMILY, 0), ...heartbeatAgeSamples];
    }
    const read = (counters: CountersReader): CounterSample[] => samplesOf(counters, custom);
    const samples = 'countersReader' in source ? read(source.countersReader) : source.readCounters(read);
    const filtered =
      filter === undefined ? samples : samples.filter((sample) => requireSyncResult('filter', filter(sample)));
    return [statusSample(UP_FAMILY, 1), ...heartbeatAgeSamples, ...filtered];
  } catch (error) {
    if (isAeronError(error) && DRIVER_DOWN_ERROR_CODES.has(error.code)) {
      return [statusSample(UP_FAMILY, 0)];
    }
    throw error;
  }
}

function statusSample(family: CounterFamily, value: number): CounterSample {
  const noCounter = { counterId: NULL_COUNTER_ID, typeId: NULL_COUNTER_ID, label: '', labels: {} };
  return { family, value: value * family.factor, ...noCounter };
}

function samplesOf(counters: CountersReader, custom: CustomFamilies): CounterSample[] {
  const samples: CounterSample[] = [];
  const countersByLog = new Map<number, CounterSample[]>();
  // After a server is killed and restarted, its old counters remain for a few seconds. The old and new counters have
  // the same labels, so keep only the newer one.
  const serverSamples = new Map<string, { readonly sample: CounterSample; readonly registrationId: number }>();
  for (let id = counters.nextAllocated(0); id !== NULL_COUNTER_ID; id = counters.nextAllocated(id + 1)) {
    const entry = readCounter(counters, id, () => ({
      sample: createSample(counters, id, custom),
      registrationId: counters.getRoundedRegistrationId(id),
      referenceId: counters.getRoundedReferenceId(id),
    }));
    if (entry !== undefined && clusterOrArchiveIdOf(entry.sample) !== undefined) {
      const key = `${entry.sample.typeId} ${Object.values(entry.sample.labels)}`;
      if (entry.registrationId >= (serverSamples.get(key) ?? entry).registrationId) {
        serverSamples.set(key, entry);
      }
    } else if (entry !== undefined) {
      const { sample, registrationId, referenceId } = entry;
      const logId = sample.typeId === DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId ? referenceId : registrationId;
      samples.push(sample);
      countersByLog.getOrInsert(logId, []).push(sample);
    }
  }
  const newest = Array.from(serverSamples.values(), ({ sample }) => sample);
  return [
    ...samples,
    ...streamSamples(streamLoadsOf(countersByLog.values())),
    ...newest.flatMap(withDerivedSamples).flatMap(withHistograms),
  ];
}

function streamSamples(loads: readonly StreamLoad[]): CounterSample[] {
  const samples = loads.slice(0, MAX_REPORTED_STREAMS).flatMap((load) =>
    Object.entries(STREAM_LOAD_FAMILIES).map(([property, family]) => ({
      ...statusSample(family, load[property as keyof typeof STREAM_LOAD_FAMILIES]),
      labels: { stream_id: String(load.streamId), media: load.media },
    })),
  );
  return [statusSample(STREAMS_FAMILY, loads.length), ...samples];
}

function clusterOrArchiveIdOf({ labels }: CounterSample): string | undefined {
  return labels['cluster_id'] ?? labels['archive_id'];
}

/** Converts a histogram's counters to the Prometheus form: ordered cumulative buckets, a sum and a count. */
function withHistograms(sample: CounterSample, _index: number, all: readonly CounterSample[]): CounterSample[] {
  const { family, labels } = sample;
  if (!family.isHistogram) {
    return [sample];
  }
  if (labels['le'] !== undefined) {
    return [];
  }
  const histogramSamples = all.filter(
    (each) => each.family === family && clusterOrArchiveIdOf(each) === clusterOrArchiveIdOf(sample),
  );
  let count = 0;
  const buckets = BUCKET_BOUNDS.map((le): CounterSample => {
    count += histogramSamples.find((each) => each.labels['le'] === le)?.value ?? 0;
    return { ...sample, suffix: 'bucket', value: count, labels: { ...labels, le } };
  });
  return [...buckets, { ...sample, suffix: 'sum' }, { ...sample, suffix: 'count', value: count }];
}

/** Derives a member's role, `up` and `ready` metrics, using counters that Java Aeron members also have. */
function withDerivedSamples(sample: CounterSample, _index: number, all: readonly CounterSample[]): CounterSample[] {
  const { CLUSTER_NODE_ROLE, CONSENSUS_MODULE_STATE, ELECTION_STATE, PROBLEMS } = CLUSTER_COUNTERS;
  const { typeId, labels } = sample;
  if (typeId !== CLUSTER_NODE_ROLE.typeId && typeId !== CONSENSUS_MODULE_STATE.typeId) {
    return [sample];
  }
  const valuesOf = (row: { readonly typeId: number }): number[] =>
    all
      .filter((each) => each.typeId === row.typeId && each.labels['cluster_id'] === labels['cluster_id'])
      .map(({ value }) => value);
  const moduleState = MODULE_STATE_NAMES[valuesOf(CONSENSUS_MODULE_STATE)[0] ?? -1];
  const isUp = moduleState !== undefined && moduleState !== 'CLOSED';
  if (typeId === CLUSTER_NODE_ROLE.typeId) {
    return ROLE_NAMES.map((role, code) => ({
      ...sample,
      value: Number(isUp && code === sample.value),
      labels: { ...labels, role },
    }));
  }
  const electionState = ELECTION_STATE_NAMES[valuesOf(ELECTION_STATE)[0] ?? -1];
  const isReady = isMemberActive(moduleState, electionState) && valuesOf(PROBLEMS).every((count) => count === 0);
  return [
    sample,
    { ...sample, family: CLUSTER_UP_FAMILY, value: Number(isUp) },
    { ...sample, family: CLUSTER_READY_FAMILY, value: Number(isReady) },
  ];
}

function createSample(counters: CountersReader, id: number, custom: CustomFamilies): CounterSample {
  const label = counters.getCounterLabel(id);
  const typeId = counters.getCounterTypeId(id);
  const { family, row } = findFamily(typeId, id, label, custom);
  const le = family.isHistogram ? bucketBoundInLabel(label) : undefined;
  const value = counters.getRoundedCounterValue(id) * (le === undefined ? family.factor : 1);
  const labels = custom.has(typeId)
    ? { counter_id: String(id), label }
    : isSystemFamily(family)
      ? {}
      : labelsOf(counters, id, typeId, label, row);
  return { family, value, counterId: id, typeId, label, labels: le === undefined ? labels : { ...labels, le } };
}

function labelsOf(
  counters: CountersReader,
  id: number,
  typeId: number,
  label: string,
  row?: CounterRow,
): CounterLabels {
  const registration_id = String(counters.getRoundedRegistrationId(id));
  const key = counters.getCounterKey(id);
  switch (row?.key) {
    case 'stream': {
      const stream = readStreamCounterKey(key);
      if (stream === undefined) {
        break;
      }
      const { sessionId, streamId, channel } = stream;
      const subscriber = subscriberInLabel(label);
      const labels = { registration_id, session_id: String(sessionId), stream_id: String(streamId), channel };
      return subscriber === undefined ? labels : { ...labels, subscriber };
    }
    case 'channel': {
      const channel = readChannelCounterKey(key);
      return { registration_id, counter_id: String(id), ...(channel === undefined ? {} : { channel }) };
    }
    case 'localSocketAddress': {
      const address = readLocalSocketAddressKey(key);
      const bound = address === undefined ? {} : { local_address: address.localSocketAddress };
      return { registration_id, counter_id: String(id), ...bound };
    }
    case 'heartbeat':
      return { client_id: String(readHeartbeatKey(key)), client_name: clientNameInLabel(label) };
    case 'archive':
      return { archive_id: String(readArchiveId(key)) };
    case 'agent':
      return { archive_id: String(readArchiveId(key)), agent: label.split(' ', 1)[0] ?? '' };
    case 'controlSession':
      return { archive_id: String(readArchiveId(key)), counter_id: String(id), client_name: clientNameInLabel(label) };
    case 'recording': {
      const recording = readRecordingCounterKey(key);
      if (recording === undefined) {
        break;
      }
      const { archiveId, recordingId, sessionId } = recording;
      const stream = { session_id: String(sessionId), ...recordedStreamLabels(label) };
      return { archive_id: String(archiveId), recording_id: String(recordingId), ...stream };
    }
    case 'cluster': {
      // The consensus module and each service have a `PROBLEMS` counter. Only the label distinguishes the module's
      // counter from that of service 0.
      const serviceId = /^[^=]*clusterId=\S+ serviceId=(\d+)/.exec(label)?.[1];
      const service_id = row.owner === 'service' ? String(key.getInt32(4)) : serviceId;
      const follower_id = /^[^=]* followerId=(\d+)/.exec(label)?.[1];
      return {
        cluster_id: String(key.getInt32(0)),
        ...(service_id && { service_id }),
        ...(follower_id && { follower_id }),
      };
    }
    case 'none':
      return { counter_id: String(id), label };
    case 'empty':
    case 'index':
      return { counter_id: String(id) };
    case undefined:
      break;
  }
  return { type_id: String(typeId), registration_id, counter_id: String(id), label };
}

/**
 * Parses the stream id and the channel from the label of a recording's counter, because the counter's key contains
 * neither. The label is `rec-pos: <recording id> <session id> <stream id> <channel> - archiveId=<id>`.
 */
function recordedStreamLabels(label: string): CounterLabels {
  const [, streamId, channel] = /^\S+ \S+ \S+ (\S+) (\S+)/.exec(label) ?? [];
  return streamId === undefined || channel === undefined ? {} : { stream_id: streamId, channel };
}
