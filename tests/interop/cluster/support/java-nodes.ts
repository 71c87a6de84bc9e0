// SPDX-License-Identifier: Apache-2.0
/** How `ClusterNodes` starts nodes that are Java Aeron's, wholly or in part. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ClusterNodes, type ClusterNodesOptions, type Launcher } from '../../../support/cluster-nodes.ts';
import { readCounters } from '../../../support/member-status.ts';
import { LONG_LEADER_TIMEOUTS, LONG_TIMEOUTS } from '../../../support/timeouts.ts';
import { JavaPeer } from '../../support/java-peer.ts';
import { JAVA_AERON_VERSION } from '../../support/java-versions.ts';

export const CLUSTER_VERSION = JAVA_AERON_VERSION;

/** Who runs consensus module and service of a node. */
export type NodeKind = 'ours' | 'java' | 'our module, Java service' | 'Java module, our service';

type Properties = Readonly<Record<string, string>>;

const COUNTING_SERVICE = fileURLToPath(new URL('../programs/counting-service.mjs', import.meta.url));
const MARK_FILES = ['archive/archive-mark.dat', 'cluster/cluster-mark.dat', 'cluster/cluster-mark-service-0.dat'];
const SETTINGS = { ...LONG_TIMEOUTS, ...LONG_LEADER_TIMEOUTS, 'aeron.archive.segment.file.length': '4194304' };

/** Starts a node of each kind. Each has its own processes. They may not have a leader yet. */
export function startMixedNodes(
  kinds: readonly (NodeKind | Launcher)[],
  { properties, service = COUNTING_SERVICE }: Pick<ClusterNodesOptions, 'properties' | 'service'> = {},
): Promise<ClusterNodes> {
  return ClusterNodes.start({
    count: kinds.length,
    service,
    properties: { ...SETTINGS, 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL', ...properties },
    launcher(nodes, memberId) {
      const kind = kinds[memberId] ?? 'ours';
      return (typeof kind === 'string' ? ofKind(kind) : kind)(nodes, memberId);
    },
  });
}

/** A node that was down need not be of the same kind as before. @param ownProperties for the parts that are ours. */
export function ofKind(kind: NodeKind, ownProperties: Properties = {}, javaProperties: Properties = {}): Launcher {
  return async (nodes, memberId) => {
    if (kind === 'ours') {
      return nodes.runProgram(memberId, ownProperties);
    }
    const peer = await JavaPeer.start(CLUSTER_VERSION, 'ClusterPeer');
    const hasOurDriver = kind === 'our module, Java service';
    nodes.attach(memberId, {
      driverPid: hasOurDriver ? undefined : peer.process.pid,
      stop: () => peer.stop(),
      kill: () => peer.kill(),
    });
    if (hasOurDriver) {
      await nodes.runProgram(memberId, ownProperties, ['--parts', 'driver,archive,module']);
      await peer.call('service', 'service', nodes.directory(memberId, 'driver'), nodes.directory(memberId));
      return;
    }
    await startInPeer(peer, nodes, memberId, kind === 'java', javaProperties);
    if (kind !== 'java') {
      await nodes.runProgram(memberId, ownProperties, ['--parts', 'service']);
    }
  };
}

/** For clusters in which each node is wholly ours or wholly Java Aeron's. */
export function kindOf(nodes: ClusterNodes, memberId: number): NodeKind {
  return nodes.isOurs(memberId) ? 'ours' : 'java';
}

/** Kills a node, so that a Java node can start on its files immediately. */
export async function killForRestart(nodes: ClusterNodes, memberId: number): Promise<void> {
  await nodes.kill(memberId);
  // Java Aeron would mistake them for those of a running node until its driver timeout, and refuse to start.
  for (const file of MARK_FILES) {
    rmSync(join(nodes.directory(memberId), file), { force: true });
  }
}

/**
 * Waits until all running nodes have committed the same log, and their services have read it. A Java
 * service that is behind when its leader goes never joins the next log (docs/interop.md).
 *
 * @returns the id of the leader.
 */
export function untilCaughtUp(nodes: ClusterNodes, logStreamId = '100'): Promise<number> {
  const logReader = new RegExp(`^sub-pos: \\d+ -?\\d+ ${logStreamId} `);
  return nodes.until(() => {
    const leaderId = nodes.settledLeader();
    if (leaderId === undefined) {
      return undefined;
    }
    const position = nodes.status(leaderId)?.commitPosition;
    const isCaughtUp = (memberId: number): boolean =>
      nodes.status(memberId)?.commitPosition === position &&
      readCounters(nodes.directory(memberId, 'driver')).every(
        ({ label, value }) => !logReader.test(label) || value >= (position ?? 0),
      );
    return nodes.runningIds.every(isCaughtUp) ? leaderId : undefined;
  }, 'all nodes have the same log');
}

export interface JavaNodesOptions extends Pick<ClusterNodesOptions, 'count' | 'properties'> {
  /** Whether the nodes run the Java echo service, which responds with `number:text`. Default true. */
  readonly hasService?: boolean;
}

/** Starts Java nodes in one Java process, which knows each by its member id. Default: one node. */
export function startJavaNodes(
  peer: JavaPeer,
  { count = 1, hasService = true, properties }: JavaNodesOptions = {},
): Promise<ClusterNodes> {
  const launcher: Launcher = async (nodes, memberId) => {
    await startInPeer(peer, nodes, memberId, hasService);
    const stop = () => peer.call('stop-node', String(memberId));
    nodes.attach(memberId, { driverPid: peer.process.pid, stop, kill: stop });
  };
  return ClusterNodes.start({ count, properties: { ...SETTINGS, ...properties }, launcher });
}

async function startInPeer(
  peer: JavaPeer,
  nodes: ClusterNodes,
  memberId: number,
  hasService: boolean,
  properties: Properties = {},
): Promise<void> {
  const directories = [nodes.directory(memberId, 'driver'), nodes.directory(memberId)];
  const settings = Object.entries({ ...nodes.properties, ...properties }).map(([name, value]) => `${name}=${value}`);
  await peer.call('node', String(memberId), ...directories, memberId, nodes.members, hasService ? 1 : 0, ...settings);
}
