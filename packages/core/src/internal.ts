// SPDX-License-Identifier: Apache-2.0
/** Entry for the other packages of this project. It can change at any time. */

export {
  type ArgumentKind,
  assert,
  Backoff,
  batchCallCount,
  batchHeaderLength,
  callEnd,
  callKind,
  captureAsyncContext,
  checkArgument,
  checkDuplicatePackage,
  checkListener,
  checkOptions,
  checkSynchronous,
  consoleLogger,
  currentNameOf,
  DeadlineTimer,
  describeFields,
  describeValue,
  digestBytes,
  digestLong,
  digestView,
  digestWord,
  dispatchLogMessage,
  EventLoopYielder,
  Expect,
  earlierNameOf,
  FNV_OFFSET_BASIS,
  fail,
  fnv1a,
  formatBytes,
  formatDuration,
  formatDurationNs,
  formatSize,
  hashCallName,
  INT32_MAX,
  incarnationChangedError,
  isLoopback,
  isLoopbackEndpoint,
  isPermissionError,
  isPowerOfTwo,
  isPromiseLike,
  isValidName,
  joinMessages,
  type LogCode,
  loggerFromSink,
  MAX_DIGEST_BYTES,
  MAX_LIST_HEADER_LENGTH,
  type MessageText,
  mixHashString,
  mixHashWord,
  nearestName,
  needsSchemaValidation,
  nextCallsPerClockRead,
  type OptionKinds,
  onAbort,
  optionsProblem,
  type PendingCall,
  PendingCalls,
  parseSize,
  pickWaitOptions,
  plainText,
  printable,
  printableLines,
  putBatchHeader,
  Queue,
  type RequestKey,
  type RequestLimits,
  RequestQueue,
  realTime,
  rejectOnThrow,
  requireSyncResult,
  skipPackedValues,
  TIME_SLICE_NS,
  throwInvalidArgument,
  toError,
  unknownOptionMessage,
  WAIT_OPTIONS,
  widenStrings,
  withCurrentKeys,
  withFields,
  workCountOf,
} from '@aeron/base/internal';
export * from './agent/agent-invoker.ts';
export * from './agent/agent-queue.ts';
export * from './agent/agent-queues.ts';
export * from './agent/agent-runner.ts';
export * from './agent/cached-clock.ts';
export * from './agent/composite-agent.ts';
export * from './agent/counted-error-handler.ts';
export * from './agent/duty-cycle-tracker.ts';
export * from './agent/managed-resource.ts';
export * from './agent/schedule.ts';
export {
  awaitPromise,
  ignoreErrorCode,
  type Task,
  until,
  watchProgress,
  withPolling,
  withTimeout,
} from './agent/task.ts';
export * from './base/delay.ts';
export * from './base/error-data.ts';
export * from './base/expect-object.ts';
export * from './base/formats.ts';
export * from './base/heap.ts';
export * from './base/hex-dump.ts';
export * from './base/is-approved.ts';
export * from './base/pending-reads.ts';
export * from './base/state-machine.ts';
export * from './base/stored-names.ts';
export * from './base/token-bucket.ts';
export * from './base/version.ts';
export * from './buffer/copy.ts';
export * from './buffer/exact-number.ts';
export * from './buffer/int64.ts';
export * from './buffer/memory-order.ts';
export * from './concurrent/broadcast-descriptor.ts';
export * from './concurrent/broadcast-receiver.ts';
export * from './concurrent/broadcast-transmitter.ts';
export * from './concurrent/copy-broadcast-receiver.ts';
export * from './concurrent/many-to-one-ring-buffer.ts';
export * from './concurrent/ring-buffer-descriptor.ts';
export * from './config/file-access-setting.ts';
export * from './config/idle-strategy-settings.ts';
export { localUserDefaults } from './config/local-users.ts';
export * from './config/log-settings.ts';
export * from './config/properties.ts';
export * from './config/resolve-settings.ts';
export { COMMON_OPTION_KINDS, SERVER_DEPENDENCY_KINDS } from './config/server-dependencies.ts';
export * from './config/setting-kinds.ts';
export * from './config/settings.ts';
export * from './config/settings-text.ts';
export { decodeTextFile } from './config/text-file.ts';
export { trustNetworkSetting } from './config/trust-network-setting.ts';
export * from './counters/atomic-counter.ts';
export * from './counters/counters-manager.ts';
export * from './counters/distinct-error-log.ts';
export * from './counters/guarded-counter.ts';
export * from './index.ts';
export * from './log/caller-log-limiter.ts';
export * from './log/component-logger.ts';
export * from './log/standard-logger.ts';
export * from './mark-file/claim-mark-file.ts';
export { lockUnusedMarkFile } from './mark-file/claim-mark-file.ts';
export type * from './mark-file/mark-file.ts';
export * from './mark-file/mark-file.ts';
export * from './mark-file/mark-file-header.ts';
export { readServerList } from './mark-file/server-list.ts';
export { DELETION_DELAY_MS, LARGE_CLOCK_STEP_MS } from './platform/clock-steps.ts';
export * from './platform/durable-files.ts';
export * from './platform/file-names.ts';
export * from './platform/newer-files.ts';
export * from './platform/node/configured-module.ts';
export { DATAGRAM_TRANSPORTS } from './platform/node/datagram/choose-transport.ts';
export { namingPath, withPath } from './platform/node/error-path.ts';
export { expectDebugger } from './platform/node/host.ts';
export { resolveHost } from './platform/node/host-address.ts';
export { preferArenas } from './platform/node/mapping/arenas.ts';
export * from './platform/node/mapping/choose-mapper.ts';
export * from './platform/node/native/bind-koffi.ts';
export { eventLoop } from './platform/node/native/event-loop.ts';
export { type FoundFile, findOwnedFileInParents } from './platform/node/native/file-access.ts';
export * from './platform/node/native/runtime.ts';
export * from './platform/node/native/trim-malloc.ts';
export * from './platform/node/node-platform.ts';
export * from './platform/node/tcp-segments.ts';
export * from './platform/node/threads.ts';
export { nodeThreadContext } from './platform/node/threads.ts';
export { allocateUntransferable } from './platform/node/untransferable.ts';
export * from './platform/platform.ts';
export { preferredAddress } from './platform/preferred-address.ts';
export * from './platform/socket-limits.ts';
export * from './platform/time-units.ts';
export { elapsedNs } from './platform/time-units.ts';
export * from './platform/unreadable-files.ts';
export * from './program/columns.ts';
export { type CommandInfo, findCommand } from './program/commands.ts';
export * from './program/exit-codes.ts';
export * from './program/json-output.ts';
export * from './program/progress.ts';
export * from './program/time-format.ts';
export { KnownSettings, rejectCriticalSettings } from './program/unknown-settings.ts';
export * from './threads/agent-threads.ts';
export * from './threads/invoked-server.ts';
export * from './threads/local-server.ts';
export * from './threads/owned-thread.ts';
export * from './threads/run-agent.ts';
export * from './threads/server.ts';
export * from './threads/server-thread.ts';
export * from './threads/threaded-server.ts';
export * from './wake/sleeper.ts';
export * from './wake/spin.ts';
export * from './wake/wait-queue.ts';
export * from './wake/wake-file.ts';
export * from './wake/watch-set.ts';
