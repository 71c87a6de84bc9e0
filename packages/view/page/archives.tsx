// SPDX-License-Identifier: Apache-2.0
/** The archives tab: disk, recordings and replays. */
import {
  type ArchiveState,
  backlogOf,
  CLUSTER_STREAM_PURPOSES,
  type DriverState,
  describeClient,
  describeDriver,
  describeMember,
  formatBytes,
  formatDuration,
} from '@aeron/driver/internal-findings';
import { Card, Empty, formatByteSize, formatChannel, formatRate, Info, Table, useTruncatedList } from './parts.tsx';
import { Plot } from './plot.tsx';
import type { ViewModel } from './view-model.ts';

export function Archives({ model }: { model: ViewModel }) {
  const [archives, more] = useTruncatedList(
    model.drivers.flatMap((driver) => driver.archives.map((archive) => ({ driver, archive }))),
    8,
  );
  return (
    <>
      {archives.length === 0 && (
        <Empty title="No archive is running">An archive records streams to disk and replays them.</Empty>
      )}
      {archives.map(({ driver, archive }) => (
        <Archive key={`${driver.id}/${archive.id}`} model={model} driver={driver} archive={archive} />
      ))}
      {more}
    </>
  );
}

/** An archive's id is unique only on its driver, so the title also names its member or its process. */
function titleOf(
  { clusters }: ViewModel,
  { machine, members: [member], pid }: DriverState,
  { id }: ArchiveState,
): string {
  const cluster = clusters.length > 1 ? ` of cluster ${member?.incarnationId ?? member?.clusterId}` : '';
  const owner =
    member === undefined || member.memberId === null ? `Driver process ${pid}` : describeMember(member) + cluster;
  return `${owner}${machine && ` on ${machine}`} · archive ${id}`;
}

function Archive({ model, driver, archive }: { model: ViewModel; driver: DriverState; archive: ArchiveState }) {
  const { directory, freeBytes, written } = archive;
  const series = (name: string): string => `archive ${driver.id}/${archive.id} ${name}`;
  const replayIds = new Set(archive.replayIds);
  const isRunning = driver.status === 'running';
  const aside = (
    <>
      {directory === null ? (
        <span class="muted">To see the disk usage of this archive, pass its directory to aeron-view.</span>
      ) : (
        <code>{describeDriver({ ...driver, directory })}</code>
      )}
      <span class={`badge ${isRunning ? 'good' : 'critical'}`}>{driver.status}</span>
    </>
  );
  return (
    <Card title={titleOf(model, driver, archive)} aside={aside}>
      <div class="columns">
        <Plot
          model={model}
          title="Disk traffic"
          lines={{ recording: series('written'), replaying: series('read') }}
          format={formatRate}
        />
        <Plot model={model} title="Free disk space" lines={{ free: series('free') }} format={formatBytes} />
        <Info
          info={{
            Recorded: formatByteSize(archive.recordedBytes),
            'Disk full in':
              freeBytes !== null && written.rate > 0 ? formatDuration((1000 * freeBytes) / written.rate) : '–',
            Clients: archive.sessionCount,
          }}
        />
      </div>
      <Table
        title="Recordings"
        rows={archive.recordings}
        columns={{
          Id: ({ id }) => id,
          Stream: ({ streamId }) =>
            driver.members.length > 0 && streamId in CLUSTER_STREAM_PURPOSES
              ? `${CLUSTER_STREAM_PURPOSES[streamId]} · ${streamId}`
              : streamId,
          Channel: ({ channel }) => <span title={channel}>{formatChannel(channel)}</span>,
          State: ({ recorded }) =>
            recorded && isRunning ? <span class="badge good">recording</span> : <span class="badge idle">stopped</span>,
          Rate: ({ recorded }) => (recorded ? formatRate(recorded.rate) : '–'),
          Size: ({ bytes }) => formatByteSize(bytes),
        }}
      />
      <Table
        title="Replays"
        rows={model.flows.filter((flow) => flow.driver === driver && replayIds.has(flow.source.id))}
        columns={{
          Stream: ({ source }) => source.streamId,
          Channel: ({ source }) => formatChannel(source.channel),
          Readers: ({ readers }) =>
            readers.map(({ subscriber }) => describeClient(subscriber.client)).join(', ') ||
            'none visible to aeron-view',
          Rate: ({ source }) => formatRate(source.position.rate),
          Position: ({ source }) => formatBytes(source.position.value),
          Backlog: (flow) => formatBytes(backlogOf(flow)),
        }}
      />
    </Card>
  );
}
