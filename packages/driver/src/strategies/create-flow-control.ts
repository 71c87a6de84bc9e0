// SPDX-License-Identifier: Apache-2.0
/**
 * Chooses the flow control strategy of a network publication. The channel's `fc` parameter takes precedence over the
 * driver's configuration. The conductor needs only the strategy's name, for its counters. The sender creates the
 * strategy object.
 */

import { AeronError, parseDurationNs, withFields } from '@aeron/core/internal';
import type { UdpChannel } from '../channels/udp-channel.ts';
import {
  type FlowControl,
  type FlowControlListener,
  type ReceiverReport,
  retransmissionLength,
} from './flow-control.ts';
import { MinFlowControl } from './min-flow-control.ts';

/** The driver's flow control settings. They are the defaults for what a channel's `fc` parameter omits. */
export interface FlowControlConfig {
  /** Maximum length of a retransmission, as a multiple of the receiver window length. */
  readonly unicastRetransmitWindowMultiple: number;
  readonly multicastRetransmitWindowMultiple: number;
  readonly multicastStrategy: 'max' | 'min' | 'tagged';
  readonly groupTag: bigint;
  readonly groupMinSize: number;
  readonly receiverTimeoutNs: number;
}

/** Describes the stream for which a flow control strategy is created. */
export interface FlowControlRequest {
  readonly channel: UdpChannel;
  readonly streamId: number;
  readonly sessionId: number;
  readonly registrationId: number;
  readonly initialTermId: number;
  readonly termLength: number;
  /** Whether the stream uses multicast or multiple destinations. */
  readonly isMulticastSemantics: boolean;
  /** The `fc` parameter. */
  readonly flowControl: string | undefined;
  readonly listener: FlowControlListener;
}

/** Creates the strategy of one publication. @source aeron-driver/FlowControlSupplier */
export type FlowControlSupplier = (request: FlowControlRequest, config: FlowControlConfig) => FlowControl;

/**
 * Returns the name of a stream's strategy. A stream with a single receiver always gets `unicast`.
 *
 * @throws AeronError INVALID_ARGUMENT for a parameter that can't be parsed.
 */
export function flowControlName(
  { isMulticastSemantics, flowControl }: Pick<FlowControlRequest, 'isMulticastSemantics' | 'flowControl'>,
  config: Pick<FlowControlConfig, 'multicastStrategy'>,
): FlowControl['name'] {
  const parameter = flowControl === undefined ? undefined : parseFlowControl(flowControl);
  return isMulticastSemantics ? (parameter?.strategy ?? config.multicastStrategy) : 'unicast';
}

/**
 * Creates a stream's strategy. @throws AeronError INVALID_ARGUMENT for a parameter that can't be parsed.
 * @source aeron-driver/DefaultUnicastFlowControlSupplier, aeron-driver/DefaultMulticastFlowControlSupplier
 */
export function createFlowControl(request: FlowControlRequest, config: FlowControlConfig): FlowControl {
  const parameter = request.flowControl === undefined ? undefined : parseFlowControl(request.flowControl);
  const name = flowControlName(request, config);
  const receiverWindowMultiple = parameter?.receiverWindowMultiple;
  if (name === 'unicast') {
    return new WindowFlowControl(name, receiverWindowMultiple ?? config.unicastRetransmitWindowMultiple);
  }
  const multiple = receiverWindowMultiple ?? config.multicastRetransmitWindowMultiple;
  return name === 'max'
    ? new WindowFlowControl(name, multiple)
    : new MinFlowControl({
        name,
        ...resolveGroupSettings(parameter, config),
        receiverWindowMultiple: multiple,
        ...request,
      });
}

function resolveGroupSettings(
  parameter: FlowControlParameter | undefined,
  { groupTag, groupMinSize, receiverTimeoutNs }: FlowControlConfig,
): Pick<FlowControlConfig, 'groupTag' | 'groupMinSize' | 'receiverTimeoutNs'> {
  return {
    groupTag: parameter?.groupTag ?? groupTag,
    groupMinSize: parameter?.groupMinSize ?? groupMinSize,
    receiverTimeoutNs: parameter?.receiverTimeoutNs ?? receiverTimeoutNs,
  };
}

// Parses a channel's `fc` (flow control) parameter: `max`, `min[,g:/n][,t:duration]` or
// `tagged[,g:tag[/n]][,t:duration]`. Each form also accepts `rrwm:n`, the retransmit receiver window multiple.

/** The parsed parameter. An undefined field means that the configured value applies. */
export interface FlowControlParameter {
  readonly strategy: 'max' | 'min' | 'tagged';
  readonly groupTag: bigint | undefined;
  readonly groupMinSize: number | undefined;
  readonly receiverTimeoutNs: number | undefined;
  /** Maximum length of a retransmission, as a multiple of the receiver window length. */
  readonly receiverWindowMultiple: number | undefined;
}

const STRATEGIES = ['max', 'min', 'tagged'] as const;
const INT64_BITS = 64;

/**
 * Parses the `fc` parameter. Unknown options are rejected, as in the C driver. The Java driver ignores them, which
 * hides typos. @throws AeronError INVALID_ARGUMENT, which names the invalid part.
 */
export function parseFlowControl(text: string): FlowControlParameter {
  const [name, ...options] = text.split(',');
  const strategy = STRATEGIES.find((candidate) => candidate === name);
  if (strategy === undefined) {
    throwInvalidFlowControl(text, `unsupported strategy: ${name}`);
  }
  let groupTag: bigint | undefined;
  let groupMinSize: number | undefined;
  let receiverTimeoutNs: number | undefined;
  let receiverWindowMultiple: number | undefined;
  for (const option of options) {
    const value = option.slice(option.indexOf(':') + 1);
    if (option.startsWith('t:')) {
      receiverTimeoutNs = parseDurationNs(value) ?? throwInvalidFlowControl(text, `invalid receiver timeout: ${value}`);
    } else if (option.startsWith('rrwm:')) {
      receiverWindowMultiple = parseIntegerOption(text, 'retransmit receiver window multiple', value, 1);
    } else if (option.startsWith('g:')) {
      const [tag, minSize] = splitGroup(value);
      groupTag = tag === '' || strategy !== 'tagged' ? undefined : parseTag(text, tag);
      groupMinSize = minSize === undefined ? undefined : parseIntegerOption(text, 'group min size', minSize, 0);
    } else {
      throwInvalidFlowControl(text, `unknown option: ${option}`);
    }
  }
  return { strategy, groupTag, groupMinSize, receiverTimeoutNs, receiverWindowMultiple };
}

function splitGroup(value: string): [string, string | undefined] {
  const separator = value.indexOf('/');
  return separator < 0 ? [value, undefined] : [value.slice(0, separator), value.slice(separator + 1)];
}

function parseTag(text: string, tag: string): bigint {
  if (!/^-?\d+$/.test(tag) || BigInt.asIntN(INT64_BITS, BigInt(tag)) !== BigInt(tag)) {
    throwInvalidFlowControl(text, `invalid group tag: ${tag}`);
  }
  return BigInt(tag);
}

function parseIntegerOption(text: string, optionName: string, value: string, minimum: number): number {
  const number = /^\d+$/.test(value) ? Number(value) : -1;
  if (number < minimum || number > 0x7fffffff) {
    throwInvalidFlowControl(text, `invalid ${optionName}: ${value}`);
  }
  return number;
}

function throwInvalidFlowControl(text: string, reason: string): never {
  throw new AeronError('INVALID_ARGUMENT', withFields`invalid flow control: fc=${text} ${reason}`);
}

// Implements the `unicast` and `max` strategies, which send as fast as the fastest receiver allows. With `unicast`
// there is only one receiver. With `max`, the slower receivers of a group can fall behind.

/** @source aeron-driver/UnicastFlowControl, aeron-driver/MaxMulticastFlowControl */
export class WindowFlowControl implements FlowControl {
  readonly name: 'unicast' | 'max';
  readonly hasRequiredReceivers = true;
  readonly receiverCount = 0;
  readonly #receiverWindowMultiple: number;

  constructor(name: 'unicast' | 'max', receiverWindowMultiple: number) {
    this.name = name;
    this.#receiverWindowMultiple = receiverWindowMultiple;
  }

  onStatusMessage(report: ReceiverReport, senderLimit: number): number {
    return Math.max(senderLimit, report.position + report.windowLength);
  }

  onSetupTriggered(): void {
    // No-op: this strategy does not track receivers.
  }

  onSetupSent(senderLimit: number): number {
    return senderLimit;
  }

  onError(): void {
    // No-op: this strategy does not track receivers.
  }

  onIdle(senderLimit: number): number {
    return senderLimit;
  }

  maxRetransmissionLength(termOffset: number, resendLength: number, termLength: number): number {
    return retransmissionLength(termOffset, resendLength, termLength, this.#receiverWindowMultiple);
  }
}
