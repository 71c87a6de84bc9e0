// SPDX-License-Identifier: Apache-2.0
/** Entry for command-line tools. Separate from the others, because it loads the command-line library. */
export * from './program/command-line.ts';
export { drainOutput, type ProgramText, printDiagnostic } from './program/program-process.ts';
export { type Program, type ProgramContext, runProgram } from './program/run-program.ts';
