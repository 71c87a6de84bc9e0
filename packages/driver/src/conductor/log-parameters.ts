// SPDX-License-Identifier: Apache-2.0
/** Computes the log metadata of publications and images. Tools and clients, including Java Aeron's, read it. */

import { LogBufferType, type LogParameters } from '@aeron/codecs/internal';
import type { PublicationParams } from '../rules/publication-params.ts';
import type { StreamPosition } from '../rules/stream-position.ts';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import type { ImageSetup, SocketBufferLengths } from '../shared/agent-commands.ts';
import type { DriverResources } from '../shared/driver-resources.ts';

export interface PublicationLogStream {
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly isExclusive: boolean;
  readonly params: PublicationParams;
  readonly start: StreamPosition;
}

/** @source aeron-driver/DriverConductor (initLogMetadata) */
export function ipcLogParameters(stream: PublicationLogStream, filePageSize: number): LogParameters {
  const { params, start } = stream;
  return {
    type: stream.isExclusive ? LogBufferType.EXCLUSIVE_PUBLICATION : LogBufferType.CONCURRENT_PUBLICATION,
    sessionId: stream.sessionId,
    streamId: stream.streamId,
    correlationId: stream.registrationId,
    ...start,
    termLength: params.termLength,
    mtuLength: params.mtuLength,
    pageSize: filePageSize,
    publicationWindowLength: params.publicationWindowLength,
    maxResend: params.maxResend,
    entityTag: params.entityTag,
    responseCorrelationId: params.responseCorrelationId,
    lingerTimeoutNs: params.lingerTimeoutNs,
    untetheredWindowLimitTimeoutNs: params.untethered.windowLimitNs,
    untetheredLingerTimeoutNs: params.untethered.lingerNs,
    untetheredRestingTimeoutNs: params.untethered.restingNs,
    isResponse: params.isResponse,
    sparse: params.isSparse,
    signalEos: params.signalEos,
    spiesSimulateConnection: params.spiesSimulateConnection,
  };
}

type SocketResources = Pick<DriverResources, 'config' | 'socketBufferLimits'>;

/** @source aeron-driver/DriverConductor (initLogMetadata) */
export function networkLogParameters(
  stream: PublicationLogStream,
  hasGroupSemantics: boolean,
  bufferLengths: SocketBufferLengths,
  resources: SocketResources,
): LogParameters {
  return {
    ...ipcLogParameters(stream, resources.config.filePageSize),
    ...socketParameters(bufferLengths, resources),
    group: hasGroupSemantics,
  };
}

export interface ImageLogStream extends ImageSetup {
  readonly correlationId: number;
  readonly isReliable: boolean;
  readonly isSparse: boolean;
  /** Whether the stream has multicast semantics: other receivers may lose the same data. */
  readonly isGroup: boolean;
  /** The parameters of the endpoint's channel. */
  readonly params: SubscriptionParams;
}

/** @source aeron-driver/DriverConductor (initLogMetadata) */
export function imageLogParameters(
  stream: ImageLogStream,
  bufferLengths: SocketBufferLengths,
  resources: SocketResources,
): LogParameters {
  const { params } = stream;
  return {
    ...socketParameters(bufferLengths, resources),
    type: LogBufferType.PUBLICATION_IMAGE,
    sessionId: stream.sessionId,
    streamId: stream.streamId,
    correlationId: stream.correlationId,
    initialTermId: stream.initialTermId,
    termId: stream.activeTermId,
    termOffset: stream.termOffset,
    termLength: stream.termLength,
    mtuLength: stream.mtuLength,
    pageSize: resources.config.filePageSize,
    receiverWindowLength: params.receiverWindowLength,
    untetheredWindowLimitTimeoutNs: params.untethered.windowLimitNs,
    untetheredLingerTimeoutNs: params.untethered.lingerNs,
    untetheredRestingTimeoutNs: params.untethered.restingNs,
    group: stream.isGroup,
    isResponse: params.isResponse,
    rejoin: params.isRejoin,
    reliable: stream.isReliable,
    sparse: stream.isSparse,
    tether: params.isTether,
  };
}

function socketParameters(lengths: SocketBufferLengths, { socketBufferLimits: limits }: SocketResources) {
  return {
    socketSndbufLength: lengths.socketSendBufferLength,
    osDefaultSocketSndbufLength: limits.defaultSend,
    osMaxSocketSndbufLength: limits.maxSend,
    socketRcvbufLength: lengths.socketReceiveBufferLength,
    osDefaultSocketRcvbufLength: limits.defaultReceive,
    osMaxSocketRcvbufLength: limits.maxReceive,
  };
}
