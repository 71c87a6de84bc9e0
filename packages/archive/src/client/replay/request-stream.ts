// SPDX-License-Identifier: Apache-2.0
/** A stream of its own for the request of a replay over a response channel. */
import type { Subscription } from '@aeron/client';
import { addPublication } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { type Task, until } from '@aeron/core/internal';
import { ArchiveProxy } from '../control/archive-proxy.ts';
import type { ArchiveSession } from '../control/archive-session.ts';

/**
 * Opens the stream. The archive identifies the subscription by the stream on which the replay request arrives.
 *
 * @param subscription that will receive the replay.
 * @param step name of the wait.
 */
export function* openRequestStream<Step extends string>(
  { aeron, config, controlSessionId }: ArchiveSession,
  subscription: Subscription,
  step: Step,
): Task<ArchiveProxy, Step> {
  const uri = ChannelUri.parse(config.channels.request);
  uri.remove('session-id');
  uri.put('response-correlation-id', String(subscription.registrationId));
  const pending = addPublication(aeron, uri.toString(), config.settings.controlRequestStreamId);
  let proxy: ArchiveProxy | undefined;
  try {
    const publication = yield* until(step, () => {
      const added = pending.poll(config.platform.clock.nanoTime());
      return added?.isConnected && added.availableWindow > 0 ? added : undefined;
    });
    proxy = new ArchiveProxy(publication);
    proxy.controlSessionId = controlSessionId;
    return proxy;
  } finally {
    if (proxy === undefined) {
      pending.cancel();
    }
  }
}
