// SPDX-License-Identifier: Apache-2.0
/** Validates the UDP channel of a subscription, including conflicts with existing streams. Pure functions. */
import type { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, withFields } from '@aeron/core/internal';
import { throwInvalidUri } from '../channels/control-protocol-error.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { SubscriptionParams } from './subscription-params.ts';

/**
 * @throws AeronError INVALID_ARGUMENT if the port of `control` is 0; AeronError INVALID_URI for `media-rcv-ts-offset`,
 * which is not supported.
 * @source aeron-driver/DriverConductor (validateControlForSubscription, validateTimestampConfiguration)
 */
export function checkSubscriptionChannel(uri: ChannelUri, channel: UdpChannel): void {
  if (channel.hasExplicitControl && channel.localControl.port === 0) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`control has port=0 for subscription, but it must have the control port of the publication: channel=${channel.uri}`,
    );
  }
  if (uri.get('media-rcv-ts-offset') !== undefined) {
    throwInvalidUri(
      uri,
      "Media timestamps 'media-rcv-ts-offset' are not supported by this driver, use channel-rcv-ts-offset",
    );
  }
}

export type CongestionControlName = 'static' | 'cubic';

/**
 * Returns the congestion control strategy that the channel's `cc` parameter names. If the settings name a strategy,
 * that one takes precedence. Returns undefined if neither names one.
 *
 * @param supplier the value of the setting `congestionControlSupplier`.
 * @throws AeronError INVALID_ARGUMENT for an unknown strategy.
 * @source aeron-driver/DefaultCongestionControlSupplier
 */
export function congestionControlName(
  uri: ChannelUri,
  supplier: 'default' | CongestionControlName,
): CongestionControlName | undefined {
  if (supplier !== 'default') {
    return supplier;
  }
  const text = uri.get('cc');
  if (text === undefined || text === 'static' || text === 'cubic') {
    return text;
  }
  throw new AeronError(
    'INVALID_ARGUMENT',
    withFields`unsupported congestion control: cc=${text}, must be static or cubic: channel=${uri.toString()}`,
  );
}

/**
 * A subscription that shares an existing endpoint must have the same `channel-rcv-ts-offset`.
 *
 * @throws AeronError INVALID_URI.
 * @source aeron-driver/DriverConductor (validateReceiveTimestampOffset)
 */
export function checkReceiveTimestampOffset(channel: UdpChannel, existing: UdpChannel): void {
  if (channel.receiveTimestampOffset !== existing.receiveTimestampOffset) {
    const offset = channel.receiveTimestampOffset ?? -1;
    throwInvalidUri(
      channel.uri,
      withFields`option conflicts with existing subscription: channel-rcv-ts-offset=${offset} existingChannel=${existing.uri}`,
    );
  }
}

type StreamOptions = Pick<SubscriptionParams, 'isReliable' | 'isRejoin' | 'isResponse'>;

/**
 * Subscriptions that share images must have the same options.
 *
 * @param channel URI of the new subscription.
 * @throws AeronError INVALID_URI naming the option that differs.
 * @source aeron-driver/DriverConductor (checkForClashingSubscription)
 */
export function checkSubscriptionOptions(
  channel: string,
  requested: StreamOptions,
  existing: StreamOptions & { readonly channel: string },
): void {
  const options: readonly [name: string, requested: boolean, existing: boolean][] = [
    ['reliable', requested.isReliable, existing.isReliable],
    ['rejoin', requested.isRejoin, existing.isRejoin],
    ['isResponse', requested.isResponse, existing.isResponse],
  ];
  const conflictingOption = options.find(([, requested, existing]) => requested !== existing);
  if (conflictingOption !== undefined) {
    throwInvalidUri(
      channel,
      withFields`option conflicts with existing subscription: ${conflictingOption[0]}=${conflictingOption[1]} existingChannel=${existing.channel}`,
    );
  }
}
