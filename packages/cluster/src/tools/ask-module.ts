// SPDX-License-Identifier: Apache-2.0
import { FragmentAssembler } from '@aeron/client';
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { type ClusterMessageFields, type ClusterMessageName, MessageWriter } from '../message-writer.ts';
import type { LiveNode } from './live-node.ts';
import { type ClusterToolCall, limitMs, waitFor } from './tool-call.ts';

const FRAGMENT_LIMIT = 10;

interface Question<Name extends ClusterMessageName, Answer> {
  readonly name: Name;
  readonly fields: ClusterMessageFields<Name>;
  readonly timeoutMs: number;
  /** Each handler returns undefined for the answer to another request. */
  readonly handlers: SbeHandlers<typeof CLUSTER_SCHEMA.messages, void, Answer | undefined>;
}

/** Sends a request to the consensus module, as a service does. @returns undefined if it does not answer in time. */
export async function askModule<Name extends ClusterMessageName, Answer>(
  call: ClusterToolCall,
  { aeron, header }: LiveNode,
  { name, fields, timeoutMs, handlers }: Question<Name, Answer>,
): Promise<Answer | undefined> {
  const subscription = await aeron.addSubscription(header.controlChannel, header.serviceStreamId);
  const publication = await aeron.addPublication(header.controlChannel, header.consensusModuleStreamId);
  const router = new SbeRouter(CLUSTER_SCHEMA, handlers);
  let answer: Answer | undefined;
  const assembler = new FragmentAssembler((buffer, offset, length) => {
    answer ??= router.route(buffer, offset, length, undefined);
  });
  const writer = new MessageWriter();
  let isSent = false;
  try {
    return await waitFor(call, limitMs(call, timeoutMs), () => {
      isSent = isSent || (subscription.isConnected && writer.send(publication, name, fields));
      subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
      return answer;
    });
  } finally {
    // The services share this stream. A subscription that nobody polls would hold up their messages.
    subscription.close();
    publication.close();
  }
}
