// SPDX-License-Identifier: Apache-2.0

/** One result of `config doctor`. With an error the node can't work. With a warning it may. */
export interface Finding {
  readonly level: 'ok' | 'warning' | 'error';
  readonly check: 'settings' | 'names' | 'loopback' | 'ports' | 'security' | 'shared memory';
  /** The finding, and what to do about it. */
  readonly text: string;
}
