// SPDX-License-Identifier: Apache-2.0
/** Parses the command line of `export`. */
import { nameOf } from '@aeron/codecs/internal';
import { AeronError, type Scheduler, withFields } from '@aeron/core/internal';
import { type Offset, offsetMsOf } from '../common/recording-names.ts';

const ISO_TIME = /^(\d{4}-\d\d-(\d\d))(T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d))?$/;
const ID_OR_NAME = /^(id|name)=(.+)$/;

export interface ExportOptions {
  /** The first time to export, and the first time not to export. Each is a date or an offset. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The streams to export, each as `ID` or `ID:NAME`. */
  readonly streams?: readonly string[] | undefined;
  /** The encodings of streams in MCAP, each as `ID:ENCODING` or `ID:ENCODING:TYPE:FILE`. */
  readonly encodings?: readonly string[] | undefined;
  readonly schema?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly scheduler?: Scheduler | undefined;
}

/** A time needs its zone, because recordings are often read in another zone than they were made in. */
export function parseTime(option: string, text: string | undefined): Date | Offset | undefined {
  if (text === undefined || offsetMsOf(text) !== undefined) {
    return text as Offset | undefined;
  }
  const [, date = '', day] = ISO_TIME.exec(text) ?? [];
  // A Date would accept February 30.
  if (new Date(date).getUTCDate() !== Number(day) || Number.isNaN(Date.parse(text))) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `${option} must be a time with a zone, such as 2026-12-18T10:30:00Z, or an offset in whole units, such as 10s or 1500ms: ${text}`,
    );
  }
  return new Date(text);
}

/**
 * @param word an id or a name. `id=12` and `name=12` say which.
 * @returns the id, or the ids of all recordings with the name.
 */
export function recordingIdsOf(
  word: string,
  recordings: readonly { readonly recordingId: number; readonly originalChannel: string }[],
): number[] {
  const [, kind, value = word] = ID_OR_NAME.exec(word) ?? [];
  const id = kind !== 'name' && /^\d{1,15}$/.test(value) ? Number(value) : undefined;
  const named = recordings
    .filter(({ originalChannel }) => kind !== 'id' && nameOf(originalChannel) === value)
    .map(({ recordingId }) => recordingId);
  if (named.length === 0) {
    if (id === undefined) {
      throw new AeronError('INVALID_ARGUMENT', withFields`no recording has this name: name=${word}`);
    }
    return [id];
  }
  if (named.some((each) => each !== id) && recordings.some(({ recordingId }) => recordingId === id)) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`this is both an id and a name: recording=${word}. Write id=${word} or name=${word}`,
    );
  }
  return named;
}

/** @returns the name that a word stands for, or undefined if it stands for an id. */
export function recordingNameOf(
  word: string,
  recordings: readonly { readonly originalChannel: string }[],
): string | undefined {
  const [, kind, value = word] = ID_OR_NAME.exec(word) ?? [];
  return kind !== 'id' && recordings.some(({ originalChannel }) => nameOf(originalChannel) === value)
    ? value
    : undefined;
}

/** @returns the name of each stream, if it has one, by id. */
export function parseStreams(entries: readonly string[]): ReadonlyMap<number, string | undefined> {
  const streams = new Map<number, string | undefined>();
  for (const entry of entries) {
    const [, id, name] = /^(-?\d{1,10})(?::(.+))?$/.exec(entry) ?? [];
    if (id === undefined || streams.has(Number(id))) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        `--streams needs one entry for each stream, such as 1001 or 1001:camera: ${entry}`,
      );
    }
    streams.set(Number(id), name);
  }
  return streams;
}
