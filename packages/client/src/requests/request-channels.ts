// SPDX-License-Identifier: Apache-2.0
/**
 * The channels of requests and responses. Every requester gets its responses on a dedicated stream:
 *
 * - Over UDP this is a response channel: `control-mode=response` and `response-correlation-id` tie it to the request
 *   stream.
 * - Over IPC the response stream has the session id of the request stream.
 *
 * The reserved value in the frame headers carries the id of a request. In the response to a failed request it is
 * negative.
 */
import { ChannelUri } from '@aeron/codecs/internal';
import { ConfigurationError } from '@aeron/core';
import { checkOptions, Expect, withFields } from '@aeron/core/internal';
import type { AwaitableMessage, OfferTarget } from '../publication/offer-queue.ts';

/** Where requests and responses are sent. Requester and responder use the same values. */
export interface RequestChannels {
  /** Channel for requests: `aeron:ipc`, or `aeron:udp?endpoint=…` with the responder's address. */
  readonly requestChannel: string;
  readonly requestStreamId: number;
  /**
   * The channel for responses. Required for UDP, in the form `aeron:udp?control=…`. The address belongs to the
   * responder, and must differ from the address in `requestChannel`.
   */
  readonly responseChannel?: string;
  readonly responseStreamId: number;
}

export function withParameters(channel: string, parameters: Readonly<Record<string, string | number>>): string {
  const uri = ChannelUri.parse(channel);
  for (const [name, value] of Object.entries(parameters)) {
    uri.put(name, String(value));
  }
  return uri.toString();
}

/** Also resolves the response channel. @throws ConfigurationError if a UDP request channel has no `responseChannel`. */
export function checkRequestChannels(channels: RequestChannels): { isIpc: boolean; responseChannel: string } {
  checkOptions('channels', channels, {
    requestChannel: Expect.required(Expect.text),
    requestStreamId: Expect.required(Expect.int32),
    responseChannel: Expect.text,
    responseStreamId: Expect.required(Expect.int32),
  });
  const { requestChannel, responseChannel } = channels;
  const isIpc = ChannelUri.parse(requestChannel).isIpc;
  if (responseChannel === undefined && !isIpc) {
    throw new ConfigurationError(
      withFields`responseChannel is required for UDP: requestChannel=${requestChannel}. Set responseChannel to a URI such as aeron:udp?control=host:port`,
    );
  }
  return { isIpc, responseChannel: responseChannel ?? requestChannel };
}

// The reserved value for `offerNow`. It is a module variable, so that the fast path allocates no closure.

let nextReservedValue = 0n;
const supplyReservedValue = (): bigint => nextReservedValue;

/** Tries to publish immediately. Returns false if the caller must use `offerAsync`. @throws the errors of `offer`. */
export function offerNow(
  publication: OfferTarget & { readonly hasPendingOffers: boolean },
  message: AwaitableMessage,
  reservedValue: bigint,
): boolean {
  nextReservedValue = reservedValue;
  return !publication.hasPendingOffers && publication.offer(message, supplyReservedValue) >= 0;
}
