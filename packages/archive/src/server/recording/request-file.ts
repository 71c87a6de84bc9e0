// SPDX-License-Identifier: Apache-2.0
/** The file of the requests to record that outlast the archive. It is replaced as a whole. */
import type { Identity } from '@aeron/codecs/internal';
import {
  AeronError,
  decodeVersionedJson,
  encodeVersionedJson,
  type Files,
  FORMATS,
  isAeronError,
  replaceFile,
  storedCodec,
  toError,
  withFields,
} from '@aeron/core/internal';
import { updateCrc32 } from '../../checksum/checksum.ts';

/** A request that the archive has checked and accepted. */
export interface StoredRequest {
  readonly streamId: number;
  /** The channel that the archive subscribes to. It has the restrictions of the client's key. */
  readonly channel: string;
  /** The stripped form of the channel, which is stored in the descriptors of the recordings. */
  readonly strippedChannel: string;
  readonly originalChannel: string;
  /** The name of the security key that owns the new recordings: see `Permissions.name`. */
  readonly owner: string | undefined;
  /** The recordings count towards the quota of this client. */
  readonly identity: Identity;
}

const FILE_NAME = 'archive-requests.dat';
const CODEC = storedCodec<StoredRequest>({
  streamId: 'streamId',
  channel: 'channel',
  strippedChannel: 'strippedChannel',
  originalChannel: 'originalChannel',
  owner: 'owner',
  identity: 'identity',
});

const checksumOf = (requests: unknown): number => updateCrc32(0, JSON.stringify(requests)) >>> 0;

/** Returns once the file is durable. It blocks for two syncs. */
export function writeRequests(files: Files, directory: string, list: readonly StoredRequest[]): void {
  const requests = list.map(CODEC.encode);
  const content = encodeVersionedJson(FORMATS.recordingRequests, { crc32: checksumOf(requests), requests });
  replaceFile(files, `${directory}/${FILE_NAME}`, content);
}

/** Fills the temporary file of the next replacement, which then frees the space that a withdrawal needs. */
export function reserveSpace(files: Files, directory: string): void {
  files.write(`${directory}/${FILE_NAME}.new`, files.read(`${directory}/${FILE_NAME}`));
}

/** @returns undefined if there is no file. @throws AeronError FILE_CORRUPT, FORMAT_TOO_NEW. */
export function readRequests(files: Files, directory: string): StoredRequest[] | undefined {
  const path = `${directory}/${FILE_NAME}`;
  if (files.kind(path) === 'none') {
    return undefined;
  }
  try {
    const content = decodeVersionedJson(FORMATS.recordingRequests, files.read(path), path) ?? {};
    const { crc32, requests } = content as { readonly crc32?: unknown; readonly requests?: unknown };
    if (!Array.isArray(requests) || crc32 !== checksumOf(requests)) {
      throw new Error('the checksum is wrong or missing');
    }
    return requests.map(CODEC.decode);
  } catch (cause) {
    if (isAeronError(cause, 'FORMAT_TOO_NEW')) {
      throw cause;
    }
    const problem =
      'cannot read the stored recording requests, so their streams are not recorded. Call startRecording again, or delete the file';
    throw new AeronError('FILE_CORRUPT', withFields`${problem}: path=${path}: ${toError(cause).message}`, { cause });
  }
}
