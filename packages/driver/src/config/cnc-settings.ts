// SPDX-License-Identifier: Apache-2.0
/** Settings for the command-and-control file, counters, error log, loss report and storage. */
import {
  BROADCAST_TRAILER_LENGTH,
  boolean,
  duration,
  INT32_MAX,
  RING_BUFFER_TRAILER_LENGTH,
  settingsTable,
  size,
} from '@aeron/core/internal';
import { powerOfTwo, powerOfTwoPlus } from './checks.ts';

const CONDUCTOR_BUFFER_LENGTH = String(1024 * 1024 + RING_BUFFER_TRAILER_LENGTH);
const TO_CLIENTS_BUFFER_LENGTH = String(1024 * 1024 + BROADCAST_TRAILER_LENGTH);

export const cncSettings = settingsTable(
  {
    conductorBufferLength: size({
      property: 'aeron.conductor.buffer.length',
      default: CONDUCTOR_BUFFER_LENGTH,
      min: CONDUCTOR_BUFFER_LENGTH,
      max: String(INT32_MAX),
      check: powerOfTwoPlus(RING_BUFFER_TRAILER_LENGTH),
      doc: 'Length of the ring buffer for client commands: a power of two plus a trailer of 768 bytes.',
    }),
    toClientsBufferLength: size({
      property: 'aeron.clients.buffer.length',
      default: TO_CLIENTS_BUFFER_LENGTH,
      min: TO_CLIENTS_BUFFER_LENGTH,
      max: String(INT32_MAX),
      check: powerOfTwoPlus(BROADCAST_TRAILER_LENGTH),
      doc: 'Length of the broadcast buffer for events to clients: a power of two plus a trailer of 128 bytes.',
    }),
    counterValuesBufferLength: size({
      property: 'aeron.counters.buffer.length',
      default: '8m',
      min: '1m',
      max: '500m',
      check: (length) => (length % 128 === 0 ? undefined : 'must be a multiple of 128, the length of a counter'),
      doc: 'Length of the counter values. Each counter uses 128 bytes, and four times as much for its metadata.',
    }),
    errorBufferLength: size({
      property: 'aeron.error.buffer.length',
      default: '4m',
      min: '4m',
      max: String(INT32_MAX),
      check: (length) => (length % 8 === 0 ? undefined : 'must be a multiple of 8'),
      doc: 'Length of the distinct error log.',
    }),
    lossReportBufferLength: size({
      property: 'aeron.loss.report.buffer.length',
      default: '1m',
      min: '1m',
      max: String(INT32_MAX),
      doc: 'Length of the loss report, rounded up to whole pages.',
    }),
    counterFreeToReuseTimeoutNs: duration({
      property: 'aeron.counters.free.to.reuse.timeout',
      default: '1s',
      doc: 'Time after which the id of a freed counter can be reused.',
    }),
    filePageSize: size({
      property: 'aeron.file.page.size',
      default: '4k',
      min: '4k',
      max: '1g',
      check: powerOfTwo,
      doc: 'Page size. The lengths of files are multiples of it.',
    }),
    performStorageChecks: boolean({
      property: 'aeron.perform.storage.checks',
      default: true,
      doc: 'Checks for free disk space before a log buffer is created.',
    }),
    lowStorageWarningThreshold: size({
      property: 'aeron.low.file.store.warning.threshold',
      default: '160m',
      doc: 'If less disk space is free when a log buffer is created, the driver reports a warning.',
    }),
  },
  'Command-and-control file, counters and storage',
);
