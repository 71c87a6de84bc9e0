#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/** The aeron-typed command. Its subcommands are in tools/commands.ts. */
import { runProgram } from '@aeron/core/internal-program';
import { typedToolProgram } from '../tools/program.ts';

void runProgram(typedToolProgram);
