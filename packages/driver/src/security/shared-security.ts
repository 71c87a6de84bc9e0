// SPDX-License-Identifier: Apache-2.0
/** What the threads of a secured driver share. */
import type { SECURITY_COUNTERS } from '@aeron/codecs/internal';
import type { KeyPaths } from './key-files.ts';

export type CounterName = keyof typeof SECURITY_COUNTERS;

/** What the agents of a driver with keys share. It can be sent to a thread. */
export interface SharedSecurity {
  readonly paths: KeyPaths;
  readonly keyMemory: SharedArrayBuffer;
  readonly counterIds: Readonly<Record<CounterName, number>>;
}
