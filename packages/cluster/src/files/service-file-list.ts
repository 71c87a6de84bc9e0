// SPDX-License-Identifier: Apache-2.0
/**
 * The files of a service: where they lie, how a snapshot names them, and whether a directory has them. See ADR 237.
 *
 *     service-files/SERVICE_ID/NAME.dat       the bytes
 *                              NAME.suspect   the bytes must be verified before they are used
 *                              NAME.copy      a copy that is not complete yet
 */
import { crc32 } from 'node:zlib';
import { AeronError, type Files, type OpenFile, type Task, toError } from '@aeron/core/internal';

/** A file as a snapshot names it. The file on the disk may be longer. */
export interface ListedFile {
  readonly name: string;
  readonly length: number;
  /** The CRC-32 of the first `length` bytes. */
  readonly checksum: number;
}

/** The files of a set of snapshots, by service id. */
export type FileLists = readonly (readonly ListedFile[])[];

export interface LackingFile {
  readonly file: ListedFile;
  readonly problem: string;
}

type FileKind = 'dat' | 'suspect' | 'copy';

const NAME = /^[\w.-]{1,100}$/;
const LINE = /^([\w.-]{1,100}) (\d{1,15}) (\d{1,10})$/;
/** A piece of the list fits a message at the shortest term length. */
const PIECE_LENGTH = 4000;
const DAMAGE_TEXT = 'a file of a service is damaged';
const FILES_PER_STEP = 200;
/** The bytes that are read in one duty cycle. */
const STEP_LENGTH = 256 * 1024;

export function isFileName(name: unknown): name is string {
  return typeof name === 'string' && NAME.test(name);
}

/** The directory with the files of all services. */
export function serviceFilesRoot(clusterDirectory: string): string {
  return `${clusterDirectory}/service-files`;
}

export function serviceFilesDirectory(clusterDirectory: string, serviceId: number): string {
  return `${serviceFilesRoot(clusterDirectory)}/${serviceId}`;
}

/** The suffix makes `..` harmless. Capital letters are spelled out for file systems that ignore case. */
export function storedName(name: string, kind: FileKind = 'dat'): string {
  return `${name.replace(/[A-Z]/g, (letter) => `+${letter.toLowerCase()}`)}.${kind}`;
}

export function filePath(directory: string, name: string, kind: FileKind = 'dat'): string {
  return `${directory}/${storedName(name, kind)}`;
}

/** The names for which the directory has a file of each kind. */
export function namesOnDisk(files: Files, directory: string): Record<FileKind, Set<string>> {
  const names = { dat: new Set<string>(), suspect: new Set<string>(), copy: new Set<string>() };
  for (const stored of files.kind(directory) === 'directory' ? files.list(directory) : []) {
    const [, stem, kind] = /^(.+)\.(dat|suspect|copy)$/.exec(stored) ?? [];
    const name = stem?.replace(/\+([a-z])/g, (_, letter: string) => letter.toUpperCase());
    if (isFileName(name)) {
      names[kind as FileKind].add(name);
    }
  }
  return names;
}

export function deleteIfPresent(files: Files, path: string): void {
  if (files.kind(path) !== 'none') {
    files.deleteFile(path);
  }
}

/** The mark is empty, so that it fits on a full disk. */
export function markSuspect(files: Files, directory: string, name: string): void {
  files.open(filePath(directory, name, 'suspect'), 'open-or-create').close();
}

/** Continues a checksum. That of no bytes is 0. */
export function extendChecksum(checksum: number, bytes: Uint8Array): number {
  return bytes.length === 0 ? checksum : crc32(bytes, checksum);
}

/** The texts of the `ServiceFileList` entries of a snapshot. */
export function formatFileList(listed: readonly ListedFile[]): string[] {
  const pieces: string[] = [];
  let piece = '';
  for (const { name, length, checksum } of listed) {
    piece += `${name} ${length} ${checksum}\n`;
    if (piece.length >= PIECE_LENGTH) {
      pieces.push(piece);
      piece = '';
    }
  }
  return piece === '' ? pieces : [...pieces, piece];
}

/** @throws AeronError SNAPSHOT_UNUSABLE. */
export function parseFileList(lines: string): ListedFile[] {
  return lines
    .replace(/\n$/, '')
    .split('\n')
    .map((line) => {
      const [, name, length, checksum] = LINE.exec(line) ?? [];
      if (name === undefined) {
        const shown = JSON.stringify(line.slice(0, 200));
        throw new AeronError('SNAPSHOT_UNUSABLE', `a snapshot names a file in an invalid way: line=${shown}`);
      }
      return { name, length: Number(length), checksum: Number(checksum) };
    });
}

/**
 * Reads a range in steps.
 *
 * @param checksum of the bytes before `from`.
 * @returns the checksum up to `to`. @throws Error if the file is shorter, or the disk fails.
 */
export function* checksumOfRange(file: OpenFile, from: number, to: number, checksum: number): Task<number> {
  const buffer = new Uint8Array(Math.min(STEP_LENGTH, to - from));
  let result = checksum;
  for (let position = from; position < to; position += buffer.length) {
    const length = Math.min(buffer.length, to - position);
    if (file.read(position, buffer, 0, length) < length) {
      throw new AeronError('FILE_ACCESS', `the file is too short: length=${file.length()} expected=${to}`);
    }
    result = extendChecksum(result, buffer.subarray(0, length));
    yield 'READ_FILE';
  }
  return result;
}

/** Reads the whole file. @returns what is wrong with it. */
export function* verifyFile(files: Files, directory: string, listed: ListedFile): Task<string | undefined> {
  let file: OpenFile | undefined;
  try {
    file = files.open(filePath(directory, listed.name), 'read');
    const checksum = yield* checksumOfRange(file, 0, listed.length, 0);
    return checksum === listed.checksum
      ? undefined
      : `its checksum is wrong: found=${checksum} expected=${listed.checksum}`;
  } catch (error) {
    return toError(error).message;
  } finally {
    file?.close();
  }
}

/** Compares a directory with a snapshot that has counted there. Of the files, it reads only the suspect ones. */
export function* findLacking(files: Files, directory: string, listed: readonly ListedFile[]): Task<LackingFile[]> {
  const lacking: LackingFile[] = [];
  const names = listed.length === 0 ? undefined : namesOnDisk(files, directory);
  for (const [index, file] of listed.entries()) {
    const length = names?.dat.has(file.name) ? files.length(filePath(directory, file.name)) : undefined;
    let problem: string | undefined;
    if ((length ?? 0) < file.length) {
      problem = length === undefined ? 'it is missing' : `it is too short: length=${length} expected=${file.length}`;
    } else if (file.length > 0 && names?.suspect.has(file.name)) {
      problem = yield* verifyFile(files, directory, file);
    }
    if (problem !== undefined) {
      lacking.push({ file, problem });
    }
    if ((index + 1) % FILES_PER_STEP === 0) {
      yield 'CHECK_FILES';
    }
  }
  return lacking;
}

/** @returns undefined if nothing lacks. */
export function lackText(directory: string, lacking: readonly LackingFile[]): string | undefined {
  const [first] = lacking;
  const more = lacking.length > 1 ? `; it is the first of fileCount=${lacking.length}` : '';
  return first && `${fileDamageText(directory, first.file.name, first.problem)}${more}`;
}

export function fileDamageText(directory: string, name: string, problem: string): string {
  return `${DAMAGE_TEXT}: path=${filePath(directory, name)}: ${problem}`;
}

/** What an operator can do if no member delivers a file. */
export const FILE_REMEDY =
  'The files of a service are equal on all members and in backups, so you can also stop this member and put an intact copy of that file in its place';

/** A sentence to append to an error that no other member can remedy. It is empty unless the reason is a file. */
export function fileRemedyFor(reason: string): string {
  return reason.includes(DAMAGE_TEXT) ? `. ${FILE_REMEDY}` : '';
}
