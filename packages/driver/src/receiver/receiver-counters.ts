// SPDX-License-Identifier: Apache-2.0
/**
 * The system counters that the receiver updates. They are accessed by id, so this works in any thread. Counters that other agents update, too
 * (invalid packets, short sends, failed offers, resolution changes), use an atomic add.
 */

import { SystemCounterId, type SystemCounterName } from '@aeron/codecs/internal';
import { type AtomicBuffer, AtomicCounter } from '@aeron/core/internal';
import { limitCounter } from '../status/limit-counters.ts';

export type ReceiverCounters = Readonly<ReturnType<typeof receiverCounters>>;

/** @source aeron-driver/SystemCounters */
export function receiverCounters(values: AtomicBuffer) {
  const counter = (name: SystemCounterName): AtomicCounter => new AtomicCounter(values, SystemCounterId[name]);
  return {
    /** The images of this receiver. It is not a system counter. */
    images: { count: 0 },
    bytesReceived: counter('BYTES_RECEIVED'),
    naksSent: counter('NAK_MESSAGES_SENT'),
    statusMessagesSent: counter('STATUS_MESSAGES_SENT'),
    heartbeatsReceived: counter('HEARTBEATS_RECEIVED'),
    flowControlUnderRuns: counter('FLOW_CONTROL_UNDER_RUNS'),
    flowControlOverRuns: counter('FLOW_CONTROL_OVER_RUNS'),
    possibleTtlAsymmetry: counter('POSSIBLE_TTL_ASYMMETRY'),
    lossGapFills: counter('LOSS_GAP_FILLS'),
    errorFramesSent: counter('ERROR_FRAMES_SENT'),
    publicationImagesRevoked: counter('PUBLICATION_IMAGES_REVOKED'),
    maxCycleTime: counter('RECEIVER_MAX_CYCLE_TIME'),
    cycleTimeThresholdExceeded: counter('RECEIVER_CYCLE_TIME_THRESHOLD_EXCEEDED'),
    invalidPackets: counter('INVALID_PACKETS'),
    shortSends: counter('SHORT_SENDS'),
    conductorProxyFails: counter('CONDUCTOR_PROXY_FAILS'),
    newStreamsIgnored: limitCounter(values, 'NEW_STREAMS'),
    feedbackWithheld: limitCounter(values, 'FEEDBACK'),
    resolutionChanges: counter('RESOLUTION_CHANGES'),
  };
}
