// SPDX-License-Identifier: Apache-2.0
import { removeAddresses } from './remove-addresses.ts';
import type { Snapshot } from './snapshot.ts';

it('replaces the names of topics and consumers, and keeps their plots', () => {
  const topic = 'acme/billing/dead';
  const problems = ['the peer at 10.0.0.1:9003 is rejected [CLUSTER_PEER_REJECTED]'];
  const member = { problems, sessions: [], topics: [{ name: topic }], consumers: [{ topic, name: 'audit' }] };
  const empty = {
    machine: '',
    directory: '',
    publications: [],
    images: [],
    errors: [],
    timedOutClients: [],
    strandedClients: [],
    subjectPublishers: [],
    paths: [],
    archives: [],
    archiveProblems: [],
  };
  const series = [`topic 0-a/${topic} rate`, `consumer 0-a/${topic}/audit lag`, 'all - rate'].map((name) => ({ name }));
  const snapshot = { drivers: [{ ...empty, members: [member] }], unreachable: [], events: [], plots: { series } };
  const { drivers, plots } = removeAddresses(snapshot as unknown as Snapshot);
  expect(drivers[0]?.members).toMatchObject([
    { topics: [{ name: 'name-2' }], consumers: [{ topic: 'name-2', name: 'name-3' }] },
  ]);
  expect(drivers[0]?.members[0]?.problems).toEqual([expect.stringMatching(/^\D* \[CLUSTER_PEER_REJECTED\]$/)]);
  expect(plots.series.map(({ name }) => name)).toEqual([
    'topic 0-a/name-2 rate',
    'consumer 0-a/name-2/name-3 lag',
    'all - rate',
  ]);
});

it('replaces the places of events, and the names of subject publishers and stranded clients', () => {
  const client = { name: 'secret' };
  const driver = {
    ...Object.fromEntries(
      ['publications', 'images', 'errors', 'timedOutClients', 'archives', 'archiveProblems', 'members'].map((name) => [
        name,
        [],
      ]),
    ),
    errors: [{ codes: ['TIMEOUT'], text: 'secret' }],
    members: [{ directory: '/secret', problems: [], sessions: [], topics: [], consumers: [] }],
    strandedClients: [client],
    paths: [{ host: 'secret' }],
    subjectPublishers: [{ client, channel: 'aeron:udp?endpoint=secret:1', readers: [{ name: 'secret' }] }],
  };
  const snapshot = {
    drivers: [driver],
    unreachable: [],
    events: [{ place: 'secret:/d', names: ['secret'] }],
    plots: { series: [] },
  };
  expect(JSON.stringify(removeAddresses(snapshot as unknown as Snapshot))).not.toContain('secret');
});
