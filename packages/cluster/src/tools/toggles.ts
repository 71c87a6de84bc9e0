// SPDX-License-Identifier: Apache-2.0
/**
 * Asks a running member for an action by setting one of its two toggle counters.
 *
 * @source aeron-cluster/ClusterToolOperator, aeron-cluster/ClusterControl, aeron-cluster/NodeControl
 */
import { EXIT_SUCCESS } from '@aeron/core/internal';
import { MODULE_STATES, type ModuleState } from '../consensus/states.ts';
import { CLUSTER_TOGGLE } from '../module/base/control-toggle.ts';
import { NODE_TOGGLE } from '../module/operating/node-control.ts';
import { enumNames } from '../protocol/enum-names.ts';
import { type LiveNode, nodeCounter, nodeVersion, withNode } from './live-node.ts';
import { queryMembers } from './members.ts';
import { type ClusterToolCall, fail, limitMs, waitFor } from './tool-call.ts';

const COMPLETION_TIMEOUT_MS = 30_000;
/** These releases of Java Aeron never reset their toggle after VALIDATE_RECORDING_LOG. */
const WITHOUT_VALIDATION = /^1\.4[2-7]\./;
const VALUES = { ...CLUSTER_TOGGLE, ...NODE_TOGGLE };

export interface ToggleRow {
  /** The action to request. Only the leader carries out the actions of the cluster toggle. */
  readonly action: keyof typeof VALUES;
  /** The state in which the module takes the action. Default ACTIVE. */
  readonly during?: ModuleState;
  /** Whether to wait until the member is ready for the next action. */
  readonly isAwaited: boolean;
}

export function applyToggle(call: ClusterToolCall, row: ToggleRow): Promise<number> {
  return withNode(call, async (node) => {
    const membership = await queryMembers(call, node);
    if (membership === undefined) {
      return fail(call, 'Timed out querying cluster.');
    }
    const { memberId, leaderMemberId } = membership;
    const problem =
      row.action in CLUSTER_TOGGLE && memberId !== leaderMemberId
        ? `Current node is not the leader (leaderMemberId = ${leaderMemberId}), unable to ${row.action}`
        : (versionProblem(node, row) ?? stateProblem(node, row) ?? (await toggle(call, node, row)));
    if (problem !== undefined) {
      return fail(call, `Member [${memberId}]: ${problem}`);
    }
    call.print(`Member [${memberId}]: ${row.action} applied successfully`, { memberId, action: row.action });
    return EXIT_SUCCESS;
  });
}

function versionProblem(node: LiveNode, { action }: ToggleRow): string | undefined {
  const version = action === 'VALIDATE_RECORDING_LOG' ? (nodeVersion(node) ?? '') : '';
  return WITHOUT_VALIDATION.test(version)
    ? `The member is too old for ${action}: version=${version}, but 1.51.0 has it`
    : undefined;
}

function stateProblem(node: LiveNode, { action, during = 'ACTIVE' }: ToggleRow): string | undefined {
  const state = enumNames(MODULE_STATES)(nodeCounter(node, 'CONSENSUS_MODULE_STATE')?.get() ?? -1);
  if (state === undefined) {
    return 'Unable to resolve state of consensus module.';
  }
  return state === during
    ? undefined
    : `Unable to ${action} as the state of the consensus module is ${state}, but needs to be ${during}`;
}

/** @returns the reason for a failure. */
async function toggle(
  call: ClusterToolCall,
  node: LiveNode,
  { action, isAwaited }: ToggleRow,
): Promise<string | undefined> {
  const isForCluster = action in CLUSTER_TOGGLE;
  const counter = nodeCounter(node, isForCluster ? 'CONTROL_TOGGLE' : 'NODE_CONTROL_TOGGLE');
  if (counter === undefined) {
    return 'Failed to find control toggle';
  }
  const snapshotCounter = action === 'SNAPSHOT' ? nodeCounter(node, 'SNAPSHOT_COUNT') : undefined;
  const snapshotCount = snapshotCounter?.get();
  // SUSPEND stays in the counter for as long as the cluster is suspended.
  const replaceable = action === 'RESUME' ? [VALUES.NEUTRAL, VALUES.SUSPEND] : [VALUES.NEUTRAL];
  if (!replaceable.some((value) => counter.compareAndSet(value, VALUES[action]))) {
    return `Failed to apply ${action}, current toggle value = ${enumNames(isForCluster ? CLUSTER_TOGGLE : NODE_TOGGLE)(counter.get() ?? -1)}`;
  }
  const timeoutMs = limitMs(call, COMPLETION_TIMEOUT_MS);
  const hasEnded = (): boolean => !isAwaited || counter.get() === VALUES.NEUTRAL;
  await waitFor(call, timeoutMs, () => hasEnded() || call.signal.aborted || undefined);
  const isDone = hasEnded();
  if (isDone && snapshotCounter !== undefined && snapshotCounter.get() === snapshotCount) {
    return 'SNAPSHOT has failed. The command errors says why.';
  }
  const cause = call.signal.aborted ? 'Interrupted while' : `Timed out after ${timeoutMs}ms`;
  return isDone ? undefined : `${cause} waiting for ${action} to complete. It may still happen.`;
}
