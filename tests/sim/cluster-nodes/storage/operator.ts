// SPDX-License-Identifier: Apache-2.0
/** All that the operator does. It uses only documented commands, and knows only what they and the members print. */
import { dirname } from 'node:path/posix';
import { ClusterTool, type ClusterToolOptions } from '@aeron/cluster';
import type { SimulatedNode } from '@aeron/cluster/testing';
import { resolveSettings } from '@aeron/core/internal';
import { COMMANDS } from '@aeron/topics/tool/commands';
import { toolSettings } from '@aeron/topics/tool/tool-settings';
import { BACKUP, PROPERTIES, VAULT } from '../backup/backup-fixture.ts';
import { type Cluster, runTool, type ToolResult } from '../operator/machine.ts';
import { LIVENESS_LIMIT_MS, type StorageClusterFixture, volumeOf } from './fixture.ts';
import { RESERVE_LENGTH, UNIT_LENGTH } from './plan.ts';
import type { TopicsModel } from './topics-model.ts';

const CLUSTER_DIRECTORY = '/data/cluster';
/** Another volume than that of the member, so the backup takes none of its space. */
const MOUNTED_BACKUP = '/dev/shm/backup';
/** After a power failure, a tool considers a member running until its mark file is this old. */
const MARK_TTL_MS = 11_000;
const TOOL_LIMIT_MS = 180_000;
const ACCEPT_ADVICE = /--accept-incarnation (\S+)/;
const TOOL_PROPERTIES = { ...PROPERTIES, 'aeron.archive.low.storage.space.threshold': String(UNIT_LENGTH) };

/** A backup that was reported as complete. */
export interface Point {
  readonly id: number;
  readonly snapshotPosition: number;
  readonly logPosition: number;
  readonly incarnation: number;
  /** The value of `--to`, for a restore that stops before the end of the point's log. */
  readonly to?: string;
  readonly model: TopicsModel;
  /** A disk on which the member ran well at that time. */
  readonly diskBytes: number;
}

export class StorageOperator {
  points: Point[] = [];
  readonly #site: StorageClusterFixture;
  /** The incarnation of the last backup that succeeded. */
  #acceptedIncarnation = 0;

  constructor(site: StorageClusterFixture) {
    this.#site = site;
  }

  /** @returns the values that the command has printed for `restore --to`. */
  async deleteTopic(name: string): Promise<unknown[]> {
    const { model } = this.#site;
    const rows = await this.#topicsTool<{ existedAt: string; logPosition: number }>('delete', name);
    model.topics.delete(name);
    model.deletedTopics.add(name);
    return rows.flatMap(({ existedAt, logPosition }) => [existedAt, logPosition]);
  }

  /** Only a crash justifies a failure, and then the command is run again. A new incarnation is accepted. */
  async backUp(rules: ClusterToolOptions = {}): Promise<void> {
    for (let acceptedIncarnation: string | undefined; ;) {
      await this.awaitService();
      const { crashCount } = this.#site;
      const { isDone, text } = await this.tryBackUp(undefined, {
        ...rules,
        ...(acceptedIncarnation && { acceptedIncarnation }),
      });
      if (isDone) {
        this.#acceptedIncarnation = this.#site.incarnation;
        return;
      }
      if (
        this.#acceptedIncarnation !== this.#site.incarnation &&
        acceptedIncarnation === undefined &&
        ACCEPT_ADVICE.test(text)
      ) {
        acceptedIncarnation = ACCEPT_ADVICE.exec(text)?.[1];
      } else if (crashCount === this.#site.crashCount) {
        throw new Error(`service cannot be restored: the backup of a healthy server fails: ${text}`);
      }
    }
  }

  /** Backs up after a mistake. If all members could still replay an earlier moment, the new point must restore it. */
  async backUpToRescue(moment: Required<Pick<Point, 'logPosition' | 'model' | 'to'>>, rules?: ClusterToolOptions) {
    const { cluster } = this.#site;
    await this.backUp(rules);
    const last = this.points.at(-1) as Point;
    const canReplay = ({ host }: SimulatedNode): boolean =>
      new ClusterTool(CLUSTER_DIRECTORY, { platform: cluster.world.platform(host.name) })
        .recordingLog()
        .some(({ type, isValid, logPosition }) => type === 'SNAPSHOT' && isValid && logPosition <= moment.logPosition);
    if (last.snapshotPosition <= moment.logPosition || cluster.nodes.every(canReplay)) {
      this.points.splice(-1, 0, { ...last, ...moment });
    }
  }

  async tryBackUp(killAfterMs = TOOL_LIMIT_MS, options: ClusterToolOptions = {}): Promise<ToolResult> {
    const site = this.#site;
    const usedLength = (): number => Math.max(...site.cluster.nodes.map((node) => volumeOf(node).used));
    const [acknowledgedPosition = 0, usedBefore] = [site.commitPosition, usedLength()];
    const result = await this.#clusterTool(VAULT, [BACKUP, 'backup', this.#endpoints], options, killAfterMs);
    const line = /backup is complete.*/.exec(result.text)?.[0] ?? '';
    const logPosition = figureOf('logPosition', line);
    if (result.isDone && logPosition < acknowledgedPosition) {
      throw new Error(
        `a point lacks acknowledged entries: acknowledgedPosition=${acknowledgedPosition}: ${result.text}`,
      );
    }
    if (result.isDone && this.#isReplaced && options.acceptedIncarnation === undefined) {
      throw new Error(`a backup takes another cluster unasked: ${result.text}`);
    }
    if (logPosition >= 0) {
      const diskBytes = Math.max(usedBefore, usedLength()) + 2 * RESERVE_LENGTH;
      const [id, snapshotPosition] = [figureOf('point', line), figureOf('snapshotPosition', line)];
      const { incarnation } = site;
      this.points.push({
        id,
        incarnation,
        snapshotPosition,
        logPosition,
        model: site.model.at(logPosition),
        diskBytes,
      });
      await this.#forgetPruned(options.keepWithinMs === 0 ? 1 : Number(options.keepLast ?? Number.POSITIVE_INFINITY));
    }
    return result;
  }

  /** The command may be killed. Each point that is still listed must restore. */
  async prune(keepLast: number, killAfterMs?: number): Promise<void> {
    await this.#clusterTool(VAULT, [BACKUP, 'prune-points'], { keepLast }, killAfterMs);
    this.#site.cluster.world.host(VAULT).losePower();
    await this.#forgetPruned(keepLast);
  }

  /**
   * Repairs a topic from the backup, if there is one, and accepts the loss of what stays corrupt. @returns how many
   * messages.
   */
  async repair(name: string): Promise<number> {
    const { cluster, model } = this.#site;
    const isCorrupt = async (): Promise<boolean> => (await this.#topicsTool('verify', name)).length > 0;
    if (!(await isCorrupt())) {
      return 0;
    }
    for (const node of this.points.length > 0 ? cluster.nodes : []) {
      await this.#repair(node);
    }
    const losses = await this.#site.within('giving up messages', this.#acceptLoss(name));
    for (const { firstOffset, nextOffset } of losses) {
      model.giveUp(name, ({ offset }) => offset >= firstOffset && offset < nextOffset);
    }
    if (await isCorrupt()) {
      throw new Error(`service cannot be restored: the topic is corrupt after accept-loss: topic=${name}`);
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
    const { id: pointId, to } = point;
    const isAmbiguous = this.points.some(({ incarnation }) => incarnation !== point.incarnation);
    const options = to === undefined || isAmbiguous ? { pointId, to } : { to };
    site.stop();
    site.cluster.permitLoss();
    for (const node of nodes) {
      node.wipeDisk();
      volumeOf(node).capacity = point.diskBytes;
      const words = [this.#mountBackup(node), 'restore', CLUSTER_DIRECTORY, '/data/archive', ...addresses];
      const { isDone, text } = await this.#clusterTool(node.host.name, words, options);
      if (!isDone && site.hadWrongClock && to?.endsWith('Z') && /cluster time was ahead|does not cover/.test(text)) {
        return this.restore({ ...point, to: String(point.logPosition) }, nodes);
      }
      if (!isDone) {
        throw new Error(`restore fails: ${text}`);
      }
    }
    site.model = point.model.at(point.logPosition);
    site.incarnation++;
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

  /** If nothing is left to continue with, the command advises to restore a backup. */
  async #salvage(node: SimulatedNode): Promise<void> {
    const site = this.#site;
    const point = this.points.at(-1);
    site.count('salvage');
    site.stop();
    await site.cluster.advance(MARK_TTL_MS);
    site.cluster.permitLoss();
    const { isDone, text } = await this.#clusterTool(node.host.name, [CLUSTER_DIRECTORY, 'salvage']);
    if (isDone) {
      const keptPosition = figureOf('logPosition', /^retained: .*/m.exec(text)?.[0] ?? '');
      site.model = text.includes('discarded: nothing') ? site.model : site.model.at(keptPosition);
      site.incarnation++;
      site.start();
    } else if (point !== undefined && text.includes('To roll back to a backup')) {
      await this.restore(point, site.cluster.nodes);
    } else {
      throw new Error(`service cannot be restored: salvage fails: ${text}`);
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

  /** While a member may still have a copy, the command advises to start all members, and to retry. */
  async #acceptLoss(name: string): Promise<{ readonly firstOffset: number; readonly nextOffset: number }[]> {
    try {
      return await this.#topicsTool('accept-loss', name);
    } catch (error) {
      if (!String(error).includes('and retry')) {
        throw error;
      }
      await this.awaitService();
      await this.#site.cluster.advance(2000);
      return this.#acceptLoss(name);
    }
  }

  /** Whether the newest point is from another cluster than the one that runs. */
  get #isReplaced(): boolean {
    return (this.points.at(-1)?.incarnation ?? this.#site.incarnation) !== this.#site.incarnation;
  }

  /** @throws Error if a point is gone that was the last of its cluster, or among the newest `keepLast`. */
  async #forgetPruned(keepLast: number): Promise<void> {
    const { text } = await this.#clusterTool(VAULT, [BACKUP, 'list-points']);
    const ids = Array.from(text.matchAll(/^point=(\d+)/gm), ([, id]) => Number(id));
    for (const { id, incarnation } of this.points.filter((point) => !ids.includes(point.id))) {
      const isLast = !this.points.some((other) => other.incarnation === incarnation && other.id > id);
      if (isLast || ids.filter((other) => other > id).length < keepLast) {
        throw new Error(`pruning has deleted a point that must stay: point=${id} left=${ids}`);
      }
    }
    this.points = this.points.filter(({ id }) => ids.includes(id));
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
      host.disk.putDurableFile(target, file.readData(), file.length);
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
          connectTo: () => Promise.reject(new Error('there is no other server')),
          showProgress: () => undefined,
          async *input() {},
          print: async (printed) => void lines.push(...printed),
          warn: (text) => site.cluster.note(text),
        },
        ...args,
      )
      .catch((error) => (name === 'verify' && error.code === 'MESSAGES_CORRUPT') || Promise.reject(error));
    await site.within(`aeron-topics ${name}`, running ?? Promise.reject(new Error('there is no such command')));
    site.cluster.note(`aeron-topics ${name} ${args.join(' ')}: ${lines.join(' / ')}`);
    return lines.map((line) => JSON.parse(line));
  }
}

/** @returns -1 if the text has no such figure. */
function figureOf(name: string, text: string): number {
  return Number(new RegExp(`\\b${name}=(\\d+)`).exec(text)?.[1] ?? -1);
}
