// SPDX-License-Identifier: Apache-2.0
/** What the gateway's thread knows of a service. It has none of its code. */
import type { Rules } from '@aeron/services/internal';

export interface ServiceOutline {
  readonly version: number;
}

export function outlineService({ version }: Rules): ServiceOutline {
  return { version };
}
