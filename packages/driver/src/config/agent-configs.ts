// SPDX-License-Identifier: Apache-2.0
/** Extracts the settings that the sender and receiver need. The settings tables document them. Pure functions. */

import { parsePortRange } from '../channels/wildcard-port-manager.ts';
import type { DriverConfig } from './driver-config.ts';
import { flowControlGroupTag, multicastFlowControlStrategy, receiverGroupTag } from './network-rules.ts';
import { timerSlackNs } from './thread-settings.ts';

export type SenderConfig = Readonly<ReturnType<typeof senderConfig>>;
export type ReceiverConfig = Readonly<ReturnType<typeof receiverConfig>>;

export function senderConfig(config: DriverConfig) {
  return {
    timerSlackNs: timerSlackNs(config),
    statusMessageTimeoutNs: config.statusMessageTimeoutNs,
    sendToStatusMessagePollRatio: config.sendToStatusMessagePollRatio,
    reResolutionCheckIntervalNs: config.reResolutionCheckIntervalNs,
    publicationConnectionTimeoutNs: config.publicationConnectionTimeoutNs,
    retransmitUnicastDelayNs: config.retransmitUnicastDelayNs,
    retransmitUnicastLingerNs: config.retransmitUnicastLingerNs,
    maxMessagesPerSend: config.maxMessagesPerSend,
    socketMulticastTtl: config.socketMulticastTtl,
    wildcardPortRange: parsePortRange(config.senderWildcardPortRange),
    isUnicastConnected: config.isUnicastConnected,
    senderCycleThresholdNs: config.senderCycleThresholdNs,
    flowControl: {
      unicastRetransmitWindowMultiple: config.unicastFlowControlRetransmitReceiverWindowMultiple,
      multicastRetransmitWindowMultiple: config.multicastFlowControlRetransmitReceiverWindowMultiple,
      multicastStrategy: multicastFlowControlStrategy(config),
      groupTag: flowControlGroupTag(config),
      groupMinSize: config.flowControlGroupMinSize,
      receiverTimeoutNs: config.flowControlReceiverTimeoutNs,
    },
  };
}

export function receiverConfig(config: DriverConfig) {
  return {
    timerSlackNs: timerSlackNs(config),
    statusMessageTimeoutNs: config.statusMessageTimeoutNs,
    imageLivenessTimeoutNs: config.imageLivenessTimeoutNs,
    streamSessionLimit: config.streamSessionLimit,
    reResolutionCheckIntervalNs: config.reResolutionCheckIntervalNs,
    receiverGroupTag: receiverGroupTag(config),
    socketMulticastTtl: config.socketMulticastTtl,
    wildcardPortRange: parsePortRange(config.receiverWildcardPortRange),
    receiverIoVectorCapacity: config.receiverIoVectorCapacity,
    filePageSize: config.filePageSize,
    receiverCycleThresholdNs: config.receiverCycleThresholdNs,
  };
}
