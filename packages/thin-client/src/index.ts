// SPDX-License-Identifier: Apache-2.0
/**
 * Defines replicated services, and connects to them and to topics through a gateway. It has no native code, and runs in
 * Node, Bun and browsers. `@aeron/typed` exports all of this too, and adds `serve` and connections over UDP.
 *
 * @packageDocumentation
 */

export type { LogCode, LogDetails, Logger } from '@aeron/base';
export type { Bytes } from '@aeron/base/internal';
export type {
  CallFunctions,
  ClientBase,
  CloseOptions,
  EventOf,
  ServiceCalls,
  ServiceEvent,
  StandbyCalls,
  StandbyOptions,
  StandbyResult,
} from './client/service-client.ts';
export {
  type CallInputs,
  type ContextOf,
  type Definition,
  defineService,
  type Permitted,
  type ServiceDefinition,
  type Upgraded,
  type WithHandlers,
} from './definition/service-definition.ts';
export type { InputOf, OutputOf, Schema, SchemaIssue, SchemaResult } from './definition/shape.ts';
export {
  type Argument,
  type Bounds,
  type CallerContext,
  type Context,
  type DiskLimits,
  type FieldValues,
  type Frozen,
  type IndexField,
  type IndexSpec,
  type MemoryLimits,
  type Merged,
  type Named,
  type None,
  type Outgoing,
  type QueryContext,
  type RangeOf,
  type ReadonlyTable,
  type ReadonlyTables,
  type Schemas,
  type ServiceLimits,
  type Shape,
  type Table,
  type TableDeclaration,
  type TableKey,
  type Tables,
  type TableType,
  type TopicSchemas,
  table,
  type UpgradeOptions,
  type VersionOptions,
} from './definition/shape.ts';
export type { CallOptions, CommandOptions } from './session/calls.ts';
export type { ConnectionChange, OutageOptions } from './session/outage-report.ts';
export { connect, type TopicServerCalls, type UrlConnectOptions } from './thin/connect.ts';
export type { TokenSource } from './thin/gateway-link.ts';
export type { AdminCalls, CorruptRange, RemoveOptions } from './topics/admin.ts';
export type { Delivered, FailedDelivery, OutputOptions } from './topics/delivery.ts';
export type { Contents, MessageInfo, MessageOptions, Stored } from './topics/messages.ts';
export type { Published } from './topics/producer.ts';
export type { SinkOptions } from './topics/sink.ts';
export type { TopicPosition } from './topics/topic-link.ts';
export type {
  ConsumableTopic,
  ConsumeOptions,
  DeadLetter,
  DeadLetterTopic,
  LoopOptions,
  ManagedTopic,
  Message,
  NameOf,
  Only,
  PublishOptions,
  ReadableTopic,
  ReadOptions,
  StandbyTopicCalls,
  Topic,
  TopicCalls,
  TopicOptions,
  TopicSettingsOptions,
  WorkHandler,
  WorkMessage,
  WorkOptions,
} from './topics/topic-types.ts';
export { CALL_ERRORS, CallError, type CallErrorCode } from './wire/call-error.ts';
export type { CorruptMessages } from './wire/corruption.ts';
export type { ServiceStatus } from './wire/envelope.ts';
export type { Inspection, InstanceInfo, WaitingMessage } from './wire/inspection.ts';
export type { MessageHeaders } from './wire/records.ts';
export type {
  CallerInfo,
  ConsumerInfo,
  ConsumerProgress,
  Deletion,
  Grant,
  Removed,
  TopicAccess,
  TopicAction,
  TopicEncoding,
  TopicInfo,
  TopicPermission,
  TopicSettings,
} from './wire/topic-values.ts';
export type { RedeliveryReason } from './wire/work-values.ts';
