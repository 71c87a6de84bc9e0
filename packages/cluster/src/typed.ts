// SPDX-License-Identifier: Apache-2.0
/**
 * Replicated services in plain TypeScript: typed calls that run exactly once, managed state, events and safe upgrades.
 * See the guide `cluster.md`.
 *
 * @packageDocumentation
 */

export { type Duration, type OpenOnce, openOnce, type Size } from '@aeron/core';
export { type ConnectOptions, connect, type KeyFileOptions, type StandbyConnectOptions } from './launcher/connect.ts';
export { type ServedMember, type ServeOptions, serve } from './launcher/serve.ts';
export type { CallOptions, CommandOptions } from './typed/client/calls.ts';
export type { Contents, MessageFacts, MessageOptions, Stored } from './typed/client/messages.ts';
export type { Published } from './typed/client/producer.ts';
export type {
  Aged,
  CallFunctions,
  ClientBase,
  ServiceClient,
  ServiceEvent,
  StandbyClient,
  StandbyOptions,
} from './typed/client/service-client.ts';
export type {
  ConsumableTopic,
  ConsumeOptions,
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
  WorkOptions,
} from './typed/client/topic.ts';
export type { Position } from './typed/client/topic-link.ts';
export type { Delivered, FailedDelivery } from './typed/client/worker.ts';
export type { InputOf, OutputOf, Schema, SchemaIssue, SchemaResult } from './typed/definition/shape.ts';
export {
  type Argument,
  type Bounds,
  type CallerContext,
  type Context,
  type FieldValues,
  type Frozen,
  type IndexField,
  type IndexSpec,
  type MemoryLimits,
  type Merged,
  type Named,
  type None,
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
  table,
  type UpgradeOptions,
  type VersionOptions,
} from './typed/definition/shape.ts';
export type { MemberCredentials } from './typed/service/announcer.ts';
export {
  type ClientOf,
  type ContextOf,
  type Definition,
  defineService,
  type EventOf,
  type Permitted,
  type ServiceDefinition,
  type Upgraded,
  type WithHandlers,
} from './typed/service-definition.ts';
export { CALL_ERRORS, CallError, type CallErrorCode } from './typed/wire/call-error.ts';
export type { ServiceStatus } from './typed/wire/envelope.ts';
export type { MessageHeaders } from './typed/wire/records.ts';
export type { ConsumerInfo, TopicAccess, TopicAction, TopicInfo, TopicSettings } from './typed/wire/topic-calls.ts';
