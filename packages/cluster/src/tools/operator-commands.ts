// SPDX-License-Identifier: Apache-2.0
/** `transfer-leadership`, `purge`, and the changes of the members. The running member does the work. */

import { localTime } from '@aeron/archive/internal';
import { ClusterComponentType, type OperatorResponseFields } from '@aeron/codecs/cluster';
import { AeronError, NS_PER_MS, parseDurationNs } from '@aeron/core/internal';
import { type MemberRequest, memberRequestFields } from '../protocol/member-request.ts';
import type { ClusterMessageFields } from '../protocol/message-writer.ts';
import { askModule, nodeCounter, withNode } from './live-node.ts';
import { readMark } from './mark-files.ts';
import { type ClusterToolCall, FAILURE, fail, SUCCESS } from './tool-call.ts';

const TIMEOUT_MS = 30_000;

export function transferLeadership(call: ClusterToolCall, [memberId]: readonly string[]): number | Promise<number> {
  if (memberId !== undefined && !/^\d{1,9}$/.test(memberId)) {
    return fail(call, `expected the id of a member: ${memberId}`);
  }
  return request(call, 'TransferLeadershipRequest', (correlationId) => ({
    correlationId,
    transfereeMemberId: Number(memberId ?? -1),
  }));
}

export function purge(call: ClusterToolCall, [count, ...rest]: readonly string[]): number | Promise<number> {
  // A dry run that was given as an argument must not turn into a real one.
  if (rest.length > 0 || (count !== undefined && !/^[1-9]\d{0,8}$/.test(count))) {
    return fail(call, `expected only the number of snapshot sets to keep, 1 or more: ${[count, ...rest].join(' ')}`);
  }
  const { isDryRun } = call.settings;
  return request(call, 'PurgeRequest', (correlationId) => ({
    correlationId,
    isDryRun,
    snapshotCount: Number(count ?? 0),
  }));
}

export function addMember(call: ClusterToolCall, [address = '', ...rest]: readonly string[]): number | Promise<number> {
  if (rest.length > 0 && rest.join(' ') !== 'standby') {
    return fail(call, `expected only the word standby after the address: ${rest.join(' ')}`);
  }
  return changeMembers(rest.length > 0 ? 'addStandby' : 'add')(call, [address]);
}

export function changeMembers(action: MemberRequest['action']) {
  return (call: ClusterToolCall, args: readonly string[]): number | Promise<number> => {
    const [target = '', address = ''] = args;
    return args.length > (action === 'move' ? 2 : 1)
      ? fail(call, `the command changes one member at a time: ${args.join(' ')}`)
      : request(call, 'MemberRequest', (correlationId) =>
          memberRequestFields({ action, target, address }, correlationId),
        );
  };
}

async function request<Name extends 'TransferLeadershipRequest' | 'PurgeRequest' | 'MemberRequest'>(
  call: ClusterToolCall,
  name: Name,
  fieldsOf: (correlationId: number) => ClusterMessageFields<Name>,
): Promise<number> {
  const answer = await withNode(call, (node) => {
    const correlationId = node.aeron.nextCorrelationId();
    return askModule<Name, OperatorResponseFields>(call, node, {
      name,
      fields: fieldsOf(correlationId),
      timeoutMs: TIMEOUT_MS,
      handlers: {
        OperatorResponse: (response) => (response.correlationId === correlationId ? response.toObject() : undefined),
      },
    });
  });
  if (answer === undefined) {
    return fail(call, 'timeout waiting for response from node; Java members do not support this command');
  }
  for (const line of answer.text.split('\n')) {
    call.print(line);
  }
  return answer.isDone ? SUCCESS : FAILURE;
}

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
