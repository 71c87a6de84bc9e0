// SPDX-License-Identifier: Apache-2.0
/** How long an untethered subscription may block its stream, and how long it then waits before it rejoins. Pure. */
import { type ChannelUri, uriParameter } from '@aeron/codecs/internal';
import type { DriverConfig } from '../config/driver-config.ts';

export interface UntetheredTimeouts {
  /** How long a subscriber may lag at the limit of the window before it loses its image. */
  readonly windowLimitNs: number;
  /** How long the subscriber still back pressures the stream after it has lost its image. */
  readonly lingerNs: number;
  /** How long the subscriber stays in RESTING after the linger time, before it may rejoin. */
  readonly restingNs: number;
}

/** The timeouts that the URI of a subscription sets. They take precedence over the timeouts of the stream. */
export type UntetheredOverrides = { readonly [Name in keyof UntetheredTimeouts]: number | undefined };

/** The defaults for parameters that the URI omits. The linger timeout defaults to the window limit timeout. */
export type UntetheredSettings = Pick<
  DriverConfig,
  'untetheredWindowLimitTimeoutNs' | 'untetheredLingerTimeoutNs' | 'untetheredRestingTimeoutNs'
>;

export function untetheredOverrides(uri: ChannelUri): UntetheredOverrides {
  return {
    windowLimitNs: uriParameter(uri, 'untetheredWindowLimitTimeout'),
    lingerNs: uriParameter(uri, 'untetheredLingerTimeout'),
    restingNs: uriParameter(uri, 'untetheredRestingTimeout'),
  };
}

/** Returns a subscription's effective timeouts: its overrides, with the stream's timeouts as defaults. */
export function combinedTimeouts(overrides: UntetheredOverrides, stream: UntetheredTimeouts): UntetheredTimeouts {
  return {
    windowLimitNs: overrides.windowLimitNs ?? stream.windowLimitNs,
    lingerNs: overrides.lingerNs ?? overrides.windowLimitNs ?? stream.lingerNs,
    restingNs: overrides.restingNs ?? stream.restingNs,
  };
}

/** @source aeron-driver/PublicationParams */
export function untetheredTimeouts(uri: ChannelUri, settings: UntetheredSettings): UntetheredTimeouts {
  const windowLimitNs = uriParameter(uri, 'untetheredWindowLimitTimeout') ?? settings.untetheredWindowLimitTimeoutNs;
  return {
    windowLimitNs,
    lingerNs: uriParameter(uri, 'untetheredLingerTimeout') ?? settings.untetheredLingerTimeoutNs ?? windowLimitNs,
    restingNs: uriParameter(uri, 'untetheredRestingTimeout') ?? settings.untetheredRestingTimeoutNs,
  };
}
