// SPDX-License-Identifier: Apache-2.0
/**
 * The table of incidents. Each row injects one fault into a simulated cluster, and names its cause. The rows follow
 * docs/guides/operating/recovering.md. See docs/internals/testing.md#testing-advice.
 */
import { memberFromAddress } from '@aeron/cluster/config/cluster-members';
import { MemberFiles } from '@aeron/cluster/files/member-files';
import { ClockSynchroniser } from '@aeron/cluster/module/peers/clock-synchroniser';
import { isAeronError } from '@aeron/core';
import { testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { type Cluster, MemberMachine, runTool } from '../cluster-nodes/operator/machine.ts';
import { createWriteList } from '../cluster-nodes/operator/writes.ts';
import { corruptRecordings } from './episodes.ts';

export type Node = MemberMachine['node'];
/** A cluster member, or a standalone archive. */
export type Server = Pick<Node, 'id' | 'host' | 'isRunning' | 'properties'>;

export interface IncidentContext {
  readonly cluster: Cluster;
  readonly leader: Node;
  /** Two of the followers. */
  readonly first: Node;
  readonly second: Node;
  /** Commits one entry. */
  write(): Promise<unknown>;
  /** Registers a step that must run even if the test fails. */
  defer(step: () => void): void;
}

export interface Cause {
  /** The members that must name the cause in their log and, while they run, at `/ready`. */
  readonly reporters: readonly Server[];
  /** What the log, `/ready` and the first finding must all contain. */
  readonly says: RegExp;
  /** Replaces `says` for the first finding, because aeron-view also sees the processes that have exited. */
  readonly finding?: RegExp;
  /** Whether the reporters keep serving. Their `/ready` then has no problem to name. */
  readonly isServing?: boolean;
  /** The `warning` that `/ready` of a serving reporter must have. */
  readonly warning?: RegExp;
  /** The members that may be reported as unreachable or as awaited. */
  readonly absent?: readonly Node[];
  /** Codes that would mislead the operator. */
  readonly never?: RegExp;
  /** How many clusters really exist; by default 1. */
  readonly clusterCount?: number;
}

export interface Incident<Extras = unknown> {
  readonly nodes?: number;
  readonly hasKeys?: boolean;
  readonly properties?: Readonly<Record<string, string>>;
  /** The clock of the incident starts when this returns. */
  inject(fixture: IncidentContext & Extras): Promise<Cause>;
}

const MEMBERS = 'aeron.cluster.members';
const BACKUP = '/backup';
const ON_LOOPBACK = /is loopback.*address=127.0.1.1.*\/etc\/hosts.*ADDRESS_MISCONFIGURED/;

const idsOf = (...nodes: readonly Node[]): string => `${nodes.map(({ id }) => id).sort()}`;
const pattern = (source: string): RegExp => new RegExp(source, 's');
const isDown = (...nodes: readonly Node[]): RegExp =>
  pattern(`^Members? ${idsOf(...nodes).replace(',', ', ')} .* down`);

/** Without this file, a member with changed code passes its replay check, and only its peers notice the change. */
const RESULTS_FILE = '/data/cluster/service-0-results.dat';

export const INCIDENTS: Readonly<Record<string, Incident>> = {
  'a follower crashes': {
    async inject({ leader, first }) {
      first.kill();
      const says = pattern(`peerId=${first.id}.*MEMBER_UNREACHABLE`);
      return { reporters: [leader], says, isServing: true, finding: isDown(first), absent: [first] };
    },
  },
  'a majority crashes': {
    async inject({ leader, first, second }) {
      leader.kill();
      second.kill();
      const says = pattern(`unreachableIds=${idsOf(leader, second)}.*QUORUM_UNREACHABLE`);
      return { reporters: [first], says, finding: isDown(leader, second), absent: [leader, second] };
    },
  },
  'a follower is partitioned': {
    async inject({ cluster, first }) {
      cluster.partition(first);
      const finding = pattern(`^Member ${first.id} .*QUORUM_UNREACHABLE`);
      return { reporters: [first], says: /partitioned.*QUORUM_UNREACHABLE/, finding, absent: cluster.nodes };
    },
  },
  'a follower has a new disk, and the leader crashes before it has caught up': {
    async inject({ cluster, leader, first, second }) {
      await startWithNewDisk(cluster, first);
      leader.kill();
      const says = pattern(`memberIds=${leader.id}\\b.*rejoiningIds=${first.id}\\b.*WAITING_FOR_MEMBERS`);
      return { reporters: [first, second], says, finding: isDown(leader), absent: [leader] };
    },
  },
  'one of four members is down, and another gets a new disk': {
    nodes: 4,
    async inject({ cluster, leader, first }) {
      first.kill();
      await startWithNewDisk(cluster, leader);
      const says = pattern(`memberIds=${first.id}\\b.*WAITING_FOR_MEMBERS`);
      const reporters = cluster.nodes.filter((node) => node !== first);
      return { reporters, says, finding: isDown(first), absent: [first] };
    },
  },
  'a member starts with a new disk while another is down': {
    async inject({ leader, first, second }) {
      second.kill();
      first.wipeDisk();
      first.start();
      const says = pattern(`memberIds=${second.id}\\b.*WAITING_FOR_MEMBERS`);
      return { reporters: [first, leader], says, finding: isDown(second), absent: [second] };
    },
  },
  'the appointed leader crashes': {
    properties: { 'aeron.cluster.appointed.leader.id': '1' },
    async inject({ leader, first, second }) {
      leader.kill();
      const says = /memberIds=1\b.*aeron.cluster.appointed.leader.id.*WAITING_FOR_MEMBERS/;
      return { reporters: [first, second], says, finding: isDown(leader), absent: [leader] };
    },
  },
  'a member has a wrong member list': {
    async inject({ cluster, leader, first, second }) {
      const [right, other] = [leader, second].map(({ address }) => memberFromAddress(0, address).consensusEndpoint);
      const wrong = (endpoint = ''): string => endpoint.replace(/:\d/, ':7');
      const list = `${first.properties[MEMBERS]}`.replace(`${right}`, wrong(right)).replace(`${other}`, wrong(other));
      await restartWith(cluster, [first], { [MEMBERS]: list });
      const says = pattern(`${MEMBERS}.*found=\\S*${right}\\S* own=\\S*${wrong(right)}.*CLUSTER_PEER_REJECTED`);
      return { reporters: [first], says, never: /QUORUM_UNREACHABLE/ };
    },
  },
  'a member has a wrong cluster id': {
    async inject({ cluster, first }) {
      await restartWith(cluster, [first], { 'aeron.cluster.id': '7' });
      const says = /aeron.cluster.id\): found=0 own=7/;
      return { reporters: [first], says, clusterCount: 2 };
    },
  },
  'a majority gets a wrong cluster id while the leader runs': {
    async inject({ cluster, leader, first, second }) {
      await restartWith(cluster, [first, second], { 'aeron.cluster.id': '7' });
      const says = /aeron.cluster.id\): found=7 own=0.*CLUSTER_PEER_REJECTED/;
      const finding = /aeron.cluster.id\): found=(7 own=0|0 own=7)/;
      return { reporters: [leader], says, finding, absent: [first, second], clusterCount: 2 };
    },
  },
  'a machine maps its own name to loopback': {
    async inject({ cluster, first }) {
      await restartWith(cluster, [first], {}, (node) => mapNameToLoopback(cluster, node));
      return { reporters: [first], says: ON_LOOPBACK, absent: [first], never: /QUORUM_UNREACHABLE/ };
    },
  },
  'all machines of a new cluster map their own names to loopback': {
    async inject({ cluster }) {
      await restartWith(cluster, cluster.nodes, {}, (node) => {
        node.wipeDisk();
        mapNameToLoopback(cluster, node);
      });
      return { reporters: cluster.nodes, says: ON_LOOPBACK, never: /WAITING_FOR_MEMBERS/, clusterCount: 3 };
    },
  },
  'a member has another major app version': {
    async inject({ cluster, first }) {
      await restartWith(cluster, [first], { 'aeron.cluster.app.version': '1.0.1' });
      return { reporters: [first], says: /aeron.cluster.app.version\): found=0.0.1 own=1.0.1. .*major/ };
    },
  },
  'all members get another major app version': {
    async inject({ cluster }) {
      await cluster.snapshot();
      await restartWith(cluster, cluster.nodes, { 'aeron.cluster.app.version': '1.0.1' });
      return { reporters: cluster.nodes, says: /aeron.cluster.app.version\): found=0.0.1 own=1.0.1. .*major/ };
    },
  },
  'a member has the volume of another cluster': {
    async inject({ cluster, first }) {
      await first.stop();
      const options = { canRepair: false, onError() {} };
      const files = new MemberFiles(cluster.world.platform(first.host.name), '/data/cluster', options);
      files.change({ incarnationId: 7 });
      files.close();
      first.start();
      const says = /another cluster: foundIncarnationId=\w+ ownIncarnationId=0+7.*CLUSTER_PEER_REJECTED/;
      return { reporters: [first], says, clusterCount: 2, never: /QUORUM_UNREACHABLE/ };
    },
  },
  'all members move, and know only their own new address': {
    async inject({ cluster }) {
      await Promise.all(cluster.nodes.map((node) => node.stop()));
      for (const machine of cluster.nodes.map((node) => new MemberMachine(cluster, node))) {
        machine.moveTo(machine.nextAddress());
        machine.start();
      }
      return { reporters: cluster.nodes, says: /MOVED_MEMBER_ISOLATED/, absent: cluster.nodes };
    },
  },
  "the leader's disk is full": {
    properties: { 'aeron.cluster.retention.snapshots': '2', 'aeron.cluster.retention.interval': '100ms' },
    async inject({ cluster, leader, write }) {
      await cluster.snapshot();
      leader.fillDisk();
      // Another process takes all space that the member frees.
      const volume = leader.host.disk.volumeOf('/data');
      void cluster.throughout(60_000, () => Object.assign(volume, { capacity: volume.used }));
      await cluster.until(() => cluster.leader !== undefined && cluster.leader !== leader);
      await write();
      cluster.requestSnapshot();
      return { reporters: [leader], says: /disk.*STORAGE_SPACE/, never: /REPAIR_NEEDED/, absent: [leader] };
    },
  },
  "the leader's disk is nearly full": {
    properties: { 'aeron.cluster.retention.snapshots': '2', 'aeron.cluster.retention.interval': '100ms' },
    async inject({ cluster, leader, write }) {
      await cluster.snapshot();
      leader.fillDisk(1_000_000);
      await cluster.until(() => cluster.leader !== undefined && cluster.leader !== leader);
      await write();
      return { reporters: [leader], says: /less free disk space/, isServing: true, warning: /less free disk space/ };
    },
  },
  'all disks are nearly full': {
    async inject({ cluster, leader }) {
      cluster.nodes.map((node) => node.fillDisk(1_500_000));
      return { reporters: [leader], says: /disk.*STORAGE_SPACE/ };
    },
  },
  'all disks stall': {
    async inject({ cluster, leader }) {
      const client = await cluster.connect();
      cluster.nodes.map(({ disk }) => disk.slowSyncs(Number.POSITIVE_INFINITY));
      await client.offerAsync('1');
      return { reporters: [leader], says: /archive.* (to write and sync|its disk is hung)/ };
    },
  },
  'the log of a member is corrupt, and the other archives are unreachable': {
    async inject({ cluster, leader, first, second }) {
      await cluster.snapshot();
      await first.stop();
      corruptRecordings(first);
      blockArchives(cluster, [leader, second]);
      first.start();
      return { reporters: [first], says: /REPAIR_NEEDED/ };
    },
  },
  'all logs are corrupt': {
    async inject({ cluster }) {
      await restartWith(cluster, cluster.nodes, {}, corruptRecordings);
      return { reporters: cluster.nodes, says: /NO_INTACT_COPY/ };
    },
  },
  'the volumes of a majority are not mounted': {
    async inject({ cluster, first, second }) {
      await restartWith(cluster, cluster.nodes, {}, (node) => [first, second].includes(node) && node.wipeDisk());
      return {
        reporters: [first, second],
        says: pattern(`lostIds=(${first.id},${second.id}|${second.id},${first.id}).*MAJORITY_LOST`),
      };
    },
  },
  'only one restored member runs': {
    async inject({ cluster, leader, first, second }) {
      await restore(cluster, first);
      first.start();
      const says = pattern(`memberIds=${idsOf(leader, second)}.*WAITING_FOR_RESTORE`);
      return { reporters: [first], says, absent: [leader, second] };
    },
  },
  'only one member was restored': {
    async inject({ cluster, leader, first, second }) {
      await restore(cluster, first);
      leader.wipeDisk();
      second.wipeDisk();
      cluster.nodes.map((node) => node.start());
      return { reporters: [first], says: /RESTORE_MISMATCH/, absent: cluster.nodes };
    },
  },
  'the members keep throwing errors': {
    async inject({ cluster, defer }) {
      const { onMessage } = ClockSynchroniser.prototype;
      defer(() => Object.assign(ClockSynchroniser.prototype, { onMessage }));
      ClockSynchroniser.prototype.onMessage = () => {
        throw new TypeError('an injected bug');
      };
      return { reporters: cluster.nodes, says: /an injected bug.*MEMBER_FAILING/ };
    },
  },
  'a patch release behaves differently': {
    async inject({ cluster, first, write }) {
      const service = () => ({ ...createWriteList(), writes: [7] });
      await first.stop();
      first.disk.delete(RESULTS_FILE);
      cluster.deploy(first, { service, appVersion: '0.0.2' });
      first.start();
      // The member may notice the difference before its election ends.
      await cluster.until(() => first.role !== undefined || first.errors.length > 0);
      await write();
      return { reporters: [first], says: /versions 0.0.1 and 0.0.2 of the service disagree/, absent: [first] };
    },
  },
  'the service is not deterministic, and no majority agrees': {
    async inject({ cluster, write }) {
      for (const node of cluster.nodes) {
        node.service?.writes.push(node.id);
      }
      write().catch(() => undefined); // The cluster may hold the response for good.
      return { reporters: cluster.nodes, says: /no majority of the members agrees.*CLUSTER_DIVERGED/ };
    },
  },
  'only the snapshots differ, and no majority agrees': {
    async inject({ cluster }) {
      for (const node of cluster.nodes) {
        node.service?.writes.push(node.id);
      }
      cluster.requestSnapshot();
      const says = /the snapshots differ/;
      return { reporters: cluster.nodes, says, finding: /snapshot/, isServing: true };
    },
  },
  'a member diverges again after its restart, and the other archives are unreachable': {
    async inject({ cluster, leader, first, second }) {
      await first.stop();
      blockArchives(cluster, [leader, second]);
      first.disk.delete(RESULTS_FILE);
      cluster.deploy(first, { service: () => ({ ...createWriteList(), writes: [7] }) });
      first.start();
      await cluster.until(() => first.errors.some((error) => isAeronError(error, 'CLUSTER_DIVERGED')));
      return { reporters: [first], says: /(\d|its state) diverged.*CLUSTER_DIVERGED/, absent: [first] };
    },
  },
  'the service hangs on an entry': {
    async inject({ cluster }) {
      // An endless loop would stop the simulation too. So the services pause, and their counters show an entry.
      for (const node of cluster.nodes) {
        node.pause('service');
        node.counter('CONTAINER_ENTRY')?.set(1216);
      }
      return { reporters: cluster.nodes, says: /logPosition=1216.*SERVICE_STALLED/, absent: cluster.nodes };
    },
  },
  'the service of a restarted member does not start': {
    async inject({ cluster, first }) {
      await first.stop();
      first.start();
      first.pause('service');
      await cluster.advance(100);
      return { reporters: [first], says: /waiting for its services/ };
    },
  },
  'a member lacks the keys of the others': {
    hasKeys: true,
    async inject({ cluster, first }) {
      const key = testKey(cluster.world.platform('clients').cryptography, first.host.name);
      await restartWith(cluster, [first], {}, () => writeKeys(cluster.world, first.host.name, key, [key]));
      return { reporters: [first], says: /SECURITY_UNKNOWN_KEY/, absent: cluster.nodes };
    },
  },
};

async function restartWith(
  cluster: Cluster,
  nodes: readonly Node[],
  properties: Readonly<Record<string, string>>,
  change: (node: Node) => unknown = () => undefined,
): Promise<void> {
  await Promise.all(nodes.map((node) => node.stop()));
  for (const node of nodes) {
    change(node);
    Object.assign(node.properties, properties);
    node.start();
  }
  await cluster.advance(1);
}

export function blockArchives(cluster: Cluster, nodes: readonly Node[]): void {
  const ports = nodes.map(({ address }) => Number(memberFromAddress(0, address).archiveEndpoint.split(':')[1]));
  cluster.world.network.filters.push(({ targetPort }) => ports.includes(targetPort));
}

/** Gives the machine's next processes the `/etc/hosts` of Debian. The other machines still resolve its real address. */
function mapNameToLoopback({ world }: Cluster, { host }: Node): void {
  const createPlatform = world.platform.bind(world);
  world.platform = (...args) => {
    const platform = createPlatform(...args);
    if (args[0] === host.name) {
      platform.dns.lookup = (name) => world.names.lookup(name === host.name ? '127.0.1.1' : name);
    }
    return platform;
  };
}

/** Resolves when the member has joined its cluster, but has not received the log yet. */
async function startWithNewDisk(cluster: Cluster, node: Node): Promise<void> {
  node.wipeDisk();
  node.start();
  const machine = new MemberMachine(cluster, node);
  await cluster.until(() => machine.record?.incarnationId !== undefined);
}

/** Takes a backup, stops all members, and restores the backup on one of them. */
async function restore(cluster: Cluster, node: Node): Promise<void> {
  const endpoints = cluster.nodes.map(({ address }) => memberFromAddress(0, address).consensusEndpoint).join();
  await runTool(cluster, VAULT, [BACKUP, 'backup', endpoints]);
  await Promise.all(cluster.nodes.map((each) => each.stop()));
  cluster.permitLoss();
  await new MemberMachine(cluster, node).restore(VAULT, BACKUP, []);
}
