// SPDX-License-Identifier: Apache-2.0
/**
 * What the clients and the members of a typed service must agree on: its definition, its limits, and the encoding of
 * calls. Import these names from `@aeron/thin-client` or `@aeron/typed`, which export them too.
 *
 * @packageDocumentation
 */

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
