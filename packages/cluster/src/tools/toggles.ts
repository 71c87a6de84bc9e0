// SPDX-License-Identifier: Apache-2.0
/**
 * Requests an action from a running member by setting one of its two toggle counters.
 *
 * @source aeron-cluster/ClusterToolOperator, aeron-cluster/ClusterControl, aeron-cluster/NodeControl
 */
import { EXIT_SUCCESS, NS_PER_MS } from '@aeron/core/internal';
import { ELECTION_STATES, MODULE_STATES, type ModuleState } from '../consensus/states.ts';
import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/recording-log-entry.ts';
import { CLUSTER_TOGGLE } from '../module/base/control-toggle.ts';
import { NODE_TOGGLE } from '../module/operating/node-control.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { type LiveNode, nodeCounter, nodeVersion, unknownOutcomeError, withNode } from './live-node.ts';
import { hasExited } from './mark-files.ts';
import { queryMembers } from './members.ts';
import { type ClusterToolContext, fail, limitMs, waitFor } from './tool-context.ts';

const COMPLETION_TIMEOUT_MS = 30_000;
/** Matches the Java Aeron versions that never reset the toggle counter after VALIDATE_RECORDING_LOG. */
const VERSIONS_WITHOUT_VALIDATION = /^1\.4[2-9]\./;
const TOGGLE_VALUES = { ...CLUSTER_TOGGLE, ...NODE_TOGGLE };

export interface ToggleRequest {
  /** The action to request. Only the leader executes the actions in `CLUSTER_TOGGLE`. */
  readonly action: keyof typeof TOGGLE_VALUES;
  /** The state that the consensus module must be in for this action. Default ACTIVE. */
  readonly during?: ModuleState;
}

export function applyToggle(context: ClusterToolContext, row: ToggleRequest): Promise<number> {
  return withNode(context, async (node) => {
    const deadlineMs = context.platform.clock.nanoTime() / NS_PER_MS + limitMs(context, COMPLETION_TIMEOUT_MS);
    await awaitStableState(context, node, row, deadlineMs);
    const membership = await queryMembers(context, node);
    if (membership === undefined) {
      return fail(context, 'Timed out querying cluster. The member did not report the cluster membership in time.');
    }
    const { memberId, leaderMemberId } = membership;
    // A snapshot may have started during the query.
    await awaitStableState(context, node, row, deadlineMs);
    const problem =
      row.action in CLUSTER_TOGGLE && memberId !== leaderMemberId
        ? `Current node is not the leader (leaderMemberId = ${leaderMemberId}), unable to ${row.action}`
        : (versionProblem(node, row) ?? stateProblem(node, row) ?? (await setToggleAndWait(context, node, row)));
    if (problem !== undefined) {
      return fail(context, `Member [${memberId}]: ${problem}`);
    }
    // Reports only that standby snapshot replication started, because the member does not signal its end.
    const result =
      row.action === 'REPLICATE_STANDBY_SNAPSHOT'
        ? 'started. The recording-log and errors commands show the result.'
        : 'applied successfully';
    context.print(`Member [${memberId}]: ${row.action} ${result}`, { memberId, action: row.action });
    return EXIT_SUCCESS;
  });
}

/** Waits until the member leaves any transient state. A timeout does not throw, as the caller reports the state. */
async function awaitStableState(
  context: ClusterToolContext,
  node: LiveNode,
  { action }: ToggleRequest,
  deadlineMs: number,
): Promise<void> {
  let lastState: string | undefined;
  await waitFor(context, deadlineMs - context.platform.clock.nanoTime() / NS_PER_MS, () => {
    if (node.aeron.isClosed) {
      throw unknownOutcomeError(context);
    }
    const state = transientState(node, action in CLUSTER_TOGGLE);
    if (state !== undefined && state !== lastState) {
      context.printProgress(`${action} is waiting for ${state} to finish`);
    }
    lastState = state;
    return state === undefined || undefined;
  });
}

/** Returns a description of the transient state, if any, that keeps the member from accepting a request now. */
function transientState(node: LiveNode, isClusterAction: boolean): string | undefined {
  const state = nodeCounter(node, 'CONSENSUS_MODULE_STATE')?.get();
  const election = nodeCounter(node, 'ELECTION_STATE')?.get() ?? ELECTION_STATES.CLOSED;
  const toggleValue = nodeCounter(node, isClusterAction ? 'CONTROL_TOGGLE' : 'NODE_CONTROL_TOGGLE')?.get();
  if (state === MODULE_STATES.INIT || election !== ELECTION_STATES.CLOSED) {
    return state === MODULE_STATES.INIT ? 'startup' : 'an election';
  }
  if (isClusterAction && toggleValue === TOGGLE_VALUES.INACTIVE) {
    return undefined; // waiting does not make a follower the leader
  }
  if (state === MODULE_STATES.SNAPSHOT || (isClusterAction && toggleValue === TOGGLE_VALUES.SNAPSHOT)) {
    return 'a snapshot';
  }
  const isBusy =
    state === MODULE_STATES.ACTIVE
      ? toggleValue !== TOGGLE_VALUES.NEUTRAL
      : isClusterAction && toggleValue === TOGGLE_VALUES.RESUME;
  return isBusy ? 'another request' : undefined;
}

function versionProblem(node: LiveNode, { action }: ToggleRequest): string | undefined {
  const version = action === 'VALIDATE_RECORDING_LOG' ? (nodeVersion(node) ?? '') : '';
  return VERSIONS_WITHOUT_VALIDATION.test(version)
    ? `The member is too old for ${action}: version=${version}, requires 1.51.0 or later`
    : undefined;
}

function stateProblem(node: LiveNode, { action, during = 'ACTIVE' }: ToggleRequest): string | undefined {
  const state = enumNames(MODULE_STATES)(nodeCounter(node, 'CONSENSUS_MODULE_STATE')?.get() ?? -1);
  if (state === undefined) {
    return 'Unable to resolve state of consensus module. Its state counter is missing or has an unknown value. Check that the member is running.';
  }
  return state === during
    ? undefined
    : `Unable to ${action} as the state of the consensus module is ${state}, but needs to be ${during}`;
}

/** Sets the toggle, and waits for the action to complete. @returns the reason if it failed. */
async function setToggleAndWait(
  context: ClusterToolContext,
  node: LiveNode,
  { action }: ToggleRequest,
): Promise<string | undefined> {
  const isClusterAction = action in CLUSTER_TOGGLE;
  const counter = nodeCounter(node, isClusterAction ? 'CONTROL_TOGGLE' : 'NODE_CONTROL_TOGGLE');
  if (counter === undefined) {
    return 'Failed to find control toggle, the counter through which this tool sends commands to the member. Check that the member is running.';
  }
  const snapshotCounter = action === 'SNAPSHOT' ? nodeCounter(node, 'SNAPSHOT_COUNT') : undefined;
  const snapshotCount = snapshotCounter?.get();
  const snapshotId = action === 'SHUTDOWN' ? latestSnapshotId(context) : undefined;
  // SUSPEND stays in the counter for as long as the cluster is suspended.
  const replaceableValues =
    action === 'RESUME' ? [TOGGLE_VALUES.NEUTRAL, TOGGLE_VALUES.SUSPEND] : [TOGGLE_VALUES.NEUTRAL];
  if (!replaceableValues.some((value) => counter.compareAndSet(value, TOGGLE_VALUES[action]))) {
    return `Failed to apply ${action}, current toggle value = ${enumNames(isClusterAction ? CLUSTER_TOGGLE : NODE_TOGGLE)(counter.get() ?? -1)}. The member is busy with another command, or does not accept commands at the moment.`;
  }
  const timeoutMs = limitMs(context, COMPLETION_TIMEOUT_MS);
  const state = nodeCounter(node, 'CONSENSUS_MODULE_STATE');
  const isStopAction = action === 'SHUTDOWN' || action === 'ABORT';
  const outcomeNow = (): 'done' | 'gone' | undefined => {
    if (hasExited(context, node.header)) {
      return 'gone';
    }
    if (isStopAction || node.aeron.isClosed) {
      return undefined;
    }
    const isDone =
      action === 'SUSPEND' ? state?.get() === MODULE_STATES.SUSPENDED : counter.get() === TOGGLE_VALUES.NEUTRAL;
    return isDone ? 'done' : undefined;
  };
  const outcome = await waitFor(
    context,
    timeoutMs,
    () => outcomeNow() ?? (context.signal.aborted ? 'aborted' : undefined),
  );
  if (outcome === 'done') {
    const hasFailed = snapshotCounter !== undefined && snapshotCounter.get() === snapshotCount;
    return hasFailed ? 'SNAPSHOT failed. Run the errors command for the cause.' : undefined;
  }
  if (outcome === 'gone') {
    const isDone = action === 'ABORT' || (action === 'SHUTDOWN' && latestSnapshotId(context) !== snapshotId);
    const detail = action === 'SHUTDOWN' ? ' It stored no snapshot. Run the errors command for the cause.' : '';
    return isDone
      ? undefined
      : `The member stopped before it completed ${action}. The outcome on other members is unknown.${detail}`;
  }
  const cause = outcome === 'aborted' ? 'Interrupted while' : `Timed out after ${timeoutMs}ms`;
  return `${cause} waiting for ${action} to complete. It may still take effect.`;
}

function latestSnapshotId({ platform, directory }: ClusterToolContext): number | undefined {
  return latestSnapshots(readRecordingLog(platform.files, directory))?.[0]?.recordingId;
}
