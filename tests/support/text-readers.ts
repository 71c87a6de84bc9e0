// SPDX-License-Identifier: Apache-2.0
/** The functions that read the channels and error messages of peers, and strings that are made to slow them down. */

import { errorLogMessage, formatLogMessage } from '@aeron/base/internal';
import { ChannelUri, channelsWithAeronUnits, parseIpAddress } from '@aeron/codecs/internal';
import { factsOf } from '../../packages/driver/src/observe/error-record.ts';

export interface TextReader {
  /** What comes before the part that a peer repeats. */
  readonly start: string;
  readonly read: (text: string) => unknown;
}

export const TEXT_READERS: Readonly<Record<string, TextReader>> = {
  'channel: parameters': { start: 'aeron:udp?alias=', read: (channel) => ChannelUri.parse(channel).toString() },
  'channel: durations': { start: 'aeron:udp?alias=', read: (channel) => channelsWithAeronUnits({ channel }) },
  'channel: flow control': { start: 'aeron:udp?fc=min', read: (channel) => channelsWithAeronUnits({ channel }) },
  'channel: address': { start: 'fe80::1', read: parseIpAddress },
  'error text: record of the log': {
    start: 'rejected: ',
    read: (text) => formatLogMessage(errorLogMessage(new Error(text), 'test', 0)),
  },
  'error text: diagnosis': { start: 'AeronError [AERON]: ', read: factsOf },
};

export const HONEST_UNIT = 'a';
/** Each looks like the beginning of something that a reader searches for. */
export const HOSTILE_UNITS = [
  '%',
  '1',
  ':',
  ' ',
  '\n',
  '(a',
  ' a=',
  '|a=1',
  '?a',
  ',t:',
  ',t:1m',
  '\nCaused by: a.',
  '\n    fields: "a',
];

/** The end keeps a pattern from matching, so that it tries all its ways. */
export function textOf({ start }: TextReader, unit: string, length: number): string {
  const end = '\n!';
  return start.padEnd(length - end.length, unit) + end;
}

/** Reads a string. A rejection is as good as a result. */
export function readOrReject({ read }: TextReader, text: string): unknown {
  try {
    return read(text);
  } catch (error) {
    return error;
  }
}
