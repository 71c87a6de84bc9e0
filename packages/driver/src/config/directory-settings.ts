// SPDX-License-Identifier: Apache-2.0
/** Settings for the driver's directory and the files in it. */
import {
  BROADCAST_TRAILER_LENGTH,
  boolean,
  choice,
  duration,
  durationInMs,
  fileAccessSetting,
  INT32_MAX,
  RING_BUFFER_TRAILER_LENGTH,
  settingsTable,
  size,
  text,
} from '@aeron/core/internal';
import { powerOfTwoPlusTrailerCheck, powerOfTwoProblem } from './checks.ts';

// Settings for the driver's directory, its lifecycle and diagnostics.

export const directorySettings = settingsTable(
  {
    aeronDirectoryName: text({
      property: 'aeron.dir',
      isBasic: true,
      doc: 'Directory that the driver and its clients share. Default: aeron-<user> in /dev/shm, or in the temporary directory if there is no /dev/shm.',
    }),
    fileAccess: fileAccessSetting,
    dirWarnIfExists: boolean({
      property: 'aeron.dir.warn.if.exists',
      default: false,
      doc: 'Warns if the driver directory exists at startup, with the age of its last heartbeat.',
    }),
    dirDeleteOnStart: boolean({
      property: 'aeron.dir.delete.on.start',
      default: false,
      doc: 'Empties the driver directory at startup, even if another driver is active in it.',
    }),
    dirDeleteOnShutdown: boolean({
      property: 'aeron.dir.delete.on.shutdown',
      default: false,
      doc: 'Deletes the driver directory when the driver closes.',
    }),
    driverTimeoutMs: durationInMs({
      property: 'aeron.driver.timeout',
      default: '10s',
      min: '0ms',
      doc: 'Another driver in the same directory counts as active if its last heartbeat is no older than this. A number without a unit is in ms.',
    }),
    printConfiguration: boolean({
      property: 'aeron.print.configuration',
      default: false,
      doc: 'Prints all settings at startup.',
    }),
    threadNaming: choice(['classic', 'new'], {
      property: 'aeron.thread.naming',
      default: 'classic',
      doc: 'Naming style for agents and threads, either `classic` (such as `driver-conductor`) or `new` (such as `aeron-md-cnd`).',
    }),
    fallbackLogger: choice(['stderr', 'stdout', 'no_op'], {
      property: 'aeron.fallback.logger',
      default: 'stderr',
      doc: 'What happens to new errors while the error log is full. `no_op` drops them. `stderr` and `stdout` both send them to the log output.',
    }),
    mappingProvider: choice(['auto', 'koffi', 'mmap-io'], {
      property: 'aeron.mapping.provider',
      default: 'auto',
      doc: 'Module that maps files into memory. `auto` is koffi. mmap-io must be compiled, and works only on the main thread.',
    }),
    terminationValidator: choice(['deny', 'allow'], {
      property: 'aeron.driver.termination.validator',
      default: 'deny',
      aliases: {
        'io.aeron.driver.DefaultDenyTerminationValidator': 'deny',
        'io.aeron.driver.DefaultAllowTerminationValidator': 'allow',
        aeron_driver_termination_validator_default_deny: 'deny',
        aeron_driver_termination_validator_default_allow: 'allow',
      },
      doc: 'Whether clients can stop the driver.',
    }),
  },
  'Directory and lifecycle',
);

// Settings for the command-and-control file, counters, error log, loss report and storage.

const CONDUCTOR_BUFFER_LENGTH = String(1024 * 1024 + RING_BUFFER_TRAILER_LENGTH);
const TO_CLIENTS_BUFFER_LENGTH = String(1024 * 1024 + BROADCAST_TRAILER_LENGTH);

export const cncSettings = settingsTable(
  {
    conductorBufferLength: size({
      property: 'aeron.conductor.buffer.length',
      isClamped: true,
      default: CONDUCTOR_BUFFER_LENGTH,
      min: CONDUCTOR_BUFFER_LENGTH,
      max: String(INT32_MAX),
      check: powerOfTwoPlusTrailerCheck(RING_BUFFER_TRAILER_LENGTH),
      doc: 'Length of the ring buffer for client commands. Must be a power of two plus a trailer of 768 bytes.',
    }),
    toClientsBufferLength: size({
      property: 'aeron.clients.buffer.length',
      isClamped: true,
      default: TO_CLIENTS_BUFFER_LENGTH,
      min: TO_CLIENTS_BUFFER_LENGTH,
      max: String(INT32_MAX),
      check: powerOfTwoPlusTrailerCheck(BROADCAST_TRAILER_LENGTH),
      doc: 'Length of the buffer through which the driver sends events to its clients. Must be a power of two plus a trailer of 128 bytes.',
    }),
    counterValuesBufferLength: size({
      property: 'aeron.counters.buffer.length',
      isClamped: true,
      default: '8m',
      min: '1m',
      max: '500m',
      check: (length) => (length % 128 === 0 ? undefined : 'must be a multiple of 128, the length of a counter'),
      doc: 'Length of the counter values buffer. Each counter uses 128 bytes of it, and 512 bytes of metadata.',
    }),
    errorBufferLength: size({
      property: 'aeron.error.buffer.length',
      isClamped: true,
      default: '4m',
      min: '4m',
      max: String(INT32_MAX),
      check: (length) => (length % 8 === 0 ? undefined : 'must be a multiple of 8'),
      doc: 'Length of the error log, which stores each distinct error once.',
    }),
    lossReportBufferLength: size({
      property: 'aeron.loss.report.buffer.length',
      isClamped: true,
      default: '1m',
      min: '1m',
      max: String(INT32_MAX),
      doc: 'Length of the file in which the driver records packet loss. It is rounded up to whole pages.',
    }),
    counterFreeToReuseTimeoutNs: duration({
      property: 'aeron.counters.free.to.reuse.timeout',
      default: '1s',
      doc: 'Time after which the id of a freed counter can be reused.',
    }),
    filePageSize: size({
      property: 'aeron.file.page.size',
      isClamped: true,
      default: '4k',
      min: '4k',
      max: '1g',
      check: powerOfTwoProblem,
      doc: 'Page size, to which file lengths are rounded up.',
    }),
    performStorageChecks: boolean({
      property: 'aeron.perform.storage.checks',
      default: true,
      doc: 'Keeps the log buffers within the free space of the file system and within a memory limit. Otherwise a write to a sparse log buffer crashes the process when no space is left.',
    }),
    lowStorageWarningThreshold: size({
      property: 'aeron.low.file.store.warning.threshold',
      default: '160m',
      doc: 'Free disk space below which the driver logs a warning when it creates a log buffer.',
    }),
  },
  'Command-and-control file, counters and storage',
);
