// SPDX-License-Identifier: Apache-2.0
/** stream-stat: one line per stream with all its positions. @source aeron-samples/StreamStat */

import { DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { printable } from '@aeron/core/internal';
import type { CopiedCounter } from '../observe/counter-table.ts';
import { channelFromLabel } from '../observe/read-streams.ts';
import { groupByStream } from './counter-info.ts';
import { takeSnapshot, warnIfDriverStopped } from './driver-snapshot.ts';
import { jsonLine } from './text.ts';
import { cncFileLine, joinLines, type ToolContext } from './tool-context.ts';

/** Prints the positions of each stream. @throws AeronError as `openCncFile`. */
export async function* streamStat(context: ToolContext): AsyncGenerator<string> {
  const snapshot = await takeSnapshot(context);
  warnIfDriverStopped(context, snapshot);
  const streams = streamPositions(snapshot.counters);
  yield context.json
    ? jsonLine({ timestampMs: snapshot.timestampMs, path: snapshot.path, streams })
    : joinLines([cncFileLine(snapshot.path), ...streams.map(streamLine)]);
}

/** `sessionId=1 streamId=2 channel=aeron:ipc : pub-pos:5:128 …` */
function streamLine({ sessionId, streamId, channel, positions }: StreamPositions): string {
  const values = positions.map(({ name, registrationId, value }) => ` ${name}:${registrationId}:${value}`).join('');
  return printable(`sessionId=${sessionId} streamId=${streamId} channel=${channel} :${values}`);
}

// Groups the position counters by stream. Pure. @source aeron-samples/StreamStat

export interface StreamPositions {
  readonly sessionId: number;
  readonly streamId: number;
  /** The channel URI. Counter keys and labels may truncate it, so this is the longest version found in any of them. */
  readonly channel: string;
  /** Each name is the start of the counter's label, such as `pub-lmt`. */
  readonly positions: readonly { readonly name: string; readonly registrationId: number; readonly value: bigint }[];
}

const STREAM_TYPES = [
  DRIVER_COUNTERS.PUBLISHER_LIMIT,
  DRIVER_COUNTERS.SENDER_POSITION,
  DRIVER_COUNTERS.RECEIVER_HWM,
  DRIVER_COUNTERS.SUBSCRIBER_POSITION,
  DRIVER_COUNTERS.RECEIVER_POSITION,
  DRIVER_COUNTERS.SENDER_LIMIT,
  DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT,
  DRIVER_COUNTERS.SENDER_BACK_PRESSURE_EVENTS,
  DRIVER_COUNTERS.SENDER_NAKS_RECEIVED,
  DRIVER_COUNTERS.RECEIVER_NAKS_SENT,
];

/** Returns the position counters of each stream, sorted by session, stream and channel. */
function streamPositions(counters: readonly CopiedCounter[]): StreamPositions[] {
  return groupByStream(counters, STREAM_TYPES).map(({ sessionId, streamId, channel, counters: rows }) => ({
    sessionId,
    streamId,
    channel: rows.map(({ label }) => channelFromLabel(label)).reduce((a, b) => (b.length > a.length ? b : a), channel),
    positions: rows.map((row) => ({
      name: row.label.split(':')[0] ?? '',
      registrationId: row.streamOwnerId,
      value: row.exactValue,
    })),
  }));
}
