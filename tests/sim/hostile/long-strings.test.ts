// SPDX-License-Identifier: Apache-2.0
/** The time to read a channel or an error message of a peer follows its length. */
import { nodePlatform } from '@aeron/core/internal';
import { HOSTILE_UNITS, readOrReject, TEXT_READERS, textOf } from '../../support/text-readers.ts';

/** At this length, a linear reader needs a small part of the limit, and a quadratic one needs more than all of it. */
const LENGTH = 150_000;
const LIMIT_MS = 3000;

it.each(Object.entries(TEXT_READERS))('%s', (_, reader) => {
  const isSlow = (unit: string): boolean => {
    const text = textOf(reader, unit, LENGTH);
    return nodePlatform().host.runWithTimeout(LIMIT_MS, () => readOrReject(reader, text)) === undefined;
  };
  expect(HOSTILE_UNITS.filter(isSlow)).toEqual([]);
});
