// SPDX-License-Identifier: Apache-2.0
/** File and directory names of a driver. They are the same as in Java Aeron and in the C driver. */
import type { Files, Host } from '@aeron/core/internal';

/** Publication logs: `publications/<registrationId>.logbuffer`. */
export const PUBLICATIONS_DIRECTORY = 'publications';
/** Image logs: `images/<correlationId>.logbuffer`. */
export const IMAGES_DIRECTORY = 'images';

/**
 * The default directory of a driver.
 *
 * @source aeron-client/CommonContext
 */
export function defaultAeronDirectory(
  host: Pick<Host, 'operatingSystem' | 'hasSharedMemoryDirectory' | 'temporaryDirectory' | 'userName'>,
): string {
  const usesDevShm = host.operatingSystem === 'linux' && host.hasSharedMemoryDirectory;
  const base = usesDevShm ? '/dev/shm' : host.temporaryDirectory.replace(/(?<![/\\])[/\\]+$/, '');
  return `${base}/aeron-${host.userName === '' ? 'default' : host.userName}`;
}

/** Returns the default directory's path with a random suffix, for a driver that is embedded in an application. */
export function randomAeronDirectory(host: Host): string {
  const hex = Array.from({ length: 4 }, () => (host.randomInt32() >>> 0).toString(16).padStart(8, '0')).join('');
  const parts = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)];
  return `${defaultAeronDirectory(host)}-${parts.join('-')}`;
}

/** Path of the command-and-control file (CnC file) of a driver. */
export function cncFilePath(aeronDirectory: string): string {
  return `${aeronDirectory}/cnc.dat`;
}

/** Java Aeron's default term lengths apply only if the driver's directory has at least this many bytes of space. */
const MIN_SPACE_FOR_DEFAULT_TERMS = 2 ** 30;
/**
 * On a small file system, the term length is the total space divided by this number. That leaves room for about 16 log
 * buffers and the CnC file.
 */
const SPACE_TO_TERM_RATIO = 64;
const MIN_SCALED_TERM_LENGTH = 64 * 1024;

/**
 * The default term length for logs that must fit entirely into a small amount of memory, such as the 64 MiB of
 * `/dev/shm` in a container.
 *
 * @param totalSpace the bytes available in the driver's directory, from `allowedSpace`.
 * @returns the term length in bytes, or undefined if there is enough memory for the usual defaults.
 */
export function scaledTermLength(totalSpace: number): number | undefined {
  return totalSpace >= MIN_SPACE_FOR_DEFAULT_TERMS
    ? undefined
    : Math.max(MIN_SCALED_TERM_LENGTH, 2 ** Math.floor(Math.log2(totalSpace / SPACE_TO_TERM_RATIO)));
}

/** The calls that report how much space the driver's directory has. */
export type SpaceSource = Pick<Files, 'totalSpace' | 'memoryLimit'>;

/** The bytes available to the files in the driver's directory, given its file system and any memory limit. */
export function allowedSpace(files: SpaceSource, aeronDirectory: string): number {
  const allowedBytes = files.memoryLimit(aeronDirectory)?.allowedBytes ?? Number.POSITIVE_INFINITY;
  return Math.min(files.totalSpace(aeronDirectory), allowedBytes);
}

const MAX_SIBLING_DIRECTORIES = 10;

/** Lists up to ten other driver directories (`aeron-*`) in the same parent directory. */
export function siblingDriverDirectories(files: Pick<Files, 'list' | 'kind'>, aeronDirectory: string): string[] {
  const parent = aeronDirectory.replace(/[/\\][^/\\]*[/\\]?$/, '');
  try {
    return files
      .list(parent)
      .filter((name) => name.startsWith('aeron-'))
      .map((name) => `${parent}/${name}`)
      .filter((path) => files.kind(path) === 'directory' && files.kind(cncFilePath(path)) === 'file')
      .slice(0, MAX_SIBLING_DIRECTORIES);
  } catch {
    return []; // this user may not read the directory
  }
}

/** Path of the loss report of a driver. */
export function lossReportPath(aeronDirectory: string): string {
  return `${aeronDirectory}/loss-report.dat`;
}
