// SPDX-License-Identifier: Apache-2.0
/** Settings of a simulated driver on a network: short timeouts, small windows, and random values for the rest. */
import type { SeededRandom } from '@aeron/core/internal-testing';
import { KEY_OPTIONS } from '@aeron/driver/testing/security-harness';
import { ATTACK_REPORTS } from '../attacker.ts';
import type { DriverNodeOptions } from '../nodes/driver-node.ts';

export const DRIVER_TIMEOUT_MS = 3000;
export const CLIENT_LIVENESS_TIMEOUT_MS = 2000;
const TIMER_INTERVAL_MS = 50;
/** Reason with which applications reject images. */
export const REJECTION = 'not like this';

/** Temporary rejections, which end when an old resource is released. */
export const TRANSIENT_PROBLEMS: readonly RegExp[] = [/EADDRINUSE/, /found in CLOSING state/, /clashing sessionId/];
/** Errors that drivers may report on this network. */
const TOLERATED_ERRORS: readonly RegExp[] = [
  ...TRANSIENT_PROBLEMS,
  new RegExp(`errorMessage=${REJECTION}`), // reported to the publication and to the error log
  /Unable to resolve image for correlationId/, // it ended before it was rejected
];

export function driverOptions(
  hostName: string,
  random: SeededRandom,
  isSecure = false,
): Omit<DriverNodeOptions, 'onProblem'> {
  return {
    hostName,
    directory: `/dev/shm/aeron-${hostName}`,
    timerIntervalMs: TIMER_INTERVAL_MS,
    driverTimeoutMs: DRIVER_TIMEOUT_MS,
    toleratedErrors: isSecure ? [...TOLERATED_ERRORS, ATTACK_REPORTS] : TOLERATED_ERRORS,
    settings: {
      ...(isSecure && KEY_OPTIONS),
      dirDeleteOnShutdown: true,
      counterValuesBufferLength: '1m',
      lowStorageWarningThreshold: '0',
      publicationTermBufferLength: '64k',
      clientLivenessTimeoutNs: `${CLIENT_LIVENESS_TIMEOUT_MS}ms`,
      publicationUnblockTimeoutNs: '2500ms',
      publicationLingerTimeoutNs: '200ms',
      publicationConnectionTimeoutNs: random.pick(['400ms', '1s']),
      imageLivenessTimeoutNs: random.pick(['600ms', '1s']),
      statusMessageTimeoutNs: random.pick(['50ms', '100ms']),
      flowControlReceiverTimeoutNs: random.pick(['500ms', '1s']),
      nakMulticastMaxBackoffNs: random.pick(['1ms', '10ms']),
      retransmitUnicastLingerNs: random.pick(['1ms', '10ms', '60ms']),
      maxResend: random.pick([1, 4, 16]),
      cubicMeasureRtt: random.chance(0.5),
      isUnicastConnected: random.chance(0.5),
      untetheredWindowLimitTimeoutNs: '300ms',
      untetheredLingerTimeoutNs: '1500ms',
      untetheredRestingTimeoutNs: '400ms',
      counterFreeToReuseTimeoutNs: '2500ms',
    },
  };
}
