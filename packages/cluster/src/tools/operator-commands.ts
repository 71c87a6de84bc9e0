// SPDX-License-Identifier: Apache-2.0
/** `transfer-leadership`, `purge`, and the changes of the members. The running member does the work. */

import type { OperatorResponseFields } from '@aeron/codecs/cluster';
import { type MemberRequest, memberRequestFields } from '../member-request.ts';
import type { ClusterMessageFields } from '../message-writer.ts';
import { askModule } from './ask-module.ts';
import { withNode } from './live-node.ts';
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
