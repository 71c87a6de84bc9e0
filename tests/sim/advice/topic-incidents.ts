// SPDX-License-Identifier: Apache-2.0
/** The incidents of a topic server, which is a typed service with files. See `incidents.ts`. */
import type { Topic } from '@aeron/typed';
import { blockArchives, type Incident, type IncidentContext, type Node } from './incidents.ts';

export interface TopicContext {
  readonly topic: Topic;
}

const RESERVE_BYTES = 8 * 1024 * 1024;
const PURGING = { 'aeron.cluster.retention.snapshots': '1', 'aeron.cluster.retention.interval': '100ms' };
/** The member serves its other data, but no repair can succeed. */
const UNREPAIRED = {
  isServing: true,
  warning: /service files are corrupt or missing: serviceId=0 length=[1-9]/,
  never: /service file repaired|problem=(REPAIR_NEEDED|FILE_\w+) .*PROBLEM_RESOLVED/,
};

export const TOPIC_INCIDENTS: Readonly<Record<string, Incident<TopicContext>>> = {
  'all disks are below the reserve': {
    properties: { 'aeron.cluster.storage.reserve.bytes': `${RESERVE_BYTES}` },
    async inject({ cluster, leader }) {
      cluster.nodes.map((node) => node.fillDisk(RESERVE_BYTES / 2));
      const [says, warning] = [/disk is nearly full.*STORAGE_SPACE/, /less free disk space/];
      return { reporters: [leader], says, finding: warning, isServing: true, warning };
    },
  },
  'a message is corrupt on all members': {
    properties: PURGING,
    async inject(context) {
      const { cluster, leader, topic } = context;
      await publishAndPurgeLog(context);
      cluster.nodes.map((node) => node.disk.flipBit(segmentOf(node), 50_000));
      readAll(topic);
      return { reporters: [leader], says: /corrupt.*topic-2-0\.seg/, ...UNREPAIRED };
    },
  },
  'the service files of a member are not mounted, and the other archives are unreachable': {
    properties: PURGING,
    async inject(context) {
      const { cluster, leader, first, second } = context;
      await publishAndPurgeLog(context);
      await first.stop();
      cluster.world.platform(first.host.name).files.rename('/data/cluster/service-files', '/data/unmounted');
      blockArchives(cluster, [leader, second]);
      first.start();
      return { reporters: [first], says: /ALL files of a service is missing/, ...UNREPAIRED };
    },
  },
};

/** Afterwards, the topic's files are the only copy of its first messages. */
async function publishAndPurgeLog({ cluster, topic }: IncidentContext & TopicContext): Promise<void> {
  await Promise.all(Array.from({ length: 100 }, () => topic.publish(Buffer.alloc(3000))));
  await cluster.snapshot();
  await cluster.until(() => cluster.nodes.every(({ disk }) => !disk.files().includes('/data/archive/0-0.rec')));
}

function segmentOf({ disk }: Node): string {
  return disk.files().find((path) => path.endsWith('topic-2-0.seg.dat')) as string;
}

function readAll(topic: Topic): void {
  const read = async (): Promise<void> => {
    for await (const _ of topic.read({ from: { offset: 0 }, end: 'now' }));
  };
  read().catch(() => undefined);
}
