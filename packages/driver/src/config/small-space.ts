// SPDX-License-Identifier: Apache-2.0
/** The defaults on a small file system, such as the 64 MiB of `/dev/shm` in a container. Pure. */
import { fittingTermLength } from '@aeron/codecs/internal';
import { formatSize } from '@aeron/core/internal';

/** One setting, with its default for the space. */
export interface FittedDefault {
  readonly key:
    | 'publicationTermBufferLength'
    | 'ipcTermBufferLength'
    | 'termBufferSparseFile'
    | 'counterValuesBufferLength'
    | 'lowStorageWarningThreshold';
  readonly value: number | boolean;
}

/** For 8,192 counters. The CnC file then takes 11 MiB instead of 46. */
const COUNTER_VALUES_LENGTH = 2 ** 20;
/** The driver warns when no more than two logs fit. */
const WARNING_TERM_COUNT = 6;

/** @returns nothing if the file system of `totalSpace` bytes is not small. */
export function fittedDefaults(totalSpace: number): readonly FittedDefault[] {
  const termLength = fittingTermLength(totalSpace);
  if (termLength === undefined) {
    return [];
  }
  return [
    { key: 'publicationTermBufferLength', value: termLength },
    { key: 'ipcTermBufferLength', value: termLength },
    // A process that writes to a sparse log dies of SIGBUS when the file system is full.
    { key: 'termBufferSparseFile', value: false },
    { key: 'counterValuesBufferLength', value: COUNTER_VALUES_LENGTH },
    { key: 'lowStorageWarningThreshold', value: WARNING_TERM_COUNT * termLength },
  ];
}

/** The value as a user would write it. */
export function valueText({ value }: FittedDefault): string {
  return typeof value === 'number' ? formatSize(value) : String(value);
}
