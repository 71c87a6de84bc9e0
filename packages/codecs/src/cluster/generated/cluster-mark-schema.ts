// SPDX-License-Identifier: Apache-2.0
/** ClusterMarkSchema, generated from tools/codegen/tables/cluster: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import type { SbeSchema } from '../../sbe/router.ts';
import { MarkFileHeaderFlyweight } from './mark-file-header.ts';

/** The mark files of a cluster. */
export const CLUSTER_MARK_SCHEMA = {
  id: 110,
  version: 2,
  header: {
    length: 8,
    templateId: (buffer: AtomicBuffer, offset: number) => buffer.view.getUint16(offset + 2, true),
    schemaId: (buffer: AtomicBuffer, offset: number) => buffer.view.getUint16(offset + 4, true),
  },
  messages: {
    MarkFileHeader: { templateId: 200, sinceVersion: 0, Flyweight: MarkFileHeaderFlyweight },
  },
} as const satisfies SbeSchema;
