// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export { servedMemberSettings } from './launcher/serve.ts';
export { typedToolProgram } from './tools/program.ts';
