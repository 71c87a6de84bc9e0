// SPDX-License-Identifier: Apache-2.0
/** NodeStateSchema, generated from tools/codegen/tables/cluster: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import type { SbeSchema } from '../../sbe/router.ts';
import { CandidateTermFlyweight } from './candidate-term.ts';
import { NodeStateClusterMembersFlyweight } from './node-state-cluster-members.ts';
import { NodeStateFooterFlyweight } from './node-state-footer.ts';
import { NodeStateHeaderFlyweight } from './node-state-header.ts';

/** The entries of node-state.dat. Their header is a NodeStateFrame: a message header with two more fields. */
export const NODE_STATE_SCHEMA = {
  id: 112,
  version: 10,
  header: {
    length: 16,
    templateId: (buffer: AtomicBuffer, offset: number) => buffer.view.getUint16(offset + 2, true),
    schemaId: (buffer: AtomicBuffer, offset: number) => buffer.view.getUint16(offset + 4, true),
  },
  messages: {
    NodeStateHeader: { templateId: 300, sinceVersion: 0, Flyweight: NodeStateHeaderFlyweight },
    CandidateTerm: { templateId: 301, sinceVersion: 0, Flyweight: CandidateTermFlyweight },
    NodeStateClusterMembers: { templateId: 303, sinceVersion: 0, Flyweight: NodeStateClusterMembersFlyweight },
    NodeStateFooter: { templateId: 304, sinceVersion: 0, Flyweight: NodeStateFooterFlyweight },
  },
} as const satisfies SbeSchema;
