// SPDX-License-Identifier: Apache-2.0
/**
 * The public entry point: the flyweights and tables of the formats on the wire and in shared memory. The other
 * packages of this project use `./internal`.
 *
 * A flyweight does not check the values that it writes: `undefined` and `NaN` become 0, and a large value loses its
 * high bits. Call `validate` before you read an untrusted message. The code that `aeron-sbe` generates does check its
 * values.
 */

export type { DissectedFields, Flyweight, MessageLayout } from './base/flyweight.ts';
export { readLossReport, type StreamLoss } from './cnc/read-loss-report.ts';
export { COMMANDS, CommandId, type CommandName, type CommandRow, commandById } from './command/commands.ts';
export * from './command/error-code.ts';
export { EVENTS, EventId, type EventName, type EventRow, eventById } from './command/events.ts';
export {
  ClientTimeoutFlyweight,
  CorrelatedMessageFlyweight,
  CounterMessageFlyweight,
  CounterUpdateFlyweight,
  DestinationByIdMessageFlyweight,
  DestinationMessageFlyweight,
  ErrorResponseFlyweight,
  GetNextAvailableSessionIdMessageFlyweight,
  ImageBuffersReadyFlyweight,
  ImageMessageFlyweight,
  NextAvailableSessionIdFlyweight,
  OperationSucceededFlyweight,
  PublicationBuffersReadyFlyweight,
  PublicationErrorFrameFlyweight,
  PublicationMessageFlyweight,
  RejectImageFlyweight,
  RemoveCounterFlyweight,
  RemovePublicationFlyweight,
  RemoveSubscriptionFlyweight,
  StaticCounterFlyweight,
  StaticCounterMessageFlyweight,
  SubscriptionMessageFlyweight,
  SubscriptionReadyFlyweight,
  TerminateDriverFlyweight,
} from './command/generated/index.ts';
export * from './protocol/frame-type.ts';
export {
  DataHeaderFlyweight,
  ErrorFlyweight,
  HeaderFlyweight,
  NakFlyweight,
  ResolutionEntryIpv4Flyweight,
  ResolutionEntryIpv6Flyweight,
  ResponseSetupFlyweight,
  RttMeasurementFlyweight,
  SetupFlyweight,
  StatusMessageFlyweight,
} from './protocol/generated/index.ts';
export * from './status/counter-keys.ts';
export * from './status/counter-kinds.ts';
export * from './status/driver-counters.ts';
export * from './status/publication-error-frame.ts';
export {
  formatVersionInfo,
  SYSTEM_COUNTERS,
  SystemCounterId,
  type SystemCounterName,
  type SystemCounterRow,
} from './status/system-counters.ts';
export * from './uri/channel-uri.ts';
export {
  type ChannelParams,
  type ChannelUriOptions,
  ChannelUriStringBuilder,
  channelUri,
  type ParameterMethod,
  parseParams,
  uriParameter,
} from './uri/channel-uri-builder.ts';
export * from './uri/uri-parameters.ts';
