// SPDX-License-Identifier: Apache-2.0
/** For `archive-tool export`. This entry point is not a public API. */
export { loadDecoder } from './bin/schema-files.ts';
