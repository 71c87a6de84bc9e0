// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export { memberAt } from './config/cluster-members.ts';
export { servedMemberSettings } from './launcher/serve.ts';
export { optimiseEarly } from './launcher/v8-options.ts';
export { clusterToolProgram } from './tools/program.ts';
export { clusterToolSettings } from './tools/tool-call.ts';
