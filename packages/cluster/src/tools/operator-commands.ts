// SPDX-License-Identifier: Apache-2.0
/** The commands that send a request to the running member: `transfer-leadership`, `purge` and membership changes. */

import { ClusterComponentType, type OperatorResponseFields } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  ConfigurationError,
  DURATION_FORMS,
  EXIT_SUCCESS,
  formatDateTime,
  NS_PER_MS,
  parseDurationNs,
  withFields,
} from '@aeron/core/internal';
import { memberFromAddress } from '../config/cluster-members.ts';
import { type MemberRequest, memberRequestFields } from '../protocol/member-request.ts';
import type { ClusterMessageFields } from '../protocol/message-writer.ts';
import { isJavaMember, nodeCounter, requestFromModule, withNode } from './live-node.ts';
import { readMark } from './mark-files.ts';
import { type ClusterToolContext, fail, waitFor } from './tool-context.ts';

const REQUEST_TIMEOUT_MS = 30_000;
const DNS_LOOKUP_TIMEOUT_MS = 2000;

export function transferLeadership(
  context: ClusterToolContext,
  [memberId]: readonly string[],
): number | Promise<number> {
  if (memberId !== undefined && !/^\d{1,9}$/.test(memberId)) {
    throw new ConfigurationError(`expected a member id: ${memberId}`);
  }
  return sendOperatorRequest(context, 'TransferLeadershipRequest', (correlationId) => ({
    correlationId,
    transfereeMemberId: Number(memberId ?? -1),
  }));
}

export function purge(context: ClusterToolContext, [count]: readonly string[]): number | Promise<number> {
  if (count !== undefined && !/^[1-9]\d{0,8}$/.test(count)) {
    throw new ConfigurationError(`expected the number of snapshot sets to retain, 1 or more: ${count}`);
  }
  const { isDryRun } = context.settings;
  return sendOperatorRequest(context, 'PurgeRequest', (correlationId) => ({
    correlationId,
    isDryRun,
    snapshotCount: Number(count ?? 0),
  }));
}

export function addMember(
  context: ClusterToolContext,
  [address = '', ...rest]: readonly string[],
): number | Promise<number> {
  if (rest.length > 0 && rest.join(' ') !== 'standby') {
    throw new ConfigurationError(
      `the only argument allowed after the address is "standby", but got: ${rest.join(' ')}`,
    );
  }
  return changeMembers(rest.length > 0 ? 'addStandby' : 'add')(context, [address]);
}

export function changeMembers(action: MemberRequest['action']) {
  return async (context: ClusterToolContext, args: readonly string[]): Promise<number> => {
    const [target = '', address = ''] = args;
    const exitCode = await sendOperatorRequest(
      context,
      'MemberRequest',
      (correlationId) => memberRequestFields({ action, target, address }, correlationId),
      (correlationId) => memberRequestFields({ action: 'withdraw', target: '', address: '' }, correlationId),
    );
    if (exitCode === EXIT_SUCCESS && ['add', 'addStandby', 'move'].includes(action) && !context.signal.aborted) {
      await warnIfUnresolved(context, action === 'move' ? address : target);
    }
    return exitCode;
  };
}

/** An unresolved host name is only a warning, because a pod's name resolves only while the pod runs. */
async function warnIfUnresolved(context: ClusterToolContext, address: string): Promise<void> {
  const host = memberFromAddress(0, address)
    .consensusEndpoint.replace(/:\d+$/, '')
    .replace(/^\[|\]$/g, '');
  const lookup = context.platform.dns.lookup(host);
  await waitFor(context, DNS_LOOKUP_TIMEOUT_MS, () => (lookup.state === 'pending' ? undefined : true));
  if (lookup.state !== 'resolved') {
    context.print(
      withFields`warning: the name does not resolve on this machine: host=${host}. If the name is mistyped, remove that member, or change its address with move-member`,
    );
  }
}

/**
 * Sends a request to the member, and prints the outcome. After an interrupt or a timeout, prints whether it was sent.
 */
async function sendOperatorRequest<Name extends 'TransferLeadershipRequest' | 'PurgeRequest' | 'MemberRequest'>(
  context: ClusterToolContext,
  name: Name,
  fieldsOf: (correlationId: number) => ClusterMessageFields<Name>,
  cancellationOf?: (correlationId: number) => ClusterMessageFields<Name>,
): Promise<number> {
  let isSent = false;
  const response = await withNode(context, (node) => {
    if (isJavaMember(node)) {
      return { isDone: false, text: 'Java members do not support this command' };
    }
    const correlationId = node.aeron.nextCorrelationId();
    return requestFromModule<Name, Omit<OperatorResponseFields, 'correlationId'>>(context, node, {
      name,
      fields: fieldsOf(correlationId),
      cancellation: cancellationOf?.(correlationId),
      onSent: () => {
        isSent = true;
      },
      timeoutMs: REQUEST_TIMEOUT_MS,
      handlers: {
        OperatorResponse: (response) => (response.correlationId === correlationId ? response.toObject() : undefined),
      },
    });
  }).catch((error) => (context.signal.aborted ? undefined : Promise.reject(error)));
  if (response === undefined) {
    const cause = context.signal.aborted ? 'interrupted' : 'timed out';
    return fail(
      context,
      isSent
        ? `${cause}, but the change may still take effect: the member received the request, but has not responded`
        : `${cause}. The member did not receive the request, so nothing changed`,
    );
  }
  if (!response.isDone) {
    return fail(context, response.text);
  }
  for (const line of response.text.split('\n')) {
    context.print(line);
  }
  return EXIT_SUCCESS;
}

/** `backup-query`: prints or sets when a running backup next queries for new snapshots. */
export async function backupQuery(context: ClusterToolContext, [delay]: readonly string[]): Promise<number> {
  const delayNs = parseDurationNs(delay ?? '0');
  if (delayNs === undefined) {
    throw new AeronError('INVALID_ARGUMENT', withFields`expected 0, or ${DURATION_FORMS}: delay=${delay}`);
  }
  if (readMark(context).header.componentType !== ClusterComponentType.BACKUP) {
    return fail(context, 'not a cluster backup node');
  }
  return await withNode(context, (node) => {
    const deadline = nodeCounter(node, 'BACKUP_QUERY_DEADLINE');
    const { clock } = context.platform;
    const nowMs = clock.epochMs();
    if (delay !== undefined) {
      deadline?.set(Math.floor(nowMs + delayNs / NS_PER_MS), clock.nanoTime());
    }
    const nextQueryMs = deadline?.get();
    if (nextQueryMs === undefined || deadline?.isStillAllocated !== true) {
      return fail(context, 'the backup is not running');
    }
    const label = delay === undefined ? 'next' : 'setting next';
    context.print(`${formatDateTime(nowMs)} ${label}: ${formatDateTime(nextQueryMs)}`, { nextQueryMs });
    return EXIT_SUCCESS;
  });
}
