// SPDX-License-Identifier: Apache-2.0
/** Opens the streams between a requester and a responder: see request-channels.ts for how they are tied together. */
import { isAeronError } from '@aeron/core';
import type { Scheduler } from '@aeron/core/internal';
import { delay } from '@aeron/core/internal';
import type { ImageHandlers } from '../conductor/registrations.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { Image } from '../subscription/image.ts';
import type { Subscription } from '../subscription/subscription.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { checkRequestChannels, type RequestChannels, withParameters } from './request-channels.ts';
import type { StreamOpener } from './stream-opener.ts';

const RETRY_DELAY_MS = 100;
const MAX_RETRIES = 100;

/** The publication of a requester's requests, and the subscription to its responses. */
export interface RequesterStreams {
  readonly publication: ExclusivePublication;
  readonly subscription: Subscription;
}

export async function addRequesterStreams(
  aeron: StreamOpener,
  channels: RequestChannels,
  options: WaitOptions,
  handlers: ImageHandlers = {},
): Promise<RequesterStreams> {
  const { isIpc, responseChannel } = checkRequestChannels(channels);
  const { requestChannel, requestStreamId, responseStreamId } = channels;
  const sessionId = isIpc ? await aeron.nextSessionId(requestStreamId, options) : 0;
  const responsesParameters = isIpc ? { 'session-id': sessionId } : { 'control-mode': 'response' };
  const responseUri = withParameters(responseChannel, responsesParameters);
  const subscription = await aeron.addSubscription(responseUri, responseStreamId, { ...options, ...handlers });
  try {
    const parameters = isIpc ? { 'session-id': sessionId } : { 'response-correlation-id': subscription.registrationId };
    const requestUri = withParameters(requestChannel, parameters);
    return { publication: await aeron.addExclusivePublication(requestUri, requestStreamId, options), subscription };
  } catch (error) {
    subscription.close();
    throw error;
  }
}

/**
 * Adds the publication for the responses to an image's requests. Retries if the driver rejects the command: after a
 * responder restart, the old publication may still use the session id.
 */
export async function addResponsePublication(
  aeron: StreamOpener,
  channels: RequestChannels,
  image: Image,
  scheduler: Scheduler,
  signal?: AbortSignal,
): Promise<ExclusivePublication> {
  const { isIpc, responseChannel } = checkRequestChannels(channels);
  const parameters = isIpc
    ? { 'session-id': image.sessionId }
    : { 'control-mode': 'response', 'response-correlation-id': image.correlationId };
  const channel = withParameters(responseChannel, parameters);
  for (let retries = 0; ; retries++) {
    try {
      return await aeron.addExclusivePublication(channel, channels.responseStreamId);
    } catch (error) {
      if (!isAeronError(error, 'REGISTRATION') || image.isClosed || retries === MAX_RETRIES) {
        throw error;
      }
    }
    await delay(scheduler, RETRY_DELAY_MS, signal);
  }
}
