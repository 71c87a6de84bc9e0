// SPDX-License-Identifier: Apache-2.0
/** aeron-stat on a terminal: redraws the screen at each interval, key press and terminal resize. */

import { SystemCounterId } from '@aeron/codecs/internal';
import { delay } from '@aeron/core/internal';
import type { CopiedCounter } from '../observe/counter-table.ts';
import { filterSnapshot, type StatOptions } from './aeron-stat.ts';
import { isErroredChannel } from './counter-info.ts';
import { type DriverSnapshot, DriverSnapshotReader, isDriverGone } from './driver-snapshot.ts';
import {
  type CounterFilter,
  counterIdWidth,
  counterLine,
  filterText,
  SEPARATOR_LENGTH,
  statHeader,
} from './stat-text.ts';
import { groupDigits } from './text.ts';
import type { ToolContext } from './tool-context.ts';

/** The parts of a terminal that this tool uses. */
export interface StatTerminal {
  /** Current number of lines and columns available for a frame. */
  readonly rows: number;
  readonly columns: number;
  draw(lines: readonly ScreenLine[]): void;
  /** Called with each scroll key, and with `undefined` when the terminal was resized. */
  onChange(listener: (key: ScrollKey | undefined) => void): void;
  /** Leaves the last frame on the screen and restores the terminal. */
  close(): void;
}

/**
 * Runs until `context.signal` is aborted.
 *
 * @throws AeronError as `openCncFile`.
 */
export async function liveStat(
  context: ToolContext,
  { filter, updateIntervalMs }: StatOptions,
  openTerminal: () => StatTerminal,
): Promise<void> {
  const { platform, signal } = context;
  using reader = await DriverSnapshotReader.open(context);
  using cleanup = new DisposableStack();
  const terminal = cleanup.adopt(openTerminal(), (opened) => opened.close());
  let top = 0;
  let previous: DriverSnapshot | undefined;
  let snapshot: DriverSnapshot | undefined;
  const scroll = (key: ScrollKey | undefined): void => {
    if (snapshot !== undefined) {
      const { rows, columns } = terminal;
      top = scrollOffsetAfter(top, key, countersPerPage(rows), snapshot.counters.length);
      terminal.draw(screenLines({ snapshot, previous, filter, rows, columns, top }));
    }
  };
  terminal.onChange(scroll);
  while (!signal.aborted) {
    previous = snapshot;
    snapshot = filterSnapshot(reader.snapshot(), filter);
    scroll(undefined);
    await delay(platform.scheduler, updateIntervalMs, signal);
  }
}

// Lays out one frame of aeron-stat's live screen and highlights changes and errors. Pure. The terminal chooses the
// colours.
//
// ```
//   header                    18:10:00 - Aeron Stat (CnC v0.2.0), pid 1, heartbeat age 2ms
//   rule                      ======================================================================
//   counters, a page of them      0:                    1,024 - Bytes sent
//   footer                    1-20 of 62   q quit  ↑ ↓ PgUp PgDn Home End scroll
// ```

/** The style of a line. `changed` marks a change since the previous frame, and `alarm` marks a problem. */
export type LineStyle = 'plain' | 'title' | 'faint' | 'changed' | 'alarm';

export interface ScreenLine {
  readonly text: string;
  readonly style: LineStyle;
}

/** The data from which one frame of the screen is drawn. */
export interface ScreenView {
  readonly snapshot: DriverSnapshot;
  /** The previous snapshot. Undefined for the first frame. */
  readonly previous: DriverSnapshot | undefined;
  readonly filter: CounterFilter;
  /** Available lines and columns. */
  readonly rows: number;
  readonly columns: number;
  /** Index of the first visible counter. */
  readonly top: number;
}

/** Number of lines for header, rule and footer. */
const FIXED_ROWS = 3;
/** The screen needs at least this many columns to show the rates of the counters. */
const MIN_COLUMNS_FOR_RATES = 120;
const RATE_WIDTH = 16;
const MS_PER_S = 1000;
const KEY_HELP_TEXT = 'q quit  ↑ ↓ PgUp PgDn Home End scroll';

/** Number of counters that fit on a screen with `rows` lines. */
export function countersPerPage(rows: number): number {
  return Math.max(rows - FIXED_ROWS, 1);
}

/** Returns the lines of one frame, truncated to the terminal's rows and columns. */
export function screenLines(view: ScreenView): ScreenLine[] {
  const { snapshot, previous, rows, columns, top } = view;
  const previousCountersById = new Map(previous?.counters.map((row) => [row.id, row]));
  const elapsedMs = previous === undefined ? 0 : snapshot.timestampMs - previous.timestampMs;
  const idWidth = counterIdWidth(snapshot);
  const page = snapshot.counters.slice(top, top + countersPerPage(rows));
  const lines = headerLines(snapshot);
  for (const row of page) {
    const old = sameCounter(row, previousCountersById.get(row.id));
    const text = counterLine(row, idWidth);
    lines.push({
      text: columns >= MIN_COLUMNS_FOR_RATES ? withRate(text, rateText(row, old, elapsedMs)) : text,
      style: styleOf(row, old, previous !== undefined),
    });
  }
  lines.push({ text: footer(view, page.length), style: 'faint' });
  return lines.slice(0, rows).map(({ text, style }) => ({ text: text.slice(0, columns), style }));
}

/** Returns the header and the separator line below it. If the driver is not running, the separator line shows that. */
function headerLines(snapshot: DriverSnapshot): ScreenLine[] {
  const text = statHeader(snapshot);
  const rule = '='.repeat(SEPARATOR_LENGTH);
  if (!isDriverGone(snapshot)) {
    return [
      { text, style: 'title' },
      { text: rule, style: 'faint' },
    ];
  }
  const statusText = snapshot.heartbeatMs < 0 ? 'the driver was closed' : 'the driver is not running';
  return [
    { text, style: 'alarm' },
    { text: `== ${statusText} ${rule}`.slice(0, SEPARATOR_LENGTH), style: 'alarm' },
  ];
}

/** Returns `old` if it is the same counter as `row`. An equal id is not enough, because ids are reused. */
function sameCounter(row: CopiedCounter, old: CopiedCounter | undefined): CopiedCounter | undefined {
  return old?.typeId === row.typeId && old.registrationId === row.registrationId ? old : undefined;
}

function styleOf(row: CopiedCounter, old: CopiedCounter | undefined, hasPreviousFrame: boolean): LineStyle {
  const isErrorCount = row.typeId === 0 && row.id === SystemCounterId.ERRORS && row.exactValue > 0n;
  if (isErrorCount || isErroredChannel(row)) {
    return 'alarm';
  }
  return hasPreviousFrame && old?.exactValue !== row.exactValue ? 'changed' : 'plain';
}

function rateText(row: CopiedCounter, old: CopiedCounter | undefined, elapsedMs: number): string {
  if (old === undefined || elapsedMs <= 0 || old.exactValue === row.exactValue) {
    return '';
  }
  const perSecond = Math.round((Number(row.exactValue - old.exactValue) * MS_PER_S) / elapsedMs);
  return `${perSecond > 0 ? '+' : ''}${groupDigits(perSecond)}/s`;
}

/** Inserts the rate into a counter's line, in front of the separator between value and label. */
function withRate(line: string, rate: string): string {
  const separator = line.indexOf(' - ');
  return `${line.slice(0, separator)} ${rate.padStart(RATE_WIDTH)}${line.slice(separator)}`;
}

function footer({ snapshot, filter, top }: ScreenView, visibleCount: number): string {
  const total = snapshot.counters.length;
  const filters = filterText(filter);
  const range = total === 0 ? 'no counters' : `${top + 1}-${top + visibleCount} of ${total}`;
  return [filters === '' ? range : `${range} for ${filters}`, KEY_HELP_TEXT].join('   ');
}

/** Keys that scroll. */
export type ScrollKey = 'up' | 'down' | 'pageup' | 'pagedown' | 'home' | 'end';

/** Returns the index of the first visible counter after a key press. */
export function scrollOffsetAfter(top: number, key: ScrollKey | undefined, page: number, total: number): number {
  const last = Math.max(total - page, 0);
  const target = {
    up: top - 1,
    down: top + 1,
    pageup: top - page,
    pagedown: top + page,
    home: 0,
    end: last,
    none: top,
  }[key ?? 'none'];
  return Math.min(Math.max(target, 0), last);
}
