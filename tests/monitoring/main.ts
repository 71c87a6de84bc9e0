// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the shipped alert rules and the queries of the dashboard with promtool. Each alert must fire for its fault,
 * and only then.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ALERTS_FILE, alertRules, dashboardQueries } from './shipped.ts';

const WORK = join(import.meta.dirname, '..', '..', '.build', 'monitoring');
const GIB = 1024 ** 3;
const MINUTES = 120;

/** The samples of one healthy member, in the notation of promtool: `first+stepxcount`. */
const HEALTHY: Readonly<Record<string, string>> = {
  up: '1+0',
  aeron_up: '1+0',
  aeron_cluster_up: '1+0',
  aeron_cluster_ready: '1+0',
  'aeron_cluster_role role="LEADER"': '1+0',
  aeron_cluster_leadership_term_id: '2+0',
  aeron_cluster_pauses_total: '0+1',
  'aeron_cluster_service_pauses_total service_id="0"': '0+1',
  aeron_cluster_service_corrupt_bytes: '0+0',
  aeron_cluster_consecutive_snapshot_failures: '1+0',
  aeron_cluster_errors_total: '5+0',
  aeron_cluster_elections_total: '1+0',
  aeron_cluster_consensus_module_state: '1+0',
  'aeron_cluster_follower_last_contact_seconds follower_id="1"': '0+0',
  'aeron_cluster_follower_lag_bytes follower_id="1"': '4096+0',
  'aeron_cluster_commit_latency_seconds_bucket le="0.01"': '0+100',
  'aeron_cluster_commit_latency_seconds_bucket le="5"': '0+100',
  'aeron_cluster_commit_latency_seconds_bucket le="+Inf"': '0+100',
  'aeron_archive_sync_latency_seconds_bucket le="0.01"': '0+100',
  'aeron_archive_sync_latency_seconds_bucket le="5"': '0+100',
  'aeron_archive_sync_latency_seconds_bucket le="+Inf"': '0+100',
  aeron_archive_up: '1+0',
  aeron_archive_ready: '1+0',
  aeron_archive_storage_low: '0+0',
  aeron_disk_free_bytes: `${50 * GIB}-1000`,
  aeron_shared_memory_free_bytes: `${GIB}+0`,
  'aeron_service_used name="tableMemoryBytes"': '50+0',
  'aeron_service_limit name="tableMemoryBytes"': '100+0',
  'aeron_service_used name="eventDiskBytes"': '100+0',
  'aeron_service_limit name="eventDiskBytes"': '100+0',
  'aeron_service_limit name="topicDiskBytes"': '100+0',
  aeron_cluster_member_disk_level: '0+0',
  aeron_cluster_disk_level: '0+0',
  aeron_backup_success_timestamp_seconds: '0+60',
  // A message waits for a retry or for its time, which must fire no alert.
  'aeron_service_consumer_lag_seconds topic="trips",consumer="billing"': '2+60',
  'aeron_service_consumer_overdue_seconds topic="trips",consumer="billing"': '2+0',
  'aeron_service_consumer_dead_letters topic="trips",consumer="billing"': '0+0',
  'aeron_subject_subscriber_dropped_messages_total subscriber="relay"': '7+0',
};

const FAULTS: Readonly<Record<string, Record<string, string>>> = {
  AeronNoLeader: { 'aeron_cluster_role role="LEADER"': '0+0' },
  AeronMemberDown: { up: '0+0' },
  AeronMembersGone: { up: '1+0x100 stale _' },
  AeronNoMetrics: { aeron_up: '_' },
  AeronMemberNotReady: { aeron_cluster_ready: '0+0' },
  AeronFrequentElections: { aeron_cluster_leadership_term_id: '2+1' },
  AeronFrequentPauses: { aeron_cluster_pauses_total: '0+10' },
  AeronFilesCorrupt: { aeron_cluster_service_corrupt_bytes: '100+0' },
  AeronSnapshotsFailing: { aeron_cluster_consecutive_snapshot_failures: '2+0' },
  AeronErrors: { aeron_cluster_errors_total: '5+1' },
  AeronLogPaused: { aeron_cluster_consensus_module_state: '2+0' },
  AeronFollowerUnreachable: { 'aeron_cluster_follower_last_contact_seconds follower_id="1"': '0+60' },
  AeronFollowerBehind: { 'aeron_cluster_follower_lag_bytes follower_id="1"': '100000000+0' },
  AeronSlowCommits: { 'aeron_cluster_commit_latency_seconds_bucket le="0.01"': '0+0' },
  AeronSlowSyncs: { 'aeron_archive_sync_latency_seconds_bucket le="0.01"': '0+0' },
  AeronArchiveNotReady: { aeron_archive_ready: '0+0' },
  AeronArchiveDiskFull: { aeron_archive_storage_low: '1+0' },
  AeronClientsRejected: { 'aeron_counter label="Limit reached: cluster sessions - clusterId=0"': '0+1' },
  AeronDiskLow: { aeron_disk_free_bytes: `${GIB}+0` },
  AeronMemberDiskFull: { aeron_cluster_member_disk_level: '1+0' },
  AeronClusterDisksFull: { aeron_cluster_disk_level: '1+0' },
  AeronDiskFillsUp: { aeron_disk_free_bytes: `${50 * GIB}-100000000` },
  AeronSharedMemoryLow: { aeron_shared_memory_free_bytes: '1000000+0' },
  AeronServiceLimitNear: { 'aeron_service_used name="tableMemoryBytes"': '90+0' },
  AeronBackupOld: { aeron_backup_success_timestamp_seconds: '-93600+0' },
  AeronConsumerBehind: { 'aeron_service_consumer_overdue_seconds topic="trips",consumer="billing"': '2+60' },
  AeronDeadLetters: { 'aeron_service_consumer_dead_letters topic="trips",consumer="billing"': '1+0' },
  AeronSubjectMessagesDropped: { 'aeron_subject_subscriber_dropped_messages_total subscriber="relay"': '7+1' },
};

function testOf(name: string, fault: Record<string, string>, firing: readonly string[]) {
  const inputSeries = Object.entries({ ...HEALTHY, ...fault }).map(([key, values]) => {
    const [metric, labels = ''] = key.split(/ (.*)/);
    const job = labels.includes('job=') ? '' : 'job="aeron",';
    const cluster = key.startsWith('aeron_cluster') ? 'cluster_id="0",' : '';
    return { series: `${metric}{${job}${cluster}instance="a:9100",${labels}}`, values: `${values}x${MINUTES}` };
  });
  return expectation(name, inputSeries, firing);
}

/** The series of a pod in each of its fates. A crash leaves only `up`, and a pod that is gone leaves nothing. */
const POD_FATES = {
  runs: { up: '1x120', own: '1x120' },
  crashes: { up: '1x90 0x30', own: '1x90 stale' },
  vanishes: { up: '1x90 stale', own: '1x90 stale' },
  'vanishes early': { up: '1x10 stale', own: '1x10 stale' },
  'appears later': { up: '_x92 1x28', own: '_x92 1x28' },
  'never starts': { up: '_x92 0x28', own: '_x120' },
};

/** The last pod leads. A cluster in another namespace shares the job and is healthy, and must hide nothing. */
function podsTestOf(job: string, fates: readonly (keyof typeof POD_FATES)[], firing: readonly string[]) {
  const pods = [
    ...fates.map((fate, index) => ({ fate, namespace: 'a', leads: index === fates.length - 1 })),
    { fate: 'runs', namespace: 'b', leads: true } as const,
  ];
  const inputSeries = pods.flatMap(({ fate, namespace, leads }, index) => {
    const labels = `job="${job}",namespace="${namespace}",instance="pod${index}"`;
    const { up, own } = POD_FATES[fate];
    return [
      { series: `up{${labels}}`, values: up },
      { series: `aeron_up{${labels}}`, values: own },
      { series: `aeron_cluster_up{${labels},cluster_id="0"}`, values: own },
      { series: `aeron_cluster_role{${labels},role="LEADER"}`, values: leads ? own : own.replaceAll('1x', '0x') },
    ];
  });
  return expectation(`${job}: ${fates.join(', ')}`, inputSeries, firing);
}

function expectation(name: string, inputSeries: readonly object[], firing: readonly string[]) {
  const query = {
    expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: `${MINUTES}m`,
    exp_samples: firing.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
  };
  return { name, interval: '1m', input_series: inputSeries, promql_expr_test: [query] };
}

/** Debian's package is only unpacked, which needs no root. */
function findPromtool(): string {
  if (spawnSync('promtool', ['--version']).status === 0) {
    return 'promtool';
  }
  const unpacked = join(WORK, 'usr', 'bin', 'promtool');
  if (!existsSync(unpacked)) {
    // Newer releases of Debian have promtool in a separate package.
    for (const name of ['promtool', 'prometheus']) {
      spawnSync('apt-get', ['download', name], { cwd: WORK });
    }
    for (const file of readdirSync(WORK).filter((name) => name.endsWith('.deb'))) {
      execFileSync('dpkg', ['-x', file, '.'], { cwd: WORK });
    }
  }
  assert(existsSync(unpacked), 'this check needs promtool on the PATH, or apt-get');
  return unpacked;
}

mkdirSync(WORK, { recursive: true });
const promtool = findPromtool();
const run = (...args: string[]) => execFileSync(promtool, args, { cwd: WORK, stdio: 'inherit' });
const write = (name: string, content: object): string => {
  writeFileSync(join(WORK, name), stringify(content));
  return name;
};

assert.deepEqual(
  Object.keys(FAULTS),
  alertRules().map(({ alert }) => alert),
);
run('check', 'rules', ALERTS_FILE);
const tests = [
  testOf('healthy', {}, []),
  testOf('a lost leader is no error', { aeron_cluster_errors_total: '5+1', aeron_cluster_elections_total: '1+1' }, []),
  testOf('a Java module has terminated beside its driver', { aeron_cluster_up: '1 1 stale _' }, ['AeronMemberDown']),
  testOf(
    'a Java member pauses',
    { aeron_cluster_pauses_total: '_', aeron_cluster_cycle_time_threshold_exceeded_total: '0+10' },
    ['AeronFrequentPauses'],
  ),
  testOf('no backup yet', { 'up job="aeron-backup"': '1+0' }, ['AeronBackupOld']),
  testOf('a quota of the disk', { 'aeron_service_used name="topicDiskBytes"': '90+0' }, ['AeronServiceLimitNear']),
  ...['aeron', 'kubernetes-pods', 'bank'].flatMap((job) => [
    podsTestOf(job, ['runs', 'runs', 'runs'], []),
    podsTestOf(job, ['crashes', 'crashes', 'crashes'], ['AeronMemberDown']),
    podsTestOf(job, ['vanishes', 'runs', 'runs'], ['AeronMembersGone']),
    podsTestOf(job, ['runs', 'vanishes', 'vanishes'], ['AeronMembersGone', 'AeronNoLeader']),
    podsTestOf(job, ['vanishes early', 'vanishes early', 'vanishes early'], ['AeronMembersGone']),
    podsTestOf(job, ['vanishes', 'appears later', 'runs', 'runs'], []),
  ]),
  podsTestOf('bank', ['vanishes', 'never starts', 'runs', 'runs'], ['AeronMembersGone']),
  ...Object.entries(FAULTS).map(([name, fault]) => testOf(name, fault, [name])),
];
run('test', 'rules', write('tests.yaml', { rule_files: [ALERTS_FILE], evaluation_interval: '1m', tests }));
const rules = dashboardQueries().map((expr, index) => ({ record: `query_${index}`, expr }));
run('check', 'rules', write('dashboard.yaml', { groups: [{ name: 'dashboard', rules }] }));
