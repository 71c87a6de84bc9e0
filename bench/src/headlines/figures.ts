// SPDX-License-Identifier: Apache-2.0
/** The published figures: their names, and where the record has their values. */
import { nameAtRate, OFFERED_RATES } from '../programs/tail/offered-rates.ts';
import { median, type Summary } from '../report/samples.ts';
import { type Measurement, roundsOf } from './record.ts';

export interface Figure {
  readonly name: string;
  /** More is better if it ends in `/s`. */
  readonly unit: string;
  readonly ourJob: string;
  readonly peerJob: string;
  /** Its name among the values of both jobs. */
  readonly value: string;
}

export const AGAINST_JAVA = {
  ipcRate: ofJava('polled IPC: throughput', 'million/s', 'ipc-rate', 'ipc.rate.offer.32.1x1.poll'),
  exclusiveRate: ofJava(
    'polled IPC: exclusive throughput',
    'million/s',
    'exclusive-rate',
    'ipc.rate.exclusive.32.1x1.poll',
  ),
  ipcTrip: ofJava('polled IPC round trip: p50', 'µs', 'ipc-trip', 'ipc.ping.32.p50'),
  ipcP99: ofJava('polled IPC round trip: p99', 'µs', 'ipc-trip', 'ipc.ping.32.p99'),
  ipcP999: ofJava('polled IPC round trip: p99.9', 'µs', 'ipc-trip', 'ipc.ping.32.p99.9'),
  udpRate: ofJava('polled UDP: throughput', 'thousand/s', 'udp-rate', 'udp.rate.32.1408'),
  udpTrip: ofJava('polled UDP round trip: p50', 'µs', 'udp-trip', 'udp.ping.32.1408.p50'),
  udpP99: ofJava('polled UDP round trip: p99', 'µs', 'udp-trip', 'udp.ping.32.1408.p99'),
  udpP999: ofJava('polled UDP round trip: p99.9', 'µs', 'udp-trip', 'udp.ping.32.1408.p99.9'),
  recording: ofJava('polled archive: recording', 'thousand/s', 'archive', 'archive.288.record'),
  replay: ofJava('polled archive: replay', 'thousand/s', 'archive', 'archive.288.replay'),
  clusterRate: ofJava('polled cluster: throughput', 'thousand/s', 'cluster', 'rate'),
  clusterTrip: ofJava('polled cluster: round trip', 'ms', 'cluster', 'tripMs'),
};

export const AGAINST_NATS = {
  ipc: ofNats('awaited request over IPC', 'µs', 'request.ipc', 'callUs'),
  udp: ofNats('awaited request over UDP', 'µs', 'request.udp', 'callUs'),
  rawCall: ofNats('clustered service: one call', 'ms', 'replicated.raw', 'callMs'),
  rawRate: ofNats('clustered service: sustained throughput', 'calls/s', 'replicated.raw', 'sustainedRate'),
  typedCall: ofNats('typed service: one command', 'ms', 'replicated.typed', 'callMs'),
  typedRate: ofNats('typed service: sustained throughput', 'calls/s', 'replicated.typed', 'sustainedRate'),
  publish: ofNats('topic: one publish', 'ms', 'replicated.topics', 'publishMs'),
  publishRate: ofNats('topic: publish throughput', 'thousand/s', 'replicated.topics', 'publishRate'),
  workRate: ofNats('topic: shared work', 'thousand/s', 'replicated.topics', 'workRate'),
};

export const COLD_START = {
  rawCall: ofNats('clustered service: cold call', 'ms', 'replicated.raw', 'coldCallMs'),
  typedCall: ofNats('typed service: cold command', 'ms', 'replicated.typed', 'coldCallMs'),
};

/** The names of the rows that are compared with JetStream and etcd, by their values. */
export const LIFE_CYCLE = {
  firstResponseMs: 'first response of three new members',
  startCpuMs: 'CPU time of a member until then',
  restartGapMs: 'longest gap: the leader restarts',
  killGapMs: 'longest gap: the leader is killed',
};

/**
 * Replaces each sustained throughput with p99 and memory, at the highest rate that both sides always sustained. A ratio
 * of the sustained rates themselves would mislead, because they move in large steps and can be 0.
 */
export function withTails(record: readonly Measurement[], figures: readonly Figure[]): Figure[] {
  return figures.flatMap((figure) => {
    if (figure.value !== 'sustainedRate') {
      return [figure];
    }
    const { ours, peer } = compare(record, figure);
    const perSecond = Math.max(OFFERED_RATES[0], Math.min(ours.min, peer.min));
    const nameOf = (what: string): string =>
      figure.name.replace('sustained throughput', `${what} at ${rounded(perSecond)}/s`);
    return [
      { ...figure, name: nameOf('p99'), unit: 'ms', value: nameAtRate('p99Ms', perSecond) },
      { ...figure, name: nameOf('memory'), unit: 'MiB', value: nameAtRate('memoryMib', perSecond) },
    ];
  });
}

export interface Comparison extends Figure {
  readonly ours: Summary;
  readonly peer: Summary;
  /** Above 1 if ours is better: the ratio of the medians, and the range of the ratios within a round. */
  readonly ratio: Summary;
}

export function compare(record: readonly Measurement[], figure: Figure): Comparison {
  const ours = roundsOf(record, figure.ourJob, figure.value);
  const peer = roundsOf(record, figure.peerJob, figure.value);
  const ratioOf = (own: number, other: number): number => (figure.unit.endsWith('/s') ? own / other : other / own);
  const ratios = ours.map((own, index) => ratioOf(own, peer[index] as number));
  const ratio = { ...summaryOf(ratios), median: ratioOf(median(ours), median(peer)) };
  return { ...figure, ours: summaryOf(ours), peer: summaryOf(peer), ratio };
}

export function rounded(value: number, maximumSignificantDigits = 3): string {
  return value.toLocaleString('en', { maximumSignificantDigits });
}

export function summaryOf(values: readonly number[]): Summary {
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}

function ofJava(name: string, unit: string, group: string, value: string): Figure {
  return { name, unit, ourJob: `${group}.ours`, peerJob: `${group}.java`, value };
}

function ofNats(name: string, unit: string, ourJob: string, value: string): Figure {
  return { name, unit, ourJob, peerJob: ourJob.replace(/\w+$/, 'nats'), value };
}
