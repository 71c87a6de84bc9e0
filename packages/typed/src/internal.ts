// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export { servedMemberSettings } from './launcher/serve.ts';

/** Loads the aeron-typed command lazily, because a member does not need that code. */
export const loadTypedToolProgram = async () => (await import('./tools/program.ts')).typedToolProgram;
