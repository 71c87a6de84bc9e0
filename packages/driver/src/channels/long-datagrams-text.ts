// SPDX-License-Identifier: Apache-2.0
/**
 * The warning about a path that drops long datagrams. The page of aeron-view reads it too, so this file imports
 * nothing.
 */

export const LONG_DATAGRAMS = 'the network seems to drop long datagrams';
const LONG_DATAGRAMS_PATTERN = new RegExp(`${LONG_DATAGRAMS}.*? mtu=(\\d+).*? streamId=(-?\\d+) sessionId=(-?\\d+)`);

export interface DroppedStream {
  readonly streamId: number;
  readonly sessionId: number;
}

/** Parses the `LONG_DATAGRAMS` warning from the text of an error log entry. @returns undefined for any other text. */
export function parseLongDatagramsWarning(text: string): (DroppedStream & { readonly mtuLength: number }) | undefined {
  const [mtuLength, streamId, sessionId] = LONG_DATAGRAMS_PATTERN.exec(text)?.slice(1).map(Number) ?? [];
  return mtuLength === undefined ? undefined : { mtuLength, streamId: Number(streamId), sessionId: Number(sessionId) };
}
