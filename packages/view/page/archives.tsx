// SPDX-License-Identifier: Apache-2.0
/** The archives tab: disk, recordings and replays. */
import {
  type ArchiveState,
  backlogOf,
  CLUSTER_STREAM_PURPOSES,
  channelParameter,
  type DriverState,
  describeClient,
  describeDriver,
  describeGaps,
  describeMember,
  formatBytes,
  formatCount,
  formatDuration,
  type RecordingState,
} from '@aeron/driver/internal-findings';
import {
  Card,
  Empty,
  Filter,
  formatByteSize,
  formatChannel,
  formatRate,
  formatTime,
  Info,
  Table,
  useTruncatedList,
} from './parts.tsx';
import { Plot } from './plot.tsx';
import { search } from './search.ts';
import { useUrlState } from './use-url-state.ts';
import type { ViewModel } from './view-model.ts';

/** The findings that can explain why an archive is not running. */
const OUTAGE_CODES = ['ARCHIVE_STOPPED', 'DRIVER_STOPPED', 'MEMBER_STOPPED', 'NOT_READY'];

export function Archives({ model }: { model: ViewModel }) {
  const [filter, setFilter] = useUrlState('recordings');
  const [archives, more] = useTruncatedList(
    model.drivers.flatMap((driver) => driver.archives.map((archive) => ({ driver, archive }))),
    8,
  );
  return (
    <>
      {archives.length === 0 ? (
        <Empty title="No archive is running">An archive records streams to disk and replays them.</Empty>
      ) : (
        <Filter
          label="Filter recordings"
          hint="Filter by name, id, stream or channel"
          value={filter}
          onChange={setFilter}
        />
      )}
      {archives.map(({ driver, archive }) => (
        <Archive key={`${driver.id}/${archive.id}`} model={model} driver={driver} archive={archive} filter={filter} />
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

interface ArchiveProps {
  model: ViewModel;
  driver: DriverState;
  archive: ArchiveState;
  filter: string;
}

function Archive({ model, driver, archive, filter }: ArchiveProps) {
  const { directory, fullInMs, omittedCount, isCatalogTruncated } = archive;
  const series = (name: string): string => `archive ${driver.id}/${archive.firstId || archive.id} ${name}`;
  const replayIds = new Set(archive.replayIds);
  const status = archive.stop ?? (driver.status === 'running' && archive.isHung ? 'hung' : driver.status);
  const isRunning = status === 'running';
  const severity = model.severityOf(
    ({ code, driverId, archiveId = archive.id }) =>
      driverId === driver.id && archiveId === archive.id && OUTAGE_CODES.includes(code),
  );
  const tone = isRunning ? 'good' : (severity ?? 'idle');
  const stateOf = ({ recorded, stopMs, isInterrupted }: RecordingState) =>
    recorded === null && stopMs !== null && !isInterrupted ? (
      <span class="badge idle">stopped</span>
    ) : (
      <span class={`badge ${recorded === null && isRunning ? 'idle' : tone}`}>
        {recorded && isRunning ? 'recording' : 'interrupted'}
      </span>
    );
  const purposeOf = (streamId: number) => (driver.members.length > 0 ? CLUSTER_STREAM_PURPOSES[streamId] : undefined);
  const recordings = search(archive.recordings, filter, ({ id, streamId, channel }) => ({
    names: [
      id,
      `recording ${id}`,
      streamId,
      `stream ${streamId}`,
      channelParameter(channel, 'alias'),
      purposeOf(streamId),
    ],
    text: channel,
  }));
  const aside = (
    <>
      {directory === null ? (
        <span class="muted">To see the disk usage of this archive, pass its directory to aeron-view.</span>
      ) : (
        <code>{describeDriver({ ...driver, directory })}</code>
      )}
      <span class={`badge ${tone}`}>{status}</span>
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
            Recorded: `${isCatalogTruncated ? 'over ' : ''}${formatByteSize(archive.recordedBytes)}`,
            Recordings: archive.recordings.length + omittedCount,
            'Disk full in': isRunning && fullInMs !== null ? formatDuration(fullInMs) : '–',
            Clients: archive.sessionCount,
          }}
        />
      </div>
      <Table
        title="Recordings"
        rows={recordings}
        columns={{
          Id: ({ id }) => id,
          Name: ({ streamId, channel }) => purposeOf(streamId) ?? channelParameter(channel, 'alias') ?? '–',
          Stream: ({ streamId }) => streamId,
          Channel: ({ channel }) => <span title={channel}>{formatChannel(channel)}</span>,
          State: stateOf,
          Rate: ({ recorded }) => (recorded && isRunning ? formatRate(recorded.rate) : '–'),
          Size: ({ bytes }) => formatByteSize(bytes),
          'Gap before': (each) => (each.skippedBytes > 0 ? <b>{describeGaps([each])}</b> : '–'),
          Started: ({ startMs }) => formatTime(startMs, model.timeMs),
          Stopped: ({ stopMs }) => formatTime(stopMs, model.timeMs),
        }}
      />
      {recordings.length === 0 && filter !== '' && <p class="muted">No recording matches the filter.</p>}
      {omittedCount > 0 && <p class="muted">Not loaded: {formatCount(omittedCount, 'older recording')}.</p>}
      {isCatalogTruncated && (
        <p class="muted">The catalog is too long to show. Use archive-tool to list the later recordings.</p>
      )}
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
