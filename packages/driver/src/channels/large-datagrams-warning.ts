// SPDX-License-Identifier: Apache-2.0
/** The warning about a path that drops large datagrams. This module imports nothing, so aeron-view can use it. */

export const LARGE_DATAGRAMS_MESSAGE = 'the network seems to drop large datagrams';

export interface DroppedStream {
  readonly streamId: number;
  readonly sessionId: number;
}

/** Parses the `LARGE_DATAGRAMS_MESSAGE` warning from an error log entry. @returns undefined for any other message. */
export function parseLargeDatagramsWarning(text: string): (DroppedStream & { readonly mtuLength: number }) | undefined {
  const start = text.indexOf(LARGE_DATAGRAMS_MESSAGE);
  const warning = start < 0 ? '' : text.slice(start);
  const mtu = / mtu=(\d+)/.exec(warning);
  const stream = / streamId=(-?\d+) sessionId=(-?\d+)/.exec(warning);
  return mtu === null || stream === null
    ? undefined
    : { mtuLength: Number(mtu[1]), streamId: Number(stream[1]), sessionId: Number(stream[2]) };
}
