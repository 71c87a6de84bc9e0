// SPDX-License-Identifier: Apache-2.0
/** The tab of archives: disk, recordings and replays. */
import {
  type ArchiveState,
  backlogOf,
  bytesText,
  CLUSTER_STREAMS,
  clientText,
  type DriverState,
  driverText,
  durationText,
  memberText,
} from '@aeron/driver/internal-findings';
import { Card, channelText, Empty, Info, rateText, sizeText, Table, useFirst } from './parts.tsx';
import { Plot } from './plot.tsx';
import type { Scene } from './scene.ts';

export function Archives({ scene }: { scene: Scene }) {
  const [archives, more] = useFirst(
    scene.drivers.flatMap((driver) => driver.archives.map((archive) => ({ driver, archive }))),
    8,
  );
  return (
    <>
      {archives.length === 0 && (
        <Empty title="No archive is running">An archive records streams to disk and replays them.</Empty>
      )}
      {archives.map(({ driver, archive }) => (
        <Archive key={`${driver.id}/${archive.id}`} scene={scene} driver={driver} archive={archive} />
      ))}
      {more}
    </>
  );
}

/** An archive's id is unique only on its driver, so the title also names its member or its process. */
function titleOf({ clusters }: Scene, { machine, members: [member], pid }: DriverState, { id }: ArchiveState): string {
  const cluster = clusters.length > 1 ? ` of cluster ${member?.incarnationId ?? member?.clusterId}` : '';
  const owner =
    member === undefined || member.memberId === null ? `Driver process ${pid}` : memberText(member) + cluster;
  return `${owner}${machine && ` on ${machine}`} · archive ${id}`;
}

function Archive({ scene, driver, archive }: { scene: Scene; driver: DriverState; archive: ArchiveState }) {
  const { directory, freeBytes, written } = archive;
  const series = (name: string): string => `archive ${driver.id}/${archive.id} ${name}`;
  const replayIds = new Set(archive.replayIds);
  const isRunning = driver.status === 'running';
  const aside = (
    <>
      {directory === null ? (
        <span class="muted">To see its disk, pass its directory to aeron-view.</span>
      ) : (
        <code>{driverText({ ...driver, directory })}</code>
      )}
      <span class={`badge ${isRunning ? 'good' : 'critical'}`}>{driver.status}</span>
    </>
  );
  return (
    <Card title={titleOf(scene, driver, archive)} aside={aside}>
      <div class="columns">
        <Plot
          scene={scene}
          title="Disk traffic"
          lines={{ recording: series('written'), replaying: series('read') }}
          format={rateText}
        />
        <Plot scene={scene} title="Free disk space" lines={{ free: series('free') }} format={bytesText} />
        <Info
          info={{
            Recorded: sizeText(archive.recordedBytes),
            'Disk full in':
              freeBytes !== null && written.rate > 0 ? durationText((1000 * freeBytes) / written.rate) : '–',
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
            driver.members.length > 0 && streamId in CLUSTER_STREAMS
              ? `${CLUSTER_STREAMS[streamId]} · ${streamId}`
              : streamId,
          Channel: ({ channel }) => <span title={channel}>{channelText(channel)}</span>,
          State: ({ recorded }) =>
            recorded && isRunning ? <span class="badge good">recording</span> : <span class="badge idle">stopped</span>,
          Rate: ({ recorded }) => (recorded ? rateText(recorded.rate) : '–'),
          Size: ({ bytes }) => sizeText(bytes),
        }}
      />
      <Table
        title="Replays"
        rows={scene.flows.filter((flow) => flow.driver === driver && replayIds.has(flow.source.id))}
        columns={{
          Stream: ({ source }) => source.streamId,
          Channel: ({ source }) => channelText(source.channel),
          Readers: ({ readers }) =>
            readers.map(({ subscriber }) => clientText(subscriber.client)).join(', ') || 'none in this view',
          Rate: ({ source }) => rateText(source.position.rate),
          Position: ({ source }) => bytesText(source.position.value),
          Backlog: (flow) => bytesText(backlogOf(flow)),
        }}
      />
    </Card>
  );
}
