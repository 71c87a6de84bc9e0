// SPDX-License-Identifier: Apache-2.0
/** The publishers of subjects, with their subscribers. */
import { describeClient, formatBytes } from '@aeron/driver/internal-findings';
import { formatChannel, formatNumber, Table } from '../parts.tsx';
import type { ViewModel } from '../view-model.ts';

export function Subjects({ model: { drivers, severityOf } }: { model: ViewModel }) {
  const publishers = drivers
    .filter(({ status }) => status === 'running')
    .flatMap((driver) => driver.subjectPublishers.map((publisher) => ({ ...publisher, driver })));
  if (publishers.length === 0) {
    return null;
  }
  const readers = publishers
    .flatMap(({ driver, streamId, readers }) => readers.map((reader) => ({ ...reader, driver, streamId })))
    .sort((a, b) => b.droppedMessages.recent - a.droppedMessages.recent || b.behindMs - a.behindMs);
  return (
    <div class="card">
      <Table
        title="Subjects"
        rows={publishers}
        keyOf={({ driver, id }) => `${driver.id} ${id}`}
        columns={{
          Publisher: ({ client, streamId, channel }) => (
            <>
              {describeClient(client)}
              <small>
                Stream {streamId} · {formatChannel(channel)}
              </small>
            </>
          ),
          Subscribers: ({ subscribers }) => formatNumber(subscribers),
          Subscriptions: ({ subscriptions }) => formatNumber(subscriptions),
          Queued: ({ queuedBytes }) => formatBytes(queuedBytes),
          'Kept values': ({ keptSubjects }) => formatNumber(keptSubjects),
          Skipped: ({ skippedMessages }) => formatNumber(skippedMessages.value),
          Dropped: ({ droppedMessages }) => formatNumber(droppedMessages.value),
        }}
      />
      <Table
        title="Subscribers of subjects"
        rows={readers}
        columns={{
          Subscriber: ({ name }) => name,
          Stream: ({ streamId }) => streamId,
          State: ({ name, driver, streamId }) => {
            const tone = severityOf(
              (it) => it.subscriber === name && it.driverId === driver.id && it.streamId === streamId,
            );
            return tone ? <span class={`badge ${tone}`}>behind</span> : '–';
          },
          Backlog: ({ queuedBytes }) => formatBytes(queuedBytes),
          Dropped: ({ droppedMessages }) => formatNumber(droppedMessages.value),
        }}
      />
    </div>
  );
}
