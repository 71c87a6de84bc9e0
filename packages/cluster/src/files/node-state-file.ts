// SPDX-License-Identifier: Apache-2.0
/**
 * node-state.dat: the newest leadership term in which the member has voted or stood for election. A member that forgot it after a power failure could
 * vote twice in one term, so every change is on the disk before `propose` returns.
 *
 * The reference maps the file. We write it, because a full disk or a failed write must be an error and not the end of the process.
 *
 * @source aeron-cluster/NodeStateFile
 */
import {
  CANDIDATE_TERM_CANDIDATE_TERM_ID_OFFSET,
  CandidateTermFlyweight,
  NODE_STATE_FRAME_BLOCK_LENGTH,
  NODE_STATE_HEADER_VERSION_OFFSET,
  NODE_STATE_SCHEMA,
  NodeStateFrameFlyweight,
} from '@aeron/codecs/cluster';
import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, type Files, type OpenFile, syncNamesAbove } from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../config/protocol-version.ts';

export const NODE_STATE_FILE_NAME = 'node-state.dat';

const FILE_LENGTH = 1024 * 1024;
/** The first entry follows the version of the file. */
const FIRST_ENTRY_OFFSET = 8;
const ALIGNMENT = 8;
const CANDIDATE_TERM_LENGTH = 24;
const NO_TERM = -1;

const { templateId: CANDIDATE_TERM } = NODE_STATE_SCHEMA.messages.CandidateTerm;
const { templateId: FOOTER } = NODE_STATE_SCHEMA.messages.NodeStateFooter;

export class NodeStateFile {
  readonly #file: OpenFile;
  readonly #content: AtomicBuffer;
  readonly #termOffset: number;

  /**
   * Opens the file, or creates it.
   *
   * @param initialTermId for a new file: -1, or what old releases have kept in the mark file.
   * @throws AeronError FILE_ACCESS if the file is damaged or of an incompatible version.
   */
  constructor(files: Files, clusterDirectory: string, initialTermId = NO_TERM) {
    const path = `${clusterDirectory}/${NODE_STATE_FILE_NAME}`;
    this.#file = files.open(path, 'open-or-create');
    try {
      const length = this.#file.length();
      this.#content = AtomicBuffer.allocate(FILE_LENGTH);
      this.#file.read(0, this.#content.bytes, 0, Math.min(length, FILE_LENGTH));
      // The version is written last, so without it the first start was interrupted and nothing was promised.
      if (this.#content.getInt32(NODE_STATE_HEADER_VERSION_OFFSET) === 0) {
        this.#create(initialTermId);
      }
      // At each start: an earlier one may have been killed before it got here.
      files.syncDirectory(clusterDirectory);
      syncNamesAbove(files, clusterDirectory);
      this.#termOffset = findCandidateTerm(this.#content, path) + NODE_STATE_FRAME_BLOCK_LENGTH;
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  /** -1 if the member has never taken part in an election. */
  get candidateTermId(): number {
    return this.#content.getInt64(this.#termOffset + CANDIDATE_TERM_CANDIDATE_TERM_ID_OFFSET);
  }

  /**
   * Raises the term, and returns once that is on the disk. A lower term changes nothing.
   *
   * @param logPosition end of the member's log.
   * @returns the term in force.
   */
  propose(candidateTermId: number, logPosition: number, nowMs: number): number {
    if (candidateTermId > this.candidateTermId) {
      writeCandidateTerm(this.#content, this.#termOffset, { candidateTermId, logPosition, timestamp: nowMs });
      this.#file.write(this.#termOffset, this.#content.bytes, this.#termOffset, CANDIDATE_TERM_LENGTH);
      this.#file.syncData();
    }
    return this.candidateTermId;
  }

  close(): void {
    this.#file.close();
  }

  #create(candidateTermId: number): void {
    const content = this.#content;
    content.setMemory(0, FILE_LENGTH, 0);
    const termEnd = writeFrame(content, FIRST_ENTRY_OFFSET, CANDIDATE_TERM, CANDIDATE_TERM_LENGTH);
    const offset = FIRST_ENTRY_OFFSET + NODE_STATE_FRAME_BLOCK_LENGTH;
    writeCandidateTerm(content, offset, { candidateTermId, logPosition: -1, timestamp: -1 });
    writeFrame(content, termEnd, FOOTER, 0);
    this.#file.allocate(FILE_LENGTH);
    this.#file.write(0, content.bytes, 0, FILE_LENGTH);
    this.#file.syncData();
    content.putInt32(NODE_STATE_HEADER_VERSION_OFFSET, CLUSTER_PROTOCOL_VERSION);
    this.#file.write(0, content.bytes, 0, FIRST_ENTRY_OFFSET);
    this.#file.syncData();
  }
}

function writeCandidateTerm(
  content: AtomicBuffer,
  offset: number,
  fields: { readonly candidateTermId: number; readonly logPosition: number; readonly timestamp: number },
): void {
  const term = new CandidateTermFlyweight().wrapWithoutHeader(content, offset);
  term.logPosition = fields.logPosition;
  term.timestamp = fields.timestamp;
  term.candidateTermId = fields.candidateTermId;
}

/** @returns where the next entry begins. */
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

/** Walks over the entries up to the footer. */
function findCandidateTerm(content: AtomicBuffer, path: string): number {
  const version = content.getInt32(NODE_STATE_HEADER_VERSION_OFFSET);
  if (majorVersion(version) !== majorVersion(CLUSTER_PROTOCOL_VERSION)) {
    const versions = `version=${formatVersion(version)} expected=${formatVersion(CLUSTER_PROTOCOL_VERSION)}`;
    throw unusable(path, `incompatible version: ${versions}`);
  }
  const frame = new NodeStateFrameFlyweight();
  let termOffset = -1;
  let offset = FIRST_ENTRY_OFFSET;
  while (offset <= content.capacity - NODE_STATE_FRAME_BLOCK_LENGTH) {
    frame.wrap(content, offset);
    const { templateId, frameLength } = frame;
    if (templateId === FOOTER && termOffset >= 0) {
      return termOffset;
    }
    if (templateId === FOOTER || frameLength < NODE_STATE_FRAME_BLOCK_LENGTH) {
      break;
    }
    if (templateId === CANDIDATE_TERM) {
      termOffset = offset;
    }
    offset += align(frameLength);
  }
  throw unusable(path, `no ${termOffset < 0 ? 'candidate term' : 'footer'} found`);
}

function unusable(path: string, problem: string): AeronError {
  const advice = 'restore the file from a backup, or start the member with an empty directory';
  return new AeronError('FILE_ACCESS', `node state can't be used: ${problem}: path=${path}; ${advice}`);
}

function align(length: number): number {
  return Math.ceil(length / ALIGNMENT) * ALIGNMENT;
}
