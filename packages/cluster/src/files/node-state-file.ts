// SPDX-License-Identifier: Apache-2.0
/**
 * The content of node-state.dat: the newest leadership term in which the member has voted or campaigned. A member that
 * lost this term could vote twice in one term.
 *
 * @source aeron-cluster/NodeStateFile
 */

import { majorVersion } from '@aeron/codecs/internal';
import {
  CandidateTermFlyweight,
  NODE_STATE_FRAME_BLOCK_LENGTH,
  NODE_STATE_HEADER_VERSION_OFFSET,
  NODE_STATE_SCHEMA,
  NodeStateFrameFlyweight,
} from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/versions.ts';

export const NODE_STATE_FILE_NAME = 'node-state.dat';
export const NODE_STATE_FILE_LENGTH = 1024 * 1024;

/** The first entry starts after the file's version field. */
const FIRST_ENTRY_OFFSET = 8;
const ALIGNMENT = 8;
const CANDIDATE_TERM_LENGTH = 24;
const UNPADDED_LENGTH = FIRST_ENTRY_OFFSET + 2 * NODE_STATE_FRAME_BLOCK_LENGTH + CANDIDATE_TERM_LENGTH;
/** A term id above this limit indicates corruption. Random bytes almost always exceed it. */
const MAX_TERM_ID = 2 ** 40;

const { templateId: CANDIDATE_TERM_TEMPLATE_ID } = NODE_STATE_SCHEMA.messages.CandidateTerm;
const { templateId: FOOTER_TEMPLATE_ID } = NODE_STATE_SCHEMA.messages.NodeStateFooter;

export interface Vote {
  readonly candidateTermId: number;
  /** The end of the member's log when it voted. */
  readonly logPosition: number;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number;
}

export const NO_VOTE: Vote = { candidateTermId: -1, logPosition: -1, timestamp: -1 };

/** Encodes node-state.dat. @param length the length to pad the result to. By default there is no padding. */
export function encodeNodeState(vote: Vote, length = UNPADDED_LENGTH): Uint8Array {
  const content = AtomicBuffer.allocate(length);
  content.putInt32(NODE_STATE_HEADER_VERSION_OFFSET, CLUSTER_PROTOCOL_VERSION);
  const footerOffset = writeFrame(content, FIRST_ENTRY_OFFSET, CANDIDATE_TERM_TEMPLATE_ID, CANDIDATE_TERM_LENGTH);
  writeFrame(content, footerOffset, FOOTER_TEMPLATE_ID, 0);
  const term = termAt(content, FIRST_ENTRY_OFFSET);
  term.candidateTermId = vote.candidateTermId;
  term.logPosition = vote.logPosition;
  term.timestamp = vote.timestamp;
  return content.bytes;
}

/** Decodes node-state.dat. @returns undefined if it is corrupt or has another major version. */
export function decodeNodeState(bytes: Uint8Array): Vote | undefined {
  const content = AtomicBuffer.allocate(bytes.length + UNPADDED_LENGTH);
  content.bytes.set(bytes);
  const version = content.getInt32(NODE_STATE_HEADER_VERSION_OFFSET);
  if (version === 0) {
    return NO_VOTE; // the member's first start was interrupted before it initialised the file
  }
  const offset = findCandidateTerm(content, bytes.length);
  if (offset < 0 || majorVersion(version) !== majorVersion(CLUSTER_PROTOCOL_VERSION)) {
    return undefined;
  }
  const { candidateTermId, logPosition, timestamp } = termAt(content, offset);
  const isWellFormed =
    candidateTermId >= -1 && candidateTermId <= MAX_TERM_ID && [logPosition, timestamp].every(Number.isSafeInteger);
  return isWellFormed ? { candidateTermId, logPosition, timestamp } : undefined;
}

function termAt(content: AtomicBuffer, frameOffset: number): CandidateTermFlyweight {
  return new CandidateTermFlyweight().wrapWithoutHeader(content, frameOffset + NODE_STATE_FRAME_BLOCK_LENGTH);
}

/** Writes a frame header. @returns the offset of the next entry. */
function writeFrame(content: AtomicBuffer, offset: number, templateId: number, blockLength: number): number {
  const frame = new NodeStateFrameFlyweight().wrap(content, offset);
  frame.blockLength = blockLength;
  frame.templateId = templateId;
  frame.schemaId = NODE_STATE_SCHEMA.id;
  frame.version = NODE_STATE_SCHEMA.version;
  frame.frameLength = NODE_STATE_FRAME_BLOCK_LENGTH + blockLength;
  frame.padding = 0;
  return offset + align(frame.frameLength);
}

/** Returns the offset of the candidate term entry, or -1 if it or the footer is missing. */
function findCandidateTerm(content: AtomicBuffer, length: number): number {
  const frame = new NodeStateFrameFlyweight();
  let termOffset = -1;
  let offset = FIRST_ENTRY_OFFSET;
  while (offset <= length - NODE_STATE_FRAME_BLOCK_LENGTH) {
    frame.wrap(content, offset);
    const { templateId, frameLength } = frame;
    if (templateId === FOOTER_TEMPLATE_ID && termOffset >= 0) {
      return termOffset;
    }
    if (templateId === FOOTER_TEMPLATE_ID || frameLength < NODE_STATE_FRAME_BLOCK_LENGTH) {
      break;
    }
    if (templateId === CANDIDATE_TERM_TEMPLATE_ID) {
      termOffset = offset;
    }
    offset += align(frameLength);
  }
  return -1;
}

function align(length: number): number {
  return Math.ceil(length / ALIGNMENT) * ALIGNMENT;
}
