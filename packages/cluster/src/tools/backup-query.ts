// SPDX-License-Identifier: Apache-2.0
import { localTime } from '@aeron/archive/internal';
import { ClusterComponentType } from '@aeron/codecs/cluster';
import { AeronError, NS_PER_MS, parseDurationNs } from '@aeron/core/internal';
import { nodeCounter, withNode } from './live-node.ts';
import { readMark } from './mark-files.ts';
import { type ClusterToolCall, fail, SUCCESS } from './tool-call.ts';

/** `backup-query`: prints or sets when a running backup next asks for new snapshots. */
export async function backupQuery(call: ClusterToolCall, [delay]: readonly string[]): Promise<number> {
  const delayNs = parseDurationNs(delay ?? '0');
  if (delayNs === undefined) {
    throw new AeronError('INVALID_ARGUMENT', `expected a time such as 0, 500ms or 10s: delay=${delay}`);
  }
  if (readMark(call).header.componentType !== ClusterComponentType.BACKUP) {
    return fail(call, 'not a cluster backup node');
  }
  return await withNode(call, (node) => {
    const deadline = nodeCounter(node, 'BACKUP_QUERY_DEADLINE');
    if (deadline === undefined) {
      return fail(call, 'the backup is not running');
    }
    const nowMs = call.platform.clock.epochMs();
    if (delay !== undefined) {
      deadline.set(Math.floor(nowMs + delayNs / NS_PER_MS));
    }
    call.print(`${localTime(nowMs)} ${delay === undefined ? 'next' : 'setting next'}: ${localTime(deadline.get())}`);
    return SUCCESS;
  });
}
