// SPDX-License-Identifier: Apache-2.0
/** For the page of aeron-view, which compiles without Node's types. Not a stable API. */

export { withCurrentKeys } from './values/earlier-names.ts';
