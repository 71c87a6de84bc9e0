// SPDX-License-Identifier: Apache-2.0
/**
 * Prepares a member for another term length or MTU of the log. A recording keeps its format, so all members must begin
 * a new log from the same snapshot.
 */

import { readRecordingLog } from '../files/recording-log.ts';
import { latestSnapshots } from '../files/snapshot-sets.ts';
import { withNode } from './live-node.ts';
import { isStopped } from './mark-files.ts';
import { isLeader } from './members.ts';
import { seedRecordingLog } from './recording-log-commands.ts';
import { applyToggle } from './toggles.ts';
import { type ClusterToolCall, FAILURE, fail, limitMs, SUCCESS, waitFor } from './tool-call.ts';

const SHUTDOWN_TIMEOUT_MS = 60_000;

export async function reconfigure(call: ClusterToolCall): Promise<number> {
  if (!isStopped(call) && (await shutDown(call)) !== SUCCESS) {
    return FAILURE;
  }
  const entries = readRecordingLog(call.platform.files, call.directory);
  const [snapshot] = latestSnapshots(entries) ?? [];
  const term = entries.findLast(({ type, isValid }) => type === 'TERM' && isValid);
  if (snapshot?.logPosition === 0 && term === undefined) {
    call.print('the member is already prepared for a new log');
    return SUCCESS;
  }
  // Only a member that ends together with its cluster stores where its last term ends.
  if (snapshot === undefined || snapshot.logPosition !== term?.logPosition) {
    const facts = `snapshotPosition=${snapshot?.logPosition ?? -1} termEndPosition=${term?.logPosition ?? -1}`;
    const advice =
      'If no member is prepared yet, start the cluster and try again. Otherwise restore this member from a copy of a prepared one.';
    return fail(
      call,
      `nothing was changed, because the log does not end with the snapshot of a shutdown: ${facts}. ${advice}`,
    );
  }
  await seedRecordingLog(call);
  call.print(`the member is prepared for a new log: snapshotPosition=${snapshot.logPosition}`);
  call.print('When all members have printed this position, start them with the new aeron.cluster.log.channel.');
  return SUCCESS;
}

async function shutDown(call: ClusterToolCall): Promise<number> {
  if (!(await withNode(call, isLeader))) {
    call.print('waiting for the shutdown: run this command on the leader, too');
  } else if ((await applyToggle(call, { action: 'SHUTDOWN', isAwaited: false })) !== SUCCESS) {
    return FAILURE;
  }
  const timeoutMs = limitMs(call, SHUTDOWN_TIMEOUT_MS);
  const hasStopped = await waitFor(call, timeoutMs, () => isStopped(call) || undefined);
  return hasStopped
    ? SUCCESS
    : fail(call, `nothing was changed, because the member is still running: timeoutMs=${timeoutMs}`);
}
