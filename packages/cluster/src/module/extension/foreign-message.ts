// SPDX-License-Identifier: Apache-2.0
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import type { AtomicBuffer } from '@aeron/core';

/** Whether a message has an SBE header of another schema than the cluster's. */
export function isForeignMessage(buffer: AtomicBuffer, offset: number, length: number): boolean {
  const { header, id } = CLUSTER_SCHEMA;
  return length >= header.length && header.schemaId(buffer, offset) !== id;
}
