// SPDX-License-Identifier: Apache-2.0
/** All that the operator does. It uses only documented commands, and knows only what they and the members print. */
import { dirname } from 'node:path/posix';
import type { ClusterToolOptions } from '@aeron/cluster';
import type { SimulatedNode } from '@aeron/cluster/testing';
import { resolveSettings } from '@aeron/core/internal';
import { COMMANDS } from '@aeron/topics/tool/commands';
import { toolSettings } from '@aeron/topics/tool/tool-settings';
import { BACKUP, PROPERTIES, VAULT } from '../backup/backup-stage.ts';
import { type Cluster, runTool, type ToolResult } from '../operator/machine.ts';
import { RESERVE_LENGTH, UNIT_LENGTH } from './plan.ts';
import { LIVENESS_LIMIT_MS, type Site, volumeOf } from './site.ts';
import type { TopicsModel } from './topics-model.ts';

const CLUSTER_DIRECTORY = '/data/cluster';
/** Another volume than that of the member, so the backup takes none of its room. */
const MOUNTED_BACKUP = '/dev/shm/backup';
/** After a power cut, a tool takes a member for running until its mark file is this old. */
const MARK_LIFE_MS = 11_000;
const TOOL_LIMIT_MS = 180_000;
const TOOL_PROPERTIES = { ...PROPERTIES, 'aeron.archive.low.storage.space.threshold': String(UNIT_LENGTH) };

/** A backup that was called complete. */
export interface Point {
  readonly id: number;
  readonly snapshotPosition: number;
  readonly logPosition: number;
  /** Whether the restore stops before the end of the point's log. */
  readonly isEarly?: true;
  readonly model: TopicsModel;
  /** A disk on which the member ran well at that time. */
  readonly diskBytes: number;
}

export class Operator {
  points: Point[] = [];
  readonly #site: Site;

  constructor(site: Site) {
    this.#site = site;
  }

  async deleteTopic(name: string): Promise<void> {
    const { model } = this.#site;
    await this.#topicsTool('delete', name);
    model.topics.delete(name);
    model.deletedTopics.add(name);
  }

  /** Only a crash excuses a failure, and then the command is run again. */
  async backUp(): Promise<void> {
    for (;;) {
      await this.awaitService();
      const { crashCount } = this.#site;
      const { isDone, text } = await this.tryBackUp();
      if (isDone) {
        return;
      }
      if (crashCount === this.#site.crashCount) {
        throw new Error(`no way back to service: the backup of a healthy server fails: ${text}`);
      }
    }
  }

  async tryBackUp(killAfterMs = TOOL_LIMIT_MS): Promise<ToolResult> {
    const site = this.#site;
    const usedLength = (): number => Math.max(...site.cluster.nodes.map((node) => volumeOf(node).used));
    const [answeredPosition = 0, usedBefore] = [site.commitPosition, usedLength()];
    const result = await this.#clusterTool(VAULT, [BACKUP, 'backup', this.#endpoints], {}, killAfterMs);
    const line = /backup is complete.*/.exec(result.text)?.[0] ?? '';
    const logPosition = figureOf('logPosition', line);
    if (result.isDone && logPosition < answeredPosition) {
      throw new Error(`a point lacks answered entries: answeredPosition=${answeredPosition}: ${result.text}`);
    }
    if (logPosition >= 0) {
      const diskBytes = Math.max(usedBefore, usedLength()) + 2 * RESERVE_LENGTH;
      const [id, snapshotPosition] = [figureOf('point', line), figureOf('snapshotPosition', line)];
      this.points.push({ id, snapshotPosition, logPosition, model: site.model.at(logPosition), diskBytes });
    }
    return result;
  }

  /** The command may be killed. Each point that is still listed must restore. */
  async prune(keepLast: number, killAfterMs?: number): Promise<void> {
    const listIds = async (): Promise<number[]> => {
      const { text } = await this.#clusterTool(VAULT, [BACKUP, 'list-points']);
      return Array.from(text.matchAll(/^point=(\d+)/gm), ([, id]) => Number(id)).sort((a, b) => a - b);
    };
    const before = await listIds();
    await this.#clusterTool(VAULT, [BACKUP, 'prune-points'], { keepLast }, killAfterMs);
    this.#site.cluster.world.host(VAULT).losePower();
    const after = await listIds();
    const prunedIds = before.slice(0, -keepLast).filter((id) => !after.includes(id));
    this.points = this.points.filter(({ id }) => !prunedIds.includes(id));
  }

  /** Repairs a topic from the backup, if there is one, and gives up what stays damaged. @returns how many messages. */
  async repair(name: string): Promise<number> {
    const { cluster, model } = this.#site;
    const isDamaged = async (): Promise<boolean> => (await this.#topicsTool('verify', name)).length > 0;
    if (!(await isDamaged())) {
      return 0;
    }
    for (const node of this.points.length > 0 ? cluster.nodes : []) {
      await this.#repair(node);
    }
    const losses = await this.#site.within('giving up messages', this.#acceptLoss(name));
    for (const { firstOffset, nextOffset } of losses) {
      model.giveUp(name, ({ offset }) => offset >= firstOffset && offset < nextOffset);
    }
    if (await isDamaged()) {
      throw new Error(`no way back to service: the topic is damaged after accept-loss: topic=${name}`);
    }
    return losses.reduce((sum, { firstOffset, nextOffset }) => sum + nextOffset - firstOffset, 0);
  }

  follow(signal: AbortSignal): Promise<ToolResult> {
    return this.#clusterTool(VAULT, [BACKUP, 'backup', this.#endpoints], { follow: true, signal });
  }

  /** Replaces the cluster by these members, with the state of the point. */
  async restore(point: Point, nodes: readonly SimulatedNode[]): Promise<void> {
    const site = this.#site;
    const addresses = nodes.length < site.cluster.nodes.length ? nodes.map(({ address }) => address) : [];
    const options = { pointId: point.id, ...(point.isEarly && { to: String(point.logPosition) }) };
    site.stop();
    site.cluster.permitLoss();
    for (const node of nodes) {
      node.wipeDisk();
      volumeOf(node).capacity = point.diskBytes;
      const words = [this.#mountBackup(node), 'restore', CLUSTER_DIRECTORY, '/data/archive', ...addresses];
      const { isDone, text } = await this.#clusterTool(node.host.name, words, options);
      if (!isDone) {
        throw new Error(`restore fails: ${text}`);
      }
    }
    site.model = point.model.at(point.logPosition);
    site.start(nodes);
  }

  /** Waits until all members are ready, and follows the advice of one that refuses to start. */
  async awaitService(): Promise<void> {
    const site = this.#site;
    const { cluster } = site;
    const isReady = (node: SimulatedNode): boolean =>
      node.isReady && node.leadershipTermId === cluster.leader?.leadershipTermId;
    const advised = (): SimulatedNode | undefined =>
      cluster.nodes.find(({ failure }) => failure?.message.includes(`cluster-tool ${CLUSTER_DIRECTORY} salvage`));
    const wait = (condition: () => boolean) => site.within('readiness', cluster.until(condition, LIVENESS_LIMIT_MS));
    await wait(() => cluster.nodes.every(isReady) || advised() !== undefined);
    const node = advised();
    if (node !== undefined) {
      await this.#salvage(node);
      await wait(() => cluster.nodes.every(isReady));
    }
  }

  /** If nothing is left to go on with, the command says to restore a backup. */
  async #salvage(node: SimulatedNode): Promise<void> {
    const site = this.#site;
    const point = this.points.at(-1);
    site.count('salvage');
    site.stop();
    await site.cluster.advance(MARK_LIFE_MS);
    site.cluster.permitLoss();
    const { isDone, text } = await this.#clusterTool(node.host.name, [CLUSTER_DIRECTORY, 'salvage']);
    if (isDone) {
      const keptPosition = figureOf('logPosition', /^kept: .*/m.exec(text)?.[0] ?? '');
      site.model = text.includes('given up: nothing') ? site.model : site.model.at(keptPosition);
      site.start();
    } else if (point !== undefined && text.includes('To go back to a backup')) {
      await this.restore(point, site.cluster.nodes);
    } else {
      throw new Error(`no way back to service: salvage fails: ${text}`);
    }
  }

  /** A crash of the machine ends the command, and it is run again. */
  async #repair(node: SimulatedNode): Promise<void> {
    const { crashCount } = this.#site;
    await this.#clusterTool(
      node.host.name,
      [CLUSTER_DIRECTORY, 'repair', this.#mountBackup(node)],
      {},
      LIVENESS_LIMIT_MS,
    );
    return crashCount === this.#site.crashCount ? undefined : this.#repair(node);
  }

  /** While a member may still have a copy, the command says to start all members, and to try again. */
  async #acceptLoss(name: string): Promise<{ readonly firstOffset: number; readonly nextOffset: number }[]> {
    try {
      return await this.#topicsTool('accept-loss', name);
    } catch (error) {
      if (!String(error).includes('and try again')) {
        throw error;
      }
      await this.awaitService();
      await this.#site.cluster.advance(2000);
      return this.#acceptLoss(name);
    }
  }

  get #endpoints(): string {
    return this.#site.cluster.nodes.map(({ id }) => `node${id}:${9003 + 100 * id}`).join();
  }

  #mountBackup({ host }: SimulatedNode): string {
    const { world } = this.#site.cluster;
    const { disk } = world.host(VAULT);
    const { files } = world.platform(host.name);
    files.deleteTree(MOUNTED_BACKUP);
    for (const path of disk.filesBelow(BACKUP)) {
      const file = disk.file('read', path);
      const target = path.replace(BACKUP, MOUNTED_BACKUP);
      files.createDirectories(dirname(target));
      host.disk.plantFile(target, file.readData(), file.length);
    }
    return MOUNTED_BACKUP;
  }

  #clusterTool(host: string, words: readonly string[], options: ClusterToolOptions = {}, killAfterMs = TOOL_LIMIT_MS) {
    const given = { properties: TOOL_PROPERTIES, ...options };
    return runTool(this.#site.cluster as Cluster, host, words, killAfterMs, undefined, given);
  }

  /** Runs `aeron-topics --json`. @returns its objects. */
  async #topicsTool<Row>(name: string, ...args: string[]): Promise<Row[]> {
    const site = this.#site;
    const lines: string[] = [];
    const running = COMMANDS[name]
      ?.run(
        {
          client: site.client,
          settings: resolveSettings(toolSettings, {}),
          isJson: true,
          signal: new AbortController().signal,
          nowMs: site.cluster.nowMs,
          connectTo: () => Promise.reject(new Error('there is no other server')),
          showProgress: () => undefined,
          async *input() {},
          print: async (printed) => void lines.push(...printed),
          warn: (text) => site.cluster.note(text),
        },
        ...args,
      )
      .catch((error) => (name === 'verify' && error.code === 'MESSAGES_DAMAGED') || Promise.reject(error));
    await site.within(`aeron-topics ${name}`, running ?? Promise.reject(new Error('there is no such command')));
    site.cluster.note(`aeron-topics ${name} ${args.join(' ')}: ${lines.join(' / ')}`);
    return lines.map((line) => JSON.parse(line));
  }
}

/** @returns -1 if the text has no such figure. */
function figureOf(name: string, text: string): number {
  return Number(new RegExp(`\\b${name}=(\\d+)`).exec(text)?.[1] ?? -1);
}
