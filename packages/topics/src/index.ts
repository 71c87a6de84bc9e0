// SPDX-License-Identifier: Apache-2.0
/**
 * A replicated event log: many applications publish, several consume, and no acknowledged message is lost. See the
 * guide `topics/getting-started.md`.
 *
 * @packageDocumentation
 */

export { type OpenOnce, openOnce } from '@aeron/core';
export {
  type AdminCalls,
  CallError,
  type CallerInfo,
  type ConnectionChange,
  type ConnectOptions,
  type ConsumeOptions,
  type ConsumerInfo,
  type ConsumerProgress,
  type Grant,
  type Inspection,
  type InstanceInfo,
  type Message,
  type Published,
  type PublishOptions,
  type ReadOptions,
  type RedeliveryReason,
  type SinkOptions,
  type StandbyConnectOptions,
  type TokenSource,
  type Topic,
  type TopicAccess,
  type TopicEncoding,
  type TopicInfo,
  type TopicOptions,
  type TopicPermission,
  type TopicPosition,
  type TopicServerCalls,
  type UrlConnectOptions,
  type WaitingMessage,
  type WorkMessage,
  type WorkOptions,
} from '@aeron/typed';
export {
  type Connection,
  connect,
  createService,
  type StandbyTopicClient,
  serve,
  type TopicClient,
  type TopicServer,
  type TopicServerOptions,
  topicService,
} from './server/topic-server.ts';
