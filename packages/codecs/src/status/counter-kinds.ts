// SPDX-License-Identifier: Apache-2.0
/** How to interpret the value of a counter. */

/** A `count` only increases. A `gauge` can also decrease. */
export type CounterKind = 'count' | 'gauge';

/** The unit in which the counter stores its value. */
export type CounterUnit = 'bytes' | 'ns' | 'ms';
