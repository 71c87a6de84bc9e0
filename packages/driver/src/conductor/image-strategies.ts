// SPDX-License-Identifier: Apache-2.0
/** Chooses an image's NAK strategy and its congestion control. Conductor only. */
import { DRIVER_COUNTERS, SETUP_GROUP_FLAG, uriParameter } from '@aeron/codecs/internal';
import type { AtomicCounter } from '@aeron/core/internal';
import { parseChannel } from '../channels/parse-channel.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { DriverConfig } from '../config/driver-config.ts';
import { congestionControlName } from '../rules/network-subscription-rules.ts';
import { type GroupConsideration, receiverWindowLength } from '../rules/subscription-params.ts';
import {
  type CongestionControl,
  type CongestionControlRequest,
  CubicCongestionControl,
  StaticWindowCongestionControl,
} from '../strategies/congestion-control.ts';
import {
  type FeedbackDelayGenerator,
  NO_DELAY,
  OptimalMulticastDelayGenerator,
  StaticDelayGenerator,
} from '../strategies/feedback-delay.ts';
import { PathWindow } from '../strategies/path-window.ts';
import type { BaseDependencies } from './base-dependencies.ts';

/** The minimum delay from which the NAK retry interval is computed, because a channel may have `nak-delay=0`. */
const NAK_DELAY_MIN_NS = 1000;
/** How far a window that nobody has set may grow. */
const DEFAULT_WINDOW_GROWTH_BYTES = 4 * 1024 * 1024;
/** Such a window also stays within this part of a term, so that it and the padding after it fit into half a term. */
const MAX_WINDOW_TERM_FRACTION = 1 / 3;

/**
 * Whether the stream may have other receivers that lose the same data, as with multicast.
 *
 * @source aeron-driver/DriverConductor (isMulticastSemantics)
 */
export function hasMulticastSemantics(
  { isMulticast }: Pick<UdpChannel, 'isMulticast'>,
  group: GroupConsideration,
  setupFlags: number,
): boolean {
  return group === 'infer' ? isMulticast || (setupFlags & SETUP_GROUP_FLAG) !== 0 : group === 'true';
}

export interface LossPolicy {
  readonly isReliable: boolean;
  readonly isGroup: boolean;
}

/**
 * Chooses how long an image waits before it sends a NAK.
 *
 * @param random returns uniformly distributed numbers in [0, 1).
 * @source aeron-driver/DriverConductor (resolveDelayGenerator)
 */
export function feedbackDelay(
  { isReliable, isGroup }: LossPolicy,
  { nakDelayNs }: Pick<UdpChannel, 'nakDelayNs'>,
  config: DriverConfig,
  random: () => number,
): FeedbackDelayGenerator {
  if (!isReliable) {
    return NO_DELAY;
  }
  if (isGroup) {
    return new OptimalMulticastDelayGenerator(config.nakMulticastMaxBackoffNs, config.nakMulticastGroupSize, random);
  }
  const delayNs = nakDelayNs ?? config.nakUnicastDelayNs;
  return new StaticDelayGenerator(delayNs, Math.max(delayNs, NAK_DELAY_MIN_NS) * config.nakUnicastRetryDelayRatio);
}

/**
 * Whether the image sends NAKs for all its gaps at once. It does not with multicast, because each NAK then reaches all
 * members of the group.
 */
export function shouldNakAllGaps(
  { isReliable }: LossPolicy,
  { isMulticast }: UdpChannel,
  config: DriverConfig,
): boolean {
  return isReliable && !isMulticast && config.nakUnicastAllGaps;
}

export type CongestionStream = Omit<CongestionControlRequest, 'maxWindowLength' | 'nowNs'>;

interface CongestionContext extends Pick<LossPolicy, 'isGroup'> {
  /** The length of the receive buffer of the image's sockets. */
  readonly socketBufferLength: number;
}

type CubicCounterRow = typeof DRIVER_COUNTERS.CUBIC_RTT | typeof DRIVER_COUNTERS.CUBIC_WINDOW;

interface CongestionDependencies extends Pick<BaseDependencies, 'config' | 'clock'> {
  readonly resources: Pick<BaseDependencies['resources'], 'suppliers'>;
}

/**
 * Creates an image's congestion control strategy.
 *
 * @param newCounter allocates a counter that is freed with the image.
 * @throws AeronError INVALID_ARGUMENT if the strategy does not exist.
 * @source aeron-driver/DefaultCongestionControlSupplier
 */
export function createCongestionControl(
  stream: CongestionStream,
  { socketBufferLength, isGroup }: CongestionContext,
  { config, clock, resources }: CongestionDependencies,
  newCounter: (row: CubicCounterRow) => AtomicCounter,
): CongestionControl {
  const { termLength, mtuLength, channel } = stream;
  const maxWindowLength = receiverWindowLength(termLength, channel.receiverWindowLength || config.initialWindowLength);
  const nowNs = clock.nanoTime();
  const supplier = resources.suppliers.congestionControl;
  if (supplier !== undefined) {
    return supplier({ ...stream, maxWindowLength, nowNs });
  }
  const uri = parseChannel(channel.uri, 'udp');
  const name = congestionControlName(uri, config.congestionControlSupplier);
  if (name !== 'cubic') {
    const isWindowSet = name === 'static' || channel.receiverWindowLength > 0 || config.isWindowSet;
    const initialWindowLength = maxWindowLength;
    const defaultGrowthBytes = isWindowSet
      ? 0
      : Math.min(DEFAULT_WINDOW_GROWTH_BYTES, Math.floor(termLength * MAX_WINDOW_TERM_FRACTION) - initialWindowLength);
    const growthBytes = uriParameter(uri, 'receiverBacklogBytes');
    const grownLength = receiverWindowLength(termLength, initialWindowLength + (growthBytes ?? defaultGrowthBytes));
    return grownLength > initialWindowLength || !(isWindowSet || growthBytes === 0)
      ? new PathWindow({
          mtuLength,
          initialWindowLength,
          maxWindowLength: Math.max(grownLength, initialWindowLength),
          socketBufferLength: isWindowSet ? initialWindowLength : socketBufferLength,
          isGroup,
          isWindowSet,
          isGrowthSet: growthBytes !== undefined,
        })
      : new StaticWindowCongestionControl(initialWindowLength);
  }
  const rtt = newCounter(DRIVER_COUNTERS.CUBIC_RTT);
  const window = newCounter(DRIVER_COUNTERS.CUBIC_WINDOW);
  const options = {
    mtuLength,
    maxWindowLength,
    measureRtt: config.cubicMeasureRtt,
    initialRttNs: config.cubicInitialRttNs,
    tcpMode: config.cubicTcpMode,
    onRtt: (rttNs: number) => rtt.set(rttNs),
    onWindow: (windowLength: number) => window.set(windowLength),
  };
  return new CubicCongestionControl(options, nowNs);
}
