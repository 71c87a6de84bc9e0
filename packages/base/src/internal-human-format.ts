// SPDX-License-Identifier: Apache-2.0
/** For the page of `aeron-view`, which is compiled without Node's types. Not a stable API. */
export * from './values/human-format.ts';
