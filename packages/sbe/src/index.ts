// SPDX-License-Identifier: Apache-2.0
/** The public entry point: the code generator as a function. The `aeron-sbe` command also reads and writes files. */

export { type GenerateOptions, generateSbe } from './commands/generate.ts';
export type { EmittedFile } from './emit/files.ts';
export { type ReadInclude, SchemaError, type SchemaFile } from './schema/element.ts';
export type { Int64Type } from './schema/types.ts';
