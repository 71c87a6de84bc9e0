// SPDX-License-Identifier: Apache-2.0
/** The released versions of io.aeron:aeron-all that the tests run against, and what each of them can do. */
import { JAVA_AERON_VERSION } from '../../support/maven.ts';

export { JAVA_AERON_VERSION };

/** The version that the golden files and the event codes were taken from. Only AERON_JAVA_VERSION selects it. */
export const NEWEST_VERSION = '1.51.0';

/** The reason to skip a test that compares details with the newest version, unless that version is selected. */
export const NOT_NEWEST = JAVA_AERON_VERSION === NEWEST_VERSION ? undefined : needs(NEWEST_VERSION);

/** The selected version, and an older one for clients and drivers. */
export const JAVA_AERON_VERSIONS: readonly string[] = [JAVA_AERON_VERSION, '1.46.9'];

/** Set by `npm run test:interop -- --all-versions`. */
export const ALL_VERSIONS_VARIABLE = 'AERON_INTEROP_ALL_VERSIONS';

/**
 * For tests of details, which the selected version covers. The older version is always tested for messages over IPC and
 * UDP.
 */
export const DETAIL_VERSIONS =
  process.env[ALL_VERSIONS_VARIABLE] === 'true' ? JAVA_AERON_VERSIONS : JAVA_AERON_VERSIONS.slice(0, 1);

/** The first release that is known to have each behaviour. */
const MIN_VERSIONS = {
  'stream-id': '1.47.0',
  'pub-wnd': '1.47.0',
  revoke: '1.48.0',
  /** Over IPC too. */
  reject: '1.48.0',
  'next-session-id': '1.49.0',
  'leave-for-good': '1.49.0',
  'async-counter': '1.49.0',
  'replay-and-stop': '1.49.0',
  'ipc-response': '1.49.0',
  'update-channel': '1.49.0',
  'validate-recording-log': '1.51.0',
  /** The client of a replay is notified of a wrong checksum, and of its position. */
  'checksum-error': '1.51.0',
  'image-nak-counter': '1.51.0',
  'sender-nak-counter': '1.51.0',
  /** The counters of a publication have its client as their owner. */
  'publisher-owner': '1.51.0',
  'invalid-position': '1.51.0',
  'persistent-subscription': '1.51.0',
} as const;

export type NewerOperation = keyof typeof MIN_VERSIONS;

/** Returns false if one of the sides is Java Aeron in a version without the operation. */
export function isKnown(operation: NewerOperation, version: string, ...sides: readonly string[]): boolean {
  return !sides.includes('java') || version.localeCompare(MIN_VERSIONS[operation], 'en', { numeric: true }) >= 0;
}

/** The reason to skip a test of the operation, or undefined if `isKnown`. */
export function lacks(operation: NewerOperation, version: string, ...sides: readonly string[]): string | undefined {
  return isKnown(operation, version, ...sides) ? undefined : needs(MIN_VERSIONS[operation]);
}

function needs(version: string): string {
  return `the test needs Java Aeron ${version}, which AERON_JAVA_VERSION selects`;
}
