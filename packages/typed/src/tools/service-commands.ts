// SPDX-License-Identifier: Apache-2.0
/**
 * The commands `set-limit`, `hold-feature-level` and `finalize-feature-level`. The tool connects to the typed service
 * as a client. It uses the member's media driver, and so has the member's security key.
 */

import { ClusterClient } from '@aeron/cluster/client';
import { type ClusterToolContext, fail, fieldsText, queryMembers, withNode } from '@aeron/cluster/internal-tool';
import { EXIT_SUCCESS, isAeronError, NS_PER_MS } from '@aeron/core/internal';
import { CallError, MAX_LIST_LENGTH, requiredHeap } from '@aeron/service-protocol/internal';
import { Calls, setLimit } from '@aeron/thin-client/internal';
import { transportOf } from '../client/open-client.ts';

const SMALL_TERM_PARAMETER = 'term-length=64k';

export function setServiceLimit(
  context: ClusterToolContext,
  [name = '', size = '']: readonly string[],
): Promise<number> {
  const { signal } = context;
  return withService(context, 'setLimit', async (calls) => {
    const { memoryLimits, diskLimits, tableMemoryUsedBytes } = await setLimit(
      calls,
      name,
      size === 'default' ? null : size,
      { signal },
    );
    const limits = { ...memoryLimits, tableMemoryUsedBytes, ...diskLimits };
    const { option } = requiredHeap(memoryLimits);
    context.print(
      `the limits are now: ${fieldsText(limits, ' ')}\neach member needs a heap of at least ${option} for these limits`,
      { ...limits, heapOption: option },
    );
  });
}

export function holdFeatureLevel(context: ClusterToolContext, isHeld: boolean): Promise<number> {
  return withService(context, 'admin.holdFeatureLevel', async (calls) => {
    const level = await calls.command('aeron.holdFeatureLevel', undefined, { isHeld }, { signal: context.signal });
    const text = isHeld
      ? `the feature level is ${level}, and is held until you run finalize-feature-level`
      : `feature level ${level} is no longer held. If all voters support a higher level, the level rises now, and cannot be rolled back. The command \`members\` shows the current level`;
    context.print(text, { level, isHeld });
  });
}

/** Connects to the service, and runs `use`. `method` names the client method that an error suggests instead. */
function withService(
  context: ClusterToolContext,
  method: string,
  use: (calls: Calls) => Promise<void>,
): Promise<number> {
  const { platform, signal } = context;
  return withNode(context, async (node) => {
    const membership = await queryMembers(context, node);
    const members = [...(membership?.activeMembers ?? []), ...(membership?.passiveMembers ?? [])];
    const self = members.find(({ memberId }) => memberId === membership?.memberId);
    if (self === undefined) {
      return fail(context, 'timeout waiting for response from node');
    }
    let client: ClusterClient | undefined;
    try {
      client = await ClusterClient.connect({
        aeron: node.aeron,
        platform,
        signal,
        clientName: 'aeron-typed',
        ingressChannel: `aeron:udp?${SMALL_TERM_PARAMETER}`,
        ingressStreamId: node.header.ingressStreamId,
        ingressEndpoints: members.map(({ memberId, ingressEndpoint }) => `${memberId}=${ingressEndpoint}`).join(),
        egressChannel: `aeron:udp?endpoint=${self.ingressEndpoint.replace(/(?<=:)\d+$/, '0')}|${SMALL_TERM_PARAMETER}`,
      });
      const nowMs = () => platform.clock.nanoTime() / NS_PER_MS;
      const calls = new Calls(transportOf(client, { nowMs, batchLength: MAX_LIST_LENGTH }));
      await use(calls);
      return EXIT_SUCCESS;
    } catch (error) {
      if (error instanceof CallError) {
        return fail(
          context,
          `${error.message}${error.outcome === 'unknown' ? '. The change may still take effect' : ''}`,
        );
      }
      if (isAeronError(error, 'AUTHENTICATION_REJECTED')) {
        return fail(
          context,
          `the cluster has an authenticator, and the tool has no credentials. Instead, call ${method} from a client that has credentials`,
        );
      }
      throw error;
    } finally {
      await client?.close();
    }
  });
}
