// SPDX-License-Identifier: Apache-2.0
/**
 * The command `compare`. It checks whether new code gives the same results for a real log, and whether the new code's
 * migrations work on the real rows.
 */

import type { Cluster } from '@aeron/cluster';
import { type ClusterToolContext, fail, StoredLog, targetPositionOf } from '@aeron/cluster/internal-tool';
import { AeronError, EXIT_SUCCESS, withFields } from '@aeron/core/internal';
import { failureMessage, type Rules, versionsOf } from '@aeron/service-protocol/internal';
import { Replies } from '../machine/replies.ts';
import { Executor } from '../service/executor.ts';
import { formatCall, formatJson, RecordedHashes } from './inspect.ts';
import { importRules, type PastCall, type ReplayedService, withReplayedServices } from './replayed-service.ts';
import type { TypedToolCall } from './tool-call.ts';

export async function compare(
  context: TypedToolCall,
  [newPath = '', deployedPath]: readonly string[],
): Promise<number> {
  const rules = await importRules(context, newPath);
  const deployedRules = deployedPath === undefined ? undefined : await importRules(context, deployedPath);
  const storedLog = new StoredLog(context);
  const start = storedLog.replayStartFor(context.settings.fromPosition ?? storedLog.starts[0]?.logPosition ?? 0);
  const recordedHashes = new RecordedHashes(context.platform.files, storedLog, start);
  return withReplayedServices(context, async (startService) => {
    const service = await startService(rules, start);
    const deployed = deployedRules && (await startService(deployedRules, start));
    let [callCount, lastCallPosition] = [0, 0];
    for (const entry of storedLog.entries(start.logPosition, targetPositionOf(context))) {
      const { resultHash } = service.state.scalars;
      const calls = await service.apply(entry);
      const difference = deployed && describeDifference(await deployed.apply(entry), calls, deployed, service);
      if (difference !== undefined) {
        return fail(context, difference);
      }
      const { text, snapshot } = (await recordedHashes.check(service)) ?? {};
      if (text !== undefined) {
        const row =
          snapshot === undefined ? '' : describeFirstDifferentRow(await startService(rules, snapshot), service);
        const advice = deployed
          ? 'The deployed code also differs from the recorded results when it is replayed, so the new code may not be the cause'
          : 'Also pass the deployed service module to see which call differs';
        return fail(context, `${text}. ${advice}${row}`);
      }
      callCount += calls.length;
      lastCallPosition = resultHash === service.state.scalars.resultHash ? lastCallPosition : entry.position;
    }
    if (deployed === undefined && lastCallPosition > recordedHashes.verifiedPosition) {
      const range = `fromPosition=${recordedHashes.verifiedPosition} toPosition=${lastCallPosition}`;
      const advice = 'Also pass the deployed service module, or end the comparison with --to';
      return fail(
        context,
        `the files contain no recorded results for the calls between these positions: ${range}. ${advice}`,
      );
    }
    const range = withFields`fromPosition=${start.logPosition} toPosition=${service.cluster.logPosition}`;
    if (callCount === 0) {
      const advice = 'Use a log with commands, or widen --from and --to';
      return fail(context, `there are no calls to compare: ${range}. ${advice}`);
    }
    context.print(withFields`no difference: calls=${callCount} ${range}`);
    dryRunMigrations(context, service, rules);
    return EXIT_SUCCESS;
  });
}

/** Describes the first difference between the deployed and the new code for one log entry; undefined if none. */
function describeDifference(
  before: readonly PastCall[],
  after: readonly PastCall[],
  deployed: ReplayedService,
  service: ReplayedService,
): string | undefined {
  const index = before.findIndex(
    ({ resultHash, outcome }, at) => resultHash !== after[at]?.resultHash || outcome.code !== after[at].outcome.code,
  );
  if (index < 0 && deployed.state.scalars.resultHash === service.state.scalars.resultHash) {
    return undefined;
  }
  const [deployedValue, newValue] = [before[index], after[index]];
  const calls =
    deployedValue && newValue
      ? `\n  deployed: ${formatCall(deployedValue)}\n  new:      ${formatCall(newValue)}`
      : ', in a migration, or in a permission check for events or consumers';
  const row = describeFirstDifferentRow(deployed, service);
  const isSameOutcome = formatJson(deployedValue?.outcome) === formatJson(newValue?.outcome);
  const rest =
    row === '' && deployedValue !== undefined && isSameOutcome
      ? '\n  The call differs in its events, its timers or the order of its changes. Its result is the same.'
      : row;
  return `the first difference is at logPosition=${service.cluster.logPosition}${calls}${rest}`;
}

/** Describes the first row that differs between the two services; an empty string if none. */
function describeFirstDifferentRow(deployed: ReplayedService, service: ReplayedService): string {
  const [before, after] = [deployed, service].map(({ state }) => state.tables.view(service.rules.tables.keys()));
  for (const [name, table] of Object.entries(after ?? {})) {
    const other = before?.[name];
    for (const key of [...(other?.keys() ?? []), ...table.keys()]) {
      const [deployedValue, newValue] = [other, table].map((each) =>
        each?.has(key) ? formatJson(each.get(key)) : 'no row',
      );
      if (deployedValue !== newValue) {
        return `\nthe first row that differs is table=${name} key=${formatJson(key)}\n  deployed: ${deployedValue}\n  new:      ${newValue}`;
      }
    }
  }
  return '';
}

/** Runs the migrations of the versions that are not active yet. @throws AeronError CLUSTER if a migration fails. */
function dryRunMigrations(
  { platform, print }: ClusterToolContext,
  { cluster, state }: ReplayedService,
  newest: Rules,
): void {
  const { version, failedVersion } = state.scalars;
  for (const rules of versionsOf(newest).filter(
    (each) => version > 0 && each.version > Math.max(version, failedVersion),
  )) {
    const startNs = platform.clock.nanoTime();
    const parts = {
      cluster: cluster as unknown as Cluster,
      state,
      replies: new Replies(cluster as unknown as Cluster),
    };
    const steps = new Executor(parts, rules, state.tables.copy()).migrate();
    let step = steps.next();
    while (step.done !== true) {
      step = steps.next();
    }
    const { outcome } = step.value;
    if (outcome.code !== null) {
      throw new AeronError(
        'CLUSTER',
        withFields`the migration fails on the replayed data: version=${rules.version} code=${outcome.code}: ${failureMessage(outcome)}`,
      );
    }
    print(
      withFields`the migration succeeded: version=${rules.version} durationMs=${Math.ceil((platform.clock.nanoTime() - startNs) / 1e6)}`,
    );
  }
}
