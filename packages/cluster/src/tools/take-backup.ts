// SPDX-License-Identifier: Apache-2.0
/** The command `backup`, which creates a restore point. With `--follow`, it then keeps copying new data. */

import { localAddressFinder } from '@aeron/archive/internal';
import { delay } from '@aeron/client/internal';
import {
  isAeronError,
  isLoopbackEndpoint,
  NS_PER_MS,
  type Task,
  toError,
  until,
  withFields,
  withPolling,
  withTimeout,
} from '@aeron/core/internal';
import { type BackupPlan, planBackup } from '../backup/backup-options.ts';
import { AddressCheck } from '../config/address-check.ts';
import { withToolDriver } from '../launcher/tool-driver.ts';
import { BackupDirectory } from '../restore-points/backup-directory.ts';
import { formatPositions, type RestorePoint } from '../restore-points/manifest.ts';
import { BackupDiskError } from '../restore-points/part-store.ts';
import { OtherIncarnationError } from '../restore-points/point-incarnation.ts';
import { listsTopicFile } from '../restore-points/service-kind.ts';
import { RestorePointTaker, type RetryState, type TakerDependencies } from '../restore-points/take-point.ts';
import { restoredBytesOf } from '../restore-points/write-point.ts';
import { embeddedDriverOptions, toolLogger } from './embedded-archive.ts';
import { createProgress, prune, reportUnverified, runPointTask } from './point-commands.ts';
import { type ClusterToolContext, fail, withoutSignal } from './tool-context.ts';

/** A failed attempt that added data to the backup counts as only a quarter of an attempt. */
const MAX_ATTEMPTS = 3;
const PARTIAL_ATTEMPT_WEIGHT = 0.25;
/**
 * With `--follow`, the minimum interval between writes of the copied log to the backup. Each write adds a part, so the
 * actual interval grows with the number of parts.
 */
const MIN_STORE_INTERVAL_NS = 1e9;
const STORE_INTERVAL_PER_PART_NS = 10e6;
const FINAL_STORE_TIMEOUT_NS = 2e9;

const DEFAULT_PROPERTIES = {
  'aeron.cluster.backup.cool.down.interval': '2s',
  'aeron.cluster.backup.interval': '60s',
  // Only the leader is guaranteed to have every entry that was acknowledged.
  'aeron.cluster.backup.source.type': 'LEADER',
};

export async function takeBackup(context: ClusterToolContext, [endpoints = '']: readonly string[]): Promise<number> {
  const { directory, platform, print, settings } = context;
  const plan = await planFromArguments(context, endpoints);
  const backup = new BackupDirectory(platform.files, directory);
  backup.parts.isQuick = settings.isQuick;
  backup.parts.onCorruption = (problem) => print(`${problem}. The new restore point does not use the corrupt file`);
  const addresses = new AddressCheck(plan.endpoints, platform);
  addresses.watch(plan.logger);
  try {
    backup.lockToWrite();
    return await withToolDriver({ ...embeddedDriverOptions(context), logger: toolLogger(print) }, async (aeron) => {
      const subscription = await aeron.addSubscription(plan.config.consensusChannel, plan.config.consensusStreamId);
      const { follow: follows, readsLocalFiles, acceptedIncarnation } = settings;
      const options = { ...plan, follows, readsLocalFiles, acceptedIncarnation, progress: createProgress(context) };
      return new BackupRun(context, { ...options, print, aeron, subscription, backup }).run();
    });
  } catch (error) {
    addresses.explainFailure(plan.logger);
    throw error;
  } finally {
    addresses.close();
    backup.close();
  }
}

async function planFromArguments(context: ClusterToolContext, endpoints: string): Promise<BackupPlan> {
  const { credentials, platform, print, properties, settings, signal } = context;
  let catchupEndpoint = settings.catchupEndpoint ?? properties['aeron.cluster.backup.catchup.endpoint'];
  for (const endpoint of endpoints.split(',').filter((each) => !isLoopbackEndpoint(each))) {
    // Ignores failed lookups, because a member may be down. `planBackup` fails if no address is found at all.
    catchupEndpoint ??= await localAddressFinder(platform, endpoint, signal)
      .then((find) => find()?.concat(':0'))
      .catch(() => undefined);
  }
  const options = {
    platform,
    catchupEndpoint,
    clusterConsensusEndpoints: endpoints,
    logger: toolLogger(print),
    errorHandler: embeddedDriverOptions(context).errorHandler,
  };
  return planBackup({ ...options, ...credentials, properties: { ...DEFAULT_PROPERTIES, ...properties } });
}

class BackupRun {
  readonly #context: ClusterToolContext;
  readonly #dependencies: TakerDependencies;
  /** The start time and the number of failed attempts since the last restore point was created. */
  #outage: { readonly sinceNs: number; attempts: number } | undefined;
  readonly #retryState: RetryState = { pointId: undefined, failedLogCopyCount: 0, hasFailed: false };
  #hasCreatedRestorePoint = false;
  /** The member endpoint of the previous attempt. The next attempt tries it last, because that member may be down. */
  #lastEndpoint: string | undefined;

  constructor(context: ClusterToolContext, dependencies: TakerDependencies) {
    this.#context = context;
    this.#dependencies = dependencies;
  }

  async run(): Promise<number> {
    const context = this.#context;
    const { backup, config, follows, platform } = this.#dependencies;
    for (let count = 0; !context.signal.aborted; count++) {
      const { addedBytes } = backup.parts;
      try {
        await this.#attempt(count);
        return reportUnverified(context, backup);
      } catch (error) {
        // Don't retry once the restore point exists, because a second point would cause an older point to be pruned.
        if (this.#hasCreatedRestorePoint && !follows && !context.signal.aborted) {
          return fail(context, `the restore point is complete, but pruning failed: ${toError(error).message}`);
        }
        if (error instanceof BackupDiskError || error instanceof OtherIncarnationError) {
          return fail(context, `backup is incomplete: ${error.message}. Earlier restore points are unaffected`);
        }
        this.#retryState.hasFailed = true;
        await runPointTask(withoutSignal(context), backup.parts.flush());
        backup.storeUnfinished(backup.unfinished);
        if (context.signal.aborted) {
          break;
        }
        if (this.#isOutOfRetries(backup.parts.addedBytes > addedBytes)) {
          return fail(context, `backup is incomplete: ${toError(error).message}. ${adviceFor(error)}`);
        }
        context.print(`retrying the backup: ${toError(error).message}`);
        await delay(platform.scheduler, config.coolDownIntervalNs / NS_PER_MS, context.signal);
      }
    }
    return this.#hasCreatedRestorePoint && this.#outage === undefined
      ? reportUnverified(context, backup)
      : fail(context, 'backup is incomplete: run the command again to continue it');
  }

  #isOutOfRetries(madeProgress: boolean): boolean {
    const { aeron, follows, platform } = this.#dependencies;
    const nowNs = platform.clock.nanoTime();
    this.#outage ??= { sinceNs: nowNs, attempts: 0 };
    this.#outage.attempts += madeProgress ? PARTIAL_ATTEMPT_WEIGHT : 1;
    const isWithinFollowTimeout =
      follows && nowNs - this.#outage.sinceNs < this.#context.settings.followTimeoutMs * NS_PER_MS;
    return aeron.isClosed || (this.#outage.attempts >= MAX_ATTEMPTS && !isWithinFollowTimeout);
  }

  /** Tries to take a restore point. Attempts rotate through the members, so a faulty one cannot block the backup. */
  async #attempt(count: number): Promise<void> {
    const context = this.#context;
    const { backup, config, follows } = this.#dependencies;
    const endpoints = config.clusterConsensusEndpoints;
    const first = count % endpoints.length;
    const orderedEndpoints = [...endpoints.slice(first), ...endpoints.slice(0, first)].sort(
      (a, b) => Number(a === this.#lastEndpoint) - Number(b === this.#lastEndpoint),
    );
    const taker = new RestorePointTaker(this.#dependencies, this.#retryState);
    try {
      const point = await this.#run(taker, taker.takeFirst(orderedEndpoints));
      [this.#hasCreatedRestorePoint, this.#outage] = [true, undefined];
      if (follows) {
        return await this.#follow(taker, point);
      }
      const lengths = withFields`restoredBytes=${restoredBytesOf(point)} addedBytes=${backup.parts.addedBytes}`;
      context.print(withFields`backup is complete: ${formatPositions(point)} point=${point.id} ${lengths}`);
    } finally {
      this.#lastEndpoint = taker.endpoint;
      taker.close();
    }
    await runPointTask(context, prune(context, backup));
  }

  /** Keeps the backup current. Checks for new snapshots after each backup interval, or each new segment of log. */
  async #follow(taker: RestorePointTaker, first: RestorePoint): Promise<void> {
    const context = this.#context;
    const { backup, config, platform } = this.#dependencies;
    const { clock } = platform;
    for (let point = first; ; point = await this.#run(taker, taker.takeNext(true))) {
      context.print(withFields`backup is up to date: logPosition=${point.log.stopPosition} point=${point.id}`);
      await this.#run(taker, prune(context, backup, taker.isInUse));
      reportUnverified(context, backup);
      const queryAtNs = clock.nanoTime() + config.intervalNs;
      const queryAtPosition = point.log.stopPosition + point.log.stream.segmentFileLength;
      while (clock.nanoTime() < queryAtNs && point.log.stopPosition < queryAtPosition) {
        const waitNs = Math.max(MIN_STORE_INTERVAL_NS, STORE_INTERVAL_PER_PART_NS * point.log.parts.length);
        const nextStoreNs = Math.min(queryAtNs, clock.nanoTime() + waitNs);
        const waitTask = until('IDLE', () => clock.nanoTime() >= nextStoreNs || context.signal.aborted || undefined);
        await this.#run(taker, waitTask, withoutSignal(context));
        if (context.signal.aborted) {
          const storeTask = withTimeout(
            clock,
            FINAL_STORE_TIMEOUT_NS,
            'no response from the member:',
            taker.takeNext(false),
          );
          point = await this.#run(taker, storeTask, withoutSignal(context));
          return context.print(withFields`backup stopped: logPosition=${point.log.stopPosition} point=${point.id}`);
        }
        point = await this.#run(taker, taker.takeNext(false));
      }
    }
  }

  #run<Result>(taker: RestorePointTaker, task: Task<Result>, context = this.#context): Promise<Result> {
    return runPointTask(context, withPolling(taker, task), this.#dependencies.progress);
  }
}

function adviceFor(error: unknown): string {
  if (isAeronError(error, 'SNAPSHOT_UNUSABLE')) {
    return [
      'Start the members that are down',
      "If an earlier backup contains the data, run on a member's host: cluster-tool CLUSTER_DIR repair BACKUP_DIR",
      ...(listsTopicFile(error.message)
        ? [
            'If no backup contains the data, aeron-topics verify lists the affected messages, and aeron-topics accept-loss TOPIC discards them permanently',
          ]
        : []),
      'Then back up again',
    ].join('. ');
  }
  return isAeronError(error, 'LOG_GAP')
    ? 'The members purge data faster than this backup copies it. Use a faster link, or raise aeron.cluster.retention.snapshots'
    : 'Fix the cause, and run the command again to continue';
}
