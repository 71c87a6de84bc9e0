// SPDX-License-Identifier: Apache-2.0
/** The published figures: their names, and where the record has their values. */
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
  ipcRate: ofJava('IPC: rate', 'million/s', 'ipc-rate', 'ipc.rate.offer.32.1x1.poll'),
  ipcTrip: ofJava('IPC: round trip', 'µs', 'ipc-trip', 'ipc.ping.32.p50'),
  udpRate: ofJava('UDP: rate', 'thousand/s', 'udp-rate', 'udp.rate.32.1408'),
  udpTrip: ofJava('UDP: round trip', 'µs', 'udp-trip', 'udp.ping.32.1408.p50'),
  recording: ofJava('archive: recording', 'thousand/s', 'archive', 'archive.288.record'),
  replay: ofJava('archive: replay', 'thousand/s', 'archive', 'archive.288.replay'),
  clusterRate: ofJava('synced cluster: rate', 'thousand/s', 'cluster', 'rate'),
  clusterTrip: ofJava('synced cluster: polled round trip', 'ms', 'cluster', 'tripMs'),
};

export const AGAINST_NATS = {
  ipc: ofNats('request over IPC', 'µs', 'request.ipc', 'callUs'),
  udp: ofNats('request over UDP', 'µs', 'request.udp', 'callUs'),
  rawCall: ofNats('clustered service: one call', 'ms', 'replicated.raw', 'callMs'),
  rawTail: ofNats('clustered service: p99 under load', 'ms', 'replicated.raw', 'p99Ms'),
  rawMemory: ofNats('clustered service: memory', 'MiB', 'replicated.raw', 'memoryMib'),
  typedCall: ofNats('typed service: one command', 'ms', 'replicated.typed', 'callMs'),
  typedTail: ofNats('typed service: p99 under load', 'ms', 'replicated.typed', 'p99Ms'),
  typedMemory: ofNats('typed service: memory', 'MiB', 'replicated.typed', 'memoryMib'),
  publish: ofNats('topic: one publish', 'ms', 'replicated.topics', 'publishMs'),
  publishRate: ofNats('topic: publish rate', 'thousand/s', 'replicated.topics', 'publishRate'),
  workRate: ofNats('topic: shared work', 'thousand/s', 'replicated.topics', 'workRate'),
};

export const COLD_START = {
  rawStart: ofNats('clustered service: first answer', 's', 'replicated.raw', 'firstAnswerSeconds'),
  rawCall: ofNats('clustered service: cold call', 'ms', 'replicated.raw', 'coldCallMs'),
  typedStart: ofNats('typed service: first answer', 's', 'replicated.typed', 'firstAnswerSeconds'),
  typedCall: ofNats('typed service: cold command', 'ms', 'replicated.typed', 'coldCallMs'),
};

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

function summaryOf(values: readonly number[]): Summary {
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}

function ofJava(name: string, unit: string, group: string, value: string): Figure {
  return { name, unit, ourJob: `${group}.ours`, peerJob: `${group}.java`, value };
}

function ofNats(name: string, unit: string, ourJob: string, value: string): Figure {
  return { name, unit, ourJob, peerJob: ourJob.replace(/\w+$/, 'nats'), value };
}
