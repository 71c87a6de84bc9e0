// SPDX-License-Identifier: Apache-2.0
/**
 * The `aeron-typed` command as a library.
 *
 * @packageDocumentation
 */

export { typedToolSettings } from './tools/tool-call.ts';
export { TypedTool, type TypedToolOptions } from './tools/typed-tool.ts';
