// SPDX-License-Identifier: Apache-2.0
/** For code in browsers, which would otherwise also bundle the timers of `internal`. Not a stable API. */
export { withFields } from './values/message-text.ts';
