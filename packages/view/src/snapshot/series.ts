// SPDX-License-Identifier: Apache-2.0
/** The time series that the page plots. A series is named `<kind> <owner> <measure>`. */
import { backlogOf, buildFlows, type DriverState, groupIntoClusters } from '@aeron/driver/internal-findings';

const PLOTTED_RATE_COUNTERS = [
  'BYTES_SENT',
  'BYTES_RECEIVED',
  'NAK_MESSAGES_SENT',
  'RETRANSMITS_SENT',
  'SENDER_FLOW_CONTROL_LIMITS',
];

/** The current value of each series. Per-stream series come last, so they are dropped first if there are too many. */
export function measure(drivers: readonly DriverState[]): Map<string, number> {
  const values = new Map([
    ['all - rate', 0],
    ['all - backlog', 0],
  ]);
  const add = (owner: string, name: string, value = 0): void => {
    values.set(`${owner} ${name}`, value);
    values.set(`all - ${name}`, (values.get(`all - ${name}`) ?? 0) + value);
  };
  for (const { id, counters, archives, members } of drivers.filter(({ status }) => status === 'running')) {
    for (const name of PLOTTED_RATE_COUNTERS) {
      add(`driver ${id}`, name, counters[name]?.rate);
    }
    add(`driver ${id}`, 'mapped', counters['BYTES_CURRENTLY_MAPPED']?.value);
    for (const archive of archives) {
      values.set(`archive ${id}/${archive.firstId} written`, archive.written.rate);
      values.set(`archive ${id}/${archive.firstId} read`, archive.read.rate);
      values.set(`archive ${id}/${archive.firstId} free`, archive.freeBytes ?? Number.NaN);
    }
    for (const { clusterId, commit } of members) {
      values.set(`member ${id}/${clusterId} commit`, commit.rate);
    }
  }
  for (const { key, referenceMember: reference } of groupIntoClusters(drivers)) {
    for (const { name, published } of reference?.member.topics ?? []) {
      values.set(`topic ${key}/${name} rate`, published.rate);
    }
    for (const { topic, name, done, lagMessages } of reference?.member.consumers ?? []) {
      values.set(`consumer ${key}/${topic}/${name} rate`, done.rate);
      values.set(`consumer ${key}/${topic}/${name} lag`, lagMessages);
    }
  }
  for (const flow of buildFlows(drivers)) {
    add(`flow ${flow.key}`, 'rate', flow.source.position.rate);
    add(`flow ${flow.key}`, 'backlog', backlogOf(flow));
  }
  return values;
}

/** Returns the flow key in the name of a per-stream series, or undefined for any other series. */
export function flowKeyOfSeries(name: string): string | undefined {
  return name.startsWith('flow ') ? name.split(' ')[1] : undefined;
}
