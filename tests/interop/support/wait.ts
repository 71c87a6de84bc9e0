// SPDX-License-Identifier: Apache-2.0
/** Waiting for conditions. */
import { until } from '../../support/until.ts';

export const LIMIT_MS = 40_000;

/** Waits until the condition holds; fails after `LIMIT_MS`. */
export async function eventually(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  await until(condition, what, LIMIT_MS);
}
