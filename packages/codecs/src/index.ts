// SPDX-License-Identifier: Apache-2.0
/**
 * The public entry point: the tables that describe the formats on the wire and in shared memory. The other packages of
 * this project use `./internal`.
 */

export type { DissectedFields, Flyweight, MessageLayout } from './base/flyweight.ts';
export { COMMANDS, CommandId, type CommandName, type CommandRow, commandById } from './command/commands.ts';
export * from './command/error-code.ts';
export { EVENTS, EventId, type EventName, type EventRow, eventById } from './command/events.ts';
export * from './protocol/frame-type.ts';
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
