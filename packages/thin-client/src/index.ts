// SPDX-License-Identifier: Apache-2.0
/**
 * Defines replicated services, and connects to them and to topics through a gateway. It has no native code, and runs in
 * Node, Bun and browsers. `@aeron/typed` exports all of this too, and adds `serve` and connections over UDP.
 *
 * @packageDocumentation
 */

export type { LogCode, LogDetails, Logger } from '@aeron/base';
export type { Bytes } from '@aeron/base/internal';
export type * from '@aeron/service-protocol';
export { CALL_ERRORS, CallError, defineService, table } from '@aeron/service-protocol';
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
