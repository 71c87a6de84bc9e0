// SPDX-License-Identifier: Apache-2.0
/** The rule for the names that a cluster stores, such as those of callers and topics. */

export const MAX_NAME_LENGTH = 255;

/** A name must survive a snapshot unchanged, so it may contain no lone surrogate and no byte order mark. */
export function isValidName(value: unknown): boolean {
  return typeof value === 'string' && value !== '' && value.length <= MAX_NAME_LENGTH && !/[\p{Cs}\ufeff]/u.test(value);
}
