// SPDX-License-Identifier: Apache-2.0
/** Small components that all tabs use. */
import { channelParameter, formatBytes } from '@aeron/driver/internal-findings';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

export const formatRate = (rate: number): string => `${formatBytes(rate)}/s`;
export const formatNumber = (value: number): string => value.toLocaleString('en-US', { maximumFractionDigits: 1 });
export const formatFrequency = (rate: number): string => `${formatNumber(rate)}/s`;
export const formatByteSize = (bytes: number | null | undefined): string =>
  typeof bytes === 'number' ? formatBytes(bytes) : '–';
export const formatClockTime = (timeMs: number): string => new Date(timeMs).toTimeString().slice(0, 8);
/** Formats a time in the browser's time zone, with its date unless that is the date of `nowMs`. */
export function formatTime(timeMs: number | null, nowMs: number): string {
  if (timeMs === null || timeMs <= 0) {
    return '–';
  }
  const [date, today] = [timeMs, nowMs].map((each) => new Date(each).toLocaleDateString('en-CA'));
  return date === today ? formatClockTime(timeMs) : `${date} ${formatClockTime(timeMs)}`;
}

export const percent = (share: number): string => `${100 * Math.min(Math.max(share || 0, 0), 1)}%`;

export function formatChannel(channel: string): string {
  const address = channelParameter(channel, 'endpoint') ?? channelParameter(channel, 'control') ?? '';
  return channel.startsWith('aeron:ipc') ? 'IPC' : `UDP ${address}`;
}

export function Card({
  title,
  aside,
  children,
}: {
  title: string;
  aside?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="card empty">
      <h2>{title}</h2>
      <p>{children}</p>
    </div>
  );
}

export function Filter({
  label,
  hint,
  value,
  onChange,
}: {
  label: string;
  hint: string;
  value: string;
  onChange: (value: string) => void;
}) {
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={hint}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}

export function Info({ info }: { info: Readonly<Record<string, string | number | undefined>> }) {
  return (
    <dl>
      {Object.entries(info).map(
        ([name, value]) =>
          value !== undefined && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{typeof value === 'number' ? formatNumber(value) : value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

/**
 * Shows only the first items of a long list, so that the list stays cheap to draw.
 *
 * @returns the items to draw, and a button for more.
 */
export function useTruncatedList<T>(items: readonly T[], count: number): [readonly T[], ComponentChildren] {
  const [limit, setLimit] = useState(count);
  const hiddenCount = items.length - limit;
  // The new items may have pushed the button out of the window.
  useLayoutEffect(() => {
    document.querySelector('.more:focus-visible')?.scrollIntoView({ block: 'nearest' });
  }, [limit]);
  // The button stays when all items are shown, so that it keeps the focus.
  const more = items.length > count && (
    <button type="button" class="more" onClick={() => setLimit(hiddenCount > 0 ? 4 * limit : count)}>
      {hiddenCount > 0 ? `Show more (${formatNumber(hiddenCount)} hidden)` : 'Show less'}
    </button>
  );
  return [items.slice(0, limit), more];
}

interface TableProps<T> {
  title: string;
  rows: readonly T[];
  /** The function that renders each column's cell, keyed by the column's heading. */
  columns: Readonly<Record<string, (row: T) => ComponentChildren>>;
  keyOf?: (row: T) => string;
}

export function Table<T>({ title, rows, columns, keyOf }: TableProps<T>) {
  const [visibleRows, more] = useTruncatedList(rows, 25);
  return (
    <div class="table">
      <table>
        <caption>
          {title} {rows.length === 0 && <span class="muted">none</span>}
        </caption>
        <thead hidden={rows.length === 0}>
          <tr>
            {Object.keys(columns).map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {visibleRows.map((row) => (
            <tr key={keyOf?.(row)}>
              {Object.entries(columns).map(([name, cell]) => (
                <td key={name} data-label={name}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  );
}
