// SPDX-License-Identifier: Apache-2.0
/** Parses the command line of `export`. */
import { AeronError, type Scheduler } from '@aeron/core/internal';

const ISO_TIME = /^(\d{4}-\d\d-(\d\d))(T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d))?$/;

export interface ExportOptions {
  /** The first time to export, and the first time not to export. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The streams to export, each as `ID` or `ID:NAME`. */
  readonly streams?: readonly string[] | undefined;
  readonly schema?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly scheduler?: Scheduler | undefined;
}

/** A time needs its zone, because recordings are often read in another zone than they were made in. */
export function parseTime(option: string, text: string | undefined): Date | undefined {
  if (text === undefined) {
    return undefined;
  }
  const [, date = '', day] = ISO_TIME.exec(text) ?? [];
  // A Date would accept February 30.
  if (new Date(date).getUTCDate() !== Number(day) || Number.isNaN(Date.parse(text))) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `${option} must be a time with a zone, such as 2026-12-18T10:30:00Z: ${text}`,
    );
  }
  return new Date(text);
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
