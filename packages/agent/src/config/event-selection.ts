// SPDX-License-Identifier: Apache-2.0
/**
 * Parses a selection of events: a comma-separated list of groups, names and ids, as in Java Aeron. Each token is
 * tried as a group (`all`, for the driver also `admin`), then as a name, then as an id. The driver also accepts a mask
 * of the C driver, such as `0x1f`. Unknown tokens are reported and ignored.
 *
 * @source aeron-client/EventConfiguration
 */
import { type EventMask, type EventTable, EventTypeCode, hasEvent, maskOf, NO_EVENTS } from '@aeron/codecs/internal';

const ALL = 'all';
const NONE = 'none';

/** Maps the bits of the C driver's event mask to the names of the events that they enable. */
const C_DRIVER_MASK_BITS: readonly { readonly bits: number; readonly pattern: RegExp }[] = [
  { bits: 0x1, pattern: /^CMD_IN_/ },
  { bits: 0x2, pattern: /^CMD_OUT_/ },
  { bits: 0x4, pattern: /^FRAME_IN$/ },
  { bits: 0x18, pattern: /^FRAME_OUT$/ },
  { bits: 0x80, pattern: /^UNTETHERED_SUBSCRIPTION_STATE_CHANGE$/ },
];
const C_DRIVER_MASK_ALL = 0xffff;

/** Parses a comma-separated selection of events into a mask. @param onUnknown called with each unknown token. */
export function selectEvents(table: EventTable, text: string, onUnknown: (token: string) => void): EventMask {
  const ids = text.split(',').flatMap((token) => {
    const tokenIds = resolveEventIds(table, token);
    if (tokenIds === undefined) {
      onUnknown(token);
    }
    return tokenIds ?? [];
  });
  return maskOf(ids);
}

/** Events selected by `enabled`, without those selected by `disabled`. */
export function selectedMask(
  table: EventTable,
  enabled: string | undefined,
  disabled: string | undefined,
  onUnknown: (token: string) => void,
): EventMask {
  const on = enabled === undefined ? NO_EVENTS : selectEvents(table, enabled, onUnknown);
  const off = disabled === undefined ? NO_EVENTS : selectEvents(table, disabled, onUnknown);
  return withoutEvents(on, off);
}

export function withEvents(mask: EventMask, added: EventMask): EventMask {
  return mask.map((bits, word) => bits | (added[word] ?? 0));
}

export function withoutEvents(mask: EventMask, removed: EventMask): EventMask {
  return mask.map((bits, word) => bits & ~(removed[word] ?? 0));
}

export function hasAnyEvent(mask: EventMask): boolean {
  return mask.some((bits) => bits !== 0);
}

/** Names of the events in a mask, ordered by id. */
export function selectedNames(table: EventTable, mask: EventMask): string[] {
  return Object.entries(table.rows)
    .filter(([, { id }]) => hasEvent(mask, id))
    .sort(([, a], [, b]) => a.id - b.id)
    .map(([name]) => name);
}

function resolveEventIds(table: EventTable, token: string): number[] | undefined {
  if (token === '' || token.toLowerCase() === NONE) {
    return [];
  }
  const rows = Object.entries(table.rows);
  if (token === ALL) {
    return rows.map(([, { id }]) => id);
  }
  const group = Object.hasOwn(table.groups, token) ? table.groups[token] : undefined;
  if (group !== undefined) {
    return rows.filter(([name, row]) => group(name, row)).map(([, { id }]) => id);
  }
  const name = Object.hasOwn(table.formerNames, token) ? table.formerNames[token] : token;
  const row = name !== undefined && Object.hasOwn(table.rows, name) ? table.rows[name] : undefined;
  if (row !== undefined) {
    return [row.id];
  }
  if (/^\d+$/.test(token)) {
    return rows.some(([, { id }]) => id === Number(token)) ? [Number(token)] : undefined;
  }
  const isCDriverMask = table.typeCode === EventTypeCode.DRIVER && /^0x[0-9a-f]{1,8}$/i.test(token);
  return isCDriverMask ? rows.filter(([each]) => isInMask(each, Number(token))).map(([, { id }]) => id) : undefined;
}

function isInMask(name: string, mask: number): boolean {
  return mask >= C_DRIVER_MASK_ALL || C_DRIVER_MASK_BITS.some(({ bits, pattern }) => mask & bits && pattern.test(name));
}
