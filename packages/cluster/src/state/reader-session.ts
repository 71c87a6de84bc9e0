// SPDX-License-Identifier: Apache-2.0
/**
 * A reader is a client that has its session with a standby. That session is not in the log. See ADR 208.
 *
 * The client asks for it in the free text of its connect request. The id of the session shows that it has got one.
 */

/** The ids of the log count from 1, and never get here. */
const FIRST_READER_ID = 2 ** 52;
const ID_SPACING = 2 ** 19;
const PREFIX = 'reader ';

export function asReader(clientInfo: string): string {
  return PREFIX + clientInfo;
}

export function isReaderInfo(clientInfo: string): boolean {
  return clientInfo.startsWith(PREFIX);
}

export function isReaderId(clusterSessionId: number): boolean {
  return clusterSessionId >= FIRST_READER_ID;
}

/** It is random, because readers of several standbys, or of one before and after a restart, may share an egress stream. */
export function firstReaderId(host: { randomInt32(): number }): number {
  return FIRST_READER_ID + (host.randomInt32() >>> 0) * ID_SPACING;
}
